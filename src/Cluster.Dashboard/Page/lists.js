// Routes, networks, volumes, images, secrets and configs.

import {cluster, detail, View} from './cluster.js';
import {h} from './dom.js';
import {isOver, toneOf, wordOf} from './judgement.js';
import {t, tn} from './language.js';
import {
  card, facts, filter, gone, link, loaded, nodeLink, outside, serviceLink, some, stackLink, table, taskLink, taskName,
  title,
} from './parts.js';
import {createButton, fileButtons} from './secret-actions.js';
import {
  byName, bytes, code, fact, imageName, lines, mark, nothing, number, quiet, reason, state, tag, when,
} from './text.js';

const name = {name: t('Name'), kind: 'name', sort: one => one.name, cell: one => one.name};
const everything = {matches: () => true, unless: empty => empty};
const users = services => services.length > 0 ? some(services.sort(byName), serviceLink) : quiet(t('unused'));
const serviceNamed = text => cluster.named('service', text) ? serviceLink(cluster.named('service', text)) : text;

/** Defines a page with a filter. */
function page(element, heading, label, render, action) {
  customElements.define(element, class extends View {
    render() {
      const search = filter(label);
      return h('article', null, title(heading, {actions: [search.field, action]}), render(search));
    }
  });
}

export function routeLink({host, path, tcpPort, hasTls}) {
  if (tcpPort) return t('TCP port {port}', {port: tcpPort});
  const text = host + (path === '/' ? '' : path);
  return host.includes('*') ? text : outside(`${hasTls ? 'https' : 'http'}://${text}`, text);
}

page('routes-view', t('Routes'), t('Host or service'), ({matches, unless}) => loaded(
  detail('routes', '', {every: 5000}),
  ({routes, notes}) => [
    notes.length > 0 && h('div', {class: 'banner waiting', key: 'notes'}, h('div', null, lines(notes))),
    card(null, table('routes', routes.filter(route => matches(`${route.host}${route.path} ${route.service}`)), [
      {name: t('Address'), kind: 'name', sort: route => route.host + route.path, cell: routeLink},
      {
        name: t('Service'), sort: route => route.service,
        cell: route => [serviceNamed(route.service), quiet(route.redirect ? ` → ${route.redirect}` : `:${route.port}`)],
      },
      {
        name: t('Tasks'),
        cell: ({healthy, tasks}) =>
          state(tasks === 0 ? 'done' : healthy >= tasks ? 'up' : healthy > 0 ? 'waiting' : 'bad',
            `${healthy}/${tasks}`),
      },
      {
        name: t('Certificate'), kind: 'wide',
        cell: route => [
          route.issuer, route.until && quiet(' · ', t('expires {when}', {when: when(route.until)})),
          reason(route.error),
        ],
      },
      {
        name: t('Options'),
        cell: route => [
          route.hasUsers && tag(t('basic auth')), route.isRestricted && tag(t('IP allowlist')),
          route.strips && tag(t('strip prefix')), route.isFromLabels && tag(t('from labels')),
        ],
      },
    ], {
      key: route => `${route.service} ${route.host} ${route.path} ${route.tcpPort}`,
      empty: unless(nothing(t('No routes yet. A route forwards HTTP and HTTPS requests for a host name to a service:'),
        'cluster service update --route-add shop.example.org web')),
    })),
  ]), link('#/routes/logs', t('Access log')));

/** The ingress network carries the requests to published ports. */
const membersOf = network => cluster.all('service').filter(service => service.networks.includes(network.name)
  || (network.isIngress && service.portList.some(port => !port.isHost)));

const networkTags = network => [
  network.isEncrypted && tag(t('encrypted')), network.isInternal && tag(t('internal')),
  network.isAttachable && tag(t('attachable')),
];

const networkUsers = network => network.isIngress && membersOf(network).length === 0
  ? quiet(t('for published ports')) : users(membersOf(network));

page('networks-view', t('Networks'), t('Name or subnet'), ({matches, unless}) => card(null, table(
  'networks', cluster.all('network').filter(network => matches(`${network.name} ${network.subnet}`)), [
    {...name, cell: network => [h('a', {href: `#/networks/${network.id}`}, network.name), ' ', networkTags(network)]},
    {name: t('Subnet'), sort: network => network.subnet, cell: network => code(network.subnet)},
    {name: t('Services'), kind: 'wide', cell: networkUsers},
    {name: t('Created'), kind: 'time', sort: network => -network.createdAt, cell: network => when(network.createdAt)},
  ],
  {empty: unless(nothing(t('No networks yet. Services on a network find each other by name:'),
    'cluster network create back'))},
)));

