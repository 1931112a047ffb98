// The frame of the page, and the view in it: the address names it after its '#'.

import {dismiss, notices} from './actions.js';
import {cluster, firstPaint, redraw, reloadSoon, View} from './cluster.js';
import {h} from './dom.js';
import {language, languages, preference, t, tn} from './language.js';
import './overview.js';
import {choice, gone, icon} from './parts.js';
import {openProblems} from './problems.js';
import {logOutButton} from './session.js';
import {mark, nothing, number} from './text.js';

/** Each place has a path, a name, a view for its list, and perhaps a view for one of its objects. */
const groups = [
  [['', t('Overview'), 'overview-view'], ['alerts', t('Alerts'), 'alerts-view']],
  [
    ['stacks', t('Stacks'), 'stacks-view', 'stack-view'],
    ['services', t('Services'), 'services-view', 'service-view'],
    ['jobs', t('Jobs'), 'jobs-view'],
    ['routes', t('Routes'), 'routes-view', 'route-logs-view'],
  ],
  [
    ['nodes', t('Nodes'), 'nodes-view', 'node-view'],
    ['networks', t('Networks'), 'networks-view', 'network-view'],
    ['volumes', t('Volumes'), 'volumes-view', 'volume-view'],
    ['images', t('Images'), 'images-view'],
    ['secrets', t('Secrets and configs'), 'secrets-view'],
  ],
  [['changes', t('Changes'), 'changes-view'], ['identities', t('Identities'), 'identities-view']],
];
const places = [...groups.flat(), ['tasks', '', null, 'task-view'], ['deploy', '', 'deploy-view']];
const titleEvery = 5000;
const lateAfter = 300;
const roles = {reader: t('reader'), operator: t('operator'), administrator: t('administrator')};

/** The overview appears before the other views load. */
let others;
const loadOthers = () => others ??= import('./views.js').catch(reloadSoon);
const jump = async () => (await loadOthers()).jump();

function route() {
  const [, part = '', id = '', tab = ''] = location.hash.split('/');
  // Earlier versions had stacks, networks and secrets on one page.
  return {part: part === 'lists' ? 'stacks' : part, id, tab};
}

function view() {
  const {part, id, tab} = route();
  const name = places.find(([path]) => path === part)?.[id ? 3 : 2];
  return name
    ? h(name, {key: `${part} ${id}`, subject: id, tab})
    : gone(t('Page not found'), '#/', t('Overview'));
}

/** The place in the navigation that the view belongs to. */
function place() {
  const {part, id} = route();
  if (part === 'services' && cluster.service.get(id)?.job) return 'jobs';
  return {tasks: 'services', deploy: 'stacks'}[part] ?? part;
}

function setTheme(theme) {
  document.documentElement.dataset.theme = theme;
  preference.set('theme', theme);
}

function setLanguage(name) {
  preference.set('language', name);
  history.replaceState(null, '', location.pathname + location.hash);
  location.reload();
}

class ClusterApp extends View {
  isMenuOpen = false;
  isLate = false;

  connectedCallback() {
    super.connectedCallback();
    firstPaint.then(loadOthers);
    setTimeout(() => {
      this.isLate = true;
      redraw();
    }, lateAfter);
    addEventListener('hashchange', ({oldURL}) => {
      this.isMenuOpen = false;
      this.draw();
      redraw();
      // The focus stays on a tab of the same object.
      const {part, id} = route();
      if (id && new URL(oldURL).hash.startsWith(`#/${part}/${id}`)) return;
      scrollTo(0, 0);
      this.querySelector('main')?.focus({preventScroll: true});
    });
    // A hidden page is not drawn, but its tab still counts the troubles.
    setInterval(() => document.hidden && this.setTitle(openProblems().length), titleEvery);
    addEventListener('keydown', event => {
      // Fields and the shell need these keys themselves.
      if (event.target.closest?.('input, textarea, select, dialog, task-shell')) return;
      if (event.key !== '/' && !(event.key === 'k' && (event.ctrlKey || event.metaKey))) return;
      event.preventDefault();
      jump();
    });
  }

