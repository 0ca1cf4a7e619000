// Shows a text, also while it grows.

import { button, copyButton, counted, el, fill } from './dom.js';
import { legible } from './exact-text.js';
import { render } from './markdown.js';
import { parse } from './markdown-parser.js';
import { styledText } from './styled-text.js';

/** @typedef {'markdown' | 'message' | 'plain'} Format a message gets styles, but only Markdown may hide a character */

/** @type {import('./styled-text.js').Spelling} */
const MESSAGE = { words: (part) => part, code: (code) => el('code', '', code) };

/** A growing text rests this many times as long as it took to draw. */
const REST_FACTOR = 5;

export class TextView {
  #body = el('div', 'text');
  #toggle = button('quiet', 'As typed', () => this.#toggleSource());
  #copy = copyButton(() => this.#text, 'Copy the text');
  #more = button('link', '', () => this.#showAll());
  element = el('div', 'prose', this.#body, this.#more, el('div', 'tools', this.#toggle, this.#copy));
  #text = '';
  #isSource = false;
  #isDue = false;
  #restsUntil = 0;
  #shownCharacters;

  /**
   * @param {Format} format
   * @param {number} shownCharacters the rest of the text waits behind a button
   */
  constructor(format, shownCharacters) {
    this.format = format;
    this.#toggle.hidden = format !== 'markdown';
    this.#shownCharacters = shownCharacters;
    this.#more.hidden = true;
  }

  /** @param {string} text */
  show(text) {
    if (text === this.#text) return;
    this.#text = text;
    if (this.#isDue) return;
    const rest = this.#restsUntil - performance.now();
    this.#isDue = true;
    if (rest > 0) setTimeout(() => this.#draw(), rest);
    else this.#draw();
  }

  #toggleSource() {
    this.#isSource = !this.#isSource;
    this.#draw();
  }

  #showAll() {
    this.#shownCharacters = Infinity;
    this.#draw();
    this.#copy.focus({ preventScroll: true });
  }

  /** @param {string} text */
  #asWritten(text) {
    return this.format === 'message' ? styledText('', text, MESSAGE) : el('p', 'source', text);
  }

  /** Keeps the blocks that have not changed, so that selection and focus stay there. */
  #draw() {
    const start = performance.now();
    const text = legible(this.#text.slice(0, this.#shownCharacters));
    const blocks = (this.format === 'markdown' && !this.#isSource && parse(text)) || [text];
    const slots = [...this.#body.children];
    for (const unused of slots.slice(blocks.length)) unused.remove();
    blocks.forEach((block, index) => {
      const slot = slots[index] ?? this.#body.appendChild(Object.assign(el('div', ''), { dir: 'auto' }));
      fill(slot, block, () => [typeof block === 'string' ? this.#asWritten(block) : render(block)]);
    });
    this.#toggle.ariaPressed = String(this.#isSource);
    this.#more.hidden = this.#text.length <= this.#shownCharacters;
    this.#more.textContent = this.#more.hidden ? '' : `Show all ${counted(this.#text.length, 'character')}`;
    this.#isDue = false;
    this.#restsUntil = performance.now() + REST_FACTOR * (performance.now() - start);
  }
}
