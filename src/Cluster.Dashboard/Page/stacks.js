// The list of stacks, and the page of one stack.

import {button} from './actions.js';
import {who} from './changes.js';
import {cluster, View} from './cluster.js';
import {h} from './dom.js';
import './editor.js';
import {followButton, gitButtons, gitCard, gitState} from './git.js';
import {revisions} from './history.js';
import {healthOf, severity} from './judgement.js';
import {t, tn} from './language.js';
import './logs.js';
import {deployLink} from './overview.js';
import {card, facts, filter, gone, serviceLink, some, stackLink, table, tabs, title} from './parts.js';
import {quotaCard} from './quotas.js';
import {serviceTable} from './services.js';
import {byName, fact, nothing, number, quiet, state, when} from './text.js';

function judge(stack) {
  const tones = cluster.servicesOfStack(stack.name).map(service => healthOf(service).tone);
  const bad = tones.filter(tone => tone === 'bad').length;
  if (stack.isRemoving) return ['ending', t('removing')];
  if (bad > 0) return ['bad', tn(bad, '{n} service needs attention', '{n} services need attention')];
  if (stack.revision === 0) return ['waiting', t('waiting')];
  if (tones.includes('starting')) return ['starting', t('starting')];
  return tones.includes('waiting') ? ['waiting', t('waiting')] : ['up', t('running')];
}

function tasksOf(stack) {
  const healths = cluster.servicesOfStack(stack.name).filter(service => !service.job).map(healthOf);
  const sum = field => number(healths.reduce((total, health) => total + health[field], 0));
  return `${sum('running')}/${sum('wanted')}`;
}

const deployed = stack => [when(stack.deployedAt), stack.by && quiet(` · ${who(stack.by)}`)];

class StacksView extends View {
  render() {
    const {field, matches, unless} = filter(t('Name'));
    const empty = nothing(t('No stacks yet. A stack is a group of services deployed from a Compose file:'),
      'cluster stack deploy -c stack.yml NAME');
    return h('article', null,
      title(t('Stacks'), {actions: [field, followButton(), deployLink()]}),
      card(null, table('stacks', cluster.all('stack').filter(stack => matches(stack.name)), [
        {name: t('Name'), kind: 'name', sort: stack => stack.name, cell: stack => stackLink(stack.name)},
        {name: t('State'), sort: stack => severity[judge(stack)[0]], cell: stack => state(...judge(stack))},
        {
          name: t('Services'), kind: 'wide',
          cell: stack => some(cluster.servicesOfStack(stack.name).sort(byName), serviceLink, 3),
        },
        {name: t('Tasks'), kind: 'number', cell: tasksOf},
        ...cluster.all('stack').some(stack => stack.git) ? [{name: t('Git'), cell: gitState}] : [],
        {name: t('Deployed'), kind: 'time', sort: stack => -stack.deployedAt, cell: deployed},
      ], {empty: unless(empty)})),
      quotaCard());
  }
}

const actions = ({id, name, revision, isRemoving, git}) => !isRemoving && [
  ...gitButtons({id, name, git}),
  revision > 1 && button(t('Roll back'), name, 'rollback-stack', {stack: id}, {
    question: t('Roll back {name}?', {name}),
    consequence: [
      t('The last release that worked is restored, and anything added since is removed.'),
      ...git ? [t('Syncing with Git is paused.')] : [],
    ],
  }),
  button(t('Remove'), name, 'remove-stack', {stack: id}, {
    kind: 'danger',
    question: t('Remove {name}?', {name}),
    consequence: [
      t('Its services, networks, secrets and configs are removed.'),
      t('Volumes are kept. This cannot be undone.'),
    ],
  }),
];

class StackView extends View {
  render() {
    const stack = cluster.named('stack', this.subject);
    if (!stack) return gone(t('Stack not found'), '#/stacks', t('Stacks'));
    const {name} = stack;
    const networks = cluster.all('network').filter(network => network.stack === name);
    return h('article', null,
      title(name,
        {above: [h('a', {href: '#/stacks'}, t('Stacks'))], beside: state(...judge(stack)), actions: actions(stack)}),
      tabs(`#/stacks/${name}`, this.getAttribute('tab'), [
        ['', t('Overview'), () => [
          card(null, facts(
            fact(t('Tasks'), tasksOf(stack)), fact(t('Revision'), stack.revision), fact(t('Deployed'), deployed(stack)),
            fact(t('Networks'), networks.length > 0
              && some(networks, network => h('a', {href: `#/networks/${network.id}`}, network.name))))),
          gitCard(stack),
          card(t('Services'), serviceTable(cluster.servicesOfStack(name), nothing(t('None.')))),
        ]],
        ['logs', t('Logs'), () => h('log-view', {subject: {stack: name}})],
        cluster.viewer.mayChange && !stack.isRemoving
          && ['edit', t('Editor'), () => h('stack-editor', {subject: name})],
        ['history', t('History'), () => revisions('stack', stack)],
      ]));
  }
}

class DeployView extends View {
  render() {
    return h('article', null,
      title(t('Deploy a stack'), {above: [h('a', {href: '#/stacks'}, t('Stacks'))]}),
      cluster.viewer.mayChange
        ? h('stack-editor', {subject: ''})
        : card(null, nothing(t('{name} has read-only access', cluster.viewer))));
  }
}

customElements.define('stacks-view', StacksView);
customElements.define('stack-view', StackView);
customElements.define('deploy-view', DeployView);
