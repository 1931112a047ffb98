// Translation. The English text is the key, and each other language has a dictionary, such as de.js. A test finds texts
// that lack a translation, so the texts in calls of t and tn must be literals in single quotes.

export const languages = {en: 'English', de: 'Deutsch'};

/** Settings of this browser. They last until the page is reloaded if the browser allows no storage. */
export const preference = {
  get(name) {
    try {
      return localStorage.getItem(name);
    } catch {
      return null;
    }
  },
  set(name, value) {
    try {
      localStorage.setItem(name, value);
    } catch {
      // The browser allows no storage.
    }
  },
};

const wanted = [new URLSearchParams(location.search).get('language'), preference.get('language'),
  ...navigator.languages];

/** For Intl and toLocaleString. */
export const language = wanted.map(name => name?.split('-')[0]).find(name => Object.hasOwn(languages, name)) ?? 'en';

const dictionary = new Map(language === 'en' ? [] : Object.entries((await import(`./${language}.js`)).default));
const plurals = new Intl.PluralRules(language);
const numbers = new Intl.NumberFormat(language);

/** Translates a text and fills in its {placeholders}. Returns a list of children if a value is an element. */
export function t(text, values) {
  const translated = dictionary.get(text) ?? text;
  if (!values) return translated;
  const parts = translated.split(/\{(\w+)\}/).map((part, index) => index % 2 ? values[part] : part);
  return parts.some(part => part && typeof part === 'object') ? parts : parts.join('');
}

/** Chooses the singular or the plural, in which {n} stands for the amount. */
export const tn = (amount, one, many, values) =>
  t(plurals.select(amount) === 'one' ? one : many, {n: numbers.format(amount), ...values});
