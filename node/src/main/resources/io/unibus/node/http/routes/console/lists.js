// The tabs, the search and the pages of the lists. Only the page that is shown is asked for.
/** @import { Failure } from './requests.js' */
/** @import { Content, Row, Table } from './tables.js' */
import { byId, html, show } from './dom.js';
import { number } from './format.js';
import { state } from './parts.js';
import { NO_QUORUM, poll } from './requests.js';
import { TABLES } from './tables.js';

const PAGE_SIZE = 20;
const TYPING_MILLIS = 200;

/** @typedef {{matching?: number, offset?: number, next?: string}} Page the audit log has `next`, the other lists the numbers */
/** @typedef {Record<string, string>} Place the parameters that name a page */

export class Lists {
  #search = /** @type {HTMLInputElement} */ (byId('search'));
  #table = TABLES[0];
  #query = '';
  /** @type {Place[]} the pages after the first, up to the one that is shown */
  #trail = [];
  /** @type {Place | undefined} */
  #next;
  /** @type {Content | undefined} the last answer for the page that is shown */
  #content;
  #typing = 0;
  #ask = () => {};

  start() {
    show(byId('tabs'), ...TABLES.map((table) => this.#tab(table)));
    this.#search.addEventListener('input', () => {
      clearTimeout(this.#typing);
      this.#typing = setTimeout(() => this.#turnTo([]), TYPING_MILLIS);
    });
    byId('previous').addEventListener('click', () => this.#trail.length > 0 && this.#turnTo(this.#trail.slice(0, -1)));
    byId('next').addEventListener('click', () => this.#next && this.#turnTo([...this.#trail, this.#next]));
    this.#select(TABLES.find((table) => `#${table.id}` === location.hash) ?? TABLES[0]);
    this.#ask = poll({
      seconds: 5,
      path: () => `${this.#table.path}?${new URLSearchParams({ q: this.#query, limit: `${PAGE_SIZE}`, ...this.#trail.at(-1) })}`,
      answered: (/** @type {Page} */ page) => this.#answered(page),
      failed: (failure) => this.#failed(failure),
    });
  }

  /** @param {Table<unknown>} table */
  #tab(table) {
    const tab = /** @type {HTMLElement} */ (
      html('button', { id: `tab-${table.id}`, type: 'button', role: 'tab', 'aria-controls': 'list' }, table.title)
    );
    tab.addEventListener('click', () => {
      history.replaceState(null, '', `#${table.id}`);
      this.#select(table);
    });
    tab.addEventListener('keydown', (event) => {
      const index = TABLES.indexOf(table);
      const target = { ArrowLeft: index - 1, ArrowRight: index + 1, Home: 0, End: -1 }[event.key];
      if (target !== undefined) {
        event.preventDefault();
        const other = byId(`tab-${TABLES.at(target % TABLES.length)?.id}`);
        other.focus();
        other.click();
      }
    });
    return tab;
  }

  /** @param {Table<unknown>} table */
  #select(table) {
    this.#table = table;
    for (const other of TABLES) {
      const tab = byId(`tab-${other.id}`);
      tab.ariaSelected = String(other === table);
      tab.tabIndex = other === table ? 0 : -1;
    }
    Object.assign(this.#search, { value: '', placeholder: table.search, ariaLabel: table.search });
    byId('list').setAttribute('aria-labelledby', `tab-${table.id}`);
    show(byId('list'), html('p', { class: 'empty quiet' }, 'Asking the node…'));
    show(byId('range'));
    this.#turnTo([]);
  }

  /** @param {Place[]} trail */
  #turnTo(trail) {
    clearTimeout(this.#typing);
    const query = this.#search.value.trim();
    this.#trail = query === this.#query ? trail : [];
    this.#query = query;
    this.#content = undefined;
    this.#offer(undefined);
    this.#ask();
  }

  /** @param {Place | undefined} next */
  #offer(next) {
    this.#next = next;
    // A disabled button would lose the focus.
    byId('previous').ariaDisabled = String(this.#trail.length === 0);
    byId('next').ariaDisabled = String(!next);
  }

  /** @param {Page} page */
  #answered(page) {
    const { matching, offset = 0, next } = page;
    this.#content = this.#table.read(page);
    const { rows, warning } = this.#content;
    const end = offset + rows.length;
    if (matching === undefined) {
      this.#offer(next ? { before: next } : undefined);
      show(byId('range'), `Page ${this.#trail.length + 1}, newest first`);
    } else {
      this.#offer(end < matching ? { offset: `${end}` } : undefined);
      show(byId('range'), rows.length > 0 && `${number(offset + 1)}–${number(end)} of ${number(matching)}`);
    }
    show(
      byId('list'),
      warning && note(warning),
      rows.length > 0 ? this.#rows(rows) : html('p', { class: 'empty quiet' }, this.#whyEmpty()),
    );
  }

  #whyEmpty() {
    if (this.#next || this.#trail.length > 0) {
      return 'Nothing is on this page.';
    }
    return this.#query ? `Nothing matches “${this.#query}”.` : this.#table.empty;
  }

  /** @param {Failure} failure */
  #failed({ code, detail }) {
    const rows = this.#content?.rows ?? [];
    const lead = rows.length > 0 ? 'This list may be out of date.' : 'This list cannot be read now.';
    const why = code === NO_QUORUM ? 'The cluster has no quorum.' : detail;
    show(byId('list'), note(`${lead} ${why}`), rows.length > 0 && this.#rows(rows, 'stale'));
    if (rows.length === 0) {
      show(byId('range'));
    }
  }

  /**
   * @param {Row[]} rows
   * @param {string} [look] the class of the table
   */
  #rows(rows, look) {
    const { columns } = this.#table;
    /** @param {Row} row */
    const line = ({ key, cells }) =>
      html(
        'tr',
        { 'data-key': key },
        ...cells.map((cell, at) => html('td', { 'data-label': columns[at] }, html('div', {}, ...[cell].flat()))),
      );
    return html(
      'table',
      { class: look },
      html('thead', {}, html('tr', {}, ...columns.map((column) => html('th', { scope: 'col' }, column)))),
      html('tbody', {}, ...rows.map(line)),
    );
  }
}

/** @param {string} text */
function note(text) {
  return html('p', { class: 'note' }, state('warning', text));
}
