// Turns text into the tokens of marked, within limits. HTML is not parsed, so it stays text.

/**
 * @typedef {{ text: string, tokens: Token[], align: string | null }} Cell
 * @typedef {{ raw: string } & (
 *   { type: 'space' | 'hr' | 'br' | 'def' } | { type: 'paragraph' | 'blockquote' | 'strong' | 'em' | 'del', tokens: Token[] } |
 *   { type: 'heading', depth: number, tokens: Token[] } | { type: 'text', tokens?: Token[] } | { type: 'checkbox', checked: boolean } |
 *   { type: 'code' | 'codespan' | 'escape', text: string, lang?: string } |
 *   { type: 'link' | 'image', href: string, text: string, tokens: Token[] } |
 *   { type: 'list', ordered: boolean, items: { raw: string, tokens: Token[] }[] } |
 *   { type: 'table', header: Cell[], rows: Cell[][] })} Token
 */

const PARSER = './marked.js';
const MAX_CHARACTERS = 200_000;
const MAX_MILLIS = 2_000;
const MAX_DEPTH = 48;
const MAX_PARTS = 60_000;
/** The parser fills each row up to the width of its table, and reads a block once for each level around it. */
const TOO_WIDE = /^(?:[-: \t>]*\|){66}/m;
const TOO_DEEP = /^(?:[ \t]*(?:>|[-+*][ \t]|\d{1,9}[.)][ \t])){17}/m;

let deadline = 0;

/** Runs before each token. False leaves the token to the parser's own rule. */
function checkDeadline() {
  if (performance.now() > deadline) throw new RangeError('the text takes too long to parse');
  return false;
}

const noMatch = () => undefined;
const tokenizer = { html: noMatch, tag: noMatch, space: checkDeadline, escape: checkDeadline };
/** @type {{ lexer: (text: string) => Token[] } | undefined} */
const parser = await import(PARSER).then(
  ({ Marked }) => new Marked({ gfm: true, breaks: true, tokenizer }),
  (error) => console.error('Markdown is shown as typed, since its parser did not load.', error),
);

/**
 * Counts the objects in a tree. One that is nested too deeply counts as infinite.
 * @param {unknown} tree
 * @param {number} depth
 * @returns {number}
 */
function countParts(tree, depth) {
  if (typeof tree !== 'object' || !tree) return 0;
  return depth > MAX_DEPTH ? Infinity : Object.values(tree).reduce((sum, part) => sum + countParts(part, depth + 1), 1);
}

/**
 * Returns the blocks of a text, or nothing if formatting it could stall the page.
 * @param {string} text
 */
export function parse(text) {
  if (text.length > MAX_CHARACTERS || TOO_WIDE.test(text) || TOO_DEEP.test(text)) return undefined;
  deadline = performance.now() + MAX_MILLIS;
  try {
    const blocks = parser?.lexer(text).filter((block) => block.type !== 'space');
    return countParts(blocks, 0) > MAX_PARTS ? undefined : blocks;
  } catch {
    return undefined;
  }
}
