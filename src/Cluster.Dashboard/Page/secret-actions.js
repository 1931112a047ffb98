// The buttons and forms that create, update and remove secrets and configs.

import {button, formButton, notify, send} from './actions.js';
import {ask} from './cluster.js';
import {openForm} from './form.js';
import {t} from './language.js';
import {bytes} from './text.js';

/** A request has at most 1 MiB, and Base64 adds a third. */
const maxBytes = 750 * 1024;

const contentFields = (value, hint) => [
  {name: 'content', label: t('Content'), rows: 6, value, hint},
  {name: 'file', label: t('Or a file'), type: 'file', hint: t('A file is stored byte for byte.')},
];

/** Sends the chosen file, or else the text. 'was' is the text that the form began with. */
async function sendContent(action, given, {content, file}, was = '') {
  const chosen = file.name ? file : null;
  if (chosen && content !== was)
    return {field: 'file', error: t('Enter the content or choose a file, not both.')};
  const blob = chosen ?? new Blob([content]);
  if (blob.size > maxBytes)
    return {error: t('The dashboard accepts at most {size}. Use the command line.', {size: bytes(maxBytes)})};
  const buffer = await blob.arrayBuffer().catch(() => null);
  if (!buffer) return {field: 'file', error: t('The file cannot be read. Choose it again.')};
  const binary = Array.from(new Uint8Array(buffer), byte => String.fromCharCode(byte)).join('');
  return send(action, {...given, content: btoa(binary)});
}

export function createButton(kind) {
  const heading = kind === 'secret' ? t('Create a secret') : t('Create a config');
  return formButton(heading, () => openForm(heading, {
    fields: [
      {name: 'name', label: t('Name'), required: true},
      ...contentFields('', t('No line break is added at the end.')),
    ],
    label: t('Create'),
    submit: values => sendContent('create-secret', {kind, name: values.name.trim()}, values),
  }));
}

async function update({kind, name, revision}, services) {
  const heading = t('Update {name}', {name});
  const current = kind === 'config' ? await ask('config', {of: name}) : {revision};
  if (current.error) return notify(heading, current.error);
  const text = current.text ?? '';
  openForm(heading, {
    fields: contentFields(text, !text && t('The current content is not shown. What you enter replaces all of it.')),
    notes: [services.length > 0 && t('These services get a rolling update: {services}',
      {services: services.map(service => service.name).join(', ')})],
    submit: values => sendContent('update-secret', {kind, name, revision: current.revision}, values, text),
  });
}

/** The cluster's own secrets have a colon in their names, and cannot be changed. */
export const fileButtons = (file, services) => !file.name.includes(':') && [
  formButton(t('Update'), () => update(file, services)),
  services.length === 0 && button(t('Remove'), file.name, 'remove-secret', {kind: file.kind, id: file.id}, {
    kind: 'danger',
    question: t('Remove {name}?', file),
    consequence: t('Its content is deleted.'),
  }),
];
