// What the pages show about stacks that follow Git.

import {h} from './dom.js';
import {t} from './language.js';
import {card, facts} from './parts.js';
import {code, fact, lines, quiet, state, when} from './text.js';

const states = {
  synced: ['up', t('in sync')],
  syncing: ['starting', t('syncing')],
  drifted: ['waiting', t('differs from Git')],
  paused: ['waiting', t('paused')],
  failed: ['bad', t('sync failed')],
};

/** The state and the synced commit. Nothing for a stack that does not follow Git. */
export const gitState = ({git}) => git && [state(...states[git.state]), git.commit && quiet(` · ${git.commit}`)];

export const gitCard = ({git}) => git && card(t('Git'), facts(
  fact(t('Source'), [code(git.url), git.branch && quiet(` · ${git.branch}`)]),
  fact(t('State'), state(...states[git.state])),
  fact(t('Commit'), git.commit && code(git.commit)),
  fact(t('Last sync'), git.syncedAt && when(git.syncedAt)),
  fact(t('Problem'), git.problem && h('div', {class: 'reason'}, git.problem)),
  fact(t('Drift'), lines(git.drift))));
