// The table of every list: table() for rows that the page has, and list() for rows that the servers sort, count and page.
import { get } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { allOf, shortId } from '../lib/format.js';
import { query, setQuery, urlWith } from '../lib/location.js';
import { need, peek, redraw, remember } from '../lib/store.js';
import { button, linkButton, notice } from './basics.js';
import { MOST_SELECTED, Selection } from './selection.js';
import { emptyState, guard } from './states.js';

const PAGE_SIZE = 50;
const COLLATOR = new Intl.Collator('en', { numeric: true });

/**
 * A column's title, cell renderer, CSS classes and order. "wide" columns are hidden on narrow screens. The order is the
 * name of a field, with "-" if the first click sorts downwards; table() also takes a function.
 * @template T @typedef {[string, (row: T) => Child, string?, (string | ((row: T) => unknown))?] | false} Column
 */
/** @typedef {{title: string, isReversed: boolean, choose: (title: string, isReversed: boolean) => void}} Order */

/** @param {any} row @returns {string} */
function usualKey(row) {
  if (typeof row !== 'object') return String(row);
  if (Array.isArray(row)) return String(row[0]);
  const id = row.ID ?? row.AccessorID ?? row.Path ?? row.Name;
  return id === undefined ? id : `${id}@${row.Namespace ?? ''}`;
}

/** @template T @param {Column<T>} column @param {Order} order */
function heading(column, order) {
  if (!column) return undefined;
  const [title, , classes, sort] = column;
  const isCurrent = Boolean(sort) && title === order.title;
  const isDescending = (typeof sort === 'string' && sort.startsWith('-')) !== order.isReversed;
  return h('th', { scope: 'col', class: classes, 'aria-sort': isCurrent && (isDescending ? 'descending' : 'ascending') },
    sort ? h('button.sort', { type: 'button', onclick: () => order.choose(title, isCurrent && !order.isReversed) }, title)
      : title || h('span.hidden', 'Actions'));
}

/**
 * @template T @param {T[]} rows @param {Column<T>[]} columns @param {(row: T) => string} keyOf @param {Order} order
 * @param {Selection<T>} [selection]
 */
function drawTable(rows, columns, keyOf, order, selection) {
  const nameOf = (/** @type {any} */ row) => row.Name ?? shortId(keyOf(row));
  return h('div.table', h('table',
    h('thead', h('tr', selection && h('th.select', { scope: 'col' }, selection.pageCheckbox()),
      columns.map(column => heading(column, order)))),
    h('tbody', rows.map(row => h('tr', { key: keyOf(row), class: selection?.has(row) && 'selected' },
      selection && h('td.select', selection.checkbox(row, nameOf(row))),
      columns.map(column => column && h('td', { class: column[2] }, column[1](row))))))));
}

/**
 * Follows a field's name as the servers do: "*" adds up the numbers of all entries.
 * @param {any} value @param {string[]} path @returns {any}
 */
function fieldOf(value, [name, ...rest]) {
  if (name === undefined || value === undefined || value === null) return value;
  return name === '*' ? Object.values(value).reduce((sum, one) => sum + fieldOf(one, rest), 0) : fieldOf(value[name], rest);
}

/** @template T @param {T[]} rows @param {string | ((row: T) => unknown)} sort @param {boolean} isReversed */
function sorted(rows, sort, isReversed) {
  const valueOf = typeof sort === 'string' ? (/** @type {T} */ row) => fieldOf(row, sort.replace(/^-/, '').split('.')) : sort;
  const sign = (typeof sort === 'string' && sort.startsWith('-')) !== isReversed ? -1 : 1;
  return rows.map(row => ({ row, value: valueOf(row) ?? '' })).sort(({ value: a }, { value: b }) =>
    sign * (typeof a === 'number' && typeof b === 'number' ? a - b : COLLATOR.compare(String(a), String(b)))).map(one => one.row);
}

/**
 * The rows keep their order until the user sorts them.
 * @template T @param {T[]} rows @param {Column<T>[]} columns @param {Child} [empty]
 * @param {{key?: (row: T) => string}} options
 */
export function table(rows, columns, empty, { key = usualKey } = {}) {
  if (rows.length === 0) return empty;
  const state = remember(`order ${columns.map(column => column && column[0])}`, () => ({ title: '', isReversed: false }));
  /** @type {Order} */
  const order = { ...state, choose: (title, isReversed) => {
    Object.assign(state, { title, isReversed });
    redraw();
  } };
  const column = columns.find(one => one && one[0] === state.title);
  return drawTable(column && column[3] ? sorted(rows, column[3], state.isReversed) : rows, columns, key, order);
}

