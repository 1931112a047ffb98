// The receivers of alerts with their delivery status, and the silences. The page never gets a URL or a credential back.

import {act, confirm, dismiss, notify, send} from './actions.js';
import {cluster, detail, redraw, View} from './cluster.js';
import {h} from './dom.js';
import {openForm} from './form.js';
import {t} from './language.js';
import {card, loaded, table, title} from './parts.js';
import {code, nothing, number, quiet, reason, state, when} from './text.js';

const types = {webhook: t('Webhook'), slack: t('Slack'), ntfy: 'ntfy', smtp: t('Mail (SMTP)'), heartbeat: t('Heartbeat')};
const states = {
  ok: ['up', t('delivering')],
  untested: ['waiting', t('untested')],
  failing: ['bad', t('failing')],
  paused: ['waiting', t('paused after a restore')],
};
const urlHints = {
  webhook: t('Alerts are posted there as JSON'),
  slack: t('An incoming webhook of Slack or a compatible server'),
  ntfy: 'https://HOST/TOPIC',
  smtp: t('smtp://HOST for STARTTLS, or smtps://HOST for implicit TLS'),
  heartbeat: t('An outside monitor, which raises an alarm when the requests stop'),
};

/** Counts the changes made here, so that the list is read again after each. */
let version = 0;

/** What the last test of each receiver has shown. Null while the test runs. */
const tests = new Map();

const mayManage = () => cluster.viewer.role === 'administrator' || Boolean(cluster.viewer.stacks && cluster.viewer.mayChange);

function refresh() {
  version++;
  redraw();
}

async function sendAndWarn(what, action, given) {
  dismiss(what);
  const result = await send(action, given);
  for (const warning of result.warnings ?? []) notify(what, warning);
  return result;
}

const form = (heading, action, fields) =>
  openForm(heading, {fields, submit: values => sendAndWarn(heading, action, values).finally(refresh)});

function receiverFields({type = 'webhook'}) {
  const isMail = type === 'smtp';
  const getsAlerts = type !== 'heartbeat';
  const severities = [['warning', t('Warnings and critical problems')], ['critical', t('Only critical problems')]];
  return [
    {name: 'name', label: t('Name')},
    {name: 'type', label: t('Type'), options: Object.entries(types)},
    {name: 'url', label: 'URL', hint: urlHints[type]},
    isMail && {name: 'from', label: t('Sender')},
    isMail && {name: 'to', label: t('Recipients'), hint: t('Separated by commas')},
    isMail && {name: 'no-tls', label: t('Send without TLS'), type: 'checkbox'},
    !getsAlerts && {name: 'interval', label: t('Interval'), value: '1m'},
    getsAlerts && {name: 'wait', label: t('Wait'), value: '1m', hint: t('How long a problem must last before it is sent')},
    getsAlerts && {name: 'severity', label: t('Problems to send'), options: severities},
    getsAlerts && {name: 'stack', label: t('Stacks'), hint: t('Separated by commas; empty for all problems')},
    getsAlerts && {name: 'cluster-name', label: t('Cluster name'), hint: t('What messages call this cluster')},
    {name: 'username', label: t('User'), hint: t('Only if the server requires a login')},
    {name: 'password', label: t('Password'), type: 'password'},
    !isMail && {name: 'token', label: t('Bearer token'), type: 'password'},
    {name: 'ca-cert', label: t('CA certificate'), rows: 2, hint: t('In PEM, for a server with a private CA')},
  ];
}

const silenceFields = kinds => [
  {name: 'for', label: t('Duration'), value: '2h', hint: t('A problem that lasts longer is sent then')},
  {name: 'kind', label: t('Kind of problem'), options: [['', t('all')], ...kinds.map(kind => [kind, kind])]},
  {name: 'subject', label: t('Node, service, volume or route'), hint: t('Empty for all')},
  {name: 'stack', label: t('Stack'), hint: t('Empty for all')},
  {name: 'comment', label: t('Comment')},
];

const press = (label, onclick, kind) => h('button', {type: 'button', key: label, class: kind, onclick}, label);

async function change(what, action, given) {
  await act(what, action, given);
  refresh();
}

async function test({id, name}) {
  if (tests.get(id) === null) return;
  const what = `${name}: ${t('Test')}`;
  tests.set(id, null);
  const {error, response} = await sendAndWarn(what, 'test-receiver', {receiver: name});
  tests.set(id, error ? '' : t('Test message delivered: {response}', {response}));
  if (error) notify(what, error);
  refresh();
}

async function remove({name}) {
  const consequence = t('It gets no further alerts or resolutions, and its pending messages are discarded.');
  if (await confirm(t('Remove receiver {name}?', {name}), consequence, t('Remove'), 'danger')) {
    await change(`${name}: ${t('Remove')}`, 'remove-receiver', {receiver: name});
  }
}

const receiverButtons = one => h('div', {class: 'actions'},
  one.state === 'paused'
    && press(t('Resume'), () => change(`${one.name}: ${t('Resume')}`, 'resume-receiver', {receiver: one.name}), 'primary'),
  press(t('Test'), () => test(one)),
  press(t('Remove'), () => remove(one), 'danger'));

const testNote = ({id}) => tests.has(id) && h('div', {class: 'quiet', role: 'status'}, tests.get(id) ?? t('Testing…'));

const receiverTable = receivers => table('receivers', receivers, [
  {name: t('Name'), kind: 'name', sort: one => one.name, cell: one => one.name},
  {name: t('Type'), cell: one => [types[one.type], h('div', {class: 'quiet'}, one.settings)]},
  {name: t('State'), kind: 'wide', cell: one => [state(...states[one.state]), reason(one.error), testNote(one)]},
  {name: t('Open alerts'), cell: one => number(one.firing)},
  {name: t('Pending messages'), cell: one => number(one.pending)},
  {name: t('Last success'), cell: one => when(one.succeededAt)},
  mayManage() && {name: t('Action'), cell: receiverButtons},
], {
  empty: cluster.viewer.stacks
    ? nothing(t('Your team has no receivers. Those of administrators are not shown.'), 'cluster alert add NAME --slack URL')
    : nothing(t('No receivers yet, so nobody is told of problems. An administrator can add one:'),
      'cluster alert add ops --slack URL'),
});

const silenceTable = silences => table('silences', silences, [
  {name: t('Ends'), sort: one => one.endsAt, cell: one => when(one.endsAt)},
  {name: t('Matches'), cell: one => one.selector ? code(one.selector) : t('all')},
  {name: t('Comment'), kind: 'wide', cell: one => [one.comment, h('div', null, quiet(one.by))]},
  cluster.viewer.mayChange && {
    name: t('Action'),
    cell: one => press(t('End silence'), () => change(t('End silence'), 'end-silence', {silence: one.id})),
  },
], {empty: nothing(t('No silences.'))});

customElements.define('alerts-view', class extends View {
  render() {
    const alerts = detail('alerts', '', {every: 5000, version});
    const addSilence = () => form(t('Add silence'), 'add-silence', silenceFields(alerts.value.kinds));
    const addReceiver = () => form(t('Add receiver'), 'add-receiver', receiverFields);
    const actions = alerts.value && [
      cluster.viewer.mayChange && press(t('Add silence'), addSilence),
      mayManage() && press(t('Add receiver'), addReceiver, 'primary'),
    ];
    return h('article', null, title(t('Alerts'), {actions}), loaded(alerts, ({receivers, silences}) => [
      card(t('Receivers'), receiverTable(receivers)),
      card(t('Silences'), silenceTable(silences)),
    ]));
  }
});
