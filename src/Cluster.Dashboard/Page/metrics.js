// Usage over time: <usage-charts scope="cluster|node|service|task" of="ID">, and currentUsage().

import {redraw, cluster} from './cluster.js';
import {h} from './dom.js';
import {Polled, amount, ask, note, percent, size} from './insight.js';
import {language, preference, t, tn} from './language.js';

const presentPeriod = 10000;
let present = {nodes: new Map(), services: new Map(), tasks: new Map(), isLoaded: false};
let askAgainAt = 0;
let askedFor = '';

/**
 * Returns at once the newest known use: {nodes, services, tasks, isLoaded}, with Maps by id. The tasks are those of the
 * service or node that the page shows. Each value has cpus, memory, memoryLimit, and per second received, sent, read,
 * written, requests and errors; nodes also have cpuLimit, diskUsed and disk. A node that tells nothing has no entry.
 * Call it while drawing: it asks every 10 s while that happens, and lets the page draw again with each answer.
 */
export function currentUsage() {
  if (askAgainAt < Infinity && (performance.now() >= askAgainAt || subject !== askedFor)) readPresent();
  return present;
}

const subjectOfPage = () => /^#\/(?:services|nodes)\/(\w+)/.exec(location.hash)?.[1] ?? '';
let subject = subjectOfPage();
addEventListener('hashchange', () => subject = subjectOfPage());

async function readPresent() {
  [askAgainAt, askedFor] = [Infinity, subject];
  const {nodes = {}, services = {}, tasks = {}} = await ask('usage', {tasks: subject}).catch(() => ({}));
  const byId = all => new Map(Object.entries(all).map(([id, figures]) => [id, filled(figures)]));
  present = {nodes: byId(nodes), services: byId(services), tasks: byId(tasks), isLoaded: true};
  askAgainAt = performance.now() + presentPeriod;
  redraw();
  setTimeout(redraw, presentPeriod + 10);
}

const filled = figures => figures && {
  cpus: 0, cpuLimit: 0, memory: 0, memoryLimit: 0, received: 0, sent: 0, read: 0, written: 0, requests: 0, errors: 0,
  diskUsed: 0, disk: 0, ...figures,
};

const hoursOffered = [1, 6, 24];
const clock = new Intl.DateTimeFormat(language, {hour: '2-digit', minute: '2-digit', hourCycle: 'h23'});
const dayAndClock = new Intl.DateTimeFormat(
  language, {weekday: 'short', hour: '2-digit', minute: '2-digit', hourCycle: 'h23'});
const perSecond = bytes => `${size(bytes)}/s`;

/** 'least' is the lowest top of the scale, so that noise stays flat. */
function chartsOf(isMachine) {
  const line = (name, value, tone) => ({name, value, tone});
  return [
    {
      title: t('CPU'), format: percent, least: 0.01,
      lines: [isMachine
        ? line(t('of all CPUs'), one => Math.min(1, one.cpus / (one.cpuLimit || 1)), 1)
        : line(t('of one CPU'), one => one.cpus, 1)],
    },
    {
      title: t('Memory'), format: size, least: 2 ** 20, isBinary: true, limit: one => one.memoryLimit,
      lines: [line(t('used'), one => one.memory, 1)],
    },
    {
      title: t('HTTP requests'), format: value => `${amount(value)}/s`, least: 1,
      lines: [line(t('all'), one => one.requests, 1), line(t('errors'), one => one.errors, 'bad')],
    },
    {
      title: t('Network'), format: perSecond, least: 1024, isBinary: true,
      lines: [line(t('received'), one => one.received, 1), line(t('sent'), one => one.sent, 2)],
    },
    {
      title: t('Disk'), format: perSecond, least: 1024, isBinary: true,
      lines: [line(t('read'), one => one.read, 1), line(t('written'), one => one.written, 2)],
    },
    isMachine && {
      title: t('Disk space'), format: size, least: 2 ** 20, isBinary: true, limit: one => one.disk,
      lines: [line(t('used'), one => one.diskUsed, 1)],
    },
  ].filter(Boolean);
}

/** Returns a round number that is at least the value, and whose half is round too. */
function roundUp(value, isBinary) {
  if (isBinary) return 2 ** Math.ceil(Math.log2(value));
  const magnitude = 10 ** Math.floor(Math.log10(value));
  return magnitude * [1, 2, 4, 6, 8, 10].find(factor => factor * magnitude >= value * 0.999);
}

