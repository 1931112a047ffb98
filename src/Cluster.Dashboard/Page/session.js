// The session of a user who has logged in at a manager: logging out, and what happens when it ends.

import {notify, send} from './actions.js';
import {cluster, firstPaint, redraw} from './cluster.js';
import {h} from './dom.js';
import {t} from './language.js';

const checkEvery = 2000;
let hasSession;

async function check() {
  const response = await fetch('session').catch(() => null);
  if (response?.ok) {
    ({hasSession} = await response.json());
    redraw();
  }
  // A reload shows the login page at this address. It would lose an editor's text, so that user logs in in another tab.
  const isEditing = document.querySelector('textarea:not(.xterm-helper-textarea)');
  if (response?.status === 401 && hasSession && !isEditing) location.reload();
}

async function logOut() {
  const {error} = await send('session', {});
  if (error) notify(t('Log out'), error);
  else location.reload();
}

export const logOutButton = () => hasSession
  && h('p', {key: 'logout'}, h('button', {type: 'button', onclick: logOut}, t('Log out')));

// Only managers serve the page over HTTPS.
if (location.protocol === 'https:') {
  firstPaint.then(check);
  setInterval(() => (cluster.trouble || hasSession === undefined) && check(), checkEvery);
}
