// The revisions of a service or stack, and the differences between two of them.

import {button} from './actions.js';
import {who} from './changes.js';
import {detail} from './cluster.js';
import {differences, hasDifferences, hasVariables} from './differences.js';
import {h} from './dom.js';
import {t} from './language.js';
import {card, loaded, valueSwitch} from './parts.js';
import {quiet, tag, when} from './text.js';

/** A link from the list of changes ends with the time of its change, which is the time of its revision. */
const isLinked = at => Math.abs(at - Number(location.hash.split('/')[4])) < 1000;

const outcomeOf = state => ({
  deploying: t('deploying'), succeeded: t('succeeded'), failed: t('failed'), superseded: t('superseded'),
})[state];

/** How a stack's deployment ended, and where it came from. */
const releaseOf = ({state, commit, restored}) => [
  tag(outcomeOf(state)),
  commit && h('code', null, commit.slice(0, 12)),
  restored > 0 && quiet(t('rollback to revision {number}', {number: restored})),
];

/** 'kind' is 'service' or 'stack'. */
export function revisions(kind, {id, name, revision, isRemoving, outcome: latest}) {
  const restore = number => button(
    t('Roll back to revision {number}', {number}), name, kind === 'stack' ? 'rollback-stack' : 'rollback',
    {[kind]: id, revision: number},
    {
      question: t('Roll back {name} to revision {number}?', {number, name}),
      consequence: kind === 'stack'
        ? t('Changed services are redeployed, and anything added since that revision is removed.')
        : t('Containers are replaced according to the rollback policy.'),
    });
  const values = valueSwitch();
  const entry = ({number, at, by, changes, outcome, release}, index) => h('li', {key: number, class: isLinked(at) && 'linked'},
    h('header', null,
      h('strong', null, t('Revision {number}', {number})), index === 0 && tag(t('current')), release && releaseOf(release),
      quiet(when(at), by && ` · ${who(by)}`), index > 0 && !isRemoving && restore(number)),
    outcome && h('p', {class: 'reason'}, outcome),
    changes?.some(hasDifferences) ? differences(changes, values.isShown)
      : quiet(changes ? t('No differences.') : number === 1 ? t('created') : t('Older revisions are not retained.')));
  const answer = detail(`${kind}-revisions`, id, {version: `${revision} ${latest}`, every: 60000});
  const hasValues = answer.value?.some(({changes}) => changes?.some(hasVariables));
  return card([t('Revisions'), hasValues && values.button], loaded(answer,
    list => h('ol', {class: 'revisions'}, list.map(entry))));
}
