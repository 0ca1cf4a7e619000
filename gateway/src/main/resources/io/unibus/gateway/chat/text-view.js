// Shows a text as Markdown or as typed, also while it grows.

import { button, copyButton, counted, el, fill } from './dom.js';
import { render } from './markdown.js';
import { parse } from './markdown-parser.js';

/** A growing text rests this many times as long as it took to draw. */
const REST_FACTOR = 5;

export class TextView {
  #body = el('div', 'text');
  #toggle = button('quiet', 'As typed', () => this.#toggleSource());
  #more = button('link', '', () => this.#showAll());
  element = el(
    'div',
    'prose',
    this.#body,
    this.#more,
    el(
      'div',
      'tools',
      this.#toggle,
      copyButton(() => this.#text, 'Copy the text'),
    ),
  );
  #text = '';
  #isSource = false;
  #isDue = false;
  #restsUntil = 0;
  #shownCharacters;

  /** @param {number} shownCharacters the rest of the text waits behind a button */
  constructor(shownCharacters) {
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
    this.#toggle.focus({ preventScroll: true });
  }

  /** Keeps the blocks that have not changed, so that selection and focus stay there. */
  #draw() {
    const start = performance.now();
    const text = this.#text.slice(0, this.#shownCharacters);
    const blocks = (!this.#isSource && parse(text)) || [text];
    const slots = [...this.#body.children];
    for (const unused of slots.slice(blocks.length)) unused.remove();
    blocks.forEach((block, index) => {
      const slot = slots[index] ?? this.#body.appendChild(Object.assign(el('div', ''), { dir: 'auto' }));
      fill(slot, block, () => [typeof block === 'string' ? el('p', 'source', block) : render(block)]);
    });
    this.#toggle.ariaPressed = String(this.#isSource);
    this.#more.hidden = text.length === this.#text.length;
    this.#more.textContent = this.#more.hidden ? '' : `Show all ${counted(this.#text.length, 'character')}`;
    this.#isDue = false;
    this.#restsUntil = performance.now() + REST_FACTOR * (performance.now() - start);
  }
}
