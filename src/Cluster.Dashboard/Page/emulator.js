// The state of a terminal: it turns a program's output into lines of styled cells. It knows the part of xterm's control
// sequences that shells, editors and pagers use, and skips the others. It does not touch the page.

const plain = Object.freeze({});
const longestSequence = 256;
const lineDrawing = Object.fromEntries([...'`afgjklmnqtuvwx~'].map((key, at) => [key, '◆▒°±┘┐┌└┼─├┤┴┬│·'[at]]));
const wide =
  /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\uff00-\uff60\u{20000}-\u{3fffd}\p{Emoji_Presentation}]/u;
const combining = /[\p{Mn}\p{Me}\p{Cf}]/u;
const switchedOn = {1: 'bold', 2: 'faint', 3: 'italic', 4: 'underline', 7: 'inverse', 8: 'hidden', 9: 'struck'};
const switchedOff = {
  22: ['bold', 'faint'], 23: ['italic'], 24: ['underline'], 27: ['inverse'], 28: ['hidden'], 29: ['struck'],
  39: ['colour'], 49: ['ground'],
};

const within = (value, low, high) => Math.max(low, Math.min(high, value));

/**
 * A line is an array of cells {text, style}. A wide character is followed by a cell without text. A colour is a number
 * of the 256 colours, or [red, green, blue].
 */
export class Screen {
  /** The lines that have scrolled out at the top. Whoever shows them removes them from here. */
  scrolledOut = [];

  /** @param reply Sends an answer to the program. */
  constructor(columns, rows, reply = () => {}) {
    Object.assign(this, {columns, rows, reply});
    this.reset();
  }

  reset() {
    Object.assign(this, {
      x: 0, y: 0, top: 0, bottom: this.rows - 1, style: plain, state: 'text', saved: null, main: null, last: ' ',
      wraps: true, isWrapDue: false, inserts: false, isRelative: false, drawsLines: false, showsCursor: true,
      hasApplicationKeys: false, bracketsPaste: false,
    });
    this.lines = this.blankLines(this.rows);
  }

  /** The visible text, without spaces at the ends of lines. */
  get text() {
    return this.lines.map(line => line.map(cell => cell.text).join('').trimEnd()).join('\n').trimEnd();
  }

  resize(columns, rows) {
    Object.assign(this, {columns, rows, top: 0, bottom: rows - 1, isWrapDue: false});
    const fit = (lines, cursor, isKept) => {
      const above = lines.splice(0, Math.max(0, cursor.y + 1 - rows));
      if (isKept) this.scrolledOut.push(...above);
      [cursor.x, cursor.y] = [Math.min(cursor.x, columns - 1), cursor.y - above.length];
      return Array.from({length: rows}, (_, y) =>
        Array.from({length: columns}, (_, x) => lines[y]?.[x] ?? {text: ' ', style: plain}));
    };
    this.lines = fit(this.lines, this, !this.main);
    if (this.main) this.main.lines = fit(this.main.lines, this.main, true);
  }

  write(text) {
    for (const character of text) {
      if (character === '\x1b') this.state = 'escape';
      else if (character === '\x18' || character === '\x1a') this.state = 'text';
      else if (this.state === 'string') this.state = character === '\x07' ? 'text' : 'string';
      else if (character < ' ') this.control(character);
      else if (character >= '\x7f' && character <= '\x9f') continue;
      else if (this.state === 'text') this.print(character);
      else if (this.state === 'escape') this.escape(character);
      else if (this.state === 'sequence') this.collect(character);
      else this.designate(character);
    }
  }

  control(character) {
    if (character === '\r') this.moveTo(0, this.y);
    else if (character === '\b') this.moveTo(this.x - 1, this.y);
    else if (character === '\t') this.moveTo((this.x | 7) + 1, this.y);
    else if ('\n\v\f'.includes(character)) this.lineFeed();
  }

  print(character) {
    const isSimple = character < '\u0300';
    if (!isSimple && combining.test(character)) return this.combine(character);
    const width = !isSimple && this.columns > 1 && wide.test(character) ? 2 : 1;
    if (this.wraps && (this.isWrapDue || this.x + width > this.columns)) {
      this.x = 0;
      this.lineFeed();
    }

    const [line, x] = [this.lines[this.y], Math.min(this.x, this.columns - width)];
    if (this.inserts) this.insertCells(width);

    // Half of a wide character cannot stay.
    if (line[x].text === '' && x > 0) line[x - 1] = this.blank();
    if (line[x + width]?.text === '') line[x + width] = this.blank();
    line[x] = {text: this.drawsLines && lineDrawing[character] || character, style: this.style};
    if (width === 2) line[x + 1] = {text: '', style: this.style};
    this.last = character;
    this.moveTo(x + width, this.y);
    this.isWrapDue = x + width === this.columns;
  }

  combine(character) {
    const line = this.lines[this.y];
    let x = this.isWrapDue ? this.x : this.x - 1;
    if (line[x]?.text === '') x--;
    if (line[x]?.text.length < 16) line[x] = {...line[x], text: line[x].text + character};
  }

