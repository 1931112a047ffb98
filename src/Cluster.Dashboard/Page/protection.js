// What is unprotected, as the leader has decided it: the list of “cluster doctor --production”.

import {cluster, detail, View} from './cluster.js';
import {h} from './dom.js';
import {t, tn} from './language.js';
import {card, loaded, some, table} from './parts.js';
import {code, nothing, number, quiet} from './text.js';

const mostFixes = 3;

function fixesOf({Items, ComposeKey}) {
  const fixes = [...new Set(Items.map(item => item.Fix))];
  return [
    fixes.slice(0, mostFixes).map(fix => h('div', null, code(fix))),
    fixes.length > mostFixes && h('div', {class: 'quiet'}, t('and {n} more', {n: number(fixes.length - mostFixes)})),
    ComposeKey && h('div', {class: 'quiet'}, t('In the Compose file: {key}', {key: ComposeKey})),
  ];
}

const list = ({groups}) => table('unprotected', groups, [
  {name: t('Name'), cell: group => some(group.Items, item => item.Subject)},
  {name: t('Risk'), kind: 'wide', cell: group => [h('strong', null, group.Kind), h('div', null, group.Risk)]},
  {name: t('Fix'), kind: 'wide', cell: fixesOf},
], {
  key: group => group.Kind,
  empty: nothing(cluster.viewer.stacks ? t('Nothing in your stacks is unprotected.') : t('Nothing is unprotected.')),
});

class UnprotectedList extends View {
  render() {
    const held = detail('unprotected', '', {every: 30000});
    const count = held.value?.groups.reduce((sum, group) => sum + group.Items.length, 0);
    return card([t('Unprotected'), count > 0 && quiet(tn(count, '{n} item', '{n} items'))], loaded(held, list));
  }
}

customElements.define('unprotected-list', UnprotectedList);