/** @param {Dict<string> | null} values @param {Child} [empty] */
export function keyValueTable(values, empty) {
  return table(Object.entries(values ?? {}),
    [['Key', ([key]) => h('code', key), '', ([key]) => key], ['Value', ([, value]) => value]], empty);
}

/** @param {string} sort */
function reversed(sort) {
  return sort.split(',').map(field => field.startsWith('-') ? field.slice(1) : `-${field}`).join(',');
}

/** @param {Event} event */
function scrollToList(event) {
  const element = /** @type {Element} */ (event.target).closest('.list');
  if (element && element.getBoundingClientRect().top < 0) element.scrollIntoView();
}

/** @param {number} shown @param {number | undefined} total @param {number} size @param {string} next */
function pager(shown, total, size, next) {
  const offset = Number(query('page')) || 0;
  const number = (/** @type {number} */ count) => count.toLocaleString('en');
  /** @param {string} label @param {number | string} page */
  const step = (label, page) => h('a.button.small', { key: label, href: urlWith({ page: page || undefined }) }, label);
  return h('nav.pager', { 'aria-label': 'Pages', onclick: scrollToList },
    total !== undefined && h('span.muted',
      total > shown ? `${number(offset + 1)}–${number(offset + shown)} of ${number(total)}` : `${number(total)} in all`),
    offset > size && step('First', 0), query('page') && step('Previous', Math.max(0, offset - size)), next && step('Next', next),
    total !== undefined && total > offset + 2 * size && step('Last', size * Math.floor((total - 1) / size)));
}

/**
 * @template T @typedef {object} ListOptions
 * @property {Child} [empty]
 * @property {string} [sort] the order until the user chooses one, and the order of equal rows
 * @property {string[]} [first] filter expressions for the rows that come first until the user chooses an order
 * @property {import('./selection.js').RowAction<T>[]} [actions] for the selected rows
 * @property {(row: T) => string} [key]
 * @property {number} [size] rows on a page
 */

/**
 * The order, the page and the user's filter expression are in the URL, so a page has at most one list().
 * @template T @param {string} target @param {Query} parameters @param {Column<T>[]} columns @param {ListOptions<T>} options
 */
export function list(target, parameters, columns, options = {}) {
  const { empty, sort = 'CreateIndex', first = [], actions = [], key = usualKey, size = PAGE_SIZE } = options;
  const sortOf = (/** @type {Column<T> | undefined} */ column) => column && typeof column[3] === 'string' ? column[3] : '';
  const sortedBy = (/** @type {string} */ wanted) =>
    columns.find(one => sortOf(one) && [sortOf(one), reversed(sortOf(one))].includes(wanted));
  const chosen = sortedBy(query('sort')) && query('sort');
  const column = sortedBy(chosen || (first.length > 0 ? '' : sort));
  /** @type {Order} */
  const order = {
    title: column ? column[0] : '', isReversed: sortOf(column) !== (chosen || sort),
    choose: (title, isReversed) => {
      const field = sortOf(columns.find(one => one && one[0] === title));
      setQuery({ sort: isReversed ? reversed(field) : field });
    },
  };
  const own = /** @type {string} */ (parameters.filter ?? '');
  const filter = own && query('filter') ? allOf(`(${own})`, `(${query('filter')})`) : own || query('filter');
  const whole = { ...parameters, filter, sort: chosen ? `${chosen},${sort}` : sort, sort_first: chosen ? undefined : first };
  const asked = { ...whole, per_page: size, next_token: query('page') };
  const { error, total, nextToken } = peek(target, asked);
  if (error?.status === 400 && query('filter'))
    return h('div.padded', notice('bad', h('strong', 'The filter expression is not valid. '),
      error.message.replace(/^failed to read [a-z ]+: /, '')));
  return guard(target, () => {
    /** @type {T[]} */
    const rows = need(target, asked) ?? [];
    const selection = actions.length > 0 ? new Selection(target, key, rows) : undefined;
    if (rows.length === 0 && query('page'))
      return emptyState('No rows on this page', 'The list is shorter now.',
        linkButton('First page', urlWith({ page: undefined })));
    if (rows.length === 0 && query('filter'))
      return emptyState('Nothing matches', 'Change the filter expression.',
        button('Clear the expression', () => setQuery({ filter: undefined })));
    return rows.length === 0 ? empty : h('div.list',
      drawTable(rows, columns, key, order, selection),
      h('div.list-footer', { class: selection?.state.rows.size && 'sticky' },
        selection?.bar(actions, total ?? 0, () => get(target, { ...whole, per_page: MOST_SELECTED })),
        chosen && first.length > 0 && button('Problems first', () => setQuery({ sort: undefined }), 'small'),
        pager(rows.length, total, size, nextToken)));
  });
}