  escape(character) {
    [this.state, this.sequence] = ['text', ''];
    if (character === '[') this.state = 'sequence';
    else if (']PX^_'.includes(character)) this.state = 'string';
    else if (character <= '/') [this.state, this.sequence] = ['designation', character];
    else if (character === '7') this.save();
    else if (character === '8') this.restore();
    else if (character === 'c') this.reset();
    else if (character === 'D') this.lineFeed();
    else if (character === 'E') this.write('\r\n');
    else if (character === 'M' && this.y === this.top) this.scrollDown(this.top, 1);
    else if (character === 'M') this.moveTo(this.x, this.y - 1);
  }

  designate(character) {
    if (this.sequence === '(') this.drawsLines = character === '0';
    this.state = 'text';
  }

  collect(character) {
    if (character < '@') {
      if (this.sequence.length < longestSequence) this.sequence += character;
      return;
    }

    this.state = 'text';
    const [, mark, numbers] = /^([?>]?)([\d;:]*)$/.exec(this.sequence) ?? [];
    if (numbers === undefined) return;
    const values = numbers.split(';').map(number => Math.min(parseInt(number, 10) || 0, 9999));
    if (mark === '' && character === 'm') this.setStyle(numbers);
    else if (mark === '') this.perform(character, values);
    else if (mark === '?' && 'hl'.includes(character)) values.forEach(mode => this.setMode(mode, character === 'h'));
    else if (mark === '>' && character === 'c') this.reply('\x1b[>0;0;0c');
  }

  perform(command, [first, second]) {
    const {x, y, columns, rows} = this;
    const count = first || 1;
    const origin = this.isRelative ? this.top : 0;
    const up = Math.max(y - count, y >= this.top ? this.top : 0);
    const down = Math.min(y + count, y <= this.bottom ? this.bottom : rows - 1);
    const isInRegion = y >= this.top && y <= this.bottom;
    switch (command) {
      case 'A': return this.moveTo(x, up);
      case 'B': case 'e': return this.moveTo(x, down);
      case 'C': case 'a': return this.moveTo(x + count, y);
      case 'D': return this.moveTo(x - count, y);
      case 'E': return this.moveTo(0, down);
      case 'F': return this.moveTo(0, up);
      case 'G': case '`': return this.moveTo(count - 1, y);
      case 'H': case 'f': return this.moveTo((second || 1) - 1, origin + count - 1);
      case 'd': return this.moveTo(x, origin + count - 1);
      case 'Z': return this.moveTo(8 * (Math.ceil(x / 8) - count), y);
      case 'J': return this.eraseLines(first);
      case 'K': return this.eraseCells(first === 0 ? x : 0, first === 1 ? x + 1 : columns);
      case 'X': return this.eraseCells(x, x + count);
      case '@': return this.insertCells(count);
      case 'P': return this.lines[y].push(...this.lines[y].splice(x, count).fill(this.blank()));
      case 'L': return isInRegion && this.scrollDown(y, count);
      case 'M': return isInRegion && this.scrollUp(y, count);
      case 'S': return this.scrollUp(this.top, count);
      case 'T': return this.scrollDown(this.top, count);
      case 'b': return this.write(this.last.repeat(Math.min(count, columns)));
      case 'h': case 'l': return first === 4 && (this.inserts = command === 'h');
      case 'r': return this.setRegion(count - 1, Math.min(second || rows, rows) - 1);
      case 's': return this.save();
      case 'u': return this.restore();
      case 'c': return this.reply('\x1b[?1;2c');
      case 'n': return this.reply(first === 6 ? `\x1b[${y - origin + 1};${x + 1}R` : '\x1b[0n');
    }
  }

  setMode(mode, isOn) {
    const name = {1: 'hasApplicationKeys', 6: 'isRelative', 7: 'wraps', 25: 'showsCursor', 2004: 'bracketsPaste'}[mode];
    if (name) this[name] = isOn;
    if (![47, 1047, 1049].includes(mode) || isOn === Boolean(this.main)) return;
    const {lines, x, y, style} = this;
    Object.assign(
      this, isOn ? {main: {lines, x, y, style}, lines: this.blankLines(this.rows)} : {...this.main, main: null});
    this.isWrapDue = false;
  }

  setStyle(numbers) {
    let style = {...this.style};
    const parts = numbers.split(';');
    while (parts.length > 0) {
      const [code, ...details] = parts.shift().split(':').map(Number);
      if (code === 0) style = {};
      else if (code === 4 && details[0] === 0) delete style.underline;
      else if (switchedOn[code]) style[switchedOn[code]] = true;
      else if (switchedOff[code]) switchedOff[code].forEach(name => delete style[name]);
      else if (code === 38 || code === 48 || code === 58) {
        const [kind, ...values] = details.length > 0 ? details : parts.splice(0, parts[0] === '2' ? 4 : 2).map(Number);
        const colour = kind === 2 ? values.slice(-3) : Math.min(values[0] || 0, 255);
        if (code !== 58) style[code === 38 ? 'colour' : 'ground'] = colour;
      } else if (code % 10 < 8) {
        const [name, bright] =
          {3: ['colour', 0], 4: ['ground', 0], 9: ['colour', 8], 10: ['ground', 8]}[code / 10 | 0] ?? [];
        if (name) style[name] = code % 10 + bright;
      }
    }

    this.style = Object.keys(style).length === 0 ? plain : style;
  }

