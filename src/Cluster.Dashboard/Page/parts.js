// The parts that all pages are made of: icons, titles, tabs, cards, tables, meters and links.

import {cluster, firstPaint, redraw, reloadSoon} from './cluster.js';
import {h} from './dom.js';
import {t} from './language.js';
import {compareNames, joined, nothing, number, percent, quiet, slotName} from './text.js';

const icons = {
  overview: 'M4 4h7v9H4zM15 4h5v5h-5zM15 13h5v7h-5zM4 17h7v3H4z',
  alerts: 'M6 17v-6a6 6 0 0 1 12 0v6M4 17h16M10 20.5h4',
  stacks: 'M12 3 3 8l9 5 9-5zM3 12l9 5 9-5M3 16l9 5 9-5',
  services: 'M12 3 4 7.5v9L12 21l8-4.5v-9zM4 7.5l8 4.5 8-4.5M12 12v9',
  jobs: 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM12 7v5l3 2',
  nodes: 'M4 4h16v7H4zM4 13h16v7H4zM7.5 7.5h1M7.5 16.5h1',
  routes: 'M3 12h6l4-6h8M9 12l4 6h8M18 3l3 3-3 3M18 15l3 3-3 3',
  networks: 'M9 3h6v5H9zM3 16h6v5H3zM15 16h6v5h-6zM12 8v4M6 16v-4h12v4',
  volumes: 'M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0',
  images: 'M8 8h12v12H8zM4 16V4h12',
  secrets: 'M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3M12 15v1',
  changes: 'M3 12h4l3-7 4 14 3-7h4',
  identities: 'M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM4 21a8 6 0 0 1 16 0',
  search: 'M10.5 4a6.5 6.5 0 1 0 0 13 6.5 6.5 0 0 0 0-13zM15.5 15.5 20 20',
  menu: 'M4 7h16M4 12h16M4 17h16',
  add: 'M12 5v14M5 12h14',
  well: 'm5 12.5 4.5 4.5L19 7.5',
  alert: 'M12 6v8M12 18v.1',
  away: 'M9 6h9v9M18 6 6 18',
};

export const icon = name =>
  h('svg', {class: 'icon', viewBox: '0 0 24 24', 'aria-hidden': 'true'}, h('path', {d: icons[name]}));

/** The head of a page. 'above' lists the links to the pages above it. */
export const title = (name, {above = [], beside, actions} = {}) => h('header', {class: 'title', key: 'title'},
  above.some(Boolean) && h('nav', {class: 'crumbs', 'aria-label': t('Breadcrumb')}, above),
  h('h1', null, name), beside, h('div', {class: 'actions'}, actions));

/** Shows the chosen one of [path, name, render] under links to all of them. */
export function tabs(base, chosen, all) {
  const shown = all.filter(Boolean);
  const current = shown.find(([path]) => path === chosen) ?? shown[0];
  return [
    h('nav', {class: 'tabs', key: 'tabs', 'aria-label': t('Sections')}, shown.map(([path, name]) =>
      h('a', {key: path, href: path ? `${base}/${path}` : base, 'aria-current': path === current[0] && 'page'}, name))),
    h('div', {class: 'column', key: `tab ${current[0]}`}, current[2]()),
  ];
}

/** 'heading' is a name, or a name and what stands beside it. */
export function card(heading, ...content) {
  const [name, ...beside] = [heading].flat();
  return h('section', {class: 'card', key: name ?? undefined},
    name && h('header', null, h('h2', null, name), beside), content);
}

const modules = {
  'usage-charts': './metrics.js', 'task-timeline': './timeline.js', 'request-way': './request-path.js',
  'task-shell': './shell.js',
};
const loading = new Map();

/** An element whose module loads when it is first shown. */
export function lazy(name, attributes) {
  if (!loading.has(name)) loading.set(name, firstPaint.then(() => import(modules[name])).catch(reloadSoon));
  return h(name, attributes);
}

export const facts = (...all) => h('dl', {class: 'facts'}, all);

export const link = (href, text, kind = '') => h('a', {href, class: `button ${kind}`}, text);

export const outside = (href, text) =>
  h('a', {href, target: '_blank', rel: 'noreferrer', class: 'outside'}, text, icon('away'));

/** Shows a detail of the cluster once it has arrived. */
export const loaded = ({value, error}, render) => [
  error && h('p', {class: 'banner bad', role: 'alert', key: 'error'}, error),
  value ? render(value) : !error && h('p', {class: 'nothing', key: 'loading'}, t('Loading…')),
];

export const gone = (text, href, back) => h('article', null, title(text), h('p', null, link(href, back)));

