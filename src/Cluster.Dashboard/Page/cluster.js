// The cluster as this page knows it: the state that the live stream begins with, each change after it, and the details
// that a view asks for. openStream and firstStream come from stream.js.

import {patch} from './dom.js';
import {t} from './language.js';

const kinds = ['node', 'service', 'task', 'stack', 'network', 'file'];
const longestHistory = 500;
const redrawEvery = 250;
const idleShare = 10;
const askAgainAfter = 3000;
const mostDetails = 40;
const restAfter = 5000;
const restFor = 40000;
const reloadEvery = 30000;

/** Managers serve the page by HTTPS, and 'cluster dashboard' serves it on the user's machine. */
export const silence = location.protocol === 'https:'
  ? t('This manager is not responding. Try another manager that runs with --dashboard-addr.')
  : t('“cluster dashboard” is not responding. If it has exited, start it again and open the URL that it prints.');

/** Tasks by their service or node. A change discards only the results of the groups that it touches. */
class Groups {
  #groups = new Map();

  tasks = key => this.#groups.get(key)?.tasks.values() ?? [];

  /** Computes a result from the tasks of a group, once for each change of the group. */
  derive(key, name, compute) {
    const group = this.#groups.get(key);
    return group ? group.results[name] ??= compute() : compute();
  }

