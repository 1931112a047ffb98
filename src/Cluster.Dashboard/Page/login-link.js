// The dialog in which an administrator creates a one-time login link.

import {open, send} from './actions.js';
import {h, patch} from './dom.js';
import {language, t} from './language.js';

const heading = t('Create a login link');
const roles = [['reader', t('reader')], ['operator', t('operator')], ['administrator', t('administrator')]];

const field = (name, label, given, hint, required) => h('label', {class: 'field', key: name},
  h('span', null, label),
  h('input', {name, value: given[name] ?? '', required, spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off'}),
  hint && h('span', {class: 'quiet'}, hint));

function createLink() {
  const form = (given = {}, error, isPending = false) => h('form', {key: 'form', onsubmit: submit, class: 'edit'},
    h('h2', {key: 'title'}, heading),
    field('name', t('User name'), given, null, true),
    h('label', {class: 'field', key: 'role'}, h('span', null, t('Role')),
      h('select', {name: 'role'}, roles.map(([value, label]) => h('option', {value}, label)))),
    field('stacks', t('Limit to stacks'), given, t('Patterns such as staging*. Empty: the whole cluster')),
    field('grants', t('Also allow'), given, t('Grants such as secret:shared-key')),
    error && h('p', {key: 'refusal', class: 'reason', role: 'alert'}, error),
    h('div', {key: 'actions', class: 'actions'},
      h('button', {type: 'button', onclick: () => dialog.close()}, t('Cancel')),
      h('button', {disabled: isPending, class: 'primary'}, t('Create link'))));

  const result = ({link, until}) => h('form', {key: 'result', method: 'dialog'},
    h('h2', null, heading),
    h('code', {class: 'command'}, link),
    h('p', null, t('It works once, until {time}, and is not shown again. Send it only to that user.',
      {time: new Date(until).toLocaleTimeString(language)})),
    h('div', {class: 'actions'}, h('button', {class: 'primary'}, t('Close'))));

  async function submit(event) {
    event.preventDefault();
    const given = Object.fromEntries(new FormData(event.target));
    patch(dialog, [form(given, null, true)]);
    // The address of 'cluster dashboard' is of no use to others.
    const answer = await send('login-link', {...given, origin: location.protocol === 'https:' ? location.origin : ''});
    patch(dialog, [answer.error ? form(given, answer.error) : result(answer)]);
  }

  const dialog = open(heading, form());
}

export const loginLinkButton = () => h('button', {type: 'button', key: 'login-link', onclick: createLink}, heading);
