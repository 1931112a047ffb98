// The output of a task, a service or a whole stack in one stream, with search, filters and time.

import {changed, cluster, silence, View} from './cluster.js';
import {h} from './dom.js';
import {language, t, tn} from './language.js';
import {choice, taskName} from './parts.js';
import {byName, moment, nothing, quiet} from './text.js';

const mostKept = 5000;
const page = 300;
const searchAfter = 300;
const colours = 5;
const minute = 60000;
const clock = new Intl.DateTimeFormat(language, {timeStyle: 'medium', hourCycle: 'h23'});
const day = new Intl.DateTimeFormat(language, {month: 'short', day: 'numeric'});
const periods = [
  ['', t('Latest lines')], ['15', t('Last 15 minutes')], ['60', t('Last hour')], ['1440', t('Last 24 hours')],
  ['between', t('From … to …')],
];

const withoutEscapes = text => text.replace(/\x1b\[[0-9;?]*[ -/]*[@-~]/g, '');

/** The subject is {task}, {service} or {stack}. The attribute 'brief' leaves out the controls. */
class LogView extends View {
  wanted = {find: '', service: '', node: '', stream: '', period: '', from: '', to: ''};
  lines = [];
  notes = new Set();

  /** The name and service of each task that has lines, also if the task is gone. */
  owners = new Map();
  length = page;
  count = 0;

  /** The lines on the page stand still while the user reads above the end. Null while the view follows. */
  held = null;

  /** Lines wrap anew when a telephone is turned, and the newest must stay in sight. */
  observer = new ResizeObserver(() => this.held || this.toEnd());

  connectedCallback() {
    super.connectedCallback();
    this.observer.observe(this);
  }

  toEnd() {
    const log = this.querySelector('.log');
    log.scrollTop = log.scrollHeight;
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.observer.disconnect();
    clearTimeout(this.timer);
    this.source?.close();
  }

  services() {
    return this.subject.stack ? cluster.servicesOfStack(this.subject.stack).sort(byName) : [];
  }

  connect() {
    const {find, service, stream, period, from, to} = this.wanted;
    const time = text => period === 'between' && text ? Math.max(0, new Date(text).getTime()) : '';
    const since = Number(period) ? Date.now() - period * minute : time(from);
    const query = new URLSearchParams({...service ? {service} : this.subject, find, stream, since, until: time(to)});
    const words = find.split(' ').filter(word => word && !/^-./.test(word));
    this.found = words.length > 0 && new RegExp(`(${words.map(word => word.replace(/\W/g, '\\$&')).join('|')})`, 'i');
    this.source?.close();
    this.source = new EventSource(`logs?${query}`);
    const on = (name, take) => this.source.addEventListener(name, event => {
      take(event.data && JSON.parse(event.data));
      changed();
    });
    on('begin', () => Object.assign(this, {lines: [], notes: new Set(), held: null, length: page, isOpen: true}));
    on('logs', batch => this.add(batch));
    on('trouble', ({error}) => this.notes.add(error));
    on('error', () => {
      if (this.notes.size === 0) this.notes.add(silence);
      // The browser reconnects by itself, unless the server has refused the request.
      if (this.source.readyState === EventSource.CLOSED)
        this.timer = setTimeout(() => this.connect(), 10 * searchAfter);
    });
  }

  add({sources, lines, notes}) {
    for (const source of sources) this.owners.set(source.task, source);
    for (const note of notes) this.notes.add(note);
    for (const line of lines) {
      // The task may be gone by the time that its line is drawn.
      const task = cluster.task.get(line.task);
      const {name, service} = task ? {name: taskName(task), service: task.service}
        : this.owners.get(line.task) ?? {name: '?'};
      this.lines.push({...line, key: ++this.count, name, service});
    }
    this.isSorted = false;
    if (this.lines.length > 2 * mostKept) this.sort();
  }

  /** The lines of one task come in order, and those of several tasks as their nodes answer. */
  sort() {
    if (!this.isSorted) this.lines = this.lines.sort((a, b) => a.at - b.at).slice(-mostKept);
    this.isSorted = true;
  }

  set(name, value, delay = 0) {
    this.wanted[name] = value;
    [this.held, this.isOpen] = [null, false];
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.connect(), delay);
    this.draw();
  }

  draw() {
    // A stack's stream covers the services that it had at the start.
    const sources = this.services().map(service => service.id).join();
    if (sources !== this.sources) this.connect();
    this.sources = sources;
    super.draw();
    const log = this.querySelector('.log');
    if (!this.held && log.last !== this.shown.at(-1)) this.toEnd();
    log.last = this.shown.at(-1);
  }

  scrolled({target: log}) {
    // A new width moves the lines, although nobody scrolls.
    const isResized = log.width !== undefined && log.width !== log.clientWidth;
    log.width = log.clientWidth;
    if (isResized && !this.held) return this.toEnd();
    const isAtEnd = log.scrollHeight - log.scrollTop - log.clientHeight < 24;
    if (isAtEnd === !this.held) return;
    this.held = isAtEnd ? null : {lines: this.shown, count: this.count};
    this.draw();
  }

  row(line, services) {
    const {at, key, task, node, name, isError} = line;
    const colour = 1 + Math.max(0, services.findIndex(service => service.id === line.service)) % colours;
    const text = withoutEscapes(line.text);
    const isToday = new Date(at).toDateString() === new Date().toDateString();
    return h('div', {key, class: isError && 'error'},
      h('time', {title: moment(at)}, !isToday && `${day.format(at)} `, clock.format(at)),
      !this.subject.task && h('a',
        {href: cluster.task.has(task) && `#/tasks/${task}`, tabindex: -1,
          title: `${name}, ${cluster.nodeName(node)}`, style: {color: `var(--series-${colour})`}},
        this.subject.stack ? name.replace(`${this.subject.stack}_`, '') : name),
      h('span', null, this.found ? text.split(this.found).map((part, index) => index % 2 ? h('mark', null, part) : part)
        : text));
  }

  download() {
    const text = this.shown.map(line => `${new Date(line.at).toISOString()} ${line.name} ${line.text}\n`);
    const link = document.createElement('a');
    link.href = URL.createObjectURL(new Blob(text, {type: 'text/plain'}));
    link.download = `${this.subject.stack ?? this.shown[0].name.split('.')[0]}.log`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), minute);
  }

  controls(services) {
    const {wanted} = this;
    const select = (name, label, options) => choice(label, options, wanted[name], value => this.set(name, value));
    const time = (name, label) => h('input',
      {type: 'datetime-local', key: name, 'aria-label': label, onchange: event => this.set(name, event.target.value)});
    const nodes = new Set([wanted.node, ...this.lines.map(line => line.node)].filter(Boolean));
    return h('div', {class: 'controls'},
      h('input', {
        type: 'search', name: 'find', placeholder: t('Search (-word to exclude)'), 'aria-label': t('Search logs'),
        oninput: event => this.set('find', event.target.value.trim(), searchAfter),
      }),
      this.subject.stack
        && select('service', t('Service'),
          [['', t('All services')], ...services.map(service => [service.id, service.name])]),
      !this.subject.task && select('node', t('Node'), [['', t('All nodes')], ...[...nodes]
        .map(id => ({id, name: cluster.nodeName(id)})).sort(byName).map(node => [node.id, node.name])]),
      select('stream', t('Stream'), [['', t('All output')], ['stdout', 'stdout'], ['stderr', 'stderr']]),
      select('period', t('Time'), periods),
      wanted.period === 'between' && [time('from', t('From')), time('to', t('To'))]);
  }

  render() {
    this.sort();
    const services = this.services();
    const {node, find, stream, period} = this.wanted;
    this.shown = this.held?.lines ?? this.lines.filter(line => !node || line.node === node);
    const earlier = () => {
      this.length += page;
      this.draw();
    };
    const follow = () => this.toEnd();
    const isBrief = this.hasAttribute('brief');
    return h('section', {class: isBrief ? 'card logs brief' : 'card logs'},
      isBrief ? h('header', null, h('h2', null, t('Last output'))) : this.controls(services),
      h('div', {role: 'status'},
        [...this.notes].slice(-5).map(note => h('p', {class: 'banner waiting', key: note}, note))),
      h('div',
        {
          class: 'log', role: 'log', tabindex: 0, 'aria-live': 'off', 'aria-label': t('Logs'),
          'aria-busy': `${!this.isOpen}`, onscroll: event => this.scrolled(event),
        },
        this.shown.length > this.length && h('button', {type: 'button', key: 'earlier', onclick: earlier},
          t('Show earlier lines')),
        this.shown.slice(-this.length).map(line => line.item ??= this.row(line, services)),
        this.shown.length === 0
          && nothing(!this.isOpen ? t('Loading…') : find || node || stream || period ? t('No matching lines.')
            : t('No output yet.'))),
      !isBrief && h('footer', null,
        quiet(tn(this.shown.length, '{n} line', '{n} lines'), this.lines.length >= mostKept
          && ` · ${t('older lines omitted')}`),
        h('div', {class: 'actions'},
          this.held && h('button', {type: 'button', key: 'follow', onclick: follow}, this.count > this.held.count
            ? tn(this.count - this.held.count, 'Show {n} new line', 'Show {n} new lines') : t('Jump to latest')),
          this.shown.length > 0 && h('button', {type: 'button', key: 'save', onclick: () => this.download()},
            t('Download')))));
  }
}

customElements.define('log-view', LogView);
