// The matrix of the data paths between nodes. In a large cluster, the leader chooses the nodes.

import {cluster, detail} from './cluster.js';
import {t} from './language.js';
import {card, loaded, nodeLink, table} from './parts.js';
import {compareNames, number, percent, quiet, state} from './text.js';

function cellOf(path) {
  const states = {
    Healthy: ['up', t('ok')],
    Lossy: ['waiting', t('{share} loss', {share: percent(path?.loss / 100)})],
    DropsLargePackets: ['bad', 'MTU'],
    Unreachable: ['bad', t('unreachable')],
  };
  const known = states[path?.state];
  return known ? state(...known) : quiet('–');
}

/** Shows nothing with one node, and to a user with a scope. */
export function pathMatrix(focus = '') {
  const held = detail('paths', focus, {every: 5000});
  const nodes = Object.keys(held.value ?? {}).map(id => cluster.node.get(id)).filter(Boolean)
    .sort((a, b) => compareNames(a.name, b.name));
  const count = t('{shown} of {all}', {shown: number(nodes.length), all: number(cluster.node.size)});
  return nodes.length > 1 && card([t('Paths between nodes'), quiet(count)], loaded(held, rows => table('paths', nodes, [
    {name: t('From / to'), kind: 'name', cell: from => nodeLink(from.id)},
    ...nodes.map(to => ({name: to.name, kind: 'peer', cell: from => from !== to && cellOf(rows[from.id][to.id])})),
  ])));
}
