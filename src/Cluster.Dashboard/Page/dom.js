// Views describe their content anew with each change. Only the differences are applied, so focus, selection and
// scrolling stay. Elements below 'svg' are SVG, and 'style' takes an object, since the page allows no style attribute.

const svg = 'http://www.w3.org/2000/svg';
const properties = new Set(['value', 'checked', 'subject']);

export const h = (tag, given, ...children) => ({tag, given: given ?? {}, key: given?.key, children});

const isShown = item => item !== null && item !== undefined && item !== false && item !== '';

function flatten(items, flat) {
  for (const item of items) {
    if (Array.isArray(item)) flatten(item, flat);
    else if (isShown(item)) flat.push(item);
  }
  return flat;
}

/** Returns the children with these keys, and removes those with other keys, so that the rest need not move. */
function keep(parent, keys) {
  const keyed = new Map();
  for (const child of [...parent.childNodes]) {
    if (child.key === undefined) continue;
    if (keys.has(child.key)) keyed.set(child.key, child);
    else child.remove();
  }
  return keyed;
}

export function patch(parent, items) {
  const wanted = flatten(items, []);
  const keyed = wanted.some(item => item.key !== undefined) && keep(parent, new Set(wanted.map(item => item.key)));
  let at = parent.firstChild;
  for (const item of wanted) {
    let node = item.key === undefined ? at : keyed.get(item.key);
    if (!node || node.key !== item.key || !isSameKind(node, item)) node = create(item, parent);
    // A custom element gets its attributes before it is connected and drawn.
    update(node, item);
    if (node === at) at = at.nextSibling;
    else parent.insertBefore(node, at);
  }

  while (at) {
    const next = at.nextSibling;
    at.remove();
    at = next;
  }
}

const isSameKind = (node, item) => item.tag ? node.localName === item.tag : node.nodeType === Node.TEXT_NODE;

function create(item, parent) {
  if (!item.tag) return document.createTextNode('');
  const isDrawing = item.tag === 'svg' || parent.namespaceURI === svg;
  const node = isDrawing ? document.createElementNS(svg, item.tag) : document.createElement(item.tag);
  node.key = item.key;
  return node;
}

function update(node, item) {
  if (!item.tag) {
    const text = String(item);
    if (node.data !== text) node.data = text;
    return;
  }

  // A view may return the same description again for a part that has not changed.
  if (node.item === item) return;
  node.item = item;
  const before = node.given ?? {};
  node.given = item.given;
  for (const name in before) if (!(name in item.given)) set(node, name, null, before[name]);
  for (const name in item.given) if (before[name] !== item.given[name]) set(node, name, item.given[name], before[name]);

  // A custom element draws its own content.
  if (!item.tag.includes('-')) patch(node, item.children);
}

function set(node, name, value, before) {
  if (name === 'key') return;
  if (name === 'style') setStyle(node, value || {}, before || {});
  // Setting the text that a field has already would move its caret.
  else if (name === 'value' && node.value === value && node.localName !== 'option') return;
  else if (name.startsWith('on') || properties.has(name)) node[name] = value;
  else if (value === null || value === undefined || value === false) node.removeAttribute(name);
  else node.setAttribute(name, value === true ? '' : value);
}

function setStyle(node, style, before) {
  for (const name in before) if (!(name in style)) node.style.removeProperty(name);
  for (const name in style) if (style[name] !== before[name]) node.style.setProperty(name, style[name]);
}
