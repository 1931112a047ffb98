// One service or job: its state, tasks, logs, settings, placement and history, and what can be done with it.

import {button, rollBackButton, updateButtons} from './actions.js';
import {changeList} from './changes.js';
import {cluster, detail, View} from './cluster.js';
import {h} from './dom.js';
import {edit} from './edit.js';
import {revisions} from './history.js';
import {complaintOf, currentTasks, faultText, healthOf, isOver, stateWord} from './judgement.js';
import {t, tn} from './language.js';
import {routeLink} from './lists.js';
import './logs.js';
import {helpFor} from './overview.js';
import {bar, card, facts, gone, lazy, loaded, nodeLink, some, stackLink, table, tabs, taskLink, title} from './parts.js';
import {nodeMeters} from './picture.js';
import {ports, restartButton, runTable, scaleForm, taskCount} from './services.js';
import {placementFacts, settings} from './settings.js';
import {endedTasks, taskTable} from './tasks.js';
import {code, fact, imageName, lines, moment, nothing, number, percent, quiet, reason, state, when} from './text.js';

const modes = {
  replicated: t('replicated'), global: t('global'), 'replicated-job': t('replicated job'),
  'global-job': t('global job'),
};

function actions(service) {
  const {id, name, update} = service;
  if (service.isRemoving || !cluster.viewer.mayChange) return null;
  return [
    service.mode.startsWith('replicated') && scaleForm(service),
    h('button', {type: 'button', key: 'change', onclick: () => edit(service)}, t('Edit')),
    restartButton(service),
    !update?.isPaused && !update?.isGoingOn && rollBackButton(service),
    button(t('Remove'), name, 'remove', {service: id}, {
      kind: 'danger',
      question: t('Remove {name}?', {name}),
      consequence: [
        tn(healthOf(service).running, '{n} container will be stopped.', '{n} containers will be stopped.'),
        t('Volumes are kept. This cannot be undone.'),
      ],
    }),
  ];
}

/** Says once, and in full, what goes on or is wrong. */
function banner(service) {
  const {update} = service;
  const {updated, wanted, tone, faults} = healthOf(service);
  const complaint = complaintOf(service);
  if (!update?.isGoingOn && !update?.isPaused) return complaint && h('div', {class: `banner ${tone}`, key: 'banner'},
    h('div', null, lines([complaint, ...faults.slice(1).map(faultText)])),
    h('div', {class: 'actions'}, helpFor(service)));
  const {trial} = update;
  const progress = trial
    ? t('{kind}: new tasks receive {share} of requests',
      {kind: trial.isCanary ? t('Canary') : t('Blue-green'), share: percent(trial.share / 100)})
    : t('{done} of {all} tasks updated', {done: number(updated), all: number(wanted)});
  const next = trial?.goesOnAt && !update.isPaused && t('The update continues {when}', {when: when(trial.goesOnAt)});
  return h('div', {class: `banner ${tone}`, key: 'banner'},
    h('div', null,
      h('strong', null, progress), bar(trial ? trial.share / 100 : wanted && updated / wanted, tone),
      h('div', null, complaint || next || update.message)),
    h('div', {class: 'actions'}, updateButtons(service)));
}

const scalingSteps = ({steps}) => card(t('Autoscaling'), table('steps', steps.toReversed(), [
  {name: t('Replicas'), kind: 'name', cell: step => `${number(step.from)} → ${number(step.to)}`},
  {name: t('Reason'), kind: 'wide', cell: step => step.reason},
  {name: t('Time'), kind: 'time', cell: step => when(step.at)},
], {key: step => step.at, empty: nothing(t('No scaling events yet.'))}));

