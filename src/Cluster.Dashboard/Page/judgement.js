// How tasks and services are doing, by the same rules as 'cluster service ls' and 'cluster service ps'.

import {cluster} from './cluster.js';
import {t, tn} from './language.js';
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

export const healthOf = service => cluster.byService.derive(service.id, 'health', () => judge(service));

function judge(service) {
  const up = new Set();
  for (const task of cluster.byService.tasks(service.id))
    if (task.desired === 'running' && toneOf(task) === 'up') up.add(slotOf(task));
  const health = {running: up.size, completed: 0, renewed: 0, failures: 0, current: [], cause: null};
  const reasons = new Map();
  let reachable = 0;
  for (const {newest: task, before} of slotsOf(service.id).values()) {
    if (task.state === 'shutdown') continue;
    const tone = toneOf(task);
    const reason = reasonOf(task, tone);
    health.current.push(task);
    if (cluster.node.get(task.slotNode)?.state !== 'down') reachable++;
    if (service.job && task.state === 'complete') health.completed++;
    if (task.template === service.template && tone === 'up') health.renewed++;
    if (!reason) continue;
    reasons.set(reason, (reasons.get(reason) ?? 0) + 1);
    health.failures = Math.max(health.failures, task.endedBefore);
    if (!health.cause || health.cause === 'dependency') health.cause = causeOf(task, before);
  }
  health.wanted = service.isRemoving ? 0 : service.mode.startsWith('global') ? reachable : service.replicas;
  health.reasons = [...reasons].sort((a, b) => b[1] - a[1]).map(([text, times]) => ({text, times}));
  return Object.assign(health, toneOfService(service, health));
}

/** The cause decides which button helps. */
function causeOf(task, before) {
  if (task.error && !task.node) return 'placement';
  if (task.waits && !task.error) return 'dependency';
  return (task.error ? task : before)?.state === 'rejected' ? 'settings' : 'program';
}

const trialWord = ({isCanary, share}) => `${isCanary ? t('Canary') : t('Blue-green')} ${percent(share / 100)}`;

function toneOfService({isRemoving, isRunSkipped, update, job, scaling}, {running, wanted, completed, cause}) {
  const isBad = cause && cause !== 'dependency';
  if (isRemoving) return {tone: 'ending', word: t('removing')};
  if (isRunSkipped) return {tone: 'done', word: t('skipped')};
  if (update?.isPaused) return {tone: update.hasFailed ? 'bad' : 'waiting', word: stateWord(update.state)};
  if (job) {
    if (!job.run) return {tone: 'done', word: job.nextAt ? t('scheduled') : t('never run')};
    if (completed >= wanted) return {tone: 'done', word: t('completed')};
    if (running > 0) return {tone: 'starting', word: t('running')};
    return isBad ? {tone: 'bad', word: t('failed')} : {tone: 'waiting', word: t('waiting')};
  }
  if (update?.isGoingOn)
    return {tone: 'starting', word: update.trial ? trialWord(update.trial) : stateWord(update.state)};
  if (wanted === 0) return {tone: 'done', word: scaling ? t('idle') : t('no tasks')};
  if (running >= wanted) return {tone: 'up', word: t('running')};
  if (isBad) return {tone: 'bad', word: running > 0 ? t('degraded') : t('not running')};
  return cause ? {tone: 'waiting', word: t('waiting')} : {tone: 'starting', word: t('starting')};
}

/** One sentence for what is wrong with a service. Empty if nothing is. */
export function complaintOf(service) {
  const {reasons: [first], failures, tone} = healthOf(service);
  if (service.update?.isPaused) return service.update.message;
  if (!first || tone === 'up' || service.isRunSkipped) return '';
  const text = first.times > 1 ? tn(first.times, '{n} task: {text}', '{n} tasks: {text}', first) : first.text;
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

/** The managers that vote, and how many more of them may fail. Null until they are known. */
export function quorum() {
  if (!cluster.managers) return null;
  const members = cluster.managers.members.map(member =>
    ({...member, isReachable: member.isActive ?? cluster.node.get(member.node)?.state !== 'down'}));
  const voters = members.filter(member => member.votes);
  const spare = voters.filter(member => member.isReachable).length - (Math.floor(voters.length / 2) + 1);
  return {leader: cluster.managers.leader, members, voters: voters.length, spare};
}
