// The dialog in which an administrator creates a one-time login link.

import {formButton, open, send} from './actions.js';
import {h} from './dom.js';
import {openForm} from './form.js';
import {language, t} from './language.js';

const heading = t('Create a login link');
const roles = [['reader', t('reader')], ['operator', t('operator')], ['administrator', t('administrator')]];

const fields = [
  {name: 'name', label: t('User name'), required: true},
  {name: 'role', label: t('Role'), options: roles},
  {name: 'teams', label: t('Limit to teams'), hint: t('The user gets the rights of these teams')},
  {name: 'stacks', label: t('Limit to stacks'), hint: t('Patterns such as staging*. Without teams and stacks: the whole cluster')},
  {name: 'grants', label: t('Also allow'), hint: t('Grants such as secret:shared-key')},
];

const show = ({link, until}) => open(heading, h('form', {method: 'dialog'},
  h('h2', null, heading),
  h('code', {class: 'command'}, link),
  h('p', null, t('It works once, until {time}, and is not shown again. Send it only to that user.',
    {time: new Date(until).toLocaleTimeString(language)})),
  h('div', {class: 'actions'}, h('button', {class: 'primary'}, t('Close')))));

async function submit(given) {
  // The address of 'cluster dashboard' is of no use to others.
  const answer = await send('login-link', {...given, origin: location.protocol === 'https:' ? location.origin : ''});
  if (!answer.error) show(answer);
  return answer;
}

export const loginLinkButton = () =>
  formButton(heading, () => openForm(heading, {fields, label: t('Create link'), submit}));
