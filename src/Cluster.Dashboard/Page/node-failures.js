// The single points of failure. The leader computes them only while a page asks, and at most once a minute.

import {cluster, detail} from './cluster.js';
import {h} from './dom.js';
import {t, tn} from './language.js';
import {card, loaded, nodeLink, serviceLink, table} from './parts.js';
import {duration, lines, nothing, quiet, state, when} from './text.js';

function lossOf({Effect, LostSeconds}) {
  if (Effect === 'fenced') return t('Fenced until quorum returns.');
  return LostSeconds === null
    ? t('If the node does not return, all data is lost.')
    : t('If the node does not return, {time} of writes are lost.', {time: duration(1000 * LostSeconds)});
}

const rowsOf = ({Nodes: [node], Quorum, Services, Volumes}) => [
  !Quorum.Holds && {
    effect: t('quorum is lost'), subject: t('Managers'),
    reasons: [t('Managers remaining: {Remaining}, needed: {Needed}', Quorum)],
  },
  ...Services.map(({ID, Name, Effect, Reasons}) => ({
    effect: Effect === 'unreachable' ? t('service is unreachable') : t('service stops'),
    subject: serviceLink({id: ID, name: Name}), reasons: Reasons,
  })),
  ...Volumes.map(volume =>
    ({effect: t('volume is unavailable'), subject: volume.Name, reasons: [lossOf(volume), ...volume.Reasons]})),
].filter(Boolean).map((row, index) => ({...row, node, id: `${node} ${index}`}));

const list = ({points, unchecked}) => [
  unchecked > 0 && h('p', {class: 'banner waiting', key: 'unchecked'}, tn(unchecked,
    '{n} node was not checked. Use “cluster explain --without NODE”.',
    '{n} nodes were not checked. Use “cluster explain --without NODE”.')),
  table('failure-points', points.flatMap(rowsOf), [
    {
      name: t('Node'), kind: 'name', sort: row => row.node,
      cell: row => nodeLink(cluster.all('node').find(node => node.name === row.node)?.id),
    },
    {name: t('If it fails'), cell: row => state('waiting', row.effect)},
    {name: t('Name'), cell: row => row.subject},
    {name: t('Details'), kind: 'wide', cell: row => lines(row.reasons)},
  ], {empty: unchecked === 0 && nothing(t('No single node failure causes an outage.'))}),
];

export function failurePoints() {
  const held = detail('failure-points', '', {every: 60000});
  const checked = held.value && quiet(t('checked {when}', {when: when(held.value.checkedAt)}));
  return card([t('Single points of failure'), checked], loaded(held, list));
}
