// The words and tones for the states of tasks, and for the health of services. The server decides that health.

import {cluster} from './cluster.js';
import {t, tn} from './language.js';
import {problemOf, problemTone, problemWord} from './problems.js';
import {percent} from './text.js';

const failed = new Set(['failed', 'rejected', 'orphaned']);
const ended = new Set(['complete', 'shutdown']);

/** The words for the states that the cluster reports. */
const states = {
  new: t('new'), pending: t('pending'), assigned: t('assigned'), accepted: t('accepted'), preparing: t('preparing'),
  ready: t('ready'), starting: t('starting'), running: t('running'), complete: t('completed'), shutdown: t('stopped'),
  failed: t('failed'), rejected: t('rejected'), orphaned: t('orphaned'), down: t('down'), unknown: t('unknown'),
  disconnected: t('disconnected'), completed: t('completed'), cancelled: t('cancelled'), skipped: t('skipped'),
  active: t('active'), pause: t('paused'), drain: t('drained'), manager: t('manager'), worker: t('worker'),
  updating: t('updating'), paused: t('update paused'), 'rollback started': t('rolling back'),
  'rollback paused': t('rollback paused'), 'rollback completed': t('rolled back'),
};

export const stateWord = name => states[name.toLowerCase().replace('_', ' ')] ?? name;

export const words = {
  up: t('running'), starting: t('starting'), waiting: t('waiting'), ending: t('stopping'), lost: t('unreachable'),
  bad: t('failed'), done: t('exited'),
};

/** The tones that deserve a look come first. */
export const severity = {bad: 0, lost: 1, waiting: 2, starting: 3, ending: 4, up: 5, done: 6};

export const nodeTones = {ready: 'up', down: 'bad', disconnected: 'lost', unknown: 'waiting'};

export const isOver = task => failed.has(task.state) || ended.has(task.state);

export function toneOf(task) {
  if (failed.has(task.state)) return 'bad';
  if (ended.has(task.state)) return 'done';
  if (cluster.node.get(task.node)?.state === 'down') return 'lost';
  if (task.desired === 'shutdown' || task.desired === 'remove') return 'ending';
  if (task.state === 'running') return task.message === 'unhealthy' ? 'bad' : 'up';
  return task.node && task.desired === 'running' ? 'starting' : 'waiting';
}

/** The word for a task's own state, which is more exact than its tone. */
export function wordOf(task) {
  const tone = toneOf(task);
  if (tone === 'bad' && task.message === 'unhealthy') return t('unhealthy');
  return tone === 'starting' || tone === 'bad' || tone === 'done' ? stateWord(task.state) : words[tone];
}

const slotOf = task => task.slotNode ?? task.slot;

/** The newest task of each slot, and the one before it. Older tasks are history. */
const slotsOf = id => cluster.byService.derive(id, 'slots', () => {
  const run = cluster.service.get(id)?.job?.run ?? 0;
  const slots = new Map();
  for (const task of cluster.byService.tasks(id)) {
    if (task.desired === 'remove' || task.created < run) continue;
    const slot = slots.get(slotOf(task));
    if (!slot) slots.set(slotOf(task), {newest: task, before: null});
    else if (task.created > slot.newest.created) [slot.newest, slot.before] = [task, slot.newest];
    else if (task.created > (slot.before?.created ?? 0)) slot.before = task;
  }
  return slots;
});

/** Says why a task does not run, or why the task before it has failed. Empty if nothing is wrong. */
export function reasonOf(task, tone = toneOf(task)) {
  if (tone === 'up' || tone === 'done' || tone === 'ending') return '';
  if (tone === 'lost') return t('node {node} is down', {node: cluster.nodeName(task.node)});
  if (task.error) return task.error;
  if (tone === 'bad') return task.message;
  if (task.waits) return t('waiting for {services}', {services: cluster.service.get(task.service)?.dependsOn.join(', ')});
  const slot = slotsOf(task.service).get(slotOf(task));
  return slot?.newest === task && slot.before?.template === task.template ? slot.before.error : '';
}

/** The tasks of a service that are not history. */
export const currentTasks = service =>
  [...slotsOf(service.id).values()].map(slot => slot.newest).filter(task => task.state !== 'shutdown');

/** The tone and the word for each condition of a service. An update has its own words. */
const conditions = {
  starting: ['starting', t('starting')], running: ['up', t('running')], degraded: ['bad', t('degraded')],
  notrunning: ['bad', t('not running')], waiting: ['waiting', t('waiting')], updating: ['starting'],
  updatepaused: ['waiting'], updatefailed: ['bad'], idle: ['done', t('idle')], notasks: ['done', t('no tasks')],
  removing: ['ending', t('removing')], skipped: ['done', t('skipped')], scheduled: ['done', t('scheduled')],
  neverrun: ['done', t('never run')], jobrunning: ['starting', t('running')], jobfailed: ['bad', t('failed')],
  completed: ['done', t('completed')],
};

/** The health of a new service follows it by a moment. */
const unreported = {condition: 'starting', wanted: 0, running: 0, completed: 0, updated: 0, failures: 0, faults: []};

const trialWord = ({isCanary, share}) => `${isCanary ? t('Canary') : t('Blue-green')} ${percent(share / 100)}`;

const updateWord = update => update.trial && update.isGoingOn ? trialWord(update.trial) : stateWord(update.state);

export function healthOf({id, update}) {
  const health = cluster.health.get(id) ?? unreported;
  const [tone, word = update ? updateWord(update) : ''] = conditions[health.condition];
  const shown = {...health, tone: health.state === 'down' ? 'bad' : tone, word, cause: health.faults[0]?.cause};
  // Tasks that run may still fail their requests.
  const problem = (tone === 'up' || tone === 'done') && problemOf(id);
  return problem ? {...shown, problem, tone: problemTone(problem), word: problemWord(problem)} : shown;
}

export function faultText({cause, detail}) {
  if (cause === 'node') return t('node {node} is down', {node: detail});
  return cause === 'dependency' ? t('waiting for {services}', {services: detail}) : detail;
}

/** One sentence for what is wrong with a service. Empty if nothing is. */
export function complaintOf(service) {
  const {faults: [first], failures, tone, problem} = healthOf(service);
  if (service.update?.isPaused) return service.update.message;
  if (problem) return problem.reason;
  if (!first || tone === 'up' || service.isRunSkipped) return '';
  const one = faultText(first);
  const text = first.tasks > 1 ? tn(first.tasks, '{n} task: {text}', '{n} tasks: {text}', {text: one}) : one;
  return failures > 1 ? t('{text}, {n} times in a row', {text, n: failures}) : text;
}

/** Counts the tasks of a node that have not ended: all of them, and those of each service with their worst tone. */
export const loadOf = id => cluster.byNode.derive(id, 'load', () => {
  const services = new Map();
  let tasks = 0;
  for (const task of cluster.byNode.tasks(id)) {
    if (isOver(task)) continue;
    const tone = toneOf(task);
    const held = services.get(task.service);
    tasks++;
    if (!held) services.set(task.service, {id: task.service, tone, tasks: 1});
    else [held.tasks, held.tone] = [held.tasks + 1, severity[tone] < severity[held.tone] ? tone : held.tone];
  }
  return {tasks, services: [...services.values()]};
});
