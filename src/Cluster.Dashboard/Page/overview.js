// The overview answers "is all well?": the verdict, what needs a look and what helps, the cluster, and its changes.

import {button, rollBackButton, updateButtons} from './actions.js';
import {latestChanges} from './changes.js';
import {cluster, detail, reloadSoon, View} from './cluster.js';
import {h} from './dom.js';
import {gitTroubles} from './git.js';
import {complaintOf, healthOf, quorum, severity} from './judgement.js';
import {t, tn} from './language.js';
import {bar, card, icon, lazy, link, nodeLink, serviceLink, title} from './parts.js';
import {bytesOf, nodeSilence, obstacleText, picture, sharesOf, usageOf} from './picture.js';
import {byName, compareNames, mark, nothing, number, percent, quiet, reason, state} from './text.js';

const mostTroubles = 6;
const recentUpdate = 3600_000;
const fullDisk = .9;
const busyShare = .9;
const busyMinutes = 10;
const notableErrors = .05;
const mostlyErrors = .5;

/** The buttons that help a service, by the cause of its trouble. */
export function helpFor(service) {
  const {cause} = healthOf(service);
  const {id, name, job, update} = service;
  const logs = link(`#/services/${id}/logs`, t('Logs'));
  if (update?.isPaused) return [update.hasFailed && logs, updateButtons(service)];
  const edit = async () => (await import('./edit.js').catch(reloadSoon)).edit(service);
  return [
    cause === 'program' && logs,
    cause === 'placement' && !location.hash.endsWith('/placement')
      && link(`#/services/${id}/placement`, t('Show placement')),
    cause === 'settings' && cluster.viewer.mayChange && h('button', {type: 'button', onclick: edit}, t('Edit')),
    job ? button(t('Run now'), name, 'restart', {service: id})
      : Date.now() - update?.startedAt < recentUpdate && !update.state.startsWith('rollback')
        && rollBackButton(service),
  ];
}

const hasTaskTrouble = service => complaintOf(service) || healthOf(service).tone === 'bad';

/** Tasks that run and fail their requests look healthy, so metrics decide. Only this page reads them anyway. */
function* requestTroubles() {
  for (const service of cluster.all('service').toSorted(byName)) {
    const {requests, errors} = usageOf('services', service.id);
    const share = requests > 0 ? Math.min(1, (errors || 0) / requests) : 0;
    if (share < notableErrors || hasTaskTrouble(service)) continue;
    yield {
      key: `${service.id} requests`, tone: share >= mostlyErrors ? 'bad' : 'waiting', subject: serviceLink(service),
      word: t('{share} errors', {share: percent(share)}),
      text: t('Requests to this service fail with status 5xx or get no response.'),
      help: () => [link(`#/services/${service.id}/logs`, t('Logs')), helpFor(service)],
    };
  }
}

function* serviceTroubles() {
  const services = cluster.all('service').filter(hasTaskTrouble)
    .filter(service => service.update?.isPaused || healthOf(service).cause !== 'dependency')
    .sort((a, b) => severity[healthOf(a).tone] - severity[healthOf(b).tone] || byName(a, b));
  for (const service of services) {
    const {tone, word, running, wanted} = healthOf(service);
    yield {
      key: service.id, tone, subject: serviceLink(service), text: complaintOf(service), help: () => helpFor(service),
      word: service.job ? word : `${word}, ${number(running)}/${number(wanted)}`,
    };
  }
}

/** A short peak is no trouble, so the node's figures of the last minutes decide. */
function hasBeenBusy({id}) {
  const query = {node: id, seconds: 60 * busyMinutes};
  const points = detail('figures', id, {query, every: 60000}).value?.points.filter(Boolean) ?? [];
  return points.length >= busyMinutes && points.every(point => point.cpus / point.cpuLimit >= busyShare);
}

