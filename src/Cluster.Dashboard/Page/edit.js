// A service's image, environment and ports in one form. What is refused is said at its field.

import {notify, open, send} from './actions.js';
import {ask} from './cluster.js';
import {h, patch} from './dom.js';
import {t} from './language.js';

const fields = [
  ['image', t('Image'), 'input', t('With a tag, such as nginx:1')],
  ['environment', t('Environment'), 'textarea', t('One NAME=value per line')],
  ['ports', t('Published ports'), 'textarea',
    t('One per line: 8080:80 forwards port 8080 of every node to port 80 of the containers')],
];

const field = (was, refusal) => ([name, label, tag, hint]) => h('label', {class: 'field', key: name},
  h('span', null, label),
  h(tag, {
    name,
    value: was[name],
    rows: tag === 'textarea' && Math.min(8, 1 + was[name].split('\n').length),
    spellcheck: 'false',
    autocapitalize: 'off',
    autocomplete: 'off',
    'aria-invalid': refusal.field === name && 'true',
    'aria-describedby': `${name}-hint`,
  }),
  h('span', {id: `${name}-hint`, class: refusal.field === name ? 'reason' : 'quiet'}, refusal.field === name ? refusal.error : hint));

export async function edit(service) {
  const heading = t('Edit {name}', service);
  const was = await ask('form', {service: service.id});
  if (was.error) return notify(heading, was.error);

  const content = (refusal = {}, isPending = false) => h('form', {onsubmit: submit, class: 'edit'},
    h('h2', {key: 'title'}, heading),
    fields.map(field(was, refusal)),
    h('label', {key: 'renew', class: 'option'},
      h('input', {type: 'checkbox', name: 'renew'}), t('Check the registry for newer images')),
    refusal.error && !refusal.field && h('p', {key: 'refusal', class: 'reason', role: 'alert'}, refusal.error),
    h('p', {key: 'consequence'}, t('Containers are replaced according to the update policy.')),
    h('div', {key: 'actions', class: 'actions'},
      h('button', {type: 'button', onclick: () => dialog.close()}, t('Cancel')),
      h('button', {disabled: isPending, class: 'primary'}, t('Save'))));

  async function submit(event) {
    event.preventDefault();
    const given = Object.fromEntries(new FormData(event.target));
    patch(dialog, [content({}, true)]);
    const answer = await send('change', {...given, service: service.id, was});
    if (answer.error) {
      patch(dialog, [content(answer)]);
      dialog.querySelector(`[name='${answer.field ?? 'image'}']`).focus();
      return;
    }

    dialog.close();
    for (const warning of answer.warnings) notify(heading, warning);
  }

  const dialog = open(heading, content());
}