class NetworkView extends View {
  render() {
    const network = cluster.network.get(this.subject);
    if (!network) return gone(t('Network not found'), '#/networks', t('Networks'));
    const {addresses = {}, containers = []} = detail('network', network.id, {every: 5000}).value ?? {};
    const services = membersOf(network);
    const tasks = services.flatMap(service => cluster.tasksOfService(service.id)).filter(task => !isOver(task));
    const address = heading => ({name: heading, cell: one => addresses[one.id] && code(addresses[one.id])});
    return h('article', null,
      title(network.name, {above: [h('a', {href: '#/networks'}, t('Networks'))], beside: networkTags(network)}),
      card(null, facts(
        fact(t('Subnet'), code(network.subnet)), fact(t('Stack'), stackLink(network.stack)),
        fact(t('Created'), when(network.createdAt)))),
      card(t('Services'), table('services', services, [{...name, cell: serviceLink}, address(t('Virtual IP'))],
        {empty: nothing(t('None.'))})),
      tasks.length > 0 && card(t('Tasks'), table('tasks', tasks, [
        {name: t('Task'), kind: 'name', sort: taskName, cell: taskLink},
        address(t('Address')),
        {name: t('State'), cell: task => state(toneOf(task), wordOf(task))},
        {name: t('Node'), cell: task => nodeLink(task.node)},
      ])),
      containers.length > 0 && card(t('Other containers'), table('containers', containers, [
        name, {name: t('Address'), cell: one => code(one.address)}, {name: t('Node'), cell: one => nodeLink(one.node)},
      ], {key: one => one.address})));
  }
}

customElements.define('network-view', NetworkView);

export function copiesOf(managed) {
  if (!managed) return quiet(t('none'));
  const holder = ({node, at, isSyncing, staleBecause}) => [
    h('div', {class: 'beside'},
      h('span', null, mark(staleBecause ? 'bad' : isSyncing ? 'starting' : 'up'), nodeLink(node)),
      staleBecause ? t('stale') : isSyncing && quiet(t('syncing')),
      at && quiet(when(at))),
    reason(staleBecause),
  ];
  const missing = managed.wanted - 1 - managed.holders.length;
  return [
    managed.wanted > 1 && managed.current !== null
      && h('div', null, t('{current}/{wanted} copies current', managed)),
    lines(managed.holders.map(holder)),
    missing > 0 && h('div', null, mark('waiting'), tn(missing, '{n} replica missing', '{n} replicas missing')),
    managed.progress && h('div', null, managed.progress), reason(managed.error), reason(managed.loss),
  ];
}

const scheduledBackups = () => cluster.all('service').filter(service => service.backup && service.schedule);

/** The scheduled jobs that back up the volume, alone or with the whole cluster. */
export function backupJobsOf(volume, backupJobs = scheduledBackups()) {
  const isInClusterBackups = !volume.storage && volume.services.length > 0;
  return backupJobs.filter(
    ({backup}) => backup.kind === 'cluster' ? isInClusterBackups : backup.volume === volume.name);
}

/** One line for each of those jobs. */
export function backupsOf(volume, backupJobs) {
  const jobs = backupJobsOf(volume, backupJobs);
  if (jobs.length === 0) return quiet(t('not scheduled'));
  return lines(jobs.map(({id, name, backup, job: {lastSuccess, isFailing}}) => {
    // A cluster backup cannot have a volume that was created after it.
    const hasVolume = lastSuccess && (backup.kind === 'volume' || lastSuccess.startedAt >= volume.createdAt);
    return h('a', {href: `#/services/${id}`, title: name},
      mark(isFailing ? 'bad' : hasVolume ? 'up' : 'waiting'),
      hasVolume ? when(lastSuccess.endedAt) : t('none yet'),
      isFailing && ` (${t('last run failed')})`);
  }));
}

const size = {
  name: t('Size'), kind: 'number', sort: one => -one.size,
  cell: one => one.storage ?? (one.size !== null && bytes(one.size)),
};
const snapshots = {name: t('Snapshots'), kind: 'number', cell: one => one.snapshots > 0 && number(one.snapshots)};

export const volumeUsers = volume => volume.services.length > 0 ? some(volume.services, serviceNamed)
  : quiet(volume.isUsed ? t('a container') : t('unused'));

/** Counts the changes of volumes that this page has made, after which the nodes are asked again. */
export const volumeChanges = {count: 0};

