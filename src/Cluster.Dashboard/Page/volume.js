// The page of one local volume: its snapshots and backups, and the actions on them.

import {confirm, formButton} from './actions.js';
import {cluster, detail, redraw, View} from './cluster.js';
import {h} from './dom.js';
import {openForm} from './form.js';
import {t} from './language.js';
import {backupJobsOf, backupsOf, copiesOf, volumeChanges, volumeUsers} from './lists.js';
import {card, facts, gone, loaded, nodeLink, table, title} from './parts.js';
import {bytes, code, fact, moment, nothing, when} from './text.js';
import {runCommand, showCommand} from './volume-command.js';

const buttons = cell => ({name: '', cell: one => h('div', {class: 'actions'}, cell(one))});

class VolumeView extends View {
  /** The repository's list as {value, error}. Reading it runs a job, so it waits until the user asks. */
  backups = null;

  get node() {
    return this.getAttribute('tab');
  }

  render() {
    const managed = detail('copies', '', {every: 5000}).value
      ?.find(one => one.name === this.subject && one.node === this.node);
    const answer = detail('volume', `${this.subject}/${this.node}`, {version: volumeChanges.count, every: 60000});
    const volume = answer.value?.volume;
    if (answer.value && !volume) return gone(t('Volume not found'), '#/volumes', t('Volumes'));
    return h('article', null,
      title(this.subject, {above: [h('a', {href: '#/volumes'}, t('Volumes'))], actions: volume && this.actions(volume)}),
      loaded(answer, ({snapshots, nodeError}) => [
        nodeError && h('p', {class: 'banner waiting', key: 'node-error'}, nodeError),
        card(null, facts(
          fact(t('Node'), nodeLink(this.node)),
          fact(t('Used by'), volumeUsers(volume)),
          fact(t('Size'), volume.storage ?? (volume.size !== null && bytes(volume.size))),
          fact(t('Replicas'), copiesOf(managed)),
          fact(t('Last backup'), backupsOf(volume)))),
        !volume.storage && [this.backupCard(volume), this.snapshotCard(snapshots)],
      ]));
  }

  /** Without a node, a backup is restored on a suitable one. That is what a volume on a lost node needs. */
  target(action, more) {
    const isLost = action.includes('backup') && cluster.node.get(this.node)?.state !== 'ready';
    return {action, volume: this.subject, node: isLost ? null : this.node, ...more};
  }

  async run(heading, action, more) {
    const result = await showCommand(heading, this.target(action, more));
    volumeChanges.count++;
    redraw();
    return result;
  }

  actions(volume) {
    const isUsed = volume.isUsed || volume.services.length > 0;
    return [
      !volume.storage && formButton(t('Take a snapshot'), () => this.takeSnapshot()),
      !isUsed && formButton(t('Remove'), () => this.removeVolume(), 'danger'),
    ];
  }

  takeSnapshot() {
    const heading = t('Take a snapshot');
    openForm(heading, {
      fields: [{name: 'snapshot', label: t('Name'), hint: t('Optional. The default is the date and time.')}],
      notes: [t('Containers that use the volume are paused briefly.')],
      label: t('Create'),
      submit: ({snapshot}) => void this.run(heading, 'create-snapshot', {snapshot: snapshot.trim()}),
    });
  }

  async removeVolume() {
    const question = t('Remove {name}?', {name: this.subject});
    const consequence = t('Its data, replicas and snapshots are deleted. Its backups are kept.');
    if (!await confirm(question, consequence, t('Remove'), 'danger')) return;
    const {error} = await this.run(t('Remove'), 'remove');
    if (!error) location.hash = '#/volumes';
  }

  restoreButton(action, source, at) {
    const heading = t('Restore {name}', {name: this.subject});
    return formButton(t('Restore'), () => openForm(heading, {
      fields: [{name: 'newVolume', label: t('New volume'), hint: t('Optional. With a name, this volume is unchanged.')}],
      notes: [
        t('Otherwise its files return to their state of {time}, and its tasks restart once.', {time: moment(at)}),
        t('The current files are kept as a snapshot.'),
      ],
      label: t('Restore'),
      kind: 'danger',
      submit: ({newVolume}) => void this.run(heading, action, {...source, newVolume: newVolume.trim()}),
    }));
  }

  snapshotCard(snapshots) {
    const remove = async ({name}) => {
      if (await confirm(t('Remove {name}?', {name}), t('Its content is deleted.'), t('Remove'), 'danger'))
        await this.run(t('Remove'), 'remove-snapshot', {snapshot: name});
    };
    return card(t('Snapshots'), table('snapshots', snapshots, [
      {name: t('Created'), sort: one => -one.at, cell: one => when(one.at)},
      {name: t('Name'), kind: 'name', cell: one => one.name},
      {name: t('Size'), kind: 'number', cell: one => bytes(one.size)},
      buttons(one => [
        this.restoreButton('restore-snapshot', {snapshot: one.name}, one.at),
        formButton(t('Remove'), () => remove(one), 'danger'),
      ]),
    ], {key: one => one.name, empty: nothing(t('None.'))}));
  }

  async readBackups() {
    this.backups = {};
    redraw();
    const {output, error} = await runCommand(this.target('list-backups'));
    this.backups = {error, value: output?.split('\n').filter(Boolean).map(line => JSON.parse(line))};
    redraw();
  }

  backupCard(volume) {
    if (backupJobsOf(volume).length === 0) {
      return card(t('Backups'), nothing(t('No backup is scheduled for this volume:'),
        `cluster volume backup create --to REPOSITORY --password-secret PASSWORD --schedule @daily ${volume.name}`));
    }

    const backUp = async () => {
      const {error} = await this.run(t('Back up now'), 'create-backup');
      if (!error && this.backups) await this.readBackups();
    };
    const takenAt = backup => Date.parse(backup.TakenAt);
    return cluster.viewer.mayChange && card(
      [t('Backups'), h('div', {class: 'actions'},
        formButton(t('Show backups'), () => this.readBackups()), formButton(t('Back up now'), backUp))],
      this.backups && loaded(this.backups, backups => table('backups', backups, [
        {name: t('Created'), sort: one => -takenAt(one), cell: one => when(takenAt(one))},
        {name: t('Backup'), cell: one => code(one.ID)},
        {name: t('Volume id'), cell: one => one.VolumeID && code(one.VolumeID)},
        {name: t('Size'), kind: 'number', cell: one => one.Size},
        buttons(one => this.restoreButton('restore-backup', {backup: one.ID}, takenAt(one))),
      ], {key: one => one.ID, empty: nothing(t('None.'))})));
  }
}

customElements.define('volume-view', VolumeView);
