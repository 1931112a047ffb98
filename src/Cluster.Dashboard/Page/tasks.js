// Tasks as a table with the worst first, and the page of one task.

import {cluster, detail, redraw, View} from './cluster.js';
import {h} from './dom.js';
import {isOver, reasonOf, severity, toneOf, wordOf} from './judgement.js';
import {t, tn} from './language.js';
import './logs.js';
import {
  card, facts, gone, lazy, memory, nodeLink, serviceLink, table, tabs, taskLink, taskName, title,
} from './parts.js';
import {usageColumns} from './picture.js';
import {fact, imageName, lines, nothing, quiet, reason, state, tag, when} from './text.js';

const mostSlots = 1e9;

const mayEnter = task => cluster.viewer.mayChange && ['running', 'starting'].includes(task.state)
  && toneOf(task) !== 'lost';

const nextAttempt = task => task.startAfter > Date.now() && !isOver(task)
  && h('div', {class: 'quiet'}, t('next attempt {when}', {when: when(task.startAfter)}));

function revisionTag(task) {
  const {template, update} = cluster.service.get(task.service) ?? {};
  if (isOver(task)) return null;
  if (task.template !== template) return tag(t('previous revision'));
  return update?.trial && h('span', {class: 'tag changed'}, update.trial.isCanary ? t('canary') : t('new revision'));
}

const shortcuts = task => task.node && h('span', {class: 'shortcuts'},
  h('a', {href: `#/tasks/${task.id}/logs`, 'aria-label': `${t('Logs')}: ${taskName(task)}`}, t('Logs')),
  mayEnter(task) && h('a', {href: `#/tasks/${task.id}/shell`, 'aria-label': `${t('Shell')}: ${taskName(task)}`},
    t('Shell')));

export const taskTable = (name, tasks, empty, isEnded = false) => table(name, tasks, [
  {
    name: t('Task'), kind: 'name', sort: taskName,
    cell: task => [taskLink(task), ' ', revisionTag(task)],
  },
  {
    name: t('State'), kind: 'wide',
    sort: task => severity[toneOf(task)] * mostSlots + task.slot + 1 / (2 + task.created),
    cell: task => [state(toneOf(task), wordOf(task)), reason(task.error || reasonOf(task)), nextAttempt(task)],
  },
  {name: t('Updated'), kind: 'time', sort: task => -task.since, cell: task => when(task.since)},
  !location.hash.startsWith('#/nodes/')
    && {name: t('Node'), sort: task => cluster.nodeName(task.node), cell: task => nodeLink(task.node)},
  ...isEnded ? [] : usageColumns('tasks'),
  {name: t('Open'), kind: 'action', cell: shortcuts},
], {empty, order: isEnded ? 2 : 1});

/** The rows are drawn only while the list is open. */
export function endedTasks(tasks) {
  const kept = memory('ended');
  const ontoggle = event => {
    kept.isOpen = event.target.open;
    redraw();
  };
  return tasks.length > 0 && h('details', {key: 'ended', open: kept.isOpen, ontoggle},
    h('summary', null, tn(tasks.length, '{n} previous task', '{n} previous tasks')),
    kept.isOpen && taskTable('earlier', tasks, null, true));
}

function overview(task) {
  const more = detail('task', task.id, {version: task.version}).value ?? {};
  const addresses = Object.entries(more.addresses ?? {}).filter(([network]) => cluster.network.has(network));
  return [
    card(null, facts(
      fact(t('Node'), task.node && nodeLink(task.node)),
      fact(t('Image'), more.image && imageName(more.image)),
      fact(t('Updated'), when(task.since)),
      fact(t('Addresses'), lines(addresses.map(([network, address]) =>
        [address, ' ', quiet(cluster.network.get(network).name)]))),
      fact(t('Exit code'), more.exitCode?.toString()),
      fact(t('ID'), h('code', {title: task.id}, task.id.slice(0, 12))))),
    card(t('Timeline'), lazy('task-timeline', {of: task.id})),
    task.node && card(t('Resource usage'), lazy('usage-charts', {scope: 'task', of: task.id})),
  ];
}

class TaskView extends View {
  /** An open shell stays on the page when its task ends, with its last output. */
  hasShell = false;

  render() {
    const task = cluster.task.get(this.subject);
    if (!task) return gone(t('Task not found'), '#/services', t('Services'));
    const service = cluster.service.get(task.service);
    const problem = task.error || reasonOf(task);
    const tab = this.getAttribute('tab');
    this.hasShell = tab === 'shell' && (this.hasShell || mayEnter(task));
    return h('article', null,
      title(taskName(task), {
        above: [h('a', {href: '#/services'}, t('Services')), service && serviceLink(service)],
        beside: state(toneOf(task), wordOf(task)),
      }),
      problem && h('p', {class: 'banner bad', key: 'banner'}, problem),
      tabs(`#/tasks/${task.id}`, tab, [
        ['', t('Overview'), () => overview(task)],
        task.node && ['logs', t('Logs'), () => h('log-view', {subject: {task: task.id}})],
        cluster.viewer.mayChange && ['shell', t('Shell'), () => this.hasShell
          ? card(null, lazy('task-shell', {of: task.id}))
          : card(null, nothing(t('A shell requires a running container.')))],
      ]));
  }
}

customElements.define('task-view', TaskView);
