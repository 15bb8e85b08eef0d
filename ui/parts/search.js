// The global search box, which matches any part of a name, an address or a client's metadata, or the start of an ID.
import { h, valueOf } from '../lib/dom.js';
import { contains, shortId } from '../lib/format.js';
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
 * Servers and the addresses and metadata of clients, which the API's search does not know.
 * @param {string} text
 */
function findMachines(text) {
  const filter = `${contains('Address', text)} or (any Meta as name, value { ${contains('value', text)} })`;
  const clients = peek('/v1/nodes/topology', { filter, meta: true, per_page: MOST_OF_A_KIND }, { once: true });
  const servers = peek('/v1/agent/members', {}, { once: true });
  const has = (/** @type {string} */ value) => value.toLowerCase().includes(text.toLowerCase());
  /** @type {Result[]} */
  const results = [
    ...(servers.data?.Members ?? []).filter((/** @type {Member} */ one) => has(one.Name) || has(one.Addr))
      .slice(0, MOST_OF_A_KIND).map((/** @type {Member} */ one) =>
        ({ kind: 'Server', name: one.Name, detail: one.Addr, href: url(`/servers/${encodeURIComponent(one.Name)}`) })),
    ...(clients.data ?? []).map((/** @type {ClientNode & {Address: string}} */ one) => ({
      kind: 'Client', name: one.Name, href: url(`/clients/${one.ID}`),
      detail: has(one.Address) ? one.Address : Object.entries(one.Meta ?? {}).find(([, value]) => has(value))?.join(' = '),
    })),
  ];
  return { results, isLoading: clients.isLoading || servers.isLoading };
}

/**
 * Returns undefined while a response is pending, and an error if the search failed.
 * @param {string} text @returns {Result[] | Error | undefined}
 */
function find(text) {
  /** @param {string} target @param {object} body @param {string} namespace */
  const search = (target, body, namespace = '*') =>
    peek(target, { namespace }, { method: 'PUT', body: { ...body, Context: 'all' }, once: true });
  const [, name, namespace] = /^(.{2,})@([\w-]+)$/.exec(text) ?? [];
  const names = search('/v1/search/fuzzy', { Text: text });
  const qualified = name ? search('/v1/search/fuzzy', { Text: name }, namespace) : undefined;
  const ids = /^[0-9a-f-]+$/i.test(text) ? search('/v1/search', { Prefix: text.toLowerCase() }) : undefined;
  const machines = findMachines(text);
  if ([names, qualified, ids, machines].some(one => one?.isLoading)) return undefined;
  if (names.error && (names.error.status === 0 || names.error.status >= 500)) return names.error;
  /** @param {any} answer @param {string} context @returns {any[]} */
  const matches = (answer, context) => (answer?.Matches[context] ?? []).slice(0, MOST_OF_A_KIND);
  /** @param {any} answer */
  const named = answer => Object.entries(BY_NAME).flatMap(([context, [kind, place]]) => matches(answer, context).map(match => {
    const [href, detail] = place(match.Scope ?? [], match.ID);
    return { kind, name: match.ID, detail, href };
  }));
  const byName = [...named(names.data), ...named(qualified?.data).filter(one => one.kind !== 'Client')];
  const others = machines.results.filter(one => !byName.some(known => known.href === one.href));
  const byId = Object.entries(BY_ID).flatMap(([context, [kind, page]]) =>
    matches(ids?.data, context).map(id => ({ kind, name: id, href: url(`${page}/${id}`) })));
  return text.length < 6 ? [...byName, ...byId, ...others] : [...byId, ...byName, ...others];
}

/** @param {Result[] | Error | undefined} found */
function emptyMessage(found) {
  if (found instanceof Error) return `The search failed. ${found.message}`;
  return found ? 'Nothing that your token can read has this name, ID, address or metadata.' : 'Searching…';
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
  const found = isShown ? find(state.text) : [];
  const results = Array.isArray(found) ? found : [];
  if (found && state.opensOnAnswer) {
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
      'aria-label': 'Search names and IDs', 'aria-expanded': String(results.length > 0), 'aria-controls': 'results',
      'aria-keyshortcuts': '/',
      'aria-activedescendant': results[state.chosen] && `result-${state.chosen}`,
      oninput, onfocus: () => change({ isOpen: true }), onblur: () => change({ isOpen: false }),
      onkeydown: (/** @type {KeyboardEvent} */ event) => onKey(event, results),
    }),
    h('kbd.wide', { 'aria-hidden': 'true' }, '/'),
    h('div.found', { hidden: !isShown, onmousedown: () => false },
      h('ul', { id: 'results', role: 'listbox', 'aria-label': 'Results', hidden: results.length === 0 }, results.map(option)),
      results.length === 0 && h('p.muted', { role: 'status' }, emptyMessage(found))));
}

export function focusSearch() {
  input().focus();
  input().select();
}
