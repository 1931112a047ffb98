// All views but the overview, and the search that jumps to any of their objects.

import {open} from './actions.js';
import './alerts.js';
import {cluster} from './cluster.js';
import {h, patch} from './dom.js';
import './identities.js';
import {t} from './language.js';
import './lists.js';
import './nodes.js';
import {icon} from './parts.js';
import './route-logs.js';
import './service.js';
import './services.js';
import './stacks.js';
import './tasks.js';
import {byName, nothing, quiet} from './text.js';
import './volume.js';

const mostResults = 10;

function find(text) {
  const of = (kind, place, word, path) => cluster.all(kind).map(object =>
    ({name: object.name, place, word, href: `#/${place}/${path(object)}`}));
  const all = [
    ...of('stack', 'stacks', t('stack'), stack => stack.name),
    ...of('service', 'services', t('service'), service => service.id),
    ...of('node', 'nodes', t('node'), node => node.id),
    ...of('network', 'networks', t('network'), network => network.id),
    ...of('file', 'secrets', '', () => ''),
  ];
  const at = one => one.name.toLowerCase().indexOf(text.trim().toLowerCase());
  return all.filter(one => at(one) >= 0).sort((a, b) => at(a) - at(b) || byName(a, b)).slice(0, mostResults);
}

export function jump() {
  let results = find('');
  let chosen = 0;
  const go = result => {
    dialog.close();
    location.hash = result.href;
  };
  const oninput = event => {
    [results, chosen] = [find(event.target.value), 0];
    patch(dialog, content());
  };
  const onkeydown = event => {
    const step = {ArrowDown: 1, ArrowUp: results.length - 1}[event.key];
    if (results.length === 0 || (step === undefined && event.key !== 'Enter')) return;
    event.preventDefault();
    if (step === undefined) return go(results[chosen]);
    chosen = (chosen + step) % results.length;
    patch(dialog, content());
  };
  const label = t('Find a stack, service, node or network');
  const content = () => [
    h('input', {
      class: 'finder', role: 'combobox', placeholder: label, 'aria-label': label, 'aria-controls': 'results',
      'aria-expanded': `${results.length > 0}`, 'aria-activedescendant': results.length > 0 && `result-${chosen}`,
      autocomplete: 'off', spellcheck: 'false', oninput, onkeydown,
    }),
    h('ul', {id: 'results', role: 'listbox', 'aria-label': t('Results'), hidden: results.length === 0},
      results.map((result, index) => h('li',
        {id: `result-${index}`, role: 'option', 'aria-selected': `${index === chosen}`, onclick: () => go(result)},
        icon(result.place), result.name, quiet(result.word)))),
    results.length === 0 && nothing(t('No results.')),
  ];
  const dialog = open(t('Search'), content());
  dialog.onclick = event => event.target === dialog && dialog.close();
}
