// Builds the page's elements. A string always becomes a text node.

/** @typedef {Node | string | false | undefined} Child */

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {string} classes
 * @param {...Child} children
 */
export function el(tag, classes, ...children) {
  const element = document.createElement(tag);
  if (classes) element.className = classes;
  element.append(...children.filter((child) => child !== false && child !== undefined));
  return element;
}

/** @param {string} id */
export function byId(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/**
 * @param {string} classes
 * @param {string} text
 * @param {() => void} action
 * @param {string} [label] for a screen reader, if the text alone is ambiguous
 */
export function button(classes, text, action, label) {
  const element = el('button', classes, text);
  element.type = 'button';
  if (label) element.ariaLabel = label;
  element.addEventListener('click', action);
  return element;
}

/** @type {WeakMap<Element, string>} */
const shown = new WeakMap();

/**
 * Rebuilds the children only if what they show has changed, so that focus and selection stay and an alert is read once.
 * @param {Element} parent
 * @param {unknown} state all that `build` depends on
 * @param {() => Child[]} build
 */
export function fill(parent, state, build) {
  const key = JSON.stringify(state) ?? '';
  if (shown.get(parent) === key) return;
  shown.set(parent, key);
  const focused = [...parent.querySelectorAll('a, button')].indexOf(document.activeElement ?? parent);
  parent.replaceChildren(...build().filter((child) => child !== false && child !== undefined));
  /** @type {HTMLElement | undefined} */ (parent.querySelectorAll('a, button')[focused])?.focus();
}

/**
 * Returns an initial on a colour that follows from the key, not from the name.
 * @param {string} name
 * @param {string} endpoint
 */
export function avatar(name, endpoint) {
  const hue = [...endpoint].reduce((hash, letter) => (hash * 31 + letter.charCodeAt(0)) % 9973, 0) % 6;
  const element = el('span', `avatar hue${hue}`, ([...name][0] ?? '?').toUpperCase());
  element.ariaHidden = 'true';
  return element;
}

const CLOCK = new Intl.DateTimeFormat(undefined, { timeStyle: 'short' });

/** @param {number} millis */
export function time(millis) {
  const date = new Date(millis);
  if (Number.isNaN(date.getTime())) return el('span', '', 'no valid time');
  const element = el('time', '', CLOCK.format(date));
  element.dateTime = date.toISOString();
  element.title = date.toLocaleString();
  return element;
}

/**
 * @param {number} count
 * @param {string} noun
 */
export function counted(count, noun) {
  return `${count.toLocaleString()} ${noun}${count === 1 ? '' : 's'}`;
}

/** @param {import('./types.js').Content} content */
export function textOf(content) {
  return content.text ?? `[${counted(Math.floor(((content.data ?? '').length * 3) / 4), 'byte')} of ${content.type}]`;
}
