// The changes that the page can make. The cluster decides whether the user may, and its refusals are shown as they are.

import {cluster, redraw, silence} from './cluster.js';
import {h, patch} from './dom.js';
import {t} from './language.js';

export const notices = [];
const pending = new Set();

/** Shows a refusal or a warning until the user closes it, or tries the same again. */
export function notify(what, text) {
  notices.push({what, text});
  redraw();
}

export function dismiss(what) {
  notices.splice(0, Infinity, ...notices.filter(notice => notice.what !== what));
  redraw();
}

/** Returns the answer. A refusal has an 'error', and the 'field' of a form that it is about. */
export async function send(action, given) {
  try {
    const headers = {'Content-Type': 'application/json'};
    return await (await fetch(action, {method: 'POST', headers, body: JSON.stringify(given)})).json();
  } catch {
    return {error: silence};
  }
}

/** A success shows in the live changes, so only a refusal needs words, and what a rollback reopens. */
export async function act(what, action, given) {
  if (pending.has(what)) return;
  pending.add(what);
  dismiss(what);
  const {error, openings} = await send(action, given);
  pending.delete(what);
  if (error) notify(what, error);
  if (openings) notify(what, openings.join('; '));
  redraw();
}

/** A button for an action on a subject. With a question it asks first; the consequence may be a function. */
export function button(label, subject, action, given, {question, consequence, kind} = {}) {
  const what = `${subject}: ${label}`;
  const onclick = async () => {
    const text = typeof consequence === 'function' ? await consequence() : consequence;
    if (!question || await confirm(question, text, label, kind)) await act(what, action, given);
  };
  // A disabled button would lose the keyboard's focus.
  return cluster.viewer.mayChange
    && h('button',
      {type: 'button', key: label, class: kind, 'aria-disabled': pending.has(what) && 'true', onclick}, label);
}

/** A button that opens a form or a dialog of its own, for those who may make changes. */
export const formButton = (label, onclick, kind) => cluster.viewer.mayChange
  && h('button', {type: 'button', key: label, class: kind, onclick}, label);

/** Opens a dialog, which is removed when it is closed. */
export function open(label, ...content) {
  const dialog = document.createElement('dialog');
  dialog.setAttribute('aria-label', label);
  document.body.append(dialog);
  patch(dialog, content);
  dialog.showModal();
  dialog.addEventListener('close', () => dialog.remove());
  return dialog;
}

export function confirm(question, consequence, label, kind) {
  const dialog = open(question, h('form', {method: 'dialog'},
    h('h2', null, question),
    [consequence].flat().filter(Boolean).map(text => h('p', null, text)),
    h('div', {class: 'actions'},
      h('button', {value: 'no', autofocus: true}, t('Cancel')),
      h('button', {value: 'yes', class: kind === 'danger' ? 'primary danger' : 'primary'}, label))));
  return new Promise(resolve => dialog.addEventListener('close', () => resolve(dialog.returnValue === 'yes')));
}

export const rollBackButton = ({id, name, canGoBack}, kind) => canGoBack
  && button(t('Roll back'), name, 'rollback', {service: id}, {
    kind,
    question: t('Roll back {name}?', {name}),
    consequence: t('The last update is reverted, and containers are replaced according to the rollback policy.'),
  });

/** The buttons that steer a service's update. */
export function updateButtons(service) {
  const {id, name, update} = service;
  if (!update?.isPaused && !update?.isGoingOn) return [];
  const {isPaused, hasFailed, trial} = update;
  const steer = (label, action, more) => button(label, name, action, {service: id}, more);
  const abort = () => service.canGoBack && steer(t('Abort update'), 'abort', {
    question: t('Abort the update of {name}?', {name}),
    consequence: t('The service is rolled back to its previous revision.'),
  });
  return [
    isPaused && steer(t('Resume'), 'continue', {kind: !hasFailed && 'primary'}),
    !isPaused && steer(t('Pause update'), 'pause'),
    !isPaused && trial?.goesOnAt
      && steer(trial.share < 100 ? t('Next step') : t('Finish now'), 'advance', {kind: 'primary'}),
    !update.state.startsWith('rollback') && (hasFailed ? rollBackButton(service, 'primary') : abort()),
  ];
}
