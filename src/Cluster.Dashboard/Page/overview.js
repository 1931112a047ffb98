// The overview answers "is all well?": the verdict, what needs a look and what helps, the cluster, and its changes.

import {button, rollBackButton, updateButtons} from './actions.js';
import {latestChanges} from './changes.js';
import {cluster, detail, reloadSoon, View} from './cluster.js';
import {h} from './dom.js';
import {healthOf} from './judgement.js';
import {t, tn} from './language.js';
import {bar, card, icon, lazy, link, loaded, nodeLink, serviceLink, some, stackLink, table, title} from './parts.js';
import {bytesOf, nodeSilence, picture, usageOf} from './picture.js';
import {consequencesOf, expectedProblems, openProblems, problemOf, problemTone, problemWord} from './problems.js';
import {code, compareNames, lines, mark, nothing, number, percent, quiet, reason, state, when} from './text.js';

const mostProblems = 12;
const mostConsequences = 5;
const mostFixes = 4;
const recentUpdate = 3600_000;

/** The buttons that help a service, by the cause of its trouble. */
export function helpFor(service) {
  const {cause, problem} = healthOf(service);
  const {id, name, job, update} = service;
  const logs = link(`#/services/${id}/logs`, t('Logs'));
  if (update?.isPaused) return [update.hasFailed && logs, updateButtons(service)];
  const edit = async () => (await import('./edit.js').catch(reloadSoon)).edit(service);
  return [
    (problem || cause === 'program' || cause === 'start') && logs,
    cause === 'placement' && !location.hash.endsWith('/placement')
      && link(`#/services/${id}/placement`, t('Show placement')),
    cause === 'settings' && cluster.viewer.mayChange && h('button', {type: 'button', onclick: edit}, t('Edit')),
    job ? button(t('Run now'), name, 'restart', {service: id})
      : Date.now() - update?.startedAt < recentUpdate && !update.state.startsWith('rollback')
        && rollBackButton(service),
  ];
}

/** Returns the name of a problem's subject, and the buttons that lead to it. */
function about({kind, id, name}) {
  const service = kind === 'service' && cluster.service.get(id);
  if (service) return [serviceLink(service), helpFor(service)];
  if (kind === 'node' && cluster.node.has(id)) return [nodeLink(id), link(`#/nodes/${id}`, t('Show node'))];
  if (kind === 'stack') return [stackLink(name), link(`#/stacks/${name}`, t('Show stack'))];
  if (kind === 'managers') return [t('Managers'), link('#/nodes', t('All nodes'))];
  if (kind === 'route') return [name, link('#/routes', t('Routes'))];
  return [name, kind === 'volume' && link('#/volumes', t('Volumes'))];
}

function problemRow(problem) {
  const [subject, help] = about(problem.subject);
  const node = problem.kind === 'node-down' && cluster.node.get(problem.subject.id);
  const consequences = consequencesOf(problem);
  const more = consequences.length - mostConsequences;
  return h('li', {key: problem.id},
    h('div', null, h('strong', null, subject),
      state(problemTone(problem), node?.state === 'down' ? nodeSilence(node) : problemWord(problem))),
    h('div', null, reason(`${problem.summary}: ${problem.reason}`),
      problem.expectedUntil
        && h('div', {class: 'quiet'}, t('Expected for now. It becomes a problem {when}', {when: when(problem.expectedUntil)})),
      consequences.slice(0, mostConsequences).map(one => h('div', {class: 'quiet'}, `– ${one.summary}`)),
      more > 0 && h('div', {class: 'quiet'}, t('and {n} more', {n: number(more)})),
      h('div', null, code(problem.nextCommand))),
    h('div', {class: 'actions'}, help));
}

/** Says how the services are doing, unless the list of problems does. */
function serviceSummary(services, problems) {
  const tones = services.map(service => healthOf(service).tone);
  const busy = tones.filter(tone => tone === 'starting' || tone === 'waiting').length;
  const bad = tones.filter(tone => tone === 'bad').length;
  if (problems.some(problem => problem.isCritical) || services.some(service => problemOf(service.id))) return '';
  if (bad > 0) return tn(bad, '{n} service needs attention', '{n} services need attention');
  if (busy > 0) return tn(busy, '{n} service is starting or updating.', '{n} services are starting or updating.');
  return t('All services are healthy.');
}

function verdictOf(problems) {
  if (cluster.trouble) return ['waiting', t('Cluster state unknown')];
  if (!cluster.status) return ['waiting', t('Loading…')];
  if (problems.length > 0) return [
    problems.some(problem => problem.isCritical) ? 'bad' : 'waiting',
    tn(problems.length, '{n} problem needs attention', '{n} problems need attention'),
  ];
  if (cluster.status.unknowns.length > 0) return ['waiting', t('Cluster state unknown')];
  return expectedProblems().length > 0 ? ['waiting', t('No problems so far')] : ['up', t('No problems')];
}

