// Shows a Screen in an element, and takes keys and pasted text for it.

import {t} from './language.js';
import {Screen, pasteOf, sequenceOf} from './emulator.js';

const keptLines = 1000;
const spokenLines = 12;
const basicColours = [
  '#1c2128', '#f4736b', '#57c27d', '#dcb350', '#6ea8fe', '#c98df0', '#4fc8d4', '#cdd5df',
  '#7d8896', '#ff9b94', '#7fdc9f', '#f3d37a', '#9cc4ff', '#e0b3ff', '#86e3ec', '#ffffff',
];

/** After the 16 basic colours come a cube of 6 × 6 × 6 and 24 greys. */
function cssOf(colour) {
  if (Array.isArray(colour)) return `rgb(${colour.join(' ')})`;
  if (colour < 16) return basicColours[colour];
  if (colour >= 232) return cssOf(Array(3).fill(8 + 10 * (colour - 232)));
  return cssOf([36, 6, 1].map(unit => Math.floor((colour - 16) / unit) % 6).map(level => level && 55 + 40 * level));
}

function element(tag, name, ...children) {
  const made = document.createElement(tag);
  if (name) made.className = name;
  made.append(...children);
  return made;
}

function styled(text, style, name) {
  const span = element('span', name, text);
  let [colour, ground] = [style.colour, style.ground].map(one => one === undefined ? '' : cssOf(one));
  if (style.inverse) [colour, ground] = [ground || 'var(--terminal)', colour || 'var(--terminal-text)'];
  Object.assign(span.style, {color: style.hidden ? 'transparent' : colour, backgroundColor: ground});
  span.classList.add(...['bold', 'faint', 'italic', 'underline', 'struck'].filter(kind => style[kind]));
  return span;
}

/** Characters beyond Latin get boxes of their own, since other fonts may draw them with other widths. */
function rowOf(line, cursor) {
  const row = element('div', '');
  const isEmpty = ({text, style}) => text === ' ' && style.ground === undefined && !style.inverse;
  const end = Math.max(cursor, line.findLastIndex(cell => !isEmpty(cell))) + 1;
  const isBoxed = x => x === cursor || line[x].text >= '\u0250' || line[x].text === '';
  for (let x = 0, next; x < end; x = next) {
    const {text, style} = line[x];
    next = x + 1;
    if (isBoxed(x)) {
      const isWide = line[next]?.text === '';
      if (isWide) next++;
      row.append(styled(text, style, `cell${isWide ? ' double' : ''}${x === cursor ? ' cursor' : ''}`));
    } else {
      while (next < end && line[next].style === style && !isBoxed(next)) next++;
      row.append(styled(line.slice(x, next).map(cell => cell.text).join(''), style, ''));
    }
  }

  return row;
}

export class Terminal {
  history = element('div', '');
  rows = element('div', 'terminal-rows');
  ruler = element('span', 'terminal-ruler', 'M'.repeat(50));
  keys = element('textarea', 'terminal-keys');
  spoken = element('div', 'terminal-spoken');
  element = element('div', 'terminal', this.history, this.rows, this.ruler, this.keys, this.spoken);
  drawn = [];
  news = new Set();

  /** @param send Gets what the user types. @param resized Gets the columns and the rows. */
  constructor(send, resized) {
    this.send = send;
    this.screen = new Screen(80, 24, send);
    this.element.tabIndex = -1;
    this.ruler.ariaHidden = 'true';
    this.spoken.ariaLive = 'polite';
    Object.assign(
      this.keys, {ariaLabel: t('Terminal input'), autocapitalize: 'off', autocomplete: 'off', spellcheck: false});
    this.element.onkeydown = event => this.press(event);
    this.element.onclick = () => getSelection().isCollapsed && this.focus();
    this.element.onpaste = event => {
      event.preventDefault();
      this.type(pasteOf(event.clipboardData.getData('text/plain'), this.screen.bracketsPaste));
    };
    for (const name of ['input', 'compositionend']) this.keys.addEventListener(name, event => this.takeText(event));
    this.observer = new ResizeObserver(() => this.fit() && resized(this.screen.columns, this.screen.rows));
    this.observer.observe(this.element);
  }

