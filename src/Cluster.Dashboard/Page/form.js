// A dialog with a form. A refusal is shown at its field, and the user's input stays.

import {open} from './actions.js';
import {h, patch} from './dom.js';
import {t} from './language.js';

function control({name, options, rows, type, value, required}, isRefused) {
  const common = {name, required, 'aria-invalid': isRefused && 'true', 'aria-describedby': `${name}-hint`};
  if (options) return h('select', common, options.map(([key, label]) => h('option', {key, value: key}, label)));
  const typed = {...common, ...value && {value}, spellcheck: 'false', autocapitalize: 'off'};
  if (rows) return h('textarea', {...typed, rows});
  return h('input', {...typed, type, autocomplete: type === 'password' ? 'new-password' : 'off'});
}

/** A field is {name, label, hint}, and perhaps 'options', an input 'type', 'rows', a first 'value' or 'required'. */
function field(one, refusal) {
  const {name, label, hint, type} = one;
  const isRefused = refusal.field === name;
  const note = h('span', {id: `${name}-hint`, class: isRefused ? 'reason' : 'quiet'}, isRefused ? refusal.error : hint);
  return type === 'checkbox'
    ? h('label', {class: 'option', key: name}, h('input', {type, name}), label, note)
    : h('label', {class: 'field', key: name}, h('span', null, label), control(one, isRefused), note);
}

/**
 * Opens the dialog. 'fields' is a list, or a function that returns one for the current values. 'notes' say what
 * submitting causes. 'submit' receives the values by name, and returns {error, field} to keep the dialog open.
 */
export function openForm(heading, {fields, notes = [], label = t('Save'), kind = '', submit}) {
  let values = {};
  let refusal = {};
  let isPending = false;

  const read = form => {
    values = Object.fromEntries(new FormData(form));
    // Some browsers give FormData the line breaks of a submitted form, CR LF.
    for (const area of form.querySelectorAll('textarea')) values[area.name] = area.value;
  };
  const draw = () => patch(dialog, [content()]);
  const onchange = event => {
    read(event.currentTarget);
    draw();
  };
  const onsubmit = async event => {
    event.preventDefault();
    read(event.currentTarget);
    isPending = true;
    draw();
    refusal = await submit(values) ?? {};
    isPending = false;
    if (!refusal.error) return dialog.close();
    draw();
    dialog.querySelector('[aria-invalid]')?.focus();
  };
  const content = () => h('form', {onsubmit, onchange, class: 'edit'},
    h('h2', {key: 'title'}, heading),
    (typeof fields === 'function' ? fields(values) : fields).filter(Boolean).map(one => field(one, refusal)),
    refusal.error && !refusal.field && h('p', {key: 'refusal', class: 'reason', role: 'alert'}, refusal.error),
    notes.filter(Boolean).map((note, index) => h('p', {key: `note ${index}`}, note)),
    h('div', {key: 'actions', class: 'actions'},
      h('button', {type: 'button', onclick: () => dialog.close()}, t('Cancel')),
      h('button', {disabled: isPending, class: `primary ${kind}`.trim()}, label)));
  const dialog = open(heading, content());
}
