// Numbers, times, names and states as people read them.

import {h} from './dom.js';
import {language, t} from './language.js';

/** Making a format takes milliseconds, and the first paint needs few of them. */
export function lazyFormat(make) {
  let made;
  return (...values) => (made ??= make()).format(...values);
}

const numbers = options => lazyFormat(() => new Intl.NumberFormat(language, options));
const digits = [0, 1, 2].map(most => numbers({maximumFractionDigits: most}));
const locale = navigator.languages.find(name => name.split('-')[0] === language && !name.includes('@')) ?? language;
const moments = lazyFormat(() =>
  new Intl.DateTimeFormat(locale, {dateStyle: 'medium', timeStyle: 'medium', hourCycle: 'h23'}));
const relative = lazyFormat(() => new Intl.RelativeTimeFormat(language, {style: 'short'}));
const percents = [0, 1].map(most => numbers({style: 'percent', maximumFractionDigits: most}));
const names = new Intl.Collator(language, {numeric: true});
const sizes = {year: 365.25 * 86400, day: 86400, hour: 3600, minute: 60, second: 1};
const units = Object.entries(sizes).map(([unit, size]) =>
  ({unit, size, format: numbers({style: 'unit', unit, maximumFractionDigits: 1})}));

const unitOf = seconds => units.find(({size}) => seconds >= size * (size > 60 ? 2 : 1)) ?? units.at(-1);

export const number = (value, decimals = 0) => digits[decimals](value);

export const percent = (share, decimals = 0) => percents[decimals](share);

export function duration(milliseconds) {
  const seconds = Math.max(0, milliseconds / 1000);
  const {size, format} = unitOf(seconds);
  return format(seconds / size < 10 ? seconds / size : Math.floor(seconds / size));
}

export function age(at) {
  const seconds = Math.max(0, (Date.now() - at) / 1000);
  const {size, format} = unitOf(seconds);
  return format(Math.floor(seconds / size));
}

/** Formatting a date is slow, and a table asks for the same ones with each change. */
const formatted = new Map();

export function moment(at) {
  if (formatted.size > 2000) formatted.clear();
  if (!formatted.has(at)) formatted.set(at, moments(at));
  return formatted.get(at);
}

/** A time as '5 min. ago' or 'in 3 days', with the exact time as its tooltip. */
export function when(at) {
  if (!at) return '';
  const seconds = (at - Date.now()) / 1000;
  const {unit, size} = unitOf(Math.abs(seconds));
  const text = seconds > -10 && seconds < 1 ? t('just now') : relative(Math.trunc(seconds / size), unit);
  return h('time', {datetime: new Date(at).toISOString(), title: moment(at)}, text);
}

export function bytes(amount) {
  const power = Math.max(0, Math.min(4, Math.floor(Math.log2(amount || 1) / 10)));
  const value = amount / 1024 ** power;
  return `${number(value, value < 100 && power > 0 ? 1 : 0)}\u00a0${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

export const compareNames = names.compare;

export const byName = (a, b) => compareNames(a.name, b.name);

/** Returns the name with its tag. The digest stays only if there is no tag. */
export function imageName(image) {
  const digest = image.indexOf('@');
  const hasTag = digest > 0 && image.lastIndexOf(':', digest) > image.lastIndexOf('/', digest);
  return hasTag ? image.slice(0, digest) : image.replace(/(sha256:\w{12})\w+/, '$1');
}

/** The slot of a task in a global service is its node. */
export const slotName = (task, nodeName) => task.slotNode ? nodeName(task.slotNode) : String(task.slot);

/** A state as shape and colour. The word beside it says the same. */
export const mark = tone => h('span', {class: `mark ${tone}`, 'aria-hidden': 'true'});

export const state = (tone, word) => h('span', {class: `state ${tone}`}, mark(tone), word);

export const tag = (text, title) => h('span', {class: 'tag', title}, text);

export const code = text => h('code', null, text);

export const command = text => h('code', {class: 'command'}, text);

export const quiet = (...content) => h('span', {class: 'quiet'}, content);

/** Long reasons are cut in lists. The page of their object shows them whole. */
export const reason = text => text && h('div', {class: 'reason short', title: text}, text);

export const nothing = (text, example) => h('p', {class: 'nothing'}, text, example && command(example));

/** A name and its value. It is left out if there is no value. */
export function fact(name, value) {
  const isKnown = Array.isArray(value) ? value.some(Boolean) : value;
  return isKnown ? h('div', {key: name}, h('dt', null, name), h('dd', null, value)) : null;
}

export const joined = items => items.map((item, index) => [index > 0 && ', ', item]);

export const lines = items => items.map(item => h('div', null, item));
