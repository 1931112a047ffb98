// Who has access, and the audit trail. The managers answer only administrators.

import {act, confirm} from './actions.js';
import {who} from './changes.js';
import {cluster, detail, redraw, View} from './cluster.js';
import {h} from './dom.js';
import {t, tn} from './language.js';
import {loginLinkButton} from './login-link.js';
import {card, choice, filter, gone, loaded, memory, table, title} from './parts.js';
import {code, moment, nothing, quiet, state, tag, when} from './text.js';

const every = 5000;
const roles = {reader: t('reader'), operator: t('operator'), administrator: t('administrator')};
const origins = {'CI token': t('CI token'), link: t('login link'), unrecorded: t('unrecorded')};
const statuses = {
  valid: ['up', t('valid')], expired: ['ending', t('expired')], revoked: ['bad', t('revoked')],
  'CA rotated': ['ending', t('CA rotated')],
};
const kinds = {change: t('change'), exec: t('exec'), identity: t('identity'), login: t('login'), denied: t('denied')};

/** Identities are not in the live stream, so each action has the page ask again. */
let version = 0;

function actionButton(label, name, action, given, question, consequence, kind) {
  const onclick = async () => {
    if (!await confirm(question, consequence, label, kind)) return;
    await act(`${name}: ${label}`, action, given);
    version++;
    redraw();
  };
  return h('button', {type: 'button', key: label, class: kind, onclick}, label);
}

function revokeButtons({id, name, status}, all) {
  if (status !== 'valid') return null;
  const valid = all.filter(one => one.status === 'valid');
  const issued = [...new Set(valid.filter(one => one.issuer === `user:${name}` && one.name !== name).map(one => one.name))];
  return h('div', {class: 'actions'},
    actionButton(t('Revoke user'), name, 'revoke-identity', {name}, t('Revoke {name}?', {name}), [
      t('All certificates of this name stop working, their open sessions end, and logins are blocked.'),
      name === cluster.viewer.name && t('This is your own name: you will lose access.'),
      issued.length > 0 && t('The identities that this user issued stay valid: {names}', {names: issued.join(', ')}),
    ], 'danger'),
    actionButton(t('Revoke certificate'), name, 'revoke-identity', {id}, t('Revoke one certificate of {name}?', {name}),
      t('Its open sessions end. Other certificates of this name stay valid, and the user can still log in.'), 'danger'));
}

const identityTable = (shown, all, empty) => table('identities', shown, [
  {name: t('Name'), kind: 'name', sort: one => one.name, cell: one => h('span', {title: one.id}, one.name)},
  {name: t('Role'), sort: one => one.role, cell: one => roles[one.role]},
  {name: t('Scope'), kind: 'wide', cell: one => one.scope ? code(one.scope) : quiet(t('cluster'))},
  {name: t('Origin'), sort: one => one.origin, cell: one => origins[one.origin] ?? one.origin},
  {name: t('Issuer'), cell: one => [one.issuer && who(one.issuer), one.isIssuerRevoked && [' ', tag(t('revoked'))]]},
  {name: t('Expires'), kind: 'time', sort: one => one.expiresAt, cell: one => when(one.expiresAt)},
  {name: t('Status'), sort: one => one.status, cell: one => state(...statuses[one.status])},
  {name: t('Actions'), cell: one => revokeButtons(one, all)},
], {empty});

const blockedTable = blocked => table('blocked', blocked, [
  {name: t('Name'), kind: 'name', sort: one => one.name, cell: one => one.name},
  {name: t('Revoked'), kind: 'wide', cell: one => [when(one.at), quiet(` · ${who(one.by)}`)]},
  {
    name: t('Actions'),
    cell: ({name}) => actionButton(t('Allow logins'), name, 'unblock-logins', {name}, t('Let {name} log in again?', {name}),
      t('The revoked certificates stay revoked.')),
  },
], {key: one => one.name});

function identityCards({identities, blocked, acceptsUnrecorded}, {matches, unless}) {
  const hasOrphans = identities.some(one => one.isIssuerRevoked && one.status === 'valid');
  const shown = identities.filter(one => matches(`${one.name} ${one.id} ${one.scope ?? ''}`));
  const empty = nothing(t('No identities yet. Issue one:'), 'cluster cert issue alice --role operator');
  return [
    hasOrphans && h('p', {class: 'banner waiting', key: 'orphans'},
      t('Some valid identities were issued by an administrator who was revoked, and who may have kept their keys.')),
    card(t('Certificates'), identityTable(shown, identities, unless(empty)),
      acceptsUnrecorded && h('footer', null,
        quiet(t('Certificates from an earlier release, or newer than a restored backup, are listed once they are used.')))),
    blocked.length > 0 && card(t('Blocked logins'), blockedTable(blocked)),
  ];
}

const auditTable = entries => table('audit', entries, [
  {name: t('Time'), kind: 'time', sort: entry => -entry.at, cell: entry => moment(entry.at)},
  {name: t('User'), cell: entry => h('span', {title: entry.address}, who(entry.by))},
  {name: t('Type'), cell: entry => entry.kind === 'denied' ? state('bad', kinds.denied) : kinds[entry.kind]},
  {name: t('Action'), cell: entry => entry.action},
  {
    name: t('Details'), kind: 'wide',
    cell: ({target, detail, count}) => [
      target, count > 1 && [' ', tag(tn(count, '{n} time', '{n} times'))], detail && h('div', {class: 'quiet'}, detail),
    ],
  },
], {empty: nothing(t('No entries.'))});

function auditCard(names) {
  const kept = memory('trail');
  const {kind = '', user = ''} = kept;
  const choose = field => value => {
    kept[field] = value;
    redraw();
  };
  const users = [...new Set([...names, 'root'])].map(name => [name, name]);
  return card(
    [
      t('Audit trail'),
      h('div', {class: 'actions'},
        choice(t('User'), [['', t('All users')], ...users], user, choose('user')),
        choice(t('Type'), [['', t('All types')], ...Object.entries(kinds)], kind, choose('kind'))),
    ],
    loaded(detail('audit', `${kind}:${user}`, {version, every}), ({entries, hasMore}) => [
      auditTable(entries),
      hasMore && h('footer', null, quiet(t('Older entries: {command}', {command: code('cluster audit')}))),
    ]));
}

class IdentitiesView extends View {
  render() {
    if (cluster.viewer.role !== 'administrator') {
      return gone(t('Only administrators can see identities'), '#/', t('Overview'));
    }
    const search = filter(t('Name or scope'));
    const list = detail('identities', '', {version, every});
    const names = [...list.value?.identities ?? [], ...list.value?.blocked ?? []].map(one => one.name);
    return h('article', null,
      title(t('Identities'), {actions: [search.field, loginLinkButton()]}),
      loaded(list, value => identityCards(value, search)),
      auditCard(names));
  }
}

customElements.define('identities-view', IdentitiesView);
