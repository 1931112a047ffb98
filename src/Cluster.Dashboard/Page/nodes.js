// The list of nodes with the single points of failure, and the page of one node.

import {button} from './actions.js';
import {changeList} from './changes.js';
import {ask, cluster, detail, View} from './cluster.js';
import {h} from './dom.js';
import {isOver, loadOf, nodeTones, severity, stateWord} from './judgement.js';
import {t, tn} from './language.js';
import {imageTable, volumeTables} from './lists.js';
import {labelButton} from './node-labels.js';
import {managers} from './overview.js';
import {bar, card, facts, filter, gone, lazy, loaded, meter, nodeLink, serviceLink, table, tabs, title} from './parts.js';
import {pathMatrix} from './paths.js';
import {bytesOf, nodeSilence, nodeTags, obstacleText, sharesOf, usageOf} from './picture.js';
import {endedTasks, taskTable} from './tasks.js';
import {bytes, code, duration, fact, lines, nothing, number, percent, quiet, state, when} from './text.js';

const noticeableSkew = 1000;

const nodeState = node => state(nodeTones[node.state], node.state === 'ready' ? t('ready') : nodeSilence(node));

const hidden = () => quiet(t('not shown to your team'));

const share = (name, field) => ({
  name, sort: node => -(sharesOf(node)[field] || 0),
  cell: node => cluster.viewer.stacks ? hidden() : node.state === 'ready' && meter(null, sharesOf(node)[field]),
});

function lossOf({Effect, LostSeconds}) {
  if (Effect === 'fenced') return t('Fenced until quorum returns.');
  return LostSeconds === null
    ? t('If the node does not return, all data is lost.')
    : t('If the node does not return, {time} of writes are lost.', {time: duration(1000 * LostSeconds)});
}

