// Runs a volume command on the server, and shows its progress in a dialog. Closing the dialog or the page interrupts
// the command, as Ctrl-C does.

import {open} from './actions.js';
import {silence} from './cluster.js';
import {h, patch} from './dom.js';
import {t} from './language.js';
import {lines, state} from './text.js';

const shownLines = 8;
const errorPrefix = 'cluster: ';

/** Yields the [name, data] of server-sent events. EventSource cannot send a POST, and would repeat the command. */
async function* eventsOf(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const blocks = (rest + part.value).split('\n\n');
    rest = blocks.pop();
    for (const block of blocks) {
      const event = /^event: (\w+)\ndata: (.*)$/s.exec(block);
      if (event) yield [event[1], JSON.parse(event[2])];
    }
  }
}

/** Returns {output} or {error}. Only an exit code of 0 is a success. */
export async function runCommand(given, onProgress = () => {}, signal = null) {
  let error;
  try {
    const headers = {'Content-Type': 'application/json'};
    const response = await fetch('volume-command', {method: 'POST', headers, body: JSON.stringify(given), signal});
    if (!response.ok) return {error: (await response.json()).error};
    for await (const [name, data] of eventsOf(response)) {
      if (name === 'trouble') return data;
      if (name === 'exit' && data.code === 0) return {output: data.output};
      if (name === 'exit') return {error: error ?? t('The command failed with exit code {code}.', data)};
      if (data.startsWith(errorPrefix)) error = data.slice(errorPrefix.length);
      else onProgress(data);
    }
  } catch {
    // The connection has ended before the command.
  }
  return {error: `${silence} ${t('The command was interrupted: check the volume before you try again.')}`};
}

/** Resolves to the result when the command has ended. The dialog stays open until the user closes it. */
export async function showCommand(heading, given) {
  const interruption = new AbortController();
  const progress = [];
  let result;

  const status = () => {
    if (!result) return state('starting', t('In progress. Keep this page open.'));
    return result.error ? h('span', {class: 'reason'}, result.error) : state('up', t('Done.'));
  };
  const content = () => h('form', {method: 'dialog', class: 'edit'},
    h('h2', null, heading),
    h('div', {class: 'quiet'}, lines(progress.slice(-shownLines))),
    h('p', {role: 'status'}, status()),
    h('div', {class: 'actions'}, h('button', {key: result ? 'close' : 'stop'}, result ? t('Close') : t('Interrupt'))));
  const dialog = open(heading, content());
  const onProgress = line => {
    progress.push(line);
    patch(dialog, [content()]);
  };

  // Neither Escape nor a reload should end a long restore by accident.
  const hold = event => result || event.preventDefault();
  dialog.addEventListener('cancel', hold);
  dialog.addEventListener('close', () => interruption.abort());
  addEventListener('beforeunload', hold);
  result = await runCommand(given, onProgress, interruption.signal);
  removeEventListener('beforeunload', hold);
  patch(dialog, [content()]);
  return result;
}