function* nodeTroubles() {
  let busy = 0;
  const group = quorum();
  if (group && !group.leader) yield {
    key: 'leader', tone: 'bad', subject: t('Managers'), word: t('no leader'),
    help: () => link('#/nodes', t('All nodes')),
    text: t('Quorum is lost. Containers keep running, but changes require a majority of the managers.'),
  };
  for (const node of cluster.node.values()) {
    const about = {key: node.id, subject: nodeLink(node.id), help: () => link(`#/nodes/${node.id}`, t('Show node'))};
    if (node.state !== 'ready') yield {
      ...about, tone: 'bad', word: nodeSilence(node),
      text: t('The node is not responding. Check its power, its network and “systemctl status clusterd”.'),
    };
    else if (node.taskObstacle) yield {...about, tone: 'bad', word: t('cannot start tasks'), text: obstacleText(node)};
    else if (sharesOf(node).disk >= fullDisk) yield {
      ...about, isHint: true, tone: 'waiting', word: t('disk {share} full', {share: percent(sharesOf(node).disk)}),
      text: t('Run “cluster image prune” on the node to remove unused images.'),
    };
    if (sharesOf(node).cpu >= busyShare && ++busy <= mostTroubles && hasBeenBusy(node)) yield {
      ...about, key: `${node.id} busy`, isHint: true, tone: 'waiting', word: t('high CPU usage'),
      text: t('CPU usage has been high for {n} minutes. Open the node to see the usage per task.', {n: busyMinutes}),
    };
  }
}

/** The live stream does not carry the errors of certificates and of copies of volumes. */
function* otherTroubles() {
  const every = 30000;
  const routes = cluster.all('service').some(service => service.hasRoutes)
    && detail('routes', '', {every}).value?.routes;
  for (const {host, error} of new Map((routes || []).filter(route => route.error).map(one => [one.host, one])).values())
    yield {
      key: host, isHint: true, tone: 'waiting', subject: host, word: t('certificate request failed'), text: error,
      help: () => link('#/routes', t('Routes')),
    };
  for (const {name, node, error, holders} of detail('copies', '', {every}).value ?? []) {
    const text = error || holders.find(holder => holder.staleBecause)?.staleBecause;
    if (text) yield {
      key: name + node, isHint: true, tone: 'waiting', subject: name, word: t('replication failed'), text,
      help: () => link('#/volumes', t('Volumes')),
    };
  }
}

/** Returns what needs a look. Hints come last: they are about things that still work. */
export const findTroubles = (more = []) =>
  [...nodeTroubles(), ...serviceTroubles(), ...more, ...gitTroubles(), ...otherTroubles()]
    .sort((a, b) => !!a.isHint - !!b.isHint);

function verdict(troubles, busy) {
  const peaks = cluster.all('node').filter(node => sharesOf(node).cpu >= busyShare).length;
  const tone = cluster.trouble ? 'waiting' : troubles.some(one => one.tone === 'bad') ? 'bad'
    : troubles.length > 0 ? 'waiting' : 'up';
  const heading = cluster.trouble ? t('Cluster state unknown')
    : troubles.length > 0 ? tn(troubles.length, '{n} problem needs attention', '{n} problems need attention') : t('No problems');
  const text = cluster.trouble || troubles.some(one => !one.isHint) ? ''
    : busy > 0 ? tn(busy, '{n} service is starting or updating.', '{n} services are starting or updating.')
    : troubles.length > 0 ? t('All services are healthy.')
    : peaks > 0 ? tn(peaks, 'All services are healthy. {n} node currently has high CPU usage.',
      'All services are healthy. {n} nodes currently have high CPU usage.')
    : t('All services are healthy.');
  return h('section', {class: `card verdict ${tone}`, key: 'verdict'},
    h('header', {role: 'none'}, h('span', {class: 'sign'}, icon(tone === 'up' ? 'well' : 'alert')),
      h('div', {role: 'status'}, h('h2', null, heading), text && h('p', {class: 'quiet'}, text))),
    troubles.length > 0 && h('ul', {class: 'troubles'},
      troubles.slice(0, mostTroubles).map(one => h('li', {key: one.key},
        h('div', null, h('strong', null, one.subject), state(one.tone, one.word)),
        h('div', null, reason(one.text)),
        h('div', {class: 'actions'}, one.help()))),
      troubles.length > mostTroubles && h('li', {key: 'more'},
        h('a', {href: '#/services'}, t('and {n} more', {n: number(troubles.length - mostTroubles)})))));
}

const sum = (items, value) => items.reduce((total, item) => total + (value(item) || 0), 0);

const figure = (name, value, note, share, tone) => h('li', {key: name},
  h('span', {class: 'quiet'}, name), h('strong', null, value), share !== undefined && bar(share, tone),
  h('span', {class: 'quiet'}, note));

