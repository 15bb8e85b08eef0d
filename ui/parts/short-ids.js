// Lets the address of a page have the beginning of an ID, as pages and commands print it, in place of the whole ID.
import { h } from '../lib/dom.js';
import { navigate, pagePath, url } from '../lib/location.js';
import { need, peek } from '../lib/store.js';
import { badge, card, pageHeader } from './basics.js';
import { emptyState, loading } from './states.js';
import { table } from './table.js';

const ID_LENGTH = 36;
const MOST_MATCHES = 50;

/**
 * The current page's URL with another ID, which is the second segment of the path.
 * @param {string} id
 */
function urlWithId(id) {
  return url(pagePath().replace(/^(\/[^/]+\/)[^/]+/, `$1${id}`), Object.fromEntries(new URLSearchParams(location.search)));
}

/**
 * Redirects if one object has the prefix, and lists the objects if several have it.
 * @param {string} noun @param {string} target the API's list of such objects @param {Page} page @returns {Page}
 */
export function withShortIds(noun, target, page) {
  return params => {
    if (params.id.length === ID_LENGTH) return page(params);
    const parameters = { prefix: params.id, namespace: '*', per_page: MOST_MATCHES };
    /** @type {Dict<string>[]} */
    const matches = need(target, parameters) ?? [];
    if (matches.length === 1) {
      const [from, to] = [location.href, urlWithId(matches[0].ID)];
      queueMicrotask(() => location.href === from && navigate(to, true));
      return loading();
    }
    if (matches.length === 0) return [pageHeader({ title: `No such ${noun}` }),
      emptyState('Not found', `No ${noun} that you may see has an ID that begins with "${params.id}".`)];
    const isCut = peek(target, parameters).nextToken;
    return [
      pageHeader({ title: `Several ${noun}s match`,
        about: `Their IDs begin with "${params.id}".${isCut ? ` These are the first ${MOST_MATCHES}.` : ''}` }),
      card('', table(matches, [
        ['ID', row => h('a.id', { href: urlWithId(row.ID) }, row.ID.slice(0, Math.max(13, params.id.length + 4)))],
        ['Name', row => [row.Name ?? row.JobID, row.Namespace && h('span.muted', ` @${row.Namespace}`)], 'main'],
        ['Status', row => badge(row.ClientStatus ?? row.Status)],
      ])),
    ];
  };
}