  draw() {
    if (route().part) loadOthers();
    // An empty frame would only delay the first paint, unless the state is slow to come.
    if (!cluster.isLoaded && !cluster.trouble && !this.isLate) return;
    this.troubles = cluster.isLoaded ? openProblems().length : 0;
    super.draw();
    this.setTitle(this.troubles);
  }

  setTitle(troubles) {
    const heading = route().part && this.querySelector('h1')?.textContent;
    const isUnknown = cluster.trouble || (troubles === 0 && cluster.status?.unknowns.length > 0);
    const count = isUnknown ? '?' : troubles;
    const title = `${count ? `(${count}) ` : ''}${heading ? `${heading} · ` : ''}${t('Cluster')}`;
    if (document.title !== title) document.title = title;
  }

  render() {
    const toggle = () => {
      this.isMenuOpen = !this.isMenuOpen;
      this.draw();
    };
    return [
      h('header', {class: this.isMenuOpen ? 'side open' : 'side'},
        h('button', {type: 'button', class: 'skip', onclick: () => this.querySelector('main').focus()},
          t('Skip to content')),
        h('a', {class: 'brand', href: '#/'}, h('img', {src: 'icon.svg', alt: '', width: 26, height: 26}), t('Cluster')),
        this.troubles > 0 && h('a', {
          key: 'alarm', class: 'alarm', href: '#/',
          'aria-label': tn(this.troubles, '{n} problem needs attention', '{n} problems need attention'),
        }, h('span', {class: 'count'}, number(this.troubles))),
        h('button', {type: 'button', class: 'jump', onclick: jump, 'aria-label': t('Search'), 'aria-keyshortcuts': '/'},
          icon('search'), h('span', null, t('Search')), h('kbd', {'aria-hidden': 'true'}, '/')),
        h('button',
          {type: 'button', class: 'menu', onclick: toggle, 'aria-label': t('Menu'),
            'aria-expanded': `${this.isMenuOpen}`},
          icon('menu')),
        this.navigation(),
        this.settings()),
      h('main', {tabindex: -1},
        h('div', {class: 'notices', role: 'alert'},
          cluster.trouble && h('p', {key: 'trouble', class: 'banner bad'},
            cluster.trouble, cluster.isLoaded && ` ${t('The data on this page may be out of date.')}`),
          notices.map(({what, text}) => h('p', {key: what + text, class: 'banner bad'},
            h('span', null, h('strong', null, what), h('br'), text),
            h('button', {type: 'button', onclick: () => dismiss(what)}, t('Close'))))),
        cluster.isLoaded ? view() : !cluster.trouble && nothing(t('Loading…'))),
    ];
  }

  navigation() {
    const here = place();
    const isOffered = ([path]) => path !== 'identities' || cluster.viewer.role === 'administrator';
    const offered = groups.map(group => group.filter(isOffered));
    return h('nav', {'aria-label': t('Main navigation')}, offered.map(group => h('div', null, group.map(([path, name]) =>
      h('a', {href: `#/${path}`, 'aria-current': path === here && 'page'},
        icon(path || 'overview'), h('span', null, name),
        !path && this.troubles > 0 && h('span', {class: 'count'}, number(this.troubles)))))));
  }

  settings() {
    const {name, role, mayChange, stacks} = cluster.viewer;
    const themes = [['system', t('System theme')], ['light', t('Light')], ['dark', t('Dark')]];
    return h('div', {class: 'settings'},
      cluster.isLoaded && h('p', {key: 'viewer'}, h('strong', null, name), ` · ${roles[role]}`,
        stacks && h('span', {class: 'quiet'}, t('Limited to the stacks {stacks}', {stacks: stacks.join(', ')})),
        !mayChange && h('span', {class: 'quiet'}, t('{name} has read-only access', {name}))),
      logOutButton(),
      h('p', {key: 'link', class: 'quiet'},
        cluster.trouble ? [mark('bad'), t('Not connected')] : cluster.isLoaded && [mark('up'), t('Live')]),
      h('div', {key: 'choices'},
        choice(t('Theme'), themes, document.documentElement.dataset.theme, setTheme),
        choice(t('Language'), Object.entries(languages), language, setLanguage)));
  }
}

document.documentElement.lang = language;
document.documentElement.dataset.theme = preference.get('theme') ?? 'system';
customElements.define('cluster-app', ClusterApp);
addEventListener('focus', redraw);