function figures(services) {
  const nodes = cluster.all('node');
  const ready = nodes.filter(node => node.state === 'ready');
  const measured = ready.map(node => ({node, usage: usageOf('nodes', node.id)})).filter(one => one.usage.memory >= 0);
  const used = name => sum(measured, one => one.usage[name]);
  const size = name => sum(measured, one => one.node[name]);
  const served = name => sum(services, service => usageOf('services', service.id)[name]);
  const part = (name, amount, all, note) => figure(
    name, [number(amount), quiet(` / ${number(all)}`)], note, all && amount / all, amount < all ? 'waiting' : 'up');
  const share = (name, amount, all, note) =>
    figure(name, all ? percent(amount / all) : '–', all ? note : t('no metrics yet'), all && amount / all);
  const requests = served('requests');
  return h('ul', {class: 'numbers', key: 'numbers'},
    part(t('Nodes'), ready.length, nodes.length, t('ready')),
    part(t('Tasks'), sum(services, one => healthOf(one).running), sum(services, one => healthOf(one).wanted),
      tn(services.length, 'of {n} service', 'of {n} services')),
    share(t('CPU'), used('cpus'), size('cpus'), tn(size('cpus'), 'of {n} CPU', 'of {n} CPUs')),
    share(t('Memory'), used('memory'), size('memory'), bytesOf(used('memory'), size('memory'))),
    share(t('Disk'), used('diskUsed'), used('disk'), bytesOf(used('diskUsed'), used('disk'))),
    figure(t('Requests'), [number(requests, requests < 10 ? 1 : 0), quiet(' /s')],
      requests > 0 ? t('{share} errors', {share: percent(served('errors') / requests, 1)}) : t('via HTTP routing'),
      requests && 1 - served('errors') / requests, served('errors') > requests / 100 ? 'waiting' : 'up'));
}

export function managers() {
  const group = quorum();
  if (!group) return null;
  const {leader, members, voters, spare} = group;
  const sorted = members.toSorted((a, b) => compareNames(cluster.nodeName(a.node), cluster.nodeName(b.node)));
  const word = member => member.node === leader ? t('leader') : !member.votes ? t('catching up')
    : member.isReachable ? t('reachable') : t('unreachable');
  return card(t('Managers'),
    h('ul', {class: 'line'}, sorted.map(member => h('li', {key: member.node},
      mark(member.isReachable ? 'up' : 'bad'), nodeLink(member.node), ' ', quiet(word(member))))),
    h('p', {class: leader ? 'quiet' : 'reason'},
      !leader ? t('Quorum is lost. Containers keep running, but changes require a majority of the managers.')
        : spare > 0 ? tn(spare, 'The cluster tolerates the loss of {n} manager.',
          'The cluster tolerates the loss of {n} managers.')
        : voters === 1
          ? t('A single manager is not fault tolerant. Add two managers with “cluster node promote NODE”.')
        : t('Quorum is lost if one more manager fails. Start the managers that are down, or promote another node.')));
}

export const deployLink = () =>
  cluster.viewer.mayChange && link('#/deploy', [icon('add'), t('Deploy a stack')], 'primary');

export const noServices = () => nothing(
  t('No services yet. Deploy a stack, or create a service with three containers:'),
  'cluster service create --name web --replicas 3 --publish 8080:80 nginx:1');

class OverviewView extends View {
  render() {
    const services = cluster.all('service').filter(service => !service.job);
    const busy = services.filter(service => ['starting', 'waiting'].includes(healthOf(service).tone)).length;
    return h('article', null,
      title(t('Overview'), {actions: deployLink()}),
      verdict(findTroubles(requestTroubles()), busy),
      figures(services),
      h('div', {class: 'split', key: 'split'},
        h('div', {class: 'column'},
          card([t('Nodes'), h('a', {href: '#/nodes'}, t('All nodes'))], picture()),
          cluster.service.size === 0 && card(t('Services'), noServices()),
          managers()),
        card([t('Recent activity'), h('a', {href: '#/changes'}, t('All changes'))], latestChanges(7))),
      card(t('Resource usage'), lazy('usage-charts', {scope: 'cluster'})));
  }
}

customElements.define('overview-view', OverviewView);