  put(key, task) {
    if (!this.#groups.has(key)) this.#groups.set(key, {tasks: new Map()});
    this.#groups.get(key).tasks.set(task.id, task);
    this.forget(key);
  }

  remove(key, task) {
    const group = this.#groups.get(key);
    group.tasks.delete(task.id);
    if (group.tasks.size === 0) this.#groups.delete(key);
    this.forget(key);
  }

  forget(key) {
    if (this.#groups.has(key)) this.#groups.get(key).results = {};
  }

  forgetAll() {
    for (const group of this.#groups.values()) group.results = {};
  }
}

export const cluster = {
  ...Object.fromEntries(kinds.map(kind => [kind, new Map()])),
  byService: new Groups(),
  byNode: new Groups(),
  health: new Map(),
  status: null,
  managers: null,
  viewer: {name: '', mayChange: false},
  changes: [],
  isLoaded: false,
  trouble: null,

  all: kind => [...cluster[kind].values()],
  named: (kind, name) => cluster.all(kind).find(object => object.name === name),
  tasksOfService: id => [...cluster.byService.tasks(id)],
  tasksOfNode: id => [...cluster.byNode.tasks(id)],
  servicesOfStack: name => cluster.all('service').filter(service => service.stack === name),
  nodeName: id => cluster.node.get(id)?.name ?? id ?? '',
};

const views = new Set();
let isDue = false;
let isFrameDue = false;
let drawingTook = 0;

let endFirstPaint;

/** What the first paint does not need waits for it. */
export const firstPaint = new Promise(done => endFirstPaint = done);

/** Draws the page with the next frame, for what the user has just done. A hidden page gets no frames. */
export function redraw() {
  if (isFrameDue) return;
  isFrameDue = true;
  requestAnimationFrame(() => {
    isFrameDue = isDue = false;
    const begun = performance.now();
    for (const view of [...views]) if (view.isConnected) view.draw();
    drawingTook = performance.now() - begun;
    if (cluster.isLoaded) requestAnimationFrame(endFirstPaint);
  });
}

/** Draws the page soon, and once for any number of changes, so that most of the time is left for the user. */
export function changed() {
  if (isDue) return;
  isDue = true;
  setTimeout(redraw, Math.max(redrawEvery, idleShare * drawingTook));
}

/** An element that is drawn again whenever the cluster changes. */
export class View extends HTMLElement {
  connectedCallback() {
    views.add(this);
    this.draw();
  }

  disconnectedCallback() {
    views.delete(this);
  }

  draw() {
    patch(this, [this.render()]);
  }
}

/** Returns the answer to a question, which has an 'error' if it was refused. */
export async function ask(path, query = {}) {
  try {
    const answer = await fetch(`${path}?${new URLSearchParams(query)}`);
    if (answer.status !== 401) return await answer.json();
    return {error: t('The cluster no longer accepts your certificate. Reload the page to see why.')};
  } catch {
    return {error: silence};
  }
}

/**
 * Handles a failed import. A browser never tries such a module again, so the page is reloaded as soon as the server
 * answers, but not more often than every half minute.
 */
export async function reloadSoon() {
  for (;;) {
    const isBack = await fetch('icon.svg').then(() => true, () => false);
    const isAllowed = performance.now() > reloadEvery || navigation().type !== 'reload';
    if (isBack && isAllowed) return new Promise(() => location.reload());
    await new Promise(done => setTimeout(done, askAgainAfter));
  }
}

const navigation = () => performance.getEntriesByType('navigation')[0] ?? {};

const details = new Map();

/**
 * Returns the last answer to a question as {value, error}; both are missing at first. The question is asked again
 * when the version differs or the answer is old, and only while a view calls this function.
 */
export function detail(path, of = '', {version, every = 15000, query = {of}} = {}) {
  const key = `${path} ${of}`;
  const held = details.get(key) ?? {at: -Infinity};
  details.delete(key);
  details.set(key, held);
  if (details.size > mostDetails) details.delete(details.keys().next().value);
  const age = performance.now() - held.at;
  const isOld = held.version !== version || age > (held.error ? askAgainAfter : every);
  if (isOld && !held.isAsked && !document.hidden) {
    Object.assign(held, {isAsked: true, version});
    firstPaint.then(() => ask(path, query)).then(answer => {
      Object.assign(held, {isAsked: false, at: performance.now(), error: answer.error},
        !answer.error && {value: answer});
      redraw();
    });
  }
  return held;
}

function apply({kind, isGone, object}) {
  const held = cluster[kind].get(object.id);
  // The state may have been newer than the first changes after it.
  if (!isGone && held?.version > object.version) return;
  // Another content of a secret or config has an id of its own.
  if (kind === 'file' && !isGone) {
    const same = cluster.all('file').find(one => one.kind === object.kind && one.name === object.name);
    if (same?.revision > object.revision) return;
    cluster.file.delete(same?.id);
  }
  if (isGone) cluster[kind].delete(object.id);
  else cluster[kind].set(object.id, object);

  if (kind === 'task') index(held, !isGone && object);
  if (kind === 'service') cluster.byService.forget(object.id);
  if (kind === 'service' && isGone) cluster.health.delete(object.id);
  if (kind === 'node' && (isGone || held?.state !== object.state || held.name !== object.name)) {
    cluster.byService.forgetAll();
    cluster.byNode.forget(object.id);
  }
}

function index(before, task) {
  if (before) {
    cluster.byService.remove(before.service, before);
    cluster.byNode.remove(before.node ?? '', before);
  }
  if (task) {
    cluster.byService.put(task.service, task);
    cluster.byNode.put(task.node ?? '', task);
  }
}

/** The first state has its tasks as a list of values for each field. */
function rowsOf(columns) {
  const fields = Object.keys(columns);
  return (columns.id ?? []).map((_, index) => {
    const row = {};
    for (const field of fields) row[field] = columns[field][index];
    return row;
  });
}

let live;
let timer;
let hasRested = false;

/**
 * With HTTP/1.1 all tabs share six connections. So a hidden tab gives its own back, and reads the state only now and
 * then, for the number in its title.
 */
function restSoon() {
  if (!document.hidden || !navigation().nextHopProtocol?.startsWith('http/1')) return;
  clearTimeout(timer);
  timer = setTimeout(() => {
    live.close();
    hasRested = true;
    timer = setTimeout(follow, restFor);
  }, restAfter);
}

function takeState(state) {
  state.task = rowsOf(state.task);
  for (const kind of kinds) cluster[kind] = new Map(state[kind].map(object => [object.id, object]));
  [cluster.byService, cluster.byNode] = [new Groups(), new Groups()];
  for (const task of state.task) index(null, task);
  cluster.health = new Map(state.health.map(health => [health.id, health]));
  [cluster.viewer, cluster.isLoaded, cluster.trouble] = [state.viewer, true, null];
  if (!hasRested) firstPaint.then(readHistory);
  restSoon();
}

function take({type, data}) {
  if (type === 'state') takeState(JSON.parse(data));
  if (type === 'health') for (const health of JSON.parse(data)) cluster.health.set(health.id, health);
  if (type === 'status') cluster.status = JSON.parse(data);
  if (type === 'managers') cluster.managers = JSON.parse(data);
  if (type === 'trouble') cluster.trouble = JSON.parse(data).error;
  if (type === 'changes') {
    const {changes, events} = JSON.parse(data);
    changes.forEach(apply);
    if (events.length > 0) tell(events);
  }
  if (type === 'error') {
    cluster.trouble ??= silence;
    if (live.isClosed()) {
      clearTimeout(timer);
      timer = setTimeout(follow, askAgainAfter);
    }
  }
  if (type === 'state' || type === 'managers' || type === 'status') redraw();
  else changed();
}

function follow(stream = openStream()) {
  clearTimeout(timer);
  live?.close();
  live = stream;
  live.listen(take);
}

/** Keeps the newest changes first, each once. */
function tell(events) {
  const all = new Map(cluster.changes.map(event => [`${event.version} ${event.id}`, event]));
  for (const event of events) all.set(`${event.version} ${event.id}`, event);
  cluster.changes = [...all.values()].sort((a, b) => b.version - a.version).slice(0, longestHistory);
}

/** The live stream reports errors. */
async function readHistory() {
  const answer = await ask('history');
  if (!answer.error) tell(answer);
  redraw();
}

follow(firstStream);

document.addEventListener('visibilitychange', () => {
  if (document.hidden) return restSoon();
  clearTimeout(timer);
  if (hasRested || live.isClosed()) follow();
  hasRested = false;
});

// Ages grow and details get old while nothing changes.
setInterval(changed, 2500);
