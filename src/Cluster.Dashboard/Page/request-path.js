// The way of a request to a service's published ports, from the rules in the kernels: <request-way service="ID">.

import {cluster} from './cluster.js';
import {h} from './dom.js';
import {Polled, note, percent, problem} from './insight.js';
import {language, t, tn} from './language.js';
import {taskName} from './parts.js';

const mostTargets = 8;

const kinds = {
  mesh: t('Routing mesh (nftables)'),
  meshipvs: t('Routing mesh (IPVS)'),
  loopback: t('Loopback only'),
  host: t('Host port'),
  closed: t('No rule for this port'),
};

function nameOrId(id) {
  const task = cluster.task.get(id);
  return cluster.service.has(task?.service) ? taskName(task) : id.slice(0, 12);
}

const box = (kind, title, ...lines) =>
  h('div', {class: `way-box ${kind}`}, h('b', null, title), lines.filter(Boolean).map(line => h('span', null, line)));

const address = text => h('code', null, text);

const arrow = label => h('div', {class: 'way-arrow'}, label);

class RequestWay extends Polled {
  static observedAttributes = ['service'];

  period = 10000;

  /** The node that the user has chosen. Without one, the manager chooses. */
  node = '';

  question() {
    if (!cluster.node.has(this.node)) this.node = '';
    return ['way', {service: this.getAttribute('service'), node: this.node}];
  }

  render() {
    if (!this.answer) return null;
    const {node, ways, problems} = this.answer;
    const nodes = [...cluster.node.values()].sort((a, b) => a.name.localeCompare(b.name, language, {numeric: true}));
    const choose = event => {
      this.node = event.target.value;
      this.load();
    };
    return [
      h('label', {class: 'way-entry', key: 'entry'}, t('Ingress node'), h('select', {onchange: choose},
        nodes.map(({id, name}) => h('option', {key: id, value: id, selected: id === (this.node || node)}, name)))),
      ways.map(way => this.way(way)),
      problems.map(problem),
      ways.length + problems.length === 0 && note(t('This service has no published port on this node.')),
    ];
  }

  way({protocol, port, kind, keepsClients, rules, targets, problems}) {
    const {node, address: nodeAddress} = this.answer;
    const shown = targets.toSorted((a, b) => Boolean(b.problem) - Boolean(a.problem)
      || nameOrId(a.task).localeCompare(nameOrId(b.task), language, {numeric: true})).slice(0, mostTargets);
    const choice = keepsClients ? t('Session affinity by client IP') : t('Load-balanced per connection');
    const all = [
      ...rules.map(rule => [node, rule]),
      // The first rule of a target on another node is that of the tunnel.
      ...shown.flatMap(target => target.rules.map((rule, at) => [at === 0 ? node : target.node, rule])),
    ];
    return h('div', {class: 'way', key: `${port}/${protocol}`, role: 'group', 'aria-label': `${port}/${protocol}`},
      h('div', {class: 'way-picture'},
        box('client', t('Client')),
        arrow(`${port}/${protocol}`),
        box(kind === 'closed' ? 'broken' : 'entry', cluster.nodeName(node),
          address(`${kind === 'loopback' ? '127.0.0.1' : nodeAddress}:${port}`), kinds[kind],
          targets.length > 1 && choice),
        targets.length > 0 && h('ul', {class: 'way-targets'},
          shown.map(target => this.target(target)),
          targets.length > shown.length && h('li', {key: 'more'}, arrow(''),
            box('client', tn(targets.length - shown.length, 'and {n} more task', 'and {n} more tasks'))))),
      problems.map(problem),
      all.length > 0 && h('details', {key: 'rules'}, h('summary', null, t('Kernel rules')),
        h('ol', {class: 'way-rules'}, all.map(([owner, {place, text}]) =>
          h('li', null, h('span', null, `${cluster.nodeName(owner)} · ${place}`), address(text))))));
  }

  target({address: first, port, share, tunnelTo, node, task, taskAddress, problem: fault}) {
    return h('li', {key: first},
      arrow(percent(share)),
      tunnelTo && [
        box('hop', node ? cluster.nodeName(node) : tunnelTo, t('Tunnel to {address}', {address: tunnelTo}),
          address(`${first}:${port}`)),
        arrow(''),
      ],
      fault
        ? box('broken', t('No task found'), fault)
        : box('task', h('a', {href: `#/tasks/${task}`}, nameOrId(task)), address(`${taskAddress}:${port}`),
          !tunnelTo && t('On the same node')));
  }
}

customElements.define('request-way', RequestWay);
