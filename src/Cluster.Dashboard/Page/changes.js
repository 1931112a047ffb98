// Who changed what.

import {cluster, redraw, View} from './cluster.js';
import {h} from './dom.js';
import {stateWord} from './judgement.js';
import {language, t} from './language.js';
import {card, choice, filter, icon, memory, title} from './parts.js';
import {imageName, lazyFormat, moment, nothing, quiet, when} from './text.js';

export const kindWords = {
  service: t('service'), stack: t('stack'), node: t('node'), network: t('network'), secret: t('secret'),
  config: t('config'), volume: t('volume'), cluster: t('cluster'),
};

const places = {service: 'services', node: 'nodes', network: 'networks', stack: 'stacks'};
const icons = {...places, secret: 'secrets', config: 'secrets', volume: 'volumes', cluster: 'overview'};

/** 'local:NAME' is root on that node. Older records have the node's id instead. */
export function who(by) {
  const [kind, name] = by.split(/:(.*)/s);
  const node = cluster.nodeName(name);
  if (kind === 'local') return t('root on {node}', {node});
  if (kind === 'kernel' || kind === 'liveness') return t('managers');
  return {user: name, node: t('node {node}', {node}), scaler: t('autoscaler')}[kind] ?? by;
}

const phrases = {
  replicas: values => values.before ? t('scaled from {before} to {now}', values) : t('scaled to {now}', values),
  image: ({now}) => t('new image {image}', {image: imageName(now)}),
  updatestate: ({now}) => ({completed: t('update completed'), updating: t('update started')})[now] ?? stateWord(now),
  state: ({now}) => stateWord(now),
  availability: ({now}) => stateWord(now),
  role: ({now}) => t('is now a {role}', {role: stateWord(now)}),
  removing: () => t('removing'),
  revision: values => t('revision {now}', values),
  run: ({now}) => /^running$/i.test(now) ? t('run started') : t('run {state}', {state: stateWord(now)}),
  certificate: () => t('certificate renewed'),
  address: values => t('address {now}', values),
  clockSkew: values => t('clock ahead by {now}', values),
  updateshare: values => values.now > 0 && t('new tasks receive {now}% of requests', values),
  message: ({now}) => now !== 'paused on request' && now,
  reason: ({now}) => now,
  volumePool: ({now}) => now === 'ok' ? t('volume pool has space again') : t('volume pool is nearly full'),
  subnet: () => '',
  backup: () => '',
  volume: () => '',
};

/** 'replicas.old' and 'replicas.new' are one change. */
function describe({action, type, details}, isBrief = false) {
  if (action === 'create') return type === 'node' ? t('joined') : t('created');
  if (action === 'remove') return t('removed');
  const names = new Set(Object.keys(details).map(key => key.replace(/\.(old|new)$/, '')));
  if (isBrief) names.delete('message');
  return [...names].map(name => {
    const values = {before: details[`${name}.old`], now: details[`${name}.new`] ?? details[name]};
    if (Object.hasOwn(phrases, name)) return values.now !== undefined && phrases[name](values);
    return `${name}: ${values.before ? `${values.before} → ` : ''}${values.now ?? '–'}`;
  }).filter(Boolean).join(', ') || t('settings changed');
}

const subject = ({type, id, name}) => places[type] && cluster[type].has(id)
  ? h('a', {href: `#/${places[type]}/${type === 'stack' ? name : id}`}, name)
  : h('span', null, name || kindWords[type]);

/** A change of the settings leads to its revision, which shows the differences. */
function what(change, isBrief) {
  const {type, id, name, at, details} = change;
  const text = describe(change, isBrief);
  const hasRevision = ['service', 'stack'].includes(type) && cluster[type].has(id) && (text === t('settings changed')
    || details['updatestate.new'] === 'updating' || 'revision.new' in details);
  return hasRevision
    ? h('a', {class: 'revision', href: `#/${places[type]}/${type === 'stack' ? name : id}/history/${at}`}, text) : text;
}

/** A job on a schedule starts and completes all day. Runs that fail, or that a person starts, are news. */
const isRoutine = ({details, by}) => ['running', 'completed'].includes(details['run.new']) && !/^(user|local):/.test(by)
  && Object.keys(details).every(key => /^(run\.|backup$|volume$)/.test(key));

const keyOf = change => `${change.version} ${change.id}`;

const none = () => nothing(t('No recorded changes.'));

/** Each object appears at most twice, so that a schedule or a long update does not fill the list. */
export function latestChanges(most) {
  const seen = new Map();
  const isNews = ({id}) => seen.set(id, (seen.get(id) ?? 0) + 1).get(id) <= 2;
  const changes = cluster.changes.filter(change => !isRoutine(change) && isNews(change)).slice(0, most);
  return changes.length === 0 ? none() : h('ul', {class: 'feed'}, changes.map(change =>
    h('li', {key: keyOf(change)}, icon(icons[change.type]),
      h('div', null,
        h('div', null, h('strong', null, subject(change)), ' ', what(change, true)),
        quiet(when(change.at), ' · ', who(change.by))))));
}

const page = 100;
const days = lazyFormat(() => new Intl.DateTimeFormat(language, {weekday: 'long', day: 'numeric', month: 'long'}));
const clock = lazyFormat(() => new Intl.DateTimeFormat(language, {timeStyle: 'medium', hourCycle: 'h23'}));

const row = change => h('li', {key: keyOf(change)},
  h('time', {class: 'quiet', title: moment(change.at)}, clock(change.at)),
  h('strong', {title: kindWords[change.type]}, icon(icons[change.type]), subject(change),
    h('span', {class: 'unseen'}, kindWords[change.type])),
  h('span', {class: 'what'}, what(change)), quiet(who(change.by)));

/** Shows changes under a heading for each day. */
export function changeList(changes, empty = none()) {
  if (changes.length === 0) return empty;
  const kept = memory('changes');
  const {length = page} = kept;
  const onclick = () => {
    kept.length = length + page;
    redraw();
  };
  const byDay = new Map();
  for (const change of changes.slice(0, length)) {
    const day = days(change.at);
    if (!byDay.has(day)) byDay.set(day, []);
    byDay.get(day).push(change);
  }
  return [
    [...byDay].map(([day, all]) =>
      h('div', {key: day, class: 'day'}, h('h2', null, day), h('ul', null, all.map(row)))),
    changes.length > length && h('footer', null, h('button', {type: 'button', onclick}, t('Show more'))),
  ];
}

class ChangesView extends View {
  render() {
    const kept = memory('kind');
    const {field, matches, unless} = filter(t('Name, change or user'));
    const kinds = choice(t('Type'), [['', t('All types')], ...Object.entries(kindWords)], kept.kind ?? '', kind => {
      kept.kind = kind;
      redraw();
    });
    const onchange = event => {
      kept.hasRuns = event.target.checked;
      redraw();
    };
    const runs = h('label', {class: 'option'},
      h('input', {type: 'checkbox', checked: kept.hasRuns === true, onchange}), t('Successful job runs'));
    const changes = cluster.changes.filter(change => !kept.kind || change.type === kept.kind)
      .filter(change => kept.hasRuns || !isRoutine(change))
      .filter(change => matches(`${change.name} ${describe(change)} ${who(change.by)}`));
    return h('article', null,
      title(t('Changes'), {actions: [field, kinds, cluster.changes.some(isRoutine) && runs]}),
      card(null, changeList(changes, unless(none()))));
  }
}

customElements.define('changes-view', ChangesView);
