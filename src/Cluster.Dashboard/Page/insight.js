// The common part of the elements that show what nodes tell: charts, timelines, ways and the shell.

import {h, patch} from './dom.js';
import {language, t} from './language.js';

await new Promise(done => document.head.append(Object.assign(
  document.createElement('link'), {rel: 'stylesheet', href: 'insight.css', onload: done, onerror: done})));

export async function ask(path, query, signal) {
  const response = await fetch(`${path}?${new URLSearchParams(query)}`, {signal});
  const answer = await response.json();
  if (!response.ok) throw new Error(answer.error);
  return answer;
}

/** The browser reports a lost connection as a TypeError, in words of its own. */
export const reasonOf = error => error instanceof TypeError ? t('The server is not responding.') : error.message;

const threeDigits = new Intl.NumberFormat(language, {maximumSignificantDigits: 3});

export const amount = value => threeDigits.format(value);

export const percent = part => `${amount(Math.round(part * 1e4) / 100)} %`;

export function size(bytes) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let unit = 0;
  for (; bytes >= 1000 && unit < units.length - 1; unit++) bytes /= 1024;
  return `${amount(bytes)} ${units[unit]}`;
}

export const problem = text => h('p', {class: 'insight-problem'}, text);

export const note = (...text) => h('p', {class: 'insight-note'}, text);

/**
 * An element that asks the server again and again while it is visible, and anew when an attribute changes. A subclass
 * has question(), which returns the path and the query; period, in milliseconds; and render(), which uses this.answer.
 */
export class Polled extends HTMLElement {
  answer = null;
  error = null;

  connectedCallback() {
    this.isShown = true;
    this.load();
  }

  disconnectedCallback() {
    this.isShown = false;
    this.stop();
  }

  attributeChangedCallback(name, before, after) {
    if (!this.isShown || before === after) return;
    [this.answer, this.error] = [null, null];
    this.load();
  }

  stop() {
    this.asking?.abort();
    clearTimeout(this.timer);
  }

  async load() {
    this.stop();
    const {signal} = this.asking = new AbortController();
    this.draw();
    try {
      [this.answer, this.error] = [await ask(...this.question(), signal), null];
    } catch (error) {
      if (signal.aborted) return;
      this.error = reasonOf(error);
    }

    this.draw();
    const wait = delay => this.timer = setTimeout(() => document.hidden ? wait(1000) : this.load(), delay);
    wait(this.error ? 10000 : this.period);
  }

  draw() {
    patch(this, [this.render(), this.error && problem(this.error)]);
  }
}
