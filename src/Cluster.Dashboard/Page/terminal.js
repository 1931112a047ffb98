// The terminal of a shell: xterm.js with the page's colours, keys and paste rules. Its output is untrusted.

import {t} from './language.js';
import './terminal-styles.js';
import {Terminal as Xterm} from './xterm.js';
import {FitAddon} from './xterm-fit.js';
import {Unicode11Addon} from './xterm-unicode11.js';

const scrollbackLines = 1000;
const hyperlinkCommand = 8;

/** Beyond this backlog the shell stops reading, which slows the command down. xterm.js would discard a flood. */
const maxPendingCharacters = 128 * 1024;

const palette = {
  black: '#1c2128', red: '#f4736b', green: '#57c27d', yellow: '#dcb350',
  blue: '#6ea8fe', magenta: '#c98df0', cyan: '#4fc8d4', white: '#cdd5df',
  brightBlack: '#7d8896', brightRed: '#ff9b94', brightGreen: '#7fdc9f', brightYellow: '#f3d37a',
  brightBlue: '#9cc4ff', brightMagenta: '#e0b3ff', brightCyan: '#86e3ec', brightWhite: '#ffffff',
};

Xterm.strings.promptLabel = t('Terminal input');
Xterm.strings.tooMuchOutput = t('Too much output to announce. Navigate to the rows to read them.');

// The number of rows and columns depends on the style sheet.
await new Promise((onload, onerror) => {
  const link = document.createElement('link');
  document.head.append(Object.assign(link, {rel: 'stylesheet', href: 'terminal.css', onload, onerror}));
});

function createXterm() {
  const variable = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
  const background = variable('--terminal');
  const foreground = variable('--terminal-text');
  const xterm = new Xterm({
    allowProposedApi: true, // for the Unicode addon
    fontFamily: variable('--mono'),
    fontSize: 13,
    screenReaderMode: true,
    scrollback: scrollbackLines,
    theme: {...palette, background, foreground, cursor: foreground, cursorAccent: background},
  });

  // The built-in table is that of Unicode 6, in which emoji take one column instead of two.
  xterm.loadAddon(new Unicode11Addon());
  xterm.unicode.activeVersion = '11';

  // Output must not create links. It cannot reach the clipboard either, because that takes an addon.
  xterm.parser.registerOscHandler(hyperlinkCommand, () => true);
  return xterm;
}

export class Terminal {
  element = document.createElement('div');
  xterm = createXterm();
  observer = new ResizeObserver(() => this.fitAddon.fit());
  fitAddon = new FitAddon();
  pendingCharacters = 0;
  isKeyDown = false;

  /**
   * @param parent An element in the document. The terminal becomes its first child.
   * @param onInput Receives what the user types, as bytes.
   * @param onResize Receives the columns and the rows when they change later.
   */
  constructor(parent, onInput, onResize) {
    const {element, xterm} = this;
    element.className = 'terminal-frame';
    parent.prepend(element);
    xterm.loadAddon(this.fitAddon);
    xterm.open(element);
    this.fitAddon.fit();
    this.observer.observe(element);

    xterm.onData(text => onInput(new TextEncoder().encode(text)));
    xterm.onBinary(text => onInput(Uint8Array.from(text, character => character.charCodeAt(0))));
    xterm.onResize(({cols, rows}) => onResize(cols, rows));
    xterm.attachCustomKeyEventHandler(event => !this.isBrowserKey(event));
    element.addEventListener('paste', event => this.paste(event), {capture: true});

    // Otherwise Ctrl+C would keep copying, and never interrupt the command.
    element.addEventListener('copy', () => xterm.clearSelection());
    this.acceptTextWithoutKeys();
  }

  get size() {
    return {columns: this.xterm.cols, rows: this.xterm.rows};
  }

  focus() {
    this.xterm.focus();
  }

  dispose() {
    this.observer.disconnect();
    this.xterm.dispose();
    this.element.remove();
  }

  /** Resolves when the terminal is ready for more output. */
  async write(text) {
    this.pendingCharacters += text.length;
    const parsed = new Promise(resolve => this.xterm.write(text, () => {
      this.pendingCharacters -= text.length;
      resolve();
    }));
    if (this.pendingCharacters > maxPendingCharacters) {
      await parsed;
    }
  }

  /** Shift+Tab moves the focus, Ctrl+V pastes, and Ctrl+C copies if there is a selection. */
  isBrowserKey({key, shiftKey, ctrlKey, altKey}) {
    if (key === 'Tab') {
      return shiftKey;
    }

    if (!ctrlKey || altKey) {
      return false;
    }

    if (key === 'c') {
      return this.xterm.hasSelection();
    }

    return key === 'v';
  }

  /** Pasted text loses its control characters, which could end a bracketed paste and run a command. */
  paste(event) {
    event.preventDefault();
    event.stopPropagation();
    this.xterm.paste(event.clipboardData.getData('text/plain').replace(/[^\P{Cc}\r\n\t]/gu, ''));
  }

  /** In screen reader mode, xterm.js ignores text from dictation and emoji pickers, which press no key. */
  acceptTextWithoutKeys() {
    for (const name of ['keydown', 'keyup', 'focusout']) {
      this.element.addEventListener(name, () => this.isKeyDown = name === 'keydown', {capture: true});
    }

    this.element.addEventListener('input', ({inputType, data}) => {
      if (inputType === 'insertText' && !this.isKeyDown) {
        this.xterm.input(data ?? '');
      }
    });
  }
}
