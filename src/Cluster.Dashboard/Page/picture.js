// The cluster as a picture: each node, how full it is, and what runs on it.

import {cluster, firstPaint, redraw, reloadSoon} from './cluster.js';
import {h} from './dom.js';
import {loadOf, nodeTones, severity, stateWord, words} from './judgement.js';
import {t, tn} from './language.js';
import {bar, meter} from './parts.js';
import {age, byName, bytes, compareNames, mark, number, percent, quiet, tag} from './text.js';

/** With more nodes, only those that need a look get a tile, and the others a small cell. */
const mostTiles = 12;
const mostCells = 240;
const mostChips = 10;

/** The first paint does not wait for this module. */
let figures;
let present;

/** The present use of one of the 'nodes', 'services' or 'tasks'. It is empty while it is not known. */
export function usageOf(kind, id) {
  if (figures === undefined)
    firstPaint.then(() => import('./metrics.js')).then(module => figures = module).then(redraw, reloadSoon);
  figures ??= null;
  if (!document.hidden) present = figures?.currentUsage();
  return present?.[kind].get(id) ?? {};
}

/** The columns of a table for the present use of 'services' or 'tasks'. */
export const usageColumn = (kind, name, field, format) => ({
  name,
  kind: 'number',
  sort: ({id}) => -(usageOf(kind, id)[field] ?? -1),
  cell: ({id}) => usageOf(kind, id)[field] >= 0 && format(usageOf(kind, id)[field]),
});

export const usageColumns = kind => [
  usageColumn(kind, t('CPU'), 'cpus', value => h('span', {title: t('of one CPU')}, percent(value, 1))),
  usageColumn(kind, t('Memory'), 'memory', bytes),
];

export function sharesOf(node) {
  const usage = node.state === 'ready' ? usageOf('nodes', node.id) : {};
  return {usage, cpu: usage.cpus / node.cpus, memory: usage.memory / node.memory, disk: usage.diskUsed / usage.disk};
}

export const bytesOf = (used, all) => used >= 0 && all > 0
  && t('{shown} of {all}', {shown: bytes(used), all: bytes(all)});

export function nodeMeters(node) {
  const {usage, cpu, memory, disk} = sharesOf(node);
  return h('div', {class: 'meters'},
    meter(t('CPU'), cpu, tn(node.cpus, '{n} CPU', '{n} CPUs')),
    meter(t('Memory'), memory, bytesOf(usage.memory, node.memory)),
    meter(t('Disk'), disk, bytesOf(usage.diskUsed, usage.disk)));
}

export const nodeTags = node => [
  cluster.managers?.leader === node.id ? tag(t('leader')) : node.isManager && tag(t('manager')),
  node.availability !== 'active' && h('span', {class: 'tag waiting', title: t('No new tasks are scheduled on this node')},
    node.availability === 'drain' && loadOf(node.id).tasks > 0 ? t('draining') : stateWord(node.availability)),
  node.taskObstacle && h('span', {class: 'tag waiting', title: node.taskObstacle}, t('cannot start tasks')),
];

export const obstacleText = node => t('The node cannot start tasks: {reason}. “cluster doctor {name}” shows the fix.',
  {reason: node.taskObstacle, name: node.name});

/** One chip for each service, the worst first. */
function chips(id) {
  const named = loadOf(id).services.map(one => ({...one, name: cluster.service.get(one.id)?.name ?? '?'}))
    .sort((a, b) => severity[a.tone] - severity[b.tone] || compareNames(a.name, b.name));
  return h('div', {class: 'chips'},
    named.slice(0, mostChips).map(({id: service, name, tone, tasks}) =>
      h('a', {key: service, class: `chip ${tone}`, href: `#/services/${service}`, title: `${name}: ${words[tone]}`},
        mark(tone), h('span', null, name), tasks > 1 && h('b', null, `×${number(tasks)}`),
        h('span', {class: 'unseen'}, words[tone]))),
    named.length > mostChips && quiet(t('and {n} more', {n: number(named.length - mostChips)})),
    named.length === 0 && quiet(t('No tasks.')));
}

export const nodeSilence = node => t('{state} for {time}', {state: stateWord(node.state), time: age(node.since)});

const tile = node => h('li', {key: node.id, class: `tile ${nodeTones[node.state]}`},
  h('header', null,
    h('a', {href: `#/nodes/${node.id}`}, mark(nodeTones[node.state]), node.name), nodeTags(node),
    quiet(tn(loadOf(node.id).tasks, '{n} task', '{n} tasks'))),
  node.state === 'ready' ? nodeMeters(node) : h('p', {class: 'reason'}, nodeSilence(node)),
  chips(node.id));

function cell(node) {
  const {tasks} = loadOf(node.id);
  const label = `${node.name}: ${stateWord(node.state)}, ${tn(tasks, '{n} task', '{n} tasks')}`;
  return h('li', {key: node.id}, h('a', {href: `#/nodes/${node.id}`, title: label},
    mark(nodeTones[node.state]), h('span', null, node.name), quiet(number(tasks)), bar(sharesOf(node).memory)));
}

const rank = node => node.state !== 'ready' ? 0 : node.availability !== 'active' ? 1 : 2;

export function picture() {
  const nodes = cluster.all('node').sort((a, b) => b.isManager - a.isManager || byName(a, b));
  const isLarge = nodes.length > mostTiles;
  const ranked = isLarge ? nodes.sort((a, b) => rank(a) - rank(b)) : nodes;
  const tiles = isLarge ? ranked.filter(node => rank(node) < 2).slice(0, mostTiles / 2) : nodes;
  const cells = ranked.slice(tiles.length);
  return [
    h('ul', {class: 'tiles'},
      tiles.map(tile),
      loadOf('').tasks > 0 && h('li', {key: 'none', class: 'tile homeless'},
        h('header', null, h('strong', null, t('Unscheduled')), quiet(tn(loadOf('').tasks, '{n} task', '{n} tasks'))),
        chips(''))),
    cells.length > 0 && [
      h('ul', {class: 'cells'}, cells.slice(0, mostCells).map(cell)),
      h('p', {class: 'quiet'}, t('Each node shows its task count and memory usage.'), ' ',
        cells.length > mostCells && h('a', {href: '#/nodes'}, t('All nodes'))),
    ],
  ];
}