function verdict(services) {
  const problems = openProblems();
  const rows = [...problems, ...expectedProblems()];
  const [tone, heading] = verdictOf(problems);
  const {unknowns} = cluster.status ?? {};
  const texts = cluster.trouble || !unknowns ? [] : unknowns.length > 0 ? unknowns : [serviceSummary(services, problems)];
  return h('section', {class: `card verdict ${tone}`, key: 'verdict'},
    h('header', {role: 'none'}, h('span', {class: 'sign'}, icon(tone === 'up' ? 'well' : 'alert')),
      h('div', {role: 'status'}, h('h2', null, heading), texts.map(text => text && h('p', {class: 'quiet'}, text)))),
    rows.length > 0 && h('ul', {class: 'troubles'},
      rows.slice(0, mostProblems).map(problemRow),
      rows.length > mostProblems && h('li', {key: 'more'},
        h('div', null, t('and {n} more', {n: number(rows.length - mostProblems)})), h('div', null, code('cluster status')))));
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
  const lack = cluster.viewer.stacks ? t('not shown to your team') : t('no metrics yet');
  const share = (name, amount, all, note) =>
    figure(name, all ? percent(amount / all) : '–', all ? note : lack, all && amount / all);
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

function quorumText(members, spare) {
  if (!members.some(member => member.isLeader))
    return t('Quorum is lost. Containers keep running, but changes require a majority of the managers.');
  if (spare === null) return '';
  if (spare > 0)
    return tn(spare, 'The cluster tolerates the loss of {n} manager.', 'The cluster tolerates the loss of {n} managers.');
  return members.filter(member => member.votes).length === 1
    ? t('A single manager is not fault tolerant. Add two managers with “cluster node promote NODE”.')
    : t('Quorum is lost if one more manager fails. Start the managers that are down, or promote another node.');
}

function managerState({isLeader, votes, isReachable}) {
  if (isLeader) return ['up', t('leader')];
  if (isReachable === null) return ['waiting', t('unknown')];
  if (!isReachable) return ['bad', t('unreachable')];
  return ['up', votes ? t('reachable') : t('catching up')];
}

export function managers() {
  const {managers: members = [], spare} = cluster.status ?? {};
  if (members.length === 0) return null;
  const sorted = members.toSorted((a, b) => compareNames(cluster.nodeName(a.node), cluster.nodeName(b.node)));
  return card(t('Managers'),
    h('ul', {class: 'line'}, sorted.map(member => {
      const [tone, word] = managerState(member);
      return h('li', {key: member.node}, mark(tone), nodeLink(member.node), ' ', quiet(word));
    })),
    h('p', {class: members.some(member => member.isLeader) ? 'quiet' : 'reason'}, quorumText(members, spare)));
}

function fixesOf({Items, ComposeKey}) {
  const fixes = [...new Set(Items.map(item => item.Fix))];
  return lines([
    ...fixes.slice(0, mostFixes).map(code),
    fixes.length > mostFixes && quiet(t('and {n} more', {n: number(fixes.length - mostFixes)})),
    ComposeKey && quiet(`${t('Compose file')}: ${ComposeKey}`),
  ].filter(Boolean));
}

/** The list of “cluster doctor --production”. */
const unprotected = ({groups}) => table('unprotected', groups, [
  {name: t('Name'), cell: group => some(group.Items, item => item.Subject)},
  {name: t('Details'), kind: 'wide', cell: group => lines([h('strong', null, group.Kind), group.Risk])},
  {name: t('Command'), kind: 'wide', cell: fixesOf},
], {key: group => group.Kind, empty: nothing(t('None.'))});

export const deployLink = () =>
  cluster.viewer.mayChange && link('#/deploy', [icon('add'), t('Deploy a stack')], 'primary');

export const noServices = () => nothing(
  t('No services yet. Deploy a stack, or create a service with three containers:'),
  'cluster service create --name web --replicas 3 --publish 8080:80 nginx:1');

class OverviewView extends View {
  render() {
    const services = cluster.all('service').filter(service => !service.job);
    return h('article', null,
      title(t('Overview'), {actions: deployLink()}),
      verdict(services),
      figures(services),
      h('div', {class: 'split', key: 'split'},
        h('div', {class: 'column'},
          card([t('Nodes'), h('a', {href: '#/nodes'}, t('All nodes'))], picture()),
          cluster.service.size === 0 && card(t('Services'), noServices()),
          managers()),
        card([t('Recent activity'), h('a', {href: '#/changes'}, t('All changes'))], latestChanges(7))),
      card(t('Resource usage'), lazy('usage-charts', {scope: 'cluster'})),
      card(t('Unprotected'), loaded(detail('unprotected', '', {every: 30000}), unprotected)));
  }
}

customElements.define('overview-view', OverviewView);