/** The nodes measure their volumes for this list, so it is read only once a minute. */
export function volumeTables(node, {matches, unless} = everything) {
  const managed = detail('copies', '', {every: 5000}).value ?? [];
  const backupJobs = scheduledBackups();
  const isWanted = one => matches(`${one.name} ${one.driver ?? cluster.nodeName(one.node)}`);
  const homes = managed.map(volume => volume.name + volume.node).join();
  return loaded(detail('volumes', node, {version: homes + volumeChanges.count, every: 60000}), ({local, csi, errors}) => [
    errors.length > 0 && h('div', {class: 'banner waiting', key: 'errors'}, h('div', null, lines(errors.slice(0, 5)))),
    card(t('Local volumes'), table('volumes', local.filter(isWanted), [
      {...name, cell: one => h('a', {href: `#/volumes/${one.name}/${one.node}`}, one.name)},
      {name: t('Node'), sort: one => cluster.nodeName(one.node), cell: one => nodeLink(one.node)},
      {name: t('Used by'), cell: volumeUsers},
      {
        name: t('Replicas'),
        cell: one => copiesOf(managed.find(other => other.name === one.name && other.node === one.node)),
      },
      {name: t('Last backup'), cell: one => backupsOf(one, backupJobs)},
      size,
      snapshots,
    ], {
      key: one => `${one.name} ${one.node}`,
      empty: unless(nothing(t('No volumes yet. A volume stores the persistent data of a service:'),
        'cluster service create --name db --mount type=volume,source=data,target=/data redis:7')),
    })),
    !node && csi.length > 0 && card(t('CSI volumes'), table('csi', csi.filter(isWanted), [
      name,
      {name: t('Driver'), cell: one => one.driver},
      {
        name: t('State'), kind: 'wide',
        cell: one => [
          one.isRemoving ? state('ending', t('removing')) : one.isCreated ? state('up', t('ready'))
            : state('starting', t('pending')),
          reason(one.error),
        ],
      },
      {name: t('Nodes'), cell: one => some(one.nodes, nodeLink)},
      size,
      snapshots,
    ], {key: one => one.name, empty: unless()})),
  ]);
}

page('volumes-view', t('Volumes'), t('Name or node'), search => volumeTables('', search));

/** Nodes report only the images that were loaded or built there. Running tasks show where the others are. */
function withImagesOfTasks(reported, services) {
  const nodes = new Map(reported.map(image => [image.name, new Set(image.nodes)]));
  for (const service of services) {
    const image = imageName(service.image);
    for (const task of cluster.byService.tasks(service.id)) {
      if (task.state !== 'running' || task.template !== service.template) continue;
      nodes.set(image, (nodes.get(image) ?? new Set()).add(task.node));
    }
  }
  return [...nodes].map(([image, ids]) => ({name: image, nodes: [...ids]}));
}

export const imageTable = (node, {matches, unless} = everything) => loaded(detail('images'), reported => {
  const services = cluster.all('service');
  const all = withImagesOfTasks(reported, services);
  const usersOf = image =>
    services.filter(service => service.image === image.name || imageName(service.image) === image.name);
  // Nodes report an image by its tag and by its digest. A digest is shown if a service names no tag.
  const images = all.filter(image => (!node || image.nodes.includes(node)) && matches(image.name))
    .filter(image => !image.name.includes('@') || (usersOf(image).length > 0 && imageName(image.name).includes('@')));
  return table('images', images, [
    {...name, cell: image => imageName(image.name)},
    {name: t('Used by'), kind: 'wide', cell: image => users(usersOf(image))},
    !node && {
      name: t('Nodes'), sort: image => -image.nodes.length,
      cell: image => some(image.nodes.map(id => cluster.node.get(id)).filter(Boolean).sort(byName),
        one => nodeLink(one.id)),
    },
  ], {
    key: image => image.name,
    empty: unless(nothing(t('No images yet. Nodes pull images when their tasks need them.'))),
  });
});

page('images-view', t('Images'), t('Name'), search => card(null, imageTable('', search)));

const servicesWithFile = ({kind, name}) => cluster.all('service').filter(service =>
  service.files.includes(`${kind} ${name}`) || (kind === 'secret' && service.routeFiles.includes(name)));

/** The cluster's own secrets have a colon in their names. Routes from labels use them too. */
function fileUsers({kind, name}) {
  const services = servicesWithFile({kind, name});
  if (!name.includes(':')) return users(services);
  return services.length > 0 ? [users(services), h('div', {class: 'quiet'}, t('route certificate'))]
    : quiet(t('the cluster, for route certificates'));
}

page('secrets-view', t('Secrets and configs'), t('Name'), ({matches, unless}) => {
  const all = cluster.all('file').filter(file => matches(file.name));
  const files = (kind, empty) => table(kind, all.filter(file => file.kind === kind), [
    name,
    {name: t('Used by'), kind: 'wide', cell: fileUsers},
    {name: t('Revision'), kind: 'number', cell: file => number(file.revision)},
    {name: t('Updated'), kind: 'time', sort: file => -file.updatedAt, cell: file => when(file.updatedAt)},
    cluster.viewer.mayChange
      && {name: '', cell: file => h('div', {class: 'actions'}, fileButtons(file, servicesWithFile(file)))},
  ], {empty: unless(empty)});
  return [
    card([t('Secrets'), quiet(t('Secret values are never shown.')), createButton('secret')], files('secret', nothing(
      t('No secrets yet. A secret is a file that only containers can read:'),
      'openssl rand -hex 16 | cluster secret create db-password -'))),
    card([t('Configs'), createButton('config')], files('config', nothing(
      t('No configs yet. A config provides a non-sensitive file to containers:'),
      'cluster config create site.conf site.conf'))),
  ];
});
