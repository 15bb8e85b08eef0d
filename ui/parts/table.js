// Renders tables, and lists with server-side filtering and pagination.
import { h, valueOf } from '../lib/dom.js';
import { query, setQuery, urlWith } from '../lib/location.js';
import { namespaces } from '../lib/session.js';
import { need, peek, remember } from '../lib/store.js';
import { linkButton } from './basics.js';
import { guard } from './states.js';

const PAGE_SIZE = 50;
const TYPING_PAUSE_MS = 120;

/**
 * A column's title, cell renderer and CSS classes. "wide" columns are hidden on narrow screens.
 * @template T @typedef {[string, (row: T) => Child, string?] | false} Column
 */

/** @template T @param {T[]} rows @param {Column<T>[]} columns @param {Child} [empty] */
export function table(rows, columns, empty) {
  if (rows.length === 0) return empty;
  return h('div.table', h('table',
    h('thead', h('tr', columns.map(column => column &&
      h('th', { scope: 'col', class: column[2] }, column[0] || h('span.hidden', 'Actions'))))),
    h('tbody', rows.map(row => h('tr', { key: /** @type {any} */ (row).ID },
      columns.map(column => column && h('td', { class: column[2] }, column[1](row))))))));
}

/** @param {Dict<string> | null} values @param {Child} [empty] */
export function keyValueTable(values, empty) {
  return table(Object.entries(values ?? {}), [['Key', ([key]) => h('code', key)], ['Value', ([, value]) => value]], empty);
}

/**
 * One page of a list. Its token is in the URL.
 * @param {string} target @param {Query} parameters @param {(rows: any[]) => Child} draw
 */
export function paged(target, parameters, draw) {
  return guard(target, () => {
    const page = query('page');
    const all = { per_page: PAGE_SIZE, next_token: page, ...parameters };
    const rows = need(target, all) ?? [];
    const next = peek(target, all).nextToken;
    const previous = remember('previous pages', () => /** @type {Map<string, string>} */ (new Map()));
    if (next) previous.set(next, page);
    return h('div', draw(rows), (page || next) && h('nav.pager', { 'aria-label': 'Pages' },
      page && linkButton(previous.has(page) ? 'Previous' : 'First page', urlWith({ page: previous.get(page) }), 'small'),
      next && linkButton('Next', urlWith({ page: next }), 'small')));
  });
}

let typingTimer = 0;

/** @param {string} label @param {string} name of the parameter in the URL */
export function searchFilter(label, name = 'search') {
  /** @param {Event} event */
  const oninput = event => {
    const page = location.pathname;
    clearTimeout(typingTimer);
    typingTimer = setTimeout(() => page === location.pathname && setQuery({ [name]: valueOf(event) }), TYPING_PAUSE_MS);
  };
  return h('input.grow', { type: 'search', 'aria-label': label, placeholder: label, value: query(name), oninput });
}

/**
 * @param {string} label @param {string} name of the parameter in the URL
 * @param {(string | [string, string])[]} options values, or values with their labels; the first is the default
 */
export function selectFilter(label, name, options) {
  const pairs = options.map(option => typeof option === 'string' ? [option, option] : option);
  return h('select', { 'aria-label': label, onchange: (/** @type {Event} */ event) => setQuery({ [name]: valueOf(event) }) },
    pairs.map(([value, text]) => h('option', { key: value, value, selected: value === query(name) }, text)));
}

export function namespaceFilter() {
  const names = namespaces();
  return names.length > 1 && selectFilter('Namespace', 'namespace', [['', 'All namespaces'], ...names]);
}

export function listedNamespace() {
  return query('namespace') || '*';
}

/** @param {Child[]} controls */
export function filters(...controls) {
  return h('div.filters', controls);
}
