// The form that edits the labels of a node.

import {formButton, send} from './actions.js';
import {openForm} from './form.js';
import {t} from './language.js';

/** The API allows labels that a line of key=value cannot express. The form leaves them as they are. */
const fitsOnALine = ([key, value]) => key === key.trim() && !key.includes('=') && !/[\r\n]/.test(key + value);

function edit(node) {
  const was = Object.entries(node.labels).filter(fitsOnALine).map(label => label.join('=')).join('\n');
  openForm(t('Labels of {name}', node), {
    fields: [{name: 'labels', label: t('Labels'), rows: 6, value: was, hint: t('One key=value per line')}],
    notes: [t('Tasks leave this node if it no longer meets their constraints.')],
    submit: ({labels}) => send('node-labels', {node: node.id, was, labels}),
  });
}

export const labelButton = node => formButton(t('Edit labels'), () => edit(node));
