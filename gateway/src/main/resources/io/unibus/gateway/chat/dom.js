// Builds elements, and brings a page up to date with them. A string only ever becomes a text node.
// The console of a node serves this file too, so it must import nothing.

/** @typedef {Node | string | false | undefined} Child */
/** @typedef {Record<string, string | number | undefined>} Attributes */

/** @type {(element: Element, attributes: Attributes, children: Child[]) => Element} */
function furnish(element, attributes, children) {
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
export const html = (tag, attributes = {}, ...children) => furnish(document.createElement(tag), attributes, children);

/** @type {(tag: string, attributes?: Attributes, ...children: Child[]) => Element} */
export const svg = (tag, attributes = {}, ...children) =>
  furnish(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {string} classes
 * @param {...Child} children
 */
export function el(tag, classes, ...children) {
  return /** @type {HTMLElementTagNameMap[Tag]} */ (html(tag, { class: classes || undefined }, ...children));
}

/** @param {string} id */
export function byId(id) {
  const element = document.getElementById(id);
  if (!element) {
    throw new Error(`the page has no #${id}`);
  }
  return element;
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

/** @param {string} [text] */
export function problemLine(text) {
  return Object.assign(el('p', 'problem', text), { role: 'alert' });
}

/**
 * Returns a button that keeps the focus, but ignores clicks, while its action runs.
 * @param {string} classes
 * @param {string} text
 * @param {() => Promise<unknown>} action
 * @param {HTMLElement} problem shows why the action has failed
 * @param {string} label
 */
export function actionButton(classes, text, action, problem, label) {
  const run = async () => {
    if (element.ariaDisabled) return;
    element.ariaDisabled = 'true';
    problem.replaceChildren();
    await action().catch((error) => problem.replaceChildren(error.message));
    element.ariaDisabled = null;
  };
  const element = button(classes, text, run, label);
  return element;
}

const COPIED_MS = 2_000;

/**
 * @param {() => string} text
 * @param {string} label
 */
export function copyButton(text, label) {
  const copy = async () => {
    element.ariaLabel = element.textContent = await navigator.clipboard.writeText(text()).then(
      () => 'Copied',
      () => 'Not copied',
    );
    setTimeout(() => Object.assign(element, { textContent: 'Copy', ariaLabel: label }), COPIED_MS);
  };
  const element = button('quiet', 'Copy', copy, label);
  return element;
}

/**
 * Lets the keyboard scroll an element.
 * @param {HTMLElement} element
 * @param {string} label
 */
export function scrollable(element, label) {
  return Object.assign(element, { tabIndex: 0, role: 'group', ariaLabel: label });
}

/** @typedef {{ room: string, job?: string, view?: 'talk' | 'agents', service?: string, group?: string }} Route */

/** @param {Route} target */
export function route(target) {
  return `#${new URLSearchParams(target)}`;
}

/**
 * @param {Route} target
 * @param {...Child} children
 */
export function routeLink(target, ...children) {
  return Object.assign(el('a', '', ...children), { href: route(target) });
}

/** @type {WeakMap<object, HTMLElement>} */
const rows = new WeakMap();

/**
 * Returns the same element for an entry each time.
 * @param {object} entry
 * @param {() => HTMLElement} build
 */
export function rowOf(entry, build) {
  const row = rows.get(entry) ?? build();
  rows.set(entry, row);
  return row;
}

/**
 * Sets the children, and leaves those alone that are in their place.
 * @param {Element} parent
 * @param {Element[]} wanted
 */
export function place(parent, wanted) {
  const kept = new Set(wanted);
  for (const row of [...parent.children]) if (!kept.has(row)) row.remove();
  let next = parent.firstElementChild;
  for (const row of wanted) {
    if (row === next) next = row.nextElementSibling;
    else parent.insertBefore(row, next);
  }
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
  parent.replaceChildren(...build().filter(isShown));
  /** @type {HTMLElement | undefined} */ (parent.querySelectorAll('a, button')[focused])?.focus({ preventScroll: true });
}

/**
 * Gives an element these children. It changes only what differs, which keeps focus, selection and a screen reader's place.
 * An element with `data-key` stays the same element when others come or go before it.
 * The listeners of new elements are lost where old ones stay; `fill` keeps them.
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
const SECONDS = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium' });
const DATE = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'short' });

/**
 * Returns a time of today with its seconds, and any other with its date.
 * @param {number | string} at
 */
export function moment(at) {
  const date = new Date(at);
  return time(date.getTime(), date.toDateString() === new Date().toDateString() ? SECONDS : DATE);
}

/** @param {number} millis */
export function time(millis, format = CLOCK) {
  const date = new Date(millis);
  if (Number.isNaN(date.getTime())) return el('span', '', 'no valid time');
  const element = el('time', '', format.format(date));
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

/** @param {number} bytes */
export function sizeOf(bytes) {
  if (bytes < 1024) return counted(bytes, 'byte');
  const power = Math.min(3, Math.floor(Math.log2(bytes) / 10));
  return `${(bytes / 1024 ** power).toLocaleString(undefined, { maximumFractionDigits: 1 })} ${['KiB', 'MiB', 'GiB'][power - 1]}`;
}
