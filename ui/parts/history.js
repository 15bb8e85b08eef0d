// Shows who changed a job or a node, from the servers' history of changes.
import { h } from '../lib/dom.js';
import { shortId } from '../lib/format.js';
import { peek } from '../lib/store.js';
import { card, timeline, toneOf } from './basics.js';

/**
 * @param {Query} subject a job with its namespace, or a node
 * @returns {(Activity & {Index: number, Kind: string, Version?: number})[]} newest first
 */
export function historyOf(subject) {
  return peek('/v1/history', { ...subject, limit: 100 }).data?.Entries ?? [];
}

/**
 * What the cluster did by itself has no author.
 * @param {Activity | undefined} entry
 */
export function byAuthor(entry) {
  if (!entry?.Author) return false;
  const { Name, AccessorID } = entry.Author;
  return h('span.muted', { title: AccessorID && `Accessor ID ${AccessorID}` }, ` by ${Name || `token ${shortId(AccessorID)}`}`);
}

/** @param {Activity[]} entries */
export function historyCard(entries) {
  return entries.length > 0 && card('History', h('div.scroll', { tabindex: 0 }, timeline(entries.map(entry =>
    ({ time: entry.Time, tone: toneOf(entry.Level), title: entry.Text, text: byAuthor(entry) })))));
}
