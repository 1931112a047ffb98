// The login page. It is served in place of the dashboard, so the address still names the view that the user wanted.

import {h, patch} from './dom.js';
import {language, preference, t} from './language.js';

const main = document.querySelector('main');
const isLink = location.pathname === '/login/link';
let reason = main.dataset.reason;
let providers;

async function request(path, body) {
  const post = {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(body)};
  try {
    return await (await fetch(path, body && post)).json();
  } catch {
    return {error: t('The server is not responding.')};
  }
}

function fail(error) {
  reason = error;
  draw();
}

async function begin(provider) {
  const {url, error} = await request('/login/begin', {provider, place: location.hash});
  if (error) fail(error);
  else location.assign(url);
}

/** Only a click uses the link, because the previews of mail and chat programs may run scripts. */
async function redeem() {
  const {error} = await request('/login/link', {secret: location.hash.slice(1).split('/')[0]});
  if (error) fail(error);
  else location.replace('/');
}

const button = (label, onclick) => h('p', {key: label}, h('button', {type: 'button', class: 'primary', onclick}, label));

const linkChoice = () => [
  h('p', null, t('This link works once. To use it for the command line instead, pass it to “cluster login”.')),
  button(t('Log in'), redeem),
];

const providerChoice = () => [
  providers.map(name => button(t('Log in with {name}', {name}), () => begin(name))),
  h('p', {class: 'quiet'}, t('An administrator can also give you a one-time login link:')),
  h('code', {class: 'command'}, 'cluster auth link create --role reader YOUR-NAME'),
];

function draw() {
  patch(main, [
    h('h1', null, t('Log in to Cluster')),
    reason && h('p', {key: 'reason', class: 'banner bad', role: 'alert'}, reason),
    h('div', {key: 'choice'}, isLink ? linkChoice() : providers && providerChoice()),
  ]);
}

document.documentElement.lang = language;
document.documentElement.dataset.theme = preference.get('theme') ?? 'system';
draw();
if (!isLink) {
  const options = await request('/.well-known/cluster');
  providers = options.providers;
  reason = options.error ?? reason;
  draw();
}
