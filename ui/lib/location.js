// A page's state is stored in its URL. This module reads and changes the URL, and builds links.

/** The path that a proxy has put before the agent's own paths, or "". */
export const PREFIX = location.pathname.slice(0, Math.max(0, location.pathname.search(/\/ui(\/|$)/)));
const ROOT = `${PREFIX}/ui`;

/** The current path below /ui. */
export function pagePath() {
  return location.pathname.slice(ROOT.length);
}

/** @param {string} name */
export function assetUrl(name) {
  return `${ROOT}/assets/${name}`;
}

/** @param {string} name */
export function query(name) {
  return new URLSearchParams(location.search).get(name) ?? '';
}

/**
 * Empty and undefined values are left out.
 * @param {string} target @param {Query} parameters
 */
export function withQuery(target, parameters) {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters))
    for (const one of [value].flat()) if (one !== undefined && one !== '') search.append(name, String(one));
  return String(search) ? `${target}?${search}` : target;
}

/**
 * The URL of a page, in the current region.
 * @param {string} page below /ui @param {Query} parameters
 */
export function url(page, parameters = {}) {
  return withQuery(ROOT + page, { region: query('region'), ...parameters });
}

/**
 * The current URL with other parameters.
 * @param {Query} changes
 */
export function urlWith(changes) {
  return withQuery(location.pathname, { ...Object.fromEntries(new URLSearchParams(location.search)), ...changes });
}

/** @param {string} href @param {boolean} replace true if Back should skip the current page */
export function navigate(href, replace = false) {
  if (replace) history.replaceState(null, '', href);
  else history.pushState(null, '', href);
  dispatchEvent(new Event('navigated'));
}

/**
 * Changes a filter, and returns to the first page of the list.
 * @param {Query} changes
 */
export function setQuery(changes) {
  navigate(urlWith({ page: undefined, ...changes }), true);
}

/**
 * Splits Nomad's NAME@NAMESPACE.
 * @param {string} text
 */
export function splitName(text) {
  const at = text.lastIndexOf('@');
  if (at >= 0) return { id: text.slice(0, at), namespace: text.slice(at + 1) };
  return { id: text, namespace: ['', '*'].includes(query('namespace')) ? 'default' : query('namespace') };
}

/**
 * Escapes a path, but not its slashes.
 * @param {string} text
 */
export function escapePath(text) {
  return text.split('/').map(encodeURIComponent).join('/');
}

/** @param {string} id @param {string | undefined} namespace @param {string} tab @param {Query} [parameters] */
export function jobUrl(id, namespace, tab = '', parameters) {
  return url(`/jobs/${encodeURIComponent(id)}@${namespace}${tab && `/${tab}`}`, parameters);
}

/** @param {string} id @param {string} tab @param {Query} [parameters] */
export function allocUrl(id, tab = '', parameters) {
  return url(`/allocations/${id}${tab && `/${tab}`}`, parameters);
}

/** @param {string} name @param {string} namespace */
export function variableUrl(name, namespace, tab = '') {
  return url(`/variables/var/${escapePath(name)}@${namespace}${tab && `/${tab}`}`);
}

/**
 * Returns a user-supplied URL if it is safe to follow.
 * @param {string | undefined} text
 */
export function webUrl(text) {
  return text && /^https?:\/\//i.test(text) ? text : undefined;
}

/** Makes links within the UI change the page without loading the document again. */
export function interceptLinks() {
  addEventListener('popstate', () => dispatchEvent(new Event('navigated')));
  addEventListener('click', event => {
    const link = event.target instanceof Element && event.target.closest('a');
    const href = link && link.getAttribute('href');
    if (event.defaultPrevented || !link || !href) return;
    if (!href.startsWith(`${ROOT}/`) || href.startsWith(assetUrl('')) || link.target) return;
    if (event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    navigate(href);
  });
}
