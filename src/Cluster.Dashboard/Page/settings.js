// The settings of a service, from its spec in the shape of 'inspect'.

import {cluster} from './cluster.js';
import {h} from './dom.js';
import {t} from './language.js';
import {card, serviceLink, table, valueSwitch} from './parts.js';
import {ports} from './services.js';
import {bytes, code, duration, fact, joined, lines, nothing, number, quiet, tag} from './text.js';

const span = nanoseconds => nanoseconds && duration(nanoseconds / 1e6);
const codes = (items = []) => lines(items.map(code));
const pairs = (map = {}) => codes(Object.entries(map).map(([key, value]) => `${key}=${value}`));
const rows = (...all) => all.some(Boolean) ? h('dl', {class: 'rows'}, all) : nothing(t('None.'));

const amount = ({NanoCPUs, MemoryBytes, Pids}) => [
  NanoCPUs && t('{n} CPUs', {n: number(NanoCPUs / 1e9, 2)}), MemoryBytes && bytes(MemoryBytes),
  Pids && t('{n} processes', {n: number(Pids)}),
].filter(Boolean).join(', ');

export const placementFacts = ({TaskTemplate: {Placement: placement, Resources: resources}}) => rows(
  fact(t('Constraints'), placement.Constraints ? codes(placement.Constraints) : quiet(t('any node'))),
  fact(t('Placement preferences'), codes(placement.Preferences?.map(one => one.Spread.SpreadDescriptor))),
  fact(t('Max replicas per node'), placement.MaxReplicas),
  fact(t('Platforms'), placement.Platforms?.map(one => `${one.OS}/${one.Architecture}`).join(', ')),
  fact(t('Reservations'), amount(resources.Reservations)));

const scaling = given => given && card(t('Autoscaling'), rows(
  fact(t('Range'), `${number(given.Min)}–${number(given.Max)}`),
  fact(t('Targets'), given.Targets && code(given.Targets)),
  fact(t('Schedule'), codes(given.Schedule)),
  fact(t('Scale-down delay'), span(given.DownDelay)),
  fact(t('Idle timeout'), given.Min === 0 && span(given.IdleTime))));

const policy = given => rows(
  fact(t('Strategy'), given.Strategy && code(given.Strategy)),
  fact(t('Steps'), given.Steps),
  fact(t('Step duration'), span(given.Pause)),
  fact(t('Parallelism'), given.Parallelism || t('all')),
  fact(t('Order'), code(given.Order)),
  fact(t('Delay'), span(given.Delay)),
  fact(t('Monitoring period'), span(given.Monitor)),
  fact(t('Failure action'), code(given.FailureAction)));

function environment(variables = []) {
  const {isShown, button} = valueSwitch();
  return card([t('Environment'), variables.length > 0 && button], rows(...variables.map(variable => {
    const [name, value = ''] = variable.split(/=(.*)/s);
    return h('div', null, h('dt', null, code(name)), h('dd', null, isShown ? code(value) : '••••••'));
  })));
}

function mounts({Mounts = [], Secrets = [], Configs = []}) {
  const file = (kind, place, name) => one => ({
    Type: kind, Source: one[name], href: '#/secrets', ReadOnly: true,
    Target: one.File.Name.startsWith('/') ? one.File.Name : place + one.File.Name,
  });
  const all = [
    ...Mounts.map(mount => ({...mount, href: ['volume', 'cluster'].includes(mount.Type) && '#/volumes'})),
    ...Secrets.map(file(t('secret'), '/run/secrets/', 'SecretName')),
    ...Configs.map(file(t('config'), '/', 'ConfigName')),
  ];
  return card(t('Mounts'), table('mounts', all, [
    {
      name: t('Container path'), kind: 'name',
      cell: one => [code(one.Target), ' ', one.ReadOnly && tag(t('read-only'))],
    },
    {name: t('Type'), cell: one => one.Type},
    {name: t('Source'), cell: ({href, Source}) => href && Source ? h('a', {href}, Source) : Source},
  ], {key: one => one.Target, empty: nothing(t('None.'))}));
}

const network = ({Target, Aliases}) => [
  cluster.network.has(Target) ? h('a', {href: `#/networks/${Target}`}, cluster.network.get(Target).name) : Target,
  Aliases && quiet(' ', t('as {names}', {names: Aliases.join(', ')})),
];

export function settings(service, spec) {
  const {ContainerSpec: container, Resources: resources, RestartPolicy: restart, Networks, LogDriver} =
    spec.TaskTemplate;
  const check = container.Healthcheck;
  const dependency = name => cluster.named('service', name) ? serviceLink(cluster.named('service', name)) : name;
  return h('div', {class: 'halves'},
    h('div', {class: 'column'},
      card(t('Container'), rows(
        fact(t('Image'), code(container.Image)),
        fact(t('Entrypoint'), container.Command && code(container.Command.join(' ') || '""')),
        fact(t('Command'), container.Args && code(container.Args.join(' '))),
        fact(t('User'), container.User),
        fact(t('Working directory'), container.Dir),
        fact(t('Root file system'), container.ReadOnly && t('read-only')),
        fact(t('Capabilities'), codes([
          ...(container.CapabilityAdd ?? []).map(name => `+${name}`),
          ...(container.CapabilityDrop ?? []).map(name => `-${name}`),
        ])),
        fact(t('Privileges'), Object.keys(container.Privileges ?? {}).join(', ')),
        fact(t('Log driver'), LogDriver?.Name))),
      environment(container.Env),
      mounts(container),
      card(t('Network'), rows(
        fact(t('Networks'), lines(Networks.map(network))),
        fact(t('Ports'), ports(service)),
        fact(t('Endpoint mode'), code(spec.EndpointSpec.Mode)),
        fact(t('Depends on'), joined(service.dependsOn.map(dependency))))),
      card(t('Labels'), rows(fact(t('Service'), pairs(spec.Labels)), fact(t('Container'), pairs(container.Labels))))),
    h('div', {class: 'column'},
      card(t('Resources'), rows(
        fact(t('Limits'), amount(resources.Limits) || quiet(t('none'))),
        fact(t('Reservations'), amount(resources.Reservations) || quiet(t('none'))))),
      scaling(spec.Mode.Replicated?.Scaling),
      card(t('Health check and restart policy'), rows(
        fact(t('Health check'), check?.Test ? code(check.Test.slice(1).join(' ') || check.Test[0])
          : quiet(t('image default'))),
        fact(t('Interval'), span(check?.Interval)),
        fact(t('Restart policy'), code(restart.Condition)),
        fact(t('Delay'), span(restart.Delay)),
        fact(t('Max attempts'), restart.MaxAttempts),
        fact(t('Stop grace period'), span(container.StopGracePeriod)))),
      card(t('Update policy'), policy(spec.UpdateConfig)),
      card(t('Rollback policy'), policy(spec.RollbackConfig))));
}
