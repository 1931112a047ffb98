// The access log of all nodes, newest first. The nodes filter, so an entry is found among more than the page keeps.

import {changed, cluster, silence, View} from './cluster.js';
import {h} from './dom.js';
import {language, t} from './language.js';
import {choice, gone, nodeLink, serviceLink, table, taskLink, title} from './parts.js';
import {byName, bytes, moment, nothing, number, state} from './text.js';

const maxEntries = 1000;
const maxNotes = 5;
const searchAfter = 500;
const retryAfter = 3000;
const clock = new Intl.DateTimeFormat(language, {timeStyle: 'medium', hourCycle: 'h23'});
const day = new Intl.DateTimeFormat(language, {month: 'short', day: 'numeric'});
const statuses = [
  ['', t('All statuses')], ['error', t('All errors')], ...['2xx', '3xx', '4xx', '5xx'].map(name => [name, name]),
];

/** By the kind of an entry. A connection has no status, and shows a word. */
const tones = ['up', 'waiting', 'bad'];
const outcomes = [t('forwarded'), t('refused'), t('failed')];

function timeOf({at}) {
  const isToday = new Date(at).toDateString() === new Date().toDateString();
  return h('time', {title: moment(at)}, !isToday && `${day.format(at)} `, clock.format(at));
}

function requestOf({method, url, protocol, reason}) {
  return [h('code', {title: protocol}, method && `${method} `, url), reason && h('div', {class: 'quiet'}, reason)];
}

function targetOf(entry) {
  const task = cluster.task.get(entry.task);
  if (task) return taskLink(task);
  const service = cluster.named('service', entry.service);
  return service ? serviceLink(service) : entry.service;
}

function durationOf({milliseconds}) {
  return milliseconds < 1000 ? `${number(milliseconds, 1)} ms` : `${number(milliseconds / 1000, 1)} s`;
}

const columns = [
  {name: t('Request'), kind: 'name', cell: requestOf},
  {name: t('Status'), cell: ({kind, status}) => state(tones[kind], status || outcomes[kind])},
  {name: t('Time'), kind: 'time', cell: timeOf},
  {name: t('Client'), cell: entry => h('span', {title: entry.userAgent}, entry.client)},
  {name: t('Node'), cell: entry => nodeLink(entry.node)},
  {name: t('Service'), cell: targetOf},
  {name: t('Size'), kind: 'number', cell: entry => bytes(entry.bytes)},
  {name: t('Duration'), kind: 'number', cell: durationOf},
];

class RouteLogsView extends View {
  wanted = {host: '', status: '', service: '', node: ''};
  entries = [];
  notes = [];
  isLoading = true;
  isPaused = false;

  connectedCallback() {
    super.connectedCallback();
    this.connect();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.disconnect();
  }

  disconnect() {
    clearTimeout(this.timer);
    this.source?.close();
  }

  connect() {
    this.disconnect();
    this.source = new EventSource(`route-logs?${new URLSearchParams(this.wanted)}`);
    const on = (name, take) => this.source.addEventListener(name, event => {
      take(event.data && JSON.parse(event.data));
      changed();
    });
    on('begin', () => Object.assign(this, {entries: [], notes: [], error: null, isLoading: true}));
    on('entries', batch => this.add(batch));
    on('trouble', ({error}) => Object.assign(this, {error}));
    on('error', () => {
      this.error ??= silence;
      // The browser reconnects by itself, unless the server has refused the request.
      if (this.source.readyState === EventSource.CLOSED) this.timer = setTimeout(() => this.connect(), retryAfter);
    });
  }

  add({entries, notes, isCaughtUp}) {
    this.entries = [...entries.reverse(), ...this.entries].sort((a, b) => b.at - a.at).slice(0, maxEntries);
    this.notes = [...this.notes.filter(note => !notes.includes(note)), ...notes].slice(-maxNotes);
    if (isCaughtUp) this.isLoading = false;
  }

  set(name, value, delay = 0) {
    this.wanted[name] = value;
    this.isPaused = false;
    this.disconnect();
    this.timer = setTimeout(() => this.connect(), delay);
  }

  togglePause() {
    this.isPaused = !this.isPaused;
    if (this.isPaused) this.disconnect();
    else this.connect();
    this.draw();
  }

  controls() {
    const select = (name, label, options) => choice(label, options, this.wanted[name], value => this.set(name, value));
    const all = kind => cluster.all(kind).sort(byName).map(one => [one.id, one.name]);
    return h('div', {class: 'controls', key: 'controls'},
      h('input', {
        type: 'search', name: 'host', placeholder: t('Host, such as shop.example.org'), 'aria-label': t('Host'),
        oninput: event => this.set('host', event.target.value.trim(), searchAfter),
      }),
      select('status', t('Status'), statuses),
      select('service', t('Service'), [['', t('All services')], ...all('service')]),
      select('node', t('Node'), [['', t('All nodes')], ...all('node')]));
  }

  emptyText() {
    if (this.isLoading) return t('Loading…');
    return Object.values(this.wanted).some(Boolean) ? t('Nothing matches the filter.') : t('No requests yet.');
  }

  render() {
    if (this.subject !== 'logs') return gone(t('Page not found'), '#/routes', t('Routes'));
    const pause = h('button', {type: 'button', onclick: () => this.togglePause()},
      this.isPaused ? t('Resume') : t('Pause'));
    return h('article', null,
      title(t('Access log'), {above: [h('a', {href: '#/routes'}, t('Routes'))], actions: pause}),
      h('section', {class: 'card logs'},
        this.controls(),
        h('div', {role: 'status', key: 'notes'},
          this.error && h('p', {class: 'banner bad'}, this.error),
          this.notes.map(note => h('p', {class: 'banner waiting'}, note))),
        table('entries', this.entries, columns, {empty: !this.error && nothing(this.emptyText())})));
  }
}

customElements.define('route-logs-view', RouteLogsView);
