// Builds elements, and brings the page up to date with them. A string only ever becomes a text node.

/** @typedef {Node | string | false | undefined} Child */
/** @typedef {Record<string, string | number | undefined>} Attributes */
/** @typedef {'good' | 'warning' | 'critical' | 'neutral'} Tone */

/** The signs of the tones, so that colour is never the only one. */
const SIGNS = { good: 'M4.8 8.3l2.2 2.2 4.2-4.6', warning: 'M8 4.6v4M8 11.3v.1', critical: 'M5.5 5.5l5 5m0-5l-5 5', neutral: 'M5.2 8h5.6' };

/** @type {(element: Element, attributes: Attributes, children: Child[]) => Element} */
function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== undefined) {
      element.setAttribute(name, String(value));
    }
  }
  element.append(...children.filter(isShown));
  return element;
}

/** @param {Child} child */
function isShown(child) {
  return child !== false && child !== undefined;
}

/** @type {(tag: string, attributes?: Attributes, ...children: Child[]) => Element} */
export const html = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

/** @type {(tag: string, attributes?: Attributes, ...children: Child[]) => Element} */
export const svg = (tag, attributes = {}, ...children) =>
  fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/** @type {(tone: Tone, place?: Attributes) => Element} */
export const sign = (tone, place = {}) =>
  svg(
    'svg',
    { class: `sign ${tone}`, viewBox: '0 0 16 16', width: 16, height: 16, 'aria-hidden': 'true', ...place },
    svg('circle', { cx: 8, cy: 8, r: 8 }),
    svg('path', { d: SIGNS[tone] }),
  );

/** @type {(tone: Tone, text: string) => Element} */
export const state = (tone, text) => html('span', { class: `state ${tone}` }, sign(tone), text);

/** @type {(text: string) => Element} */
export const quiet = (text) => html('span', { class: 'quiet' }, text);

/** @type {(title: string, note?: string) => Element} */
export const heading = (title, note) => html('div', { class: 'heading' }, html('h2', {}, title), note && quiet(note));

/** @type {(used: number, limit: number) => Element} */
export const meter = (used, limit) => html('progress', { value: used, max: Math.max(limit, 1), 'aria-hidden': 'true' });

/** @type {(terms: [string, ...Child[]][]) => Element} */
export const definitions = (terms) =>
  html('dl', {}, ...terms.map(([term, ...value]) => html('div', { 'data-key': term }, html('dt', {}, term), html('dd', {}, ...value))));

/** @param {string} id */
export function byId(id) {
  const element = document.getElementById(id);
  if (!element) {
    throw new Error(`the page has no #${id}`);
  }
  return element;
}

/**
 * Gives an element these children. It changes only what differs, which keeps focus, selection and a screen reader's place.
 * An element with `data-key` stays the same element when others come or go before it.
 *
 * @type {(parent: Element, ...children: Child[]) => void}
 */
export function show(parent, ...children) {
  const wanted = children.filter(isShown).map((child) => (typeof child === 'string' ? new Text(child) : child));
  const keys = new Set(wanted.map(keyOf));
  const unused = [];
  for (const old of [...parent.childNodes]) {
    if (keys.has(keyOf(old))) {
      unused.push(old);
    } else {
      old.remove();
    }
  }
  for (const node of wanted) {
    const index = unused.findIndex((old) => keyOf(old) === keyOf(node));
    const [old] = index < 0 ? [] : unused.splice(index, 1);
    if (index !== 0) {
      parent.insertBefore(old ?? node, unused[0] ?? null);
    }
    if (old && !old.isEqualNode(node)) {
      update(old, node);
    }
  }
  for (const old of unused) {
    old.remove();
  }
}

/** @param {Node} node */
function keyOf(node) {
  return node instanceof Element ? `${node.nodeName} ${node.getAttribute('data-key')}` : node.nodeName;
}

/** @type {(old: Node, node: Node) => void} */
function update(old, node) {
  if (!(old instanceof Element && node instanceof Element)) {
    old.nodeValue = node.nodeValue;
    return;
  }
  for (const name of new Set([...old.getAttributeNames(), ...node.getAttributeNames()])) {
    const value = node.getAttribute(name);
    if (value === null) {
      old.removeAttribute(name);
    } else if (value !== old.getAttribute(name)) {
      old.setAttribute(name, value);
    }
  }
  show(old, ...node.childNodes);
}
