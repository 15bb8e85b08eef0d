// The global search box, which matches any part of a name or an ID prefix.
import { h, valueOf } from '../lib/dom.js';
import { shortId } from '../lib/format.js';
import { allocUrl, jobUrl, navigate, url, variableUrl } from '../lib/location.js';
import { peek, redraw } from '../lib/store.js';
import { icon } from './icons.js';

/** @typedef {{kind: string, name: string, detail?: string, href: string}} Result */

const MOST_OF_A_KIND = 5;
const TYPING_PAUSE_MS = 100;

/** @param {string} tab @returns {(scope: string[]) => [string, string]} */
const inJob = tab => ([namespace, job]) => [jobUrl(job, namespace, tab), job];

/**
 * Maps each search context of the API to its label, and to the URL and detail text of a match.
 * @type {Dict<[string, (scope: string[], name: string) => string[]]>}
 */
const BY_NAME = {
  jobs: ['Job', ([namespace, id]) => [jobUrl(id, namespace), namespace]],
  nodes: ['Client', ([id]) => [url(`/clients/${id}`), shortId(id)]],
  services: ['Service', inJob('services')],
  vars: ['Variable', ([namespace, name]) => [variableUrl(name, namespace), namespace]],
  groups: ['Group', inJob('')],
  tasks: ['Task', inJob('')],
  images: ['Image', inJob('')],
  allocs: ['Allocation', ([, id]) => [allocUrl(id), shortId(id)]],
  node_pools: ['Node pool', (scope, name) => [url('/clients', { pool: name })]],
  namespaces: ['Namespace', (scope, name) => [url('/jobs', { namespace: name })]],
  host_volumes: ['Volume', ([namespace, id]) => [url(`/storage/volumes/dynamic/${id}@${namespace}`), namespace]],
  volumes: ['Volume', ([namespace = 'default'], name) => [url(`/storage/volumes/csi/${encodeURIComponent(name)}@${namespace}`)]],
  plugins: ['Plugin', (scope, name) => [url(`/storage/plugins/${encodeURIComponent(name)}`)]],
};
/** @type {Dict<[string, string]>} */
const BY_ID = {
  allocs: ['Allocation', '/allocations'], nodes: ['Client', '/clients'], evals: ['Evaluation', '/evaluations'],
  deployment: ['Deployment', '/deployments'], host_volumes: ['Volume', '/storage/volumes/dynamic'],
};

const state = { text: '', chosen: 0, isOpen: false, timer: 0, opensOnAnswer: false };

/**
 * Returns undefined while a response is pending.
 * @param {string} text @returns {Result[] | undefined}
 */
function find(text) {
  /** @param {string} target @param {object} body */
  const search = (target, body) =>
    peek(target, { namespace: '*' }, { method: 'PUT', body: { ...body, Context: 'all' }, once: true });
  const names = search('/v1/search/fuzzy', { Text: text });
  const ids = /^[0-9a-f-]+$/i.test(text) ? search('/v1/search', { Prefix: text.toLowerCase() }) : undefined;
  if (names.isLoading || ids?.isLoading) return undefined;
  /** @param {any} answer @param {string} context @returns {any[]} */
  const matches = (answer, context) => (answer?.Matches[context] ?? []).slice(0, MOST_OF_A_KIND);
  const byName = Object.entries(BY_NAME).flatMap(([context, [kind, place]]) => matches(names.data, context).map(match => {
    const [href, detail] = place(match.Scope ?? [], match.ID);
    return { kind, name: match.ID, detail, href };
  }));
  const byId = Object.entries(BY_ID).flatMap(([context, [kind, page]]) =>
    matches(ids?.data, context).map(id => ({ kind, name: id, href: url(`${page}/${id}`) })));
  return text.length < 6 ? [...byName, ...byId] : [...byId, ...byName];
}

/** @returns {HTMLInputElement} */
function input() {
  return /** @type {HTMLInputElement} */ (document.getElementById('search'));
}

/** @param {Partial<typeof state>} changes */
function change(changes) {
  Object.assign(state, changes);
  redraw();
}

/** @param {Result} result */
function open(result) {
  input().value = '';
  input().blur();
  change({ text: '', isOpen: false });
  navigate(result.href);
}

/** The user may press Enter before the response arrives, for example after pasting an ID. */
function onEnter() {
  const text = input().value.trim();
  clearTimeout(state.timer);
  change({ text, chosen: text === state.text ? state.chosen : 0, isOpen: true, opensOnAnswer: true });
}

/** @param {KeyboardEvent} event @param {Result[]} results */
function onKey(event, results) {
  const step = { ArrowDown: 1, ArrowUp: results.length - 1 }[event.key];
  if (step !== undefined && results.length > 0) change({ chosen: (state.chosen + step) % results.length });
  else if (event.key === 'Enter') onEnter();
  else if (event.key === 'Escape') input().blur();
  else return;
  event.preventDefault();
}

export function searchBox() {
  const isShown = state.isOpen && state.text.length >= 2;
  const results = isShown ? find(state.text) : [];
  if (results && state.opensOnAnswer) {
    state.opensOnAnswer = false;
    const result = results[state.chosen];
    if (result) queueMicrotask(() => open(result));
  }
  /** @param {Event} event */
  const oninput = event => {
    state.opensOnAnswer = false;
    clearTimeout(state.timer);
    state.timer = setTimeout(() => change({ text: valueOf(event).trim(), chosen: 0, isOpen: true }), TYPING_PAUSE_MS);
  };
  /** @param {Result} result @param {number} at */
  const option = (result, at) => h('li', {
    role: 'option', id: `result-${at}`, 'aria-selected': String(at === state.chosen), onclick: () => open(result),
    updated: (/** @type {Element} */ element) => at === state.chosen && element.scrollIntoView({ block: 'nearest' }),
  }, h('span.kind', result.kind), h('span.name', result.name), h('span.muted', result.detail));
  return h('div.search', { role: 'search' },
    icon('search'),
    h('input', {
      id: 'search', role: 'combobox', autocomplete: 'off', spellcheck: 'false', placeholder: 'Search names and IDs',
      'aria-label': 'Search names and IDs', 'aria-expanded': String(isShown), 'aria-controls': 'results',
      'aria-keyshortcuts': '/',
      'aria-activedescendant': results?.[state.chosen] && `result-${state.chosen}`,
      oninput, onfocus: () => change({ isOpen: true }), onblur: () => change({ isOpen: false }),
      onkeydown: (/** @type {KeyboardEvent} */ event) => onKey(event, results ?? []),
    }),
    h('kbd.wide', { 'aria-hidden': 'true' }, '/'),
    h('ul', { id: 'results', role: 'listbox', 'aria-label': 'Results', hidden: !isShown, onmousedown: () => false },
      results?.length ? results.map(option)
        : h('li.muted', results ? 'No object that your token can read has this name or ID.' : 'Searching…')));
}

export function focusSearch() {
  input().focus();
  input().select();
}
