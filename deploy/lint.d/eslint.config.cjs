// CommonJS, because only require() searches NODE_PATH: deploy/lint installs the packages outside the source tree.
const js = require('@eslint/js');
const globals = require('globals');

module.exports = [
  js.configs.recommended,
  // The product's JavaScript runs in browsers; tests and tools run in Node.js.
  {files: ['src/**'], languageOptions: {globals: globals.browser}},
  {ignores: ['src/**'], languageOptions: {globals: globals.node}},
];
