// The editor of a stack's Compose file. The server checks the text while the user types, and says what would change.

import {confirm, notify, send} from './actions.js';
import {ask, cluster, View} from './cluster.js';
import {h} from './dom.js';
import {differences} from './differences.js';
import {t, tn} from './language.js';
import {card} from './parts.js';
import {mark, nothing, quiet, state} from './text.js';

const checkAfter = 400;
const mostBytes = 700_000;
const example = `services:
  web:
    image: nginx:1
    ports:
      - "80"
    deploy:
      replicas: 2
`;

/** Edited texts by stack, while the user visits other pages. They may hold secrets, so the browser stores none. */
const drafts = new Map();

addEventListener('beforeunload', event => drafts.size > 0 && event.preventDefault());

const syntax = /((?<=^|\s)#.*)|("(?:[^"\\]|\\.)*"|'[^']*')|((?<=^[\s-]*)[\w./-]+(?=:(?:\s|$)))|(\$\{[^}]*\})/;
const colours = [null, 'comment', 'text', 'key', 'variable'];
const longestColoured = 500;

const coloured = line => line.length > longestColoured ? line : line.split(syntax).map((part, index) =>
  part && index % colours.length ? h('span', {class: colours[index % colours.length]}, part) : part);

/** The server sorts the sections by name. */
const withServicesFirst = text =>
  text.split(/^(?=\w)/m).sort((a, b) => b.startsWith('services:') - a.startsWith('services:')).join('');

/** A suggestion is more useful than the list of all keys after it. */
const brief = message => message.replace(/\?; you can use .*/, '?').replace(/(whole number) from (\d+)$/, '$1 ≥ $2');

async function toBase64(file) {
  return btoa(Array.from(new Uint8Array(await file.arrayBuffer()), byte => String.fromCharCode(byte)).join(''));
}

/** The subject is the name of a stack, or empty for a new one. */
class StackEditor extends View {
  /** The answer to the last check. It is current only while 'isChecked' is set. */
  result = null;
  isChecked = false;
  isDeploying = false;
  checks = 0;
  rows = [];

  connectedCallback() {
    this.draft = drafts.get(this.subject);
    super.connectedCallback();
    if (this.draft) this.check();
    else this.load();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    clearTimeout(this.timer);
  }

  async load() {
    drafts.delete(this.subject);
    const {text, error} = this.subject ? await ask('export', {of: this.subject}) : {text: example};
    this.failure = error;
    if (error) return this.draw();
    this.draft =
      {name: this.subject, text: withServicesFirst(text), variables: '', files: {}, prune: false, renew: false, snapshot: false};
    this.check();
  }

  change(values) {
    drafts.set(this.subject, Object.assign(this.draft, values));
    this.check(checkAfter);
  }

  check(delay = 0) {
    const number = ++this.checks;
    this.isChecked = false;
    clearTimeout(this.timer);
    this.timer = setTimeout(async () => {
      // A new stack is checked under a stand-in until it has a name.
      const isUnnamed = !this.draft.name && !/^name:/m.test(this.draft.text);
      const result = await this.send('check', isUnnamed ? {name: 'unnamed'} : {});
      if (number !== this.checks) return;
      [this.result, this.isChecked] = [{...result, isUnnamed}, true];
      // The cluster has not answered, so the same text is worth another try.
      if (result.isUnanswered && this.isConnected) this.check(10 * checkAfter);
      this.draw();
    }, delay);
    this.draw();
  }

  async send(action, more) {
    const given = {...this.draft, ...more};
    const isTooLarge = JSON.stringify(given).length > mostBytes;
    const answer = isTooLarge ? {error: t('The files are too large for the editor. Use “cluster stack deploy”.')}
      : await send(action, given);
    return answer.error ? {errors: [{message: answer.error}], warnings: [], isUnanswered: !isTooLarge} : answer;
  }

  get isReady() {
    return this.isChecked && !this.isDeploying && this.result.errors.length === 0 && !this.result.isUnnamed
      && (this.result.changes.length > 0 || this.draft.renew);
  }

  async deploy() {
    if (!this.isReady) return;
    const {name, changes, warnings, risks = []} = this.result;
    const names = action => changes.filter(change => change.action === action).map(change => change.name).join(', ');
    const consequences = [
      names('updated') && t('This updates {names}. Containers are replaced where necessary.',
        {names: names('updated')}),
      names('removed') && t('This removes {names}.', {names: names('removed')}),
      this.draft.renew && t('Services are redeployed if the registry has a newer image.'),
      cluster.named('stack', name)?.git && t('Syncing with Git is paused.'),
      ...risks,
    ];
    if (consequences.some(Boolean) && !await confirm(t('Deploy {name}?', {name}), consequences, t('Deploy'))) return;
    this.isDeploying = true;
    this.draw();
    const result = await this.send('deploy');
    this.isDeploying = false;
    for (const {message} of [...result.errors, ...result.warnings])
      if (!warnings.some(known => known.message === message)) notify(`${name}: ${t('Deploy')}`, message);
    if (result.errors.length > 0) return this.check();
    drafts.delete(this.subject);
    location.hash = `#/stacks/${name}`;
  }

  async add(input, isMain) {
    for (const file of [...input.files]) {
      if (file.size > mostBytes)
        notify(file.name, t('The files are too large for the editor. Use “cluster stack deploy”.'));
      else if (isMain) this.change({text: await file.text()});
      else if (file.name === '.env') this.change({variables: await file.text()});
      else this.change({files: {...this.draft.files, [file.name]: await toBase64(file)}});
    }
    input.value = '';
  }

  /** Enter keeps the indentation. Tab moves the focus, as everywhere. */
  key(event) {
    if (event.key !== 'Enter' || event.isComposing) return;
    event.preventDefault();
    if (event.ctrlKey || event.metaKey) return this.deploy();
    const {value, selectionStart} = event.target;
    const line = value.slice(0, selectionStart).split('\n').at(-1);
    // Unlike setRangeText, this keeps the browser's undo history.
    document.execCommand('insertText', false, `\n${line.match(/^ */)[0]}${line.endsWith(':') ? '  ' : ''}`);
  }

  show({line, column}) {
    const area = this.querySelector('.source textarea');
    const at = area.value.split('\n').slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, column - 1);
    area.focus();
    area.setSelectionRange(at, at);
    this.querySelector('.source pre').children[line - 1]?.scrollIntoView({block: 'nearest'});
  }

  render() {
    if (!this.draft) return this.failure ? h('p', {class: 'banner bad'}, this.failure) : nothing(t('Loading…'));
    // The plan is outdated if somebody else changes the stack.
    const name = this.draft.name || this.result?.name;
    const seen = cluster.servicesOfStack(name).map(service => `${service.revision} ${service.replicas}`).join();
    if (seen !== this.seen && this.isChecked && !this.isDeploying) queueMicrotask(() => this.check());
    this.seen = seen;
    return h('div', {class: 'editor'},
      h('div', {class: 'column'}, this.source(), this.inputs()),
      h('div', {class: 'column'}, this.plan()));
  }

  picker(label, isMain) {
    const onchange = event => this.add(event.target, isMain);
    return h('label', {class: 'button'}, label,
      h('input', {type: 'file', class: 'unseen', multiple: !isMain, onchange}));
  }

  source() {
    const {text, name} = this.draft;
    const marked = new Map();
    for (const [tone, problems = []] of [['waiting', this.result?.warnings], ['bad', this.result?.errors]])
      for (const problem of problems) if (!problem.file) marked.set(problem.line, tone);
    this.rows = text.split('\n').map((line, index) => {
      const [held, tone] = [this.rows[index], marked.get(index + 1)];
      return held?.line === line && held.tone === tone ? held
        : {line, tone, item: h('div', {class: tone}, coloured(line))};
    });
    const discard = async () => {
      if (await confirm(t('Discard your changes?'), '', t('Discard'), 'danger')) this.load();
    };
    return card(
      [t('Compose file'), h('div', {class: 'actions'},
        drafts.has(this.subject) && h('button', {type: 'button', key: 'discard', onclick: discard}, t('Discard')),
        this.picker(t('Open a file'), true))],
      this.subject
        ? h('p', {class: 'quiet'},
          t('This file is generated from the running stack, so it has no comments or variables.'))
        : h('label', {class: 'field'}, h('span', null, t('Stack name')), h('input', {
          name: 'stack', value: name, spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off',
          oninput: event => this.change({name: event.target.value.trim()}),
        })),
      h('div', {class: 'source'}, h('div', null,
        h('pre', {'aria-hidden': 'true'}, this.rows.map(row => row.item)),
        h('textarea', {
          name: 'compose', value: text, wrap: 'off', spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off',
          'aria-label': t('Compose file'), 'aria-describedby': 'verdict',
          'aria-invalid': this.result?.errors.length > 0 && 'true',
          oninput: event => this.change({text: event.target.value}), onkeydown: event => this.key(event),
        }))));
  }

  inputs() {
    const {variables, files} = this.draft;
    const remove = name => () =>
      this.change({files: Object.fromEntries(Object.entries(files).filter(([other]) => other !== name))});
    return card([t('Variables and files'), this.picker(t('Add files'), false)],
      h('p', {class: 'quiet'}, t('The Compose file can use only these variables and files, not those on the server.')),
      h('label', {class: 'field'}, h('span', null, t('Variables, one NAME=value per line')), h('textarea', {
        name: 'variables', value: variables, rows: 2, spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off',
        oninput: event => this.change({variables: event.target.value}),
      })),
      h('div', {class: 'chips'}, Object.keys(files).map(name => h('button',
        {type: 'button', key: name, onclick: remove(name), 'aria-label': `${t('Remove')}: ${name}`}, `${name} ×`))));
  }

  verdict() {
    const {errors, changes, isUnnamed} = this.result ?? {};
    if (this.isDeploying) return state('starting', t('Deploying…'));
    if (!errors) return state('starting', t('Checking…'));
    if (errors.length > 0) return state('bad', tn(errors.length, '{n} error', '{n} errors'));
    if (isUnnamed) return state('waiting', t('Stack name required'));
    return state('up', changes.length > 0 ? tn(changes.length, '{n} change', '{n} changes')
      : t('No changes'));
  }

  plan() {
    const {errors = [], warnings = [], changes = []} = this.result ?? {};
    const place = problem => problem.file ? quiet(`${problem.file}:${problem.line}`) : problem.line > 0
      && h('button', {type: 'button', class: 'plain', onclick: () => this.show(problem)}, t('Line {line}', problem));
    const item = tone => problem => h('li', null, mark(tone), h('div', null,
      place(problem), ' ', problem.key && [h('code', null, problem.key), ': '], brief(problem.message)));
    const toggle = name => event => this.change({[name]: event.target.checked});
    const option = (name, label) => h('label', {class: 'option'}, h('input',
      {type: 'checkbox', name, checked: this.draft[name], onchange: toggle(name)}), label);
    return card([t('Planned changes'), h('span', {id: 'verdict', role: 'status'}, this.verdict())],
      h('div', {class: 'plan', 'aria-busy': `${!this.isChecked}`},
        errors.length + warnings.length > 0
          && h('ul', {class: 'problems', key: 'problems'}, errors.map(item('bad')), warnings.map(item('waiting'))),
        changes.length > 0 && differences(changes)),
      h('footer', null,
        option('prune', t('Prune objects that are no longer in the file')),
        option('snapshot', t('Take a snapshot of the volumes first')),
        option('renew', t('Check the registry for newer images')),
        h('button',
          {type: 'button', class: 'primary', 'aria-disabled': `${!this.isReady}`, onclick: () => this.deploy()},
          t('Deploy'))));
  }
}

customElements.define('stack-editor', StackEditor);