  setRegion(top, bottom) {
    if (top >= bottom) return;
    [this.top, this.bottom] = [top, bottom];
    this.moveTo(0, this.isRelative ? top : 0);
  }

  moveTo(x, y) {
    [this.x, this.y, this.isWrapDue] = [within(x, 0, this.columns - 1), within(y, 0, this.rows - 1), false];
  }

  save() {
    this.saved = {x: this.x, y: this.y, style: this.style};
  }

  restore() {
    this.style = this.saved?.style ?? plain;
    this.moveTo(this.saved?.x ?? 0, this.saved?.y ?? 0);
  }

  lineFeed() {
    const isAtBottom = this.y === this.bottom;
    if (isAtBottom && this.top === 0 && !this.main) this.scrolledOut.push(this.lines[0]);
    if (isAtBottom) this.scrollUp(this.top, 1);
    this.moveTo(this.x, isAtBottom ? this.y : this.y + 1);
  }

  scrollUp(from, count) {
    const {length} = this.lines.splice(from, Math.min(count, this.bottom - from + 1));
    this.lines.splice(this.bottom - length + 1, 0, ...this.blankLines(length));
  }

  scrollDown(from, count) {
    const length = Math.min(count, this.bottom - from + 1);
    this.lines.splice(this.bottom - length + 1, length);
    this.lines.splice(from, 0, ...this.blankLines(length));
  }

  insertCells(count) {
    this.lines[this.y].splice(this.x, 0, ...Array(Math.min(count, this.columns)).fill(this.blank()));
    this.lines[this.y].length = this.columns;
  }

  eraseCells(from, to) {
    this.lines[this.y].fill(this.blank(), from, to);
  }

  eraseLines(mode) {
    if (mode > 2) return;
    const [from, to] = [[this.y + 1, this.rows], [0, this.y], [0, this.rows]][mode];
    this.lines.splice(from, to - from, ...this.blankLines(to - from));
    this.perform('K', [mode]);
  }

  /** Erased cells get the present background. */
  blank() {
    return {text: ' ', style: this.style.ground === undefined ? plain : {ground: this.style.ground}};
  }

  blankLines(count) {
    return Array.from({length: count}, () => Array(this.columns).fill(this.blank()));
  }
}

const cursorKeys = {ArrowUp: 'A', ArrowDown: 'B', ArrowRight: 'C', ArrowLeft: 'D', Home: 'H', End: 'F'};
const firstFunctionKeys = {F1: 'P', F2: 'Q', F3: 'R', F4: 'S'};
const numberedKeys = {
  Insert: 2, Delete: 3, PageUp: 5, PageDown: 6, F5: 15, F6: 17, F7: 18, F8: 19, F9: 20, F10: 21, F11: 23, F12: 24,
};

/** Returns what a key sends. Returns null for text, and for keys that belong to the browser, such as Shift+Tab. */
export function sequenceOf(
  {key, shiftKey = false, altKey = false, ctrlKey = false, metaKey = false}, hasApplicationKeys) {
  if (metaKey || shiftKey && (key === 'Tab' || key === 'Insert')) return null;
  const modifiers = 1 + shiftKey + 2 * altKey + 4 * ctrlKey;
  const letter = cursorKeys[key] ?? firstFunctionKeys[key];
  if (letter && modifiers > 1) return `\x1b[1;${modifiers}${letter}`;
  if (letter) return `\x1b${hasApplicationKeys || firstFunctionKeys[key] ? 'O' : '['}${letter}`;
  if (numberedKeys[key]) return `\x1b[${numberedKeys[key]}${modifiers > 1 ? `;${modifiers}` : ''}~`;
  const named = {Enter: '\r', Tab: '\t', Escape: '\x1b', Backspace: ctrlKey ? '\b' : '\x7f'}[key];
  if (named) return altKey ? `\x1b${named}` : named;

  // Windows reports AltGr as Ctrl and Alt, and macOS types characters with Alt.
  if (ctrlKey === altKey || key.length > 1) return null;
  if (altKey) return /[a-z\d.]/i.test(key) ? `\x1b${key}` : null;
  if (key === 'v' || shiftKey && /[a-z]/i.test(key)) return null;
  return /[ @-_a-z]/.test(key) ? String.fromCharCode(key.charCodeAt(0) & 31) : null;
}

/** Pasted text loses its control characters, which could end the brackets and run a command. */
export function pasteOf(text, isBracketed) {
  const safe = text.replace(/\r?\n/g, '\r').replace(/[^\P{Cc}\r\t]/gu, '');
  return isBracketed ? `\x1b[200~${safe}\x1b[201~` : safe;
}
