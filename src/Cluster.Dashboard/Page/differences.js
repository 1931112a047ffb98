// The differences between two revisions, in the words of the Settings tab.

import {kindWords} from './changes.js';
import {h} from './dom.js';
import {t} from './language.js';
import {bytes, duration, number, quiet} from './text.js';

const actions = {
  created: ['added', t('create')], updated: ['changed', t('update')], removed: ['removed', t('remove')],
};

/** The names for the parts of a path of 'inspect'. An empty name leaves its part out. */
const words = new Map(Object.entries({
  TaskTemplate: '', ContainerSpec: '', EndpointSpec: '', Replicated: '', ReplicatedJob: '', GlobalJob: '',
  Resources: '', Placement: '', Condition: '', Test: '', Cron: '',
  Image: t('Image'), Command: t('Entrypoint'), Args: t('Command'), Env: t('Environment'), User: t('User'),
  Dir: t('Working directory'), ReadOnly: t('read-only'), Mounts: t('Mounts'), Secrets: t('Secrets'), Configs: t('Configs'),
  CapabilityAdd: `${t('Capabilities')} +`, CapabilityDrop: `${t('Capabilities')} −`, Privileges: t('Privileges'),
  LogDriver: t('Log driver'), Networks: t('Networks'), Ports: t('Ports'), Routes: t('Routes'), Labels: t('Labels'),
  DependsOn: t('Depends on'), Replicas: t('Replicas'), Limits: t('Limits'), Reservations: t('Reservations'),
  NanoCPUs: t('CPU'), MemoryBytes: t('Memory'), Scaling: t('Autoscaling'), Targets: t('Targets'),
  Min: t('Min replicas'), Max: t('Max replicas'), Schedule: t('Schedule'), DownDelay: t('Scale-down delay'),
  IdleTime: t('Idle timeout'), Healthcheck: t('Health check'), Interval: t('Interval'), Delay: t('Delay'),
  RestartPolicy: t('Restart policy'), MaxAttempts: t('Max attempts'), StopGracePeriod: t('Stop grace period'),
  UpdateConfig: t('Update policy'), RollbackConfig: t('Rollback policy'), Strategy: t('Strategy'), Steps: t('Steps'),
  Pause: t('Step duration'), Parallelism: t('Parallelism'), Order: t('Order'), Monitor: t('Monitoring period'),
  FailureAction: t('Failure action'), Constraints: t('Constraints'), Preferences: t('Placement preferences'),
  MaxReplicas: t('Max replicas per node'), Platforms: t('Platforms'), ForceUpdate: t('Forced updates'),
  Data: t('Content'),
}));

function nameOf(path) {
  if (path === 'EndpointSpec.Mode') return t('Endpoint mode');
  // The key of a label has dots of its own.
  const [, fields, key] = path.replace(/^Mode\./, '').match(/^(.*?\b(?:Labels|DependsOn|Options|Sysctls))\.(.*)$/s)
    ?? [null, path.replace(/^Mode\./, '')];
  return [...fields.split('.').map(part => words.get(part) ?? part), key].filter(Boolean).join(' · ');
}

const isUsualFile = ({UID, GID, Mode}) => UID === '0' && GID === '0' && Mode === 0o444;

const file = (name, given) =>
  [`${name} → ${given.Name}`, !isUsualFile(given) && `${given.UID}:${given.GID} 0${given.Mode.toString(8)}`];

const isLabel = path => /\bLabels\./.test(path);

/** Any other fields follow as 'name=value', so that no difference is lost. */
const rest = fields => Object.entries(fields).flatMap(([name, value]) =>
  value?.constructor === Object ? rest(value) : value === true ? name : `${name}=${value}`);