function overview(service, hasCrashed) {
  const {id, job, update} = service;
  const tasks = cluster.tasksOfService(id);
  const current = new Set(currentTasks(service));
  const isCurrent = task => !isOver(task) || current.has(task);
  const routes = service.hasRoutes && detail('routes', '', {version: service.version}).value?.routes;
  return [
    card(null, facts(
      fact(t('Tasks'), (!job || job.run > 0) && taskCount(service)),
      fact(t('Image'), h('span', {title: service.image}, imageName(service.image))),
      fact(t('Mode'), modes[service.mode]),
      fact(t('Ports'), ports(service)),
      fact(t('Routes'), lines((routes || []).filter(route => route.service === service.name).map(routeLink))),
      fact(t('Schedule'), service.schedule && [code(service.schedule), job.message && h('div', null, job.message)]),
      fact(t('Next run'), job?.nextAt && moment(job.nextAt)),
      fact(t('Last update'),
        update && [stateWord(update.state), ' ', quiet(when(update.completedAt ?? update.startedAt))]),
      fact(t('Created'), !update && when(service.createdAt)))),
    hasCrashed && h('log-view', {key: 'output', subject: {service: id}, brief: true}),
    job && card(t('Runs'), runTable(job)),
    card(t('Tasks'),
      taskTable('tasks', tasks.filter(isCurrent), nothing(t('No tasks.'))),
      endedTasks(tasks.filter(task => !isCurrent(task)))),
    card(t('Resource usage'), lazy('usage-charts', {scope: 'service', of: id})),
    service.scaling && scalingSteps(service.scaling),
  ];
}

const tasksOn = (service, node) =>
  some(currentTasks(service).filter(task => task.node === node && !isOver(task)), taskLink);

const placement = service => [
  card(t('Eligible nodes'), loaded(
    detail('placement', service.id, {version: service.version, every: 5000}),
    ({nodes, fitting, obstacles, listed = []}) => [
      h('p', null, state(fitting > 0 ? 'up' : 'bad',
        t('{fitting} of {all} nodes can run another task', {fitting: number(fitting), all: number(nodes)}))),
      table('obstacles', obstacles, [
        {name: t('Requirement'), cell: one => one.filter, kind: 'name'},
        {name: t('Nodes'), cell: one => number(one.nodes)},
        {name: t('Example'), cell: one => one.example, kind: 'wide'},
        {name: t('Suggested fix'), cell: one => code(one.remedy), kind: 'wide'},
      ], {key: one => one.filter}),
      table('nodes', listed, [
        {name: t('Node'), kind: 'name', sort: one => cluster.nodeName(one.id), cell: one => nodeLink(one.id)},
        {
          name: t('State'), kind: 'wide', sort: one => one.obstacles.length,
          cell: one => [one.obstacles.length > 0 ? state('waiting', t('not eligible')) : state('up', t('eligible')),
            one.obstacles.map(reason)],
        },
        {name: t('Tasks'), sort: one => -one.tasks, cell: one => tasksOn(service, one.id)},
        {name: t('Resource usage'), cell: one => cluster.node.has(one.id) && nodeMeters(cluster.node.get(one.id))},
      ], {order: 2}),
    ])),
  card(t('Placement rules'), loaded(detail('service', service.id, {version: service.version}), placementFacts)),
];

class ServiceView extends View {
  /** The output of a program that has failed stays on the page while the next attempt runs. */
  hasCrashed = false;

  render() {
    const service = cluster.service.get(this.subject);
    if (!service) return gone(t('Service not found'), '#/services', t('Services'));
    const {id, job} = service;
    const {tone, word, cause} = healthOf(service);
    this.hasCrashed ||= cause === 'program';
    const list = job ? h('a', {href: '#/jobs'}, t('Jobs')) : h('a', {href: '#/services'}, t('Services'));
    return h('article', null,
      title(service.name,
        {above: [list, stackLink(service.stack)], beside: state(tone, word), actions: actions(service)}),
      banner(service),
      tabs(`#/services/${id}`, this.getAttribute('tab'), [
        ['', t('Overview'), () => overview(service, this.hasCrashed)],
        ['logs', t('Logs'), () => h('log-view', {subject: {service: id}})],
        ['settings', t('Settings'), () =>
          loaded(detail('service', id, {version: service.version}), spec => settings(service, spec))],
        ['placement', t('Placement'), () => placement(service)],
        (service.portList.length > 0 || service.hasRoutes)
          && ['way', t('Request path'), () => card(t('Request path'), lazy('request-way', {service: id}))],
        ['history', t('History'), () => [
          revisions('service', service),
          card(t('Changes'), changeList(cluster.changes.filter(change => change.id === id))),
        ]],
      ]));
  }
}

customElements.define('service-view', ServiceView);
