// The controls above a list. Their values are in the URL.
import { h, valueOf } from '../lib/dom.js';
import { allOf, equals } from '../lib/format.js';
import { query, setQuery } from '../lib/location.js';
import { namespaces } from '../lib/session.js';
import { peek } from '../lib/store.js';

const TYPING_PAUSE_MS = 120;
const FACET_MS = 30000;
const MOST_FACET_VALUES = 200;
const NAMESPACE_KEY = 'nomadNamespace';

let typingTimer = 0;

/** @param {Child[]} controls */
export function filters(...controls) {
  return h('div.filters', controls);
}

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
 * @param {string} label @param {(string | [string, string])[]} options @param {string} chosen
 * @param {(value: string) => void} choose
 */
function select(label, options, chosen, choose) {
  const pairs = options.map(option => typeof option === 'string' ? [option, option] : option);
  // A filter from the URL must be visible, even if it matches nothing.
  if (!pairs.some(([value]) => value === chosen)) pairs.push([chosen, chosen]);
  return h('select', { key: label, 'aria-label': label, class: chosen !== pairs[0][0] && 'set',
    onchange: (/** @type {Event} */ event) => choose(valueOf(event)) },
  pairs.map(([value, text]) => h('option', { key: value, value, selected: value === chosen }, text)));
}

/**
 * @param {string} label @param {string} name of the parameter in the URL
 * @param {(string | [string, string])[]} options values, or values with their labels; the first is the default
 */
export function selectFilter(label, name, options) {
  const first = typeof options[0] === 'string' ? options[0] : options[0]?.[0];
  return select(label, options, query(name) || first, value => setQuery({ [name]: value }));
}

/** @typedef {[string, string, string]} Facet a label, the parameter in the URL, and the rows' field */

/**
 * Offers the values that occur in a list. A facet is left out while no row has a value.
 * @param {Facet[]} facets @param {string} target @param {Query} parameters
 */
export function facetFilters(facets, target, parameters = {}) {
  return facets.map(([label, name, field]) => {
    /** @type {{Value: string, Count: number}[]} */
    const counts = peek(target, { ...parameters, count_by: field }, { everyMs: FACET_MS }).data ?? [];
    /** @type {[string, string][]} */
    const options = counts.filter(one => one.Value).slice(0, MOST_FACET_VALUES).map(one => [one.Value, one.Value]);
    return (query(name) || options.length > 0) &&
      selectFilter(label, name, [['', `Any ${label.toLowerCase()}`], ...options]);
  });
}

/**
 * The filter expression for the chosen values.
 * @param {Facet[]} facets
 */
export function facetExpression(facets) {
  return allOf(...facets.map(([, name, field]) => equals(field, query(name))));
}

/**
 * A filter expression on any field of the rows, which list() applies. It takes effect on Enter, because an unfinished
 * expression is an error.
 * @param {string[]} examples offered as suggestions
 */
export function expressionFilter(...examples) {
  const apply = (/** @type {Event} */ event) => setQuery({ filter: valueOf(event).trim() });
  return [
    h('input.grow.expression', {
      type: 'search', 'aria-label': 'Filter expression', placeholder: `Expression: ${examples[0]}`, list: 'expressions',
      spellcheck: 'false', value: query('filter'), onchange: apply,
      oninput: (/** @type {Event} */ event) => valueOf(event) === '' && apply(event),
    }),
    h('datalist', { id: 'expressions' }, examples.map(value => h('option', { value }))),
  ];
}

/** The namespace in the URL, or else the one that was last chosen in this tab. "*" stands for all. */
export function listedNamespace() {
  const kept = sessionStorage.getItem(NAMESPACE_KEY) ?? '*';
  const names = namespaces();
  return query('namespace') || (names.length === 0 || names.includes(kept) ? kept : '*');
}

export function namespaceFilter() {
  const names = namespaces();
  if (query('namespace')) sessionStorage.setItem(NAMESPACE_KEY, query('namespace'));
  return (names.length > 1 || listedNamespace() !== '*') &&
    select('Namespace', [['*', 'All namespaces'], ...names], listedNamespace(), namespace => setQuery({ namespace }));
}