/** The items of lists, by the last part of their path. */
const items = {
  Ports: ({PublishedPort, TargetPort, Protocol, PublishMode, ...more}) =>
    [`${PublishedPort || '*'} → ${TargetPort}/${Protocol}`, PublishMode === 'host' && 'host', ...rest(more)],
  Networks: ({Target, Aliases, ...more}) =>
    [Aliases ? `${Target} ${t('as {names}', {names: Aliases.join(', ')})}` : Target, ...rest(more)],
  Mounts: ({Type, Source, Target, ReadOnly, ...more}) =>
    [`${Type}${Source ? ` ${Source}` : ''} → ${Target}`, ReadOnly && t('read-only'),
      ...rest(more).filter(one => !one.startsWith(ownLabel))],
  Secrets: one => file(one.SecretName, one.File),
  Configs: one => file(one.ConfigName, one.File),
  Preferences: one => [one.Spread.SpreadDescriptor],
  Platforms: one => [`${one.OS}/${one.Architecture}`],
  Ulimits: ({Name, Soft, Hard}) => [`${Name}=${Soft}:${Hard}`],
};

/** 'inspect' counts in bytes and nanoseconds, and writes whole digests. */
function readable(path, text) {
  const last = path.split('.').at(-1);
  if (Object.hasOwn(items, last) && !isLabel(path) && text.startsWith('{'))
    return items[last](JSON.parse(text)).filter(Boolean).join(', ');
  if (!/^\d+$/.test(text) || isLabel(path)) return text.replace(/(sha256:\w{12})\w+/g, '$1…');
  if (path.endsWith('Bytes')) return bytes(Number(text));
  if (path.endsWith('NanoCPUs')) return number(text / 1e9, 2);
  return /(Delay|Period|Interval|Timeout|Monitor|Window|Deadline|Pause|Time)$/.test(path) ? duration(text / 1e6) : text;
}

const ownLabel = 'com.docker.stack.';

/** The server writes 'path: old -> new', 'path: + item' and 'path: - item'. Returns the changes of each path. */
function fieldsOf({fields, action}) {
  const paths = new Map();
  for (const line of fields) {
    const [, path, text] = line.match(/^(.*?): (.*)$/s) ?? [null, '', line];
    const [before, after, note] = text.startsWith('+ ') ? [null, text.slice(2)]
      : action === 'created' ? [null, text]
      : text.startsWith('- ') ? [text.slice(2), null]
      : text.includes(' -> ') ? text.split(/ -> (.*)/s, 2).map(value => value === '(not set)' ? null : value)
      : [null, null, text === 'in another order' ? t('in another order') : text];
    if ((isLabel(path) && path.includes(ownLabel)) || !(before || after || note || isLabel(path))) continue;
    paths.set(path, [...paths.get(path) ?? [], {before, after, note}]);
  }
  return [...paths];
}

const isEnvironment = path => path.endsWith('ContainerSpec.Env');

export const hasDifferences = change => change.name || fieldsOf(change).length > 0;

export const hasVariables = change => fieldsOf(change).some(([path]) => isEnvironment(path));

function row([path, changes], showsValues) {
  const isHidden = isEnvironment(path) && !showsValues;
  const value = text => isHidden ? text.replace(/=.*/s, '=••••••') : readable(path, text);
  // Another content of a secret or config differs only in an id, which is not shown.
  const isRenewed = text => /\.(Secrets|Configs)$/.test(path)
    && changes.some(({before}) => before && value(before) === value(text));
  return h('div', null, h('dt', {title: path}, nameOf(path)), h('dd', null, changes.map(({before, after, note}) => [
    before && h('del', null, value(before)),
    after && h('ins', null, value(after), isRenewed(after) && `, ${t('new content')}`),
    note && h('span', null, note),
  ])));
}

/** Shows the members that differ. A member without a name is the service of the page itself. */
export const differences = (changes, showsValues = true) => h('ul', {class: 'differences'}, changes.map(change => {
  const {action, kind, name} = change;
  const fields = fieldsOf(change);
  return h('li', {key: `${kind} ${name}`},
    name && h('div', null,
      h('span', {class: `tag ${actions[action][0]}`}, actions[action][1]), quiet(kindWords[kind]), ' ',
      h('strong', null, name)),
    fields.length > 0 && h('dl', null, fields.map(field => row(field, showsValues))));
}));
