// A shell in a task's container: <task-shell of="ID">. It starts when the element appears, and ends when the element or
// the page goes. Import this file only when a shell is wanted.

import {h, patch} from './dom.js';
import {reasonOf} from './insight.js';
import {t} from './language.js';
import {Terminal} from './terminal.js';

const mostBytesInPost = 16384;

function bytesOf(base64) {
  const text = atob(base64);
  return new Uint8Array(text.length).map((_, at) => text.charCodeAt(at));
}

/** Reads server-sent events. Unlike EventSource, it never reconnects, and a slow reader slows the program down. */
async function* eventsOf(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = '', part; !(part = await reader.read()).done;) {
    const events = (rest + part.value).split('\n\n');
    rest = events.pop();
    for (const event of events) {
      const [, name, data] = /^event: (\w+)\ndata: (.*)$/s.exec(event) ?? [];
      if (name) yield [name, JSON.parse(data)];
    }
  }
}

/** One run of a command. Its input is sent in order, one request at a time. */
class Session {
  waiting = [];
  ending = new AbortController();

  constructor(start) {
    this.waiting.push(start);
  }

  /** Returns the sentence that says how the command has ended. */
  async run(show) {
    const decoder = new TextDecoder();
    try {
      const response = await fetch('shell', {signal: this.ending.signal});
      if (!response.ok) return (await response.json()).error;
      for await (const [name, event] of eventsOf(response)) {
        if (name === 'trouble') return event.error;
        if (name === 'exit') return t('The command exited with code {code}.', event);
        if (name === 'output') await show(decoder.decode(bytesOf(event.data), {stream: true}));
        if (name === 'key') this.key = event.key;
        this.flush();
      }

      return t('The connection was closed.');
    } catch (error) {
      return this.failure ?? reasonOf(error);
    } finally {
      this.ending.abort();
    }
  }

  type(bytes) {
    for (let at = 0; at < bytes.length; at += mostBytesInPost) {
      const typed = String.fromCharCode(...bytes.subarray(at, at + mostBytesInPost));
      const last = this.waiting.at(-1);
      if (last?.typed?.length + typed.length <= mostBytesInPost) last.typed += typed;
      else this.send({typed});
    }
  }

  send(message) {
    if (this.ending.signal.aborted) return;
    this.waiting.push(message);
    this.flush();
  }

  async flush() {
    if (!this.key || this.isSending) return;
    this.isSending = true;
    try {
      while (this.waiting.length > 0 && !this.ending.signal.aborted) {
        const next = this.waiting.shift();
        const response = await this.post(next.typed ? {data: btoa(next.typed)} : next);

        // The program does not read its input now; the next event tries again. Any other refusal means that the command
        // has ended, and the stream says why.
        if (response.status === 429) this.waiting.unshift(next);
        if (!response.ok) return;
      }
    } catch (error) {
      this.failure = reasonOf(error);
      this.ending.abort();
    } finally {
      this.isSending = false;
    }
  }

  async post(message, keepalive = false) {
    const body = JSON.stringify({key: this.key, ...message});
    const response =
      await fetch('shell', {method: 'POST', headers: {'Content-Type': 'application/json'}, body, keepalive});
    await response.text();
    return response;
  }

  close() {
    // If this request is lost, the server notices the closed stream.
    if (this.key && !this.ending.signal.aborted) this.post({close: true}, true).catch(() => {});
    this.failure = t('The connection was closed.');
    this.ending.abort();
  }
}

class TaskShell extends HTMLElement {
  static observedAttributes = ['of'];

  leave = () => this.session?.close();

  connectedCallback() {
    this.bar = document.createElement('div');
    addEventListener('pagehide', this.leave);

    // A link on another site must not start a command, so a page that nobody has touched yet asks first.
    if (navigator.userActivation?.hasBeenActive !== false) return this.open('', '');
    this.replaceChildren(this.bar);
    this.draw(t('No shell is open.'));
  }

  disconnectedCallback() {
    removeEventListener('pagehide', this.leave);
    this.leave();
    this.terminal?.dispose();
    this.terminal = null;
    this.bar = null;
  }

  attributeChangedCallback(name, before, after) {
    if (this.bar && before !== after) this.open('', '');
  }

  async open(command, user) {
    this.leave();
    this.terminal?.dispose();
    this.replaceChildren(this.bar);
    const terminal = this.terminal =
      new Terminal(this, bytes => session.type(bytes), (columns, rows) => session.send({columns, rows}));
    const session = this.session = new Session({task: this.getAttribute('of'), command, user, ...terminal.size});
    this.draw(null);
    terminal.focus();
    const end = await session.run(text => terminal.write(text));
    if (this.session !== session || !this.bar) return;
    terminal.write('\x18\x1b[?25l');
    this.draw(end);
  }

  /** After the end, the form offers another command or user: an image may have no sh. */
  draw(end) {
    const again = event => {
      event.preventDefault();
      this.open(event.target.elements.command.value, event.target.elements.user.value);
    };
    const field = (name, label, placeholder) =>
      h('label', null, label,
        h('input', {name, placeholder, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false'}));
    patch(this.bar, [
      h('p', {class: end ? 'shell-end' : 'insight-note', role: 'status'},
        end ?? t('Shift+Tab leaves the terminal. Ctrl+C copies selected text, and Ctrl+V pastes.')),
      h('form', {class: 'shell-again', onsubmit: again, hidden: !end},
        field('command', t('Command'), t('bash or sh')),
        field('user', t('User'), t('container default')),
        h('button', {type: 'submit'}, t('Open a shell'))),
    ]);
  }
}

customElements.define('task-shell', TaskShell);