const failureRows = ({Nodes: [node], Quorum, Services, Volumes}) => [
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

const failureTable = ({points, unchecked}) => [
  unchecked > 0 && h('p', {class: 'banner waiting', key: 'unchecked'}, tn(unchecked,
    '{n} node was not checked. Use “cluster explain --without NODE”.',
    '{n} nodes were not checked. Use “cluster explain --without NODE”.')),
  table('failure-points', points.flatMap(failureRows), [
    {
      name: t('Node'), kind: 'name', sort: row => row.node,
      cell: row => nodeLink(cluster.all('node').find(node => node.name === row.node)?.id),
    },
    {name: t('If it fails'), cell: row => state('waiting', row.effect)},
    {name: t('Name'), cell: row => row.subject},
    {name: t('Details'), kind: 'wide', cell: row => lines(row.reasons)},
  ], {empty: unchecked === 0 && nothing(t('No single node failure causes an outage.'))}),
];

/** The leader computes them only while a page asks, and at most once a minute. */
function failurePoints() {
  const held = detail('failure-points', '', {every: 60000});
  const checked = held.value && quiet(t('checked {when}', {when: when(held.value.checkedAt)}));
  return card([t('Single points of failure'), checked], loaded(held, failureTable));
}

class NodesView extends View {
  render() {
    const {field, matches, unless} = filter(t('Name, address or label'));
    const nodes = cluster.all('node').filter(node =>
      matches(`${node.name} ${node.address} ${Object.entries(node.labels).map(label => label.join('='))}`));
    return h('article', null,
      title(t('Nodes'), {actions: field}),
      card(null, table('nodes', nodes, [
        {
          name: t('Name'), kind: 'name', sort: node => node.name,
          cell: node => [h('div', {class: 'beside'}, nodeLink(node.id), nodeTags(node)),
            h('div', {class: 'quiet'}, node.address)],
        },
        {name: t('State'), sort: node => severity[nodeTones[node.state]], cell: nodeState},
        {
          name: t('Tasks'), kind: 'number', sort: node => -loadOf(node.id).tasks,
          cell: node => number(loadOf(node.id).tasks),
        },
        share(t('CPU'), 'cpu'),
        share(t('Memory'), 'memory'),
        share(t('Disk'), 'disk'),
        {name: t('Version'), sort: node => node.engine, cell: node => node.engine},
      ], {empty: unless()})),
      managers(),
      pathMatrix(),
      failurePoints());
  }
}

function actions(node) {
  if (cluster.viewer.stacks) return [];
  const change = (label, to, more) => node.availability !== to
    && button(label, node.name, 'availability', {node: node.id, to}, more);
  return [
    change(t('Activate'), 'active', {kind: 'primary'}),
    labelButton(node),
    node.availability === 'active' && change(t('Pause'), 'pause'),
    change(t('Drain'), 'drain', {
      question: t('Drain {name}?', {name: node.name}),
      consequence: async () => {
        const {claims = []} = await ask('node', {of: node.id});
        return [
          tn(loadOf(node.id).tasks, '{n} task will be stopped and rescheduled on another node, if one is eligible.',
            '{n} tasks will be stopped and rescheduled on other nodes, if any are eligible.'),
          claims.length > 0
            && t('This node stores the data of {volumes}. If a volume cannot be moved, its task waits for this node.',
            {volumes: claims.join(', ')}),
        ];
      },
    }),
  ];
}

/** Says whether the tasks keep the processors busy, or something else does. */
function consumers(node, tasks, all) {
  const running = tasks.filter(task => task.state === 'running');
  const known = running.map(task => usageOf('tasks', task.id).cpus).filter(cpus => cpus >= 0);
  if (!(all >= 0) || (known.length === 0 && running.length > 0)) return null;
  const own = Math.min(all, known.reduce((sum, cpus) => sum + cpus, 0) / node.cpus);
  return h('div', {class: 'quiet'},
    t('tasks {own}, other processes {other}', {own: percent(own), other: percent(Math.min(1, all) - own)}));
}

class NodeView extends View {
  /** The number of tasks when the drain began, or when this view first saw it. */
  drained = 0;

  render() {
    const node = cluster.node.get(this.subject);
    if (!node) return gone(t('Node not found'), '#/nodes', t('Nodes'));
    return h('article', null,
      title(node.name, {
        above: [h('a', {href: '#/nodes'}, t('Nodes'))], beside: [nodeState(node), nodeTags(node)],
        actions: actions(node),
      }),
      node.state !== 'ready' && h('p', {class: 'banner bad', key: 'silence'}, node.message && `${node.message}. `,
        t('The node is not responding. Check its power, its network and “systemctl status clusterd”.')),
      node.taskObstacle && h('p', {class: 'banner bad', key: 'obstacle'}, obstacleText(node)),
      this.drain(node),
      tabs(`#/nodes/${node.id}`, this.getAttribute('tab'), [
        ['', t('Overview'), () => this.overview(node)],
        ['storage', t('Volumes and images'), () => [volumeTables(node.id), card(t('Images'), imageTable(node.id))]],
        ['history', t('History'),
          () => card(t('Changes'), changeList(cluster.changes.filter(one => one.id === node.id)))],
      ]));
  }

  drain(node) {
    const {tasks} = loadOf(node.id);
    this.drained = node.availability === 'drain' ? Math.max(this.drained, tasks) : tasks;
    if (node.availability !== 'drain') return null;
    const copies = detail('copies', '', {version: tasks, every: 2000}).value ?? [];
    const moves = copies.filter(volume => volume.node === node.id && volume.progress);
    const isEmpty = tasks + moves.length === 0;
    return h('div', {class: `banner ${isEmpty ? 'up' : 'starting'}`, key: 'drain', role: 'status'}, h('div', null,
      h('strong', null, isEmpty
        ? t('{name} is drained', {name: node.name})
        : tn(tasks, 'Draining: {n} task remaining', 'Draining: {n} tasks remaining')),
      !isEmpty && bar(this.drained && 1 - tasks / this.drained, 'starting'),
      lines(isEmpty
        ? [t('No tasks are scheduled on this node until it is activated.')]
        : moves.map(volume => `${volume.name} ${volume.progress}`))));
  }

  overview(node) {
    const more = detail('node', node.id, {version: node.version, every: 60000}).value ?? {};
    const {usage, cpu, memory, disk} = sharesOf(node);
    const tasks = cluster.tasksOfNode(node.id);
    const validity = certificate => certificate && [
      t('expires {when}', {when: when(certificate.until)}),
      h('div', {class: 'quiet', title: certificate.fingerprint},
        code(`sha256:${certificate.fingerprint.slice(0, 12)}`)),
    ];
    return [
      card(null, facts(
        fact(t('CPU'), cluster.viewer.stacks ? hidden() : [
          meter(null, cpu), quiet(tn(node.cpus, '{n} CPU', '{n} CPUs')), consumers(node, tasks, cpu),
        ]),
        fact(t('Memory'), cluster.viewer.stacks ? hidden()
          : [meter(null, memory), quiet(bytesOf(usage.memory, node.memory) || bytes(node.memory))]),
        fact(t('Disk'), cluster.viewer.stacks ? hidden()
          : [meter(null, disk), quiet(bytesOf(usage.diskUsed, usage.disk))]),
        fact(t('Address'), [node.address, node.hostname !== node.name && h('div', {class: 'quiet'}, node.hostname)]),
        fact(t('Role'), stateWord(node.role)),
        fact(t('Joined'), when(node.createdAt)),
        fact(t('Version'), [node.engine, h('div', {class: 'quiet'}, node.platform,
          node.featureLevel && `, ${t('feature level {level}', {level: node.featureLevel})}`)]),
        fact(t('Certificate'), validity(more.certificate)),
        fact(t('CA certificate'), validity(more.root)),
        fact(t('Clock skew'), Math.abs(node.clockSkew) >= noticeableSkew && duration(Math.abs(node.clockSkew))),
        fact(t('Labels'), lines(Object.entries(node.labels).map(label => code(label.join('='))))),
        fact(t('Allowed privileges'), more.grants?.join(', ')),
        fact(t('Volume drivers'), lines(more.drivers ?? [])))),
      card(t('Tasks'),
        taskTable('tasks', tasks.filter(task => !isOver(task)),
          nothing(cluster.viewer.stacks ? t('No tasks of your stacks.') : t('No tasks.'))),
        endedTasks(tasks.filter(isOver))),
      card(t('Resource usage'), lazy('usage-charts', {scope: 'node', of: node.id})),
      pathMatrix(node.id),
    ];
  }
}

customElements.define('nodes-view', NodesView);
customElements.define('node-view', NodeView);