/** The state of a page's controls. It lasts while the user visits other pages. */
const memories = new Map();

export function memory(name) {
  const key = `${location.hash} ${name}`;
  if (!memories.has(key)) memories.set(key, {});
  return memories.get(key);
}

/** Returns a search field, and a test whether a text contains all of its words. */
export function filter(label) {
  const kept = memory('filter');
  const words = (kept.text ?? '').toLowerCase().split(/\s+/).filter(Boolean);
  const oninput = event => {
    kept.text = event.target.value;
    redraw();
  };
  return {
    field: h('input', {type: 'search', placeholder: label, 'aria-label': label, value: kept.text ?? '', oninput}),
    matches: text => words.every(word => text.toLowerCase().includes(word)),
    unless: empty => words.length > 0 ? nothing(t('Nothing matches the filter.')) : empty,
  };
}

/** Variables often hold passwords, so their values are hidden until the user presses this button. */
export function valueSwitch() {
  const kept = memory('values');
  const onclick = () => {
    kept.isShown = !kept.isShown;
    redraw();
  };
  const label = kept.isShown ? t('Hide values') : t('Show values');
  return {isShown: kept.isShown === true, button: h('button', {type: 'button', onclick}, label)};
}

export const choice = (label, options, chosen, choose) =>
  h('select', {'aria-label': label, onchange: event => choose(event.target.value)},
    options.map(([value, name]) => h('option', {key: value, value, selected: value === chosen}, name)));

const page = 50;

/**
 * A table that draws only as many rows as the user asks for. A column is {name, cell, sort, kind}: 'sort' returns a
 * number or a text, and 'kind' is a class. 'order' is the index of the column that sorts at first.
 */
export function table(name, rows, all, {empty, order = 0, key = row => row.id} = {}) {
  if (rows.length === 0) return empty;
  const columns = all.filter(Boolean);
  const kept = memory(name);
  const {by = order, sign = 1, length = page} = kept;
  const change = values => () => {
    Object.assign(kept, values);
    redraw();
  };
  const sort = columns[by]?.sort;
  const compare = (a, b) => typeof a === 'string' ? compareNames(a, b) : a - b;
  const sorted = sort
    ? rows.map(row => ({row, value: sort(row)})).sort((a, b) => sign * compare(a.value, b.value))
      .slice(0, length).map(({row}) => row)
    : rows.slice(0, length);
  const head = (column, index) => h('th',
    {scope: 'col', class: column.kind, 'aria-sort': sort && index === by && (sign > 0 ? 'ascending' : 'descending')},
    column.sort
      ? h('button', {type: 'button', onclick: change({by: index, sign: index === by ? -sign : 1})}, column.name)
      : column.name);
  return h('div', {class: 'table', key: name},
    h('table', null,
      h('thead', null, h('tr', null, columns.map(head))),
      h('tbody', null, sorted.map(row => h('tr', {key: key(row)},
        columns.map(column => h('td', {class: column.kind, 'data-name': column.name}, column.cell(row))))))),
    rows.length > length && h('footer', null,
      quiet(t('{shown} of {all}', {shown: number(length), all: number(rows.length)})),
      h('button', {type: 'button', onclick: change({length: length + 2 * page})}, t('Show more'))));
}

/** A bar for a share between 0 and 1. The text beside it says the same. */
export const bar = (share, tone = share >= .9 ? 'bad' : share >= .75 ? 'waiting' : '') =>
  h('span', {class: `bar ${tone}`, 'aria-hidden': 'true'},
    h('span', {style: {width: `${Math.round(100 * Math.min(1, share || 0))}%`}}));

export const meter = (name, share, exact) => h('div', {class: 'meter', title: exact},
  name && h('span', null, name), bar(share), h('span', null, Number.isFinite(share) ? percent(share) : '–'));

export const serviceLink = service => h('a', {href: `#/services/${service.id}`}, service.name);

export const stackLink = name => name && h('a', {href: `#/stacks/${name}`}, name);

export const nodeLink = id => cluster.node.has(id) ? h('a', {href: `#/nodes/${id}`}, cluster.nodeName(id)) : quiet('–');

export const taskName = task => `${cluster.service.get(task.service)?.name ?? '?'}.${slotName(task, cluster.nodeName)}`;

export const taskLink = task => h('a', {href: `#/tasks/${task.id}`}, taskName(task));

/** Links to the first few items, and the number of the others. */
export const some = (items, render, most = 4) => [
  joined(items.slice(0, most).map(render)),
  items.length > most && h('div', {class: 'quiet'}, t('and {n} more', {n: number(items.length - most)})),
];