/** Splits a series at its gaps, into runs of [x, y] in a square of 100. */
function runsOf(points, value, top) {
  const runs = [];
  points.forEach((point, index) => {
    if (!point) return;
    if (!points[index - 1]) runs.push([]);
    runs.at(-1).push([100 * index / (points.length - 1), 100 - 100 * value(point) / top].map(at => at.toFixed(2)));
  });
  return runs;
}

class UsageCharts extends Polled {
  static observedAttributes = ['scope', 'of'];

  hours = hoursOffered.find(hours => hours === Number(preference.get('hours'))) ?? 1;

  /** The time that the pointer or the keyboard has chosen, in all charts. Null shows the newest values. */
  chosen = null;

  get scope() {
    return this.getAttribute('scope') ?? 'cluster';
  }

  get period() {
    return this.answer.points.filter(Boolean).length < 3 ? 10000 : this.answer.step / 2;
  }

  question() {
    const subject = this.scope === 'cluster' ? {} : {[this.scope]: this.getAttribute('of')};
    return ['figures', {...subject, seconds: this.hours * 3600}];
  }

  render() {
    const points = this.answer?.points.map(filled) ?? [];
    const {silent = [], notAsked = 0} = this.answer ?? {};
    return [
      h('div', {class: 'chart-tools', key: 'tools'},
        h('div', {class: 'chart-ranges', role: 'group', 'aria-label': t('Time range')}, hoursOffered.map(hours => h(
          'button', {type: 'button', 'aria-pressed': String(hours === this.hours), onclick: () => this.show(hours)},
          tn(hours, '{n} hour', '{n} hours')))),
        this.longer()),
      this.answer && !points.some(Boolean) ? note(t('No metrics for this time range.')) : h('div', {class: 'charts'},
        chartsOf(this.scope === 'cluster' || this.scope === 'node').map(chart => this.chart(chart, points))),
      silent.length > 0 && note(t('No metrics from {nodes}: down, not responding, or running an older version.',
        {nodes: silent.slice(0, 8).join(', ') + (silent.length > 8 ? ', …' : '')})),
      notAsked > 0 && note(tn(notAsked, 'The metrics exclude {n} node that was not queried.',
        'The metrics exclude {n} nodes that were not queried.')),
    ];
  }

  show(hours) {
    preference.set('hours', this.hours = hours);
    this.chosen = null;
    this.load();
  }