  dispose() {
    this.observer.disconnect();
    clearTimeout(this.speaking);
  }

  focus() {
    this.keys.focus({preventScroll: true});
  }

  /** Returns whether the number of columns or rows has changed. */
  fit() {
    const {width, height} = this.ruler.getBoundingClientRect();
    if (width === 0) return false;
    const columns = Math.max(10, Math.floor(this.rows.clientWidth / (width / 50)));
    const rows = Math.max(2, Math.floor(this.element.clientHeight / height));
    if (columns === this.screen.columns && rows === this.screen.rows) return false;
    this.screen.resize(columns, rows);
    this.draw();
    return true;
  }

  write(text) {
    this.screen.write(text);
    this.screen.scrolledOut.splice(0, this.screen.scrolledOut.length - keptLines);

    // A flood of output is drawn rarely, so that reading it keeps up and Ctrl+C shows its effect soon.
    const delay = this.screen.scrolledOut.length > 200 || this.isFlooded ? 400 : 0;
    this.frame ??= setTimeout(() => requestAnimationFrame(() => this.draw()), delay);
  }

  press(event) {
    const isCopying = (event.ctrlKey || event.metaKey) && event.key === 'c' && !getSelection().isCollapsed;
    if (event.isComposing || isCopying || ['Control', 'Shift', 'Alt', 'Meta'].includes(event.key)) return;

    // The page's own shortcuts must not see these keys.
    event.stopPropagation();
    this.focus();
    const sequence = sequenceOf(event, this.screen.hasApplicationKeys);
    if (sequence === null) return;
    event.preventDefault();
    this.type(sequence);
  }

  takeText(event) {
    if (event.isComposing) return;
    this.type(pasteOf(this.keys.value, false));
    this.keys.value = '';
  }

  type(text) {
    this.element.scrollTop = this.element.scrollHeight;
    this.send(text);
  }

  /** Only rows that have changed are drawn again, so a selection in the others stays. */
  draw() {
    this.frame = null;
    const {element: box, screen} = this;
    const isAtEnd = box.scrollHeight - box.scrollTop - box.clientHeight < 30;
    this.isFlooded = screen.scrolledOut.length > 200;
    this.history.append(...screen.scrolledOut.splice(0).map(line => rowOf(line, -1)));
    for (let extra = this.history.childElementCount - keptLines; extra > 0; extra--) this.history.firstChild.remove();
    this.history.hidden = Boolean(screen.main);
    for (const {row} of this.drawn.splice(screen.rows)) row.remove();
    screen.lines.forEach((line, y) => {
      const [before, cursor] = [this.drawn[y], screen.showsCursor && y === screen.y ? screen.x : -1];
      if (before?.cursor === cursor && line.length === before.cells.length
        && line.every((cell, x) => cell === before.cells[x]))
        return;
      const row = rowOf(line, cursor);
      if (before) before.row.replaceWith(row);
      else this.rows.append(row);
      if (row.textContent !== before?.row.textContent) this.news.add(y);
      this.drawn[y] = {row, cursor, cells: [...line]};
    });
    if (isAtEnd) box.scrollTop = box.scrollHeight;
    clearTimeout(this.speaking);
    this.speaking = setTimeout(() => this.speak(), 500);
  }

  /** Screen readers hear the last changed rows when the output pauses. */
  speak() {
    const texts = [...this.news].sort((a, b) => a - b).map(y => this.drawn[y]?.row.textContent.trim()).filter(Boolean);
    this.spoken.textContent = texts.slice(-spokenLines).join('\n');
    this.news.clear();
  }
}