  chart({title, lines, format, least, isBinary, limit}, points) {
    const known = points.filter(Boolean);
    if (known.length === 0) {
      return h('figure', {class: 'chart', key: title},
        h('figcaption', null, h('span', {class: 'chart-title'}, title)),
        h('div', {class: 'chart-empty'}));
    }

    const {from, step} = this.answer;
    const last = points.length - 1;
    const index = this.chosen === null
      ? points.findLastIndex(Boolean)
      : Math.max(0, Math.min(last, Math.round((this.chosen - from) / step)));
    const highest = Math.max(least, ...lines.flatMap(line => known.map(line.value)));
    const ceiling = limit ? Math.max(...known.map(limit)) : 0;

    // A limit far above the use would flatten the line.
    const isLimitDrawn = ceiling >= highest && ceiling <= 8 * highest;
    const top = isLimitDrawn ? ceiling : roundUp(highest, isBinary);
    const point = points[index];
    const values = lines.map(line => point ? format(line.value(point)) : '–');
    const total = point && limit?.(point) ? t('of {limit}', {limit: format(limit(point))}) : '';
    const time = at => (this.hours > 6 ? dayAndClock : clock).format(from + at * step);
    const told = lines.map((line, at) => `${values[at]} ${line.name}`).join(', ');
    const choose = at => {
      this.chosen = at === null ? null : from + Math.max(0, Math.min(last, at)) * step;
      this.draw();
    };
    const follow = event => {
      const box = event.currentTarget.getBoundingClientRect();
      choose(Math.round(last * (event.clientX - box.left) / box.width));
    };
    const keys = {
      ArrowLeft: index - 1, ArrowDown: index - 1, ArrowRight: index + 1, ArrowUp: index + 1, PageDown: index - 10,
      PageUp: index + 10, Home: 0, End: last, Escape: null,
    };
    const isTimeShown = this.chosen !== null || index < last - 1;
    return h('figure', {class: 'chart', key: title},
      h('figcaption', null,
        h('span', {class: 'chart-title'}, title),
        h('span', {class: 'chart-time'}, isTimeShown ? time(index) : ''),
        h('span', {class: 'chart-values'}, lines.map((line, at) => h('span', {class: `chart-value tone-${line.tone}`},
          h('b', null, values[at]), ' ', total || line.name)))),
      h('div', {class: 'chart-scale', 'aria-hidden': 'true'}, [top, top / 2].map(at => h('span', null, format(at))),
        h('span', null, '0')),
      h('div', {
        class: 'chart-plot', tabindex: 0, role: 'slider', 'aria-label': title, 'aria-valuemin': 0,
        'aria-valuemax': last,
        'aria-valuenow': index, 'aria-valuetext': `${time(index)}: ${point ? `${told} ${total}` : t('no data')}`,
        onpointermove: follow, onpointerdown: follow, onblur: () => choose(null),
        onpointerleave: event => event.pointerType === 'mouse' && choose(null),
        onkeydown: event => {
          if (!(event.key in keys) || event.altKey) return;
          event.preventDefault();
          choose(keys[event.key]);
        },
      },
      h('svg', {viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': 'true'},
        h('path', {class: 'chart-grid', d: 'M0 0H100M0 50H100M0 100H100'}),
        lines.map((line, at) => drawLine(line, points, top, at)),
        this.chosen !== null && h('path', {class: 'chart-cursor', d: `M${100 * index / last} 0V100`}),
        point && lines.map(line => h('path', {
          class: `chart-dot tone-${line.tone}`, d: `M${100 * index / last} ${100 - 100 * line.value(point) / top}h0`,
        })))),
      h('div', {class: 'chart-times', 'aria-hidden': 'true'},
        [0, last >> 1, last].map(at => h('span', null, time(at)))));
  }

  /** The address of Prometheus is a setting of this browser. */
  longer() {
    const address = this.prometheus ?? preference.get('prometheus') ?? '';
    const save = event => {
      event.preventDefault();
      preference.set('prometheus', this.prometheus = event.target.elements.address.value.trim().replace(/\/+$/, ''));
      event.target.closest('details').open = false;
      this.draw();
    };
    return h('div', {class: 'chart-longer'},
      /^https?:\/\//.test(address) && h('a',
        {key: 'link', href: `${address}/graph?${this.queries()}`, target: '_blank', rel: 'noreferrer'},
        t('7 days in Prometheus')),
      h('details', {key: 'setting'},
        h('summary', null, address ? t('Change Prometheus URL') : t('More than 24 hours')),
        h('form', {onsubmit: save},
          h('label', null, t('Prometheus URL'), h('input', {
            name: 'address', type: 'url', pattern: 'https?://.+', placeholder: 'http://prometheus:9090', value: address,
          })),
          h('button', {type: 'submit'}, t('Save')))));
  }

  queries() {
    const id = this.getAttribute('of');
    const labels = {
      cluster: '', node: `node="${cluster.node.get(id)?.name}"`, service: `service="${cluster.service.get(id)?.name}"`,
      task: `task=~".*${id}"`,
    }[this.scope];
    const rate = name => `sum(rate(cluster_${name}_total{${labels}}[5m]))`;
    const queries = [
      rate('container_cpu_seconds'), `sum(cluster_container_memory_bytes{${labels}})`,
      rate('container_network_receive_bytes'), rate('container_block_written_bytes'),
      this.scope !== 'node' && rate(this.scope === 'task' ? 'route_task_requests' : 'route_requests'),
    ];
    return new URLSearchParams(queries.filter(Boolean).flatMap(
      (query, at) => [[`g${at}.expr`, query], [`g${at}.tab`, 0], [`g${at}.range_input`, '7d']]));
  }
}

/** The first line has an area, and the second has dashes, so that colour is not the only difference. */
function drawLine({value, tone}, points, top, order) {
  const runs = runsOf(points, value, top);
  const path = run => `M${run.join('L')}h0`;
  return h('g', {class: `tone-${tone}`},
    order === 0 && h('path', {class: 'chart-area', d: runs.map(run => `${path(run)}V100H${run[0][0]}Z`).join('')}),
    h('path', {class: order === 0 ? 'chart-line' : 'chart-line dashed', d: runs.map(path).join('')}));
}

customElements.define('usage-charts', UsageCharts);
