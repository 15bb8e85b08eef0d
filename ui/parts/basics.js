// Basic components that all pages use.
import { h } from '../lib/dom.js';
import { relative, shortId, toDate } from '../lib/format.js';
import { allocUrl, jobUrl, url, webUrl } from '../lib/location.js';
import { showsExactTimes } from '../lib/preferences.js';
import { canOn } from '../lib/session.js';
import { icon } from './icons.js';

/** @type {Dict<string[]>} */
const TONES = {
  good: ['healthy', 'running', 'ready', 'successful', 'success', 'alive', 'stable', 'schedulable', 'succeeded'],
  bad: ['failing', 'failed', 'failure', 'down', 'lost', 'unhealthy', 'unavailable', 'expired', 'error', 'timed-out'],
  warn: ['degraded', 'blocked', 'paused', 'draining', 'ineligible', 'disconnected', 'unknown', 'unplaced', 'held', 'skipped'],
  busy: ['deploying', 'starting', 'pending', 'initializing', 'canary', 'leader', 'current'],
};

/** @param {string} status */
export function toneOf(status) {
  return Object.keys(TONES).find(tone => TONES[tone].includes(status)) ?? 'neutral';
}

/** @param {string} status @param {string} [tone] */
export function badge(status, tone = toneOf(status)) {
  return h(`span.badge.${tone}`, status);
}

/** @param {string[] | null | undefined} names */
export function tags(names) {
  return h('span.tags', (names ?? []).map(name => h('span.tag', name)));
}

/** @param {Child} label @param {() => unknown} onclick @param {string} style "primary", "danger" or "small" */
export function button(label, onclick, style = '') {
  return h('button.button', { type: 'button', class: style, onclick }, label);
}

/** @param {Child} label @param {string} href @param {string} style */
export function linkButton(label, href, style = '') {
  return h('a.button', { href, class: style }, label);
}

/** @param {Child} label @param {string} href */
export function link(label, href) {
  return h('a', { href }, label);
}

/**
 * Renders plain text if the URL is not HTTP or HTTPS.
 * @param {Child} label @param {string} address
 */
export function externalLink(label, address) {
  const href = webUrl(address);
  return href ? h('a.external', { href, target: '_blank', rel: 'noopener noreferrer' }, label, icon('external'))
    : h('span', label);
}

/** @param {string} id @param {string | undefined} namespace */
export function jobLink(id, namespace) {
  return h('span', h('a.name', { href: jobUrl(id, namespace) }, id), namespace !== 'default' &&
    h('span.muted', ` @${namespace}`));
}

/** @param {string} id */
export function allocLink(id) {
  return h('a.id', { href: allocUrl(id) }, shortId(id));
}

/** @param {string} id */
export function evalLink(id) {
  return h('a.id', { href: url(`/evaluations/${id}`) }, shortId(id));
}

/** @param {string} id @param {string} [name] */
export function nodeLink(id, name) {
  return canOn('Node', 'read') ? link(name ?? shortId(id), url(`/clients/${id}`)) : h('span', name ?? shortId(id));
}

const CLOCK = new Intl.DateTimeFormat([], { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' });
const DAY = new Intl.DateTimeFormat([], { year: 'numeric', month: 'short', day: 'numeric' });

/**
 * The day is left out if it is today.
 * @param {Date} date
 */
function exactTime(date) {
  return date.toDateString() === new Date().toDateString() ? CLOCK.format(date) : `${DAY.format(date)} ${CLOCK.format(date)}`;
}

/** @param {number | string | null | undefined} time @param {boolean} showsBoth the exact and the relative time */
export function ago(time, showsBoth = false) {
  const date = time && toDate(time);
  if (!date || date.getTime() <= 0) return '';
  const [exact, near] = [exactTime(date), relative(date)];
  return h('time', { datetime: date.toISOString(), title: showsExactTimes() ? near : exact },
    showsBoth ? `${exact} · ${near}` : showsExactTimes() ? exact : near);
}

/** @param {{title: string, parents?: [string, string][], status?: Child, about?: Child, actions?: Child}} page */
export function pageHeader({ title, parents = [], status, about, actions }) {
  document.title = `${title} · Nomad`;
  return h('header.page-header',
    h('div',
      parents.length > 0 && h('nav.crumbs', { 'aria-label': 'Breadcrumbs' }, parents.map(([name, href]) => link(name, href))),
      h('div.title', h('h1', title), status),
      about && h('p.muted', about)),
    h('div.actions', actions));
}

/** @param {Child} title @param {Child} content @param {Child} [actions] */
export function card(title, content, actions) {
  return h('section.card', title && h('header', h('h2', title), h('div.actions', actions)), content);
}

/**
 * Rows without a value are left out.
 * @param {[string, Child][]} rows
 */
export function facts(rows) {
  const shown = rows.filter(([, value]) => value || value === 0);
  return h('dl.facts', shown.map(([name, value]) => h('div', h('dt', name), h('dd', value))));
}

/** @param {([string, string, boolean] | false)[]} entries label, URL, and whether it is the current one */
export function tabs(entries) {
  return h('nav.tabs', { 'aria-label': 'Sections' },
    entries.map(entry => entry && h('a', { href: entry[1], 'aria-current': entry[2] && 'page' }, entry[0])));
}

/** @param {string} tone @param {Child[]} content */
export function notice(tone, ...content) {
  return h(`div.notice.${tone}`, { role: tone === 'bad' ? 'alert' : 'status' }, content);
}

/**
 * Preformatted text that can be scrolled with the keyboard.
 * @param {Child} text
 */
export function code(text) {
  return h('pre.code', { tabindex: 0 }, text);
}

/**
 * A stacked bar chart.
 * @param {[string, number, string?][]} parts a status, its count, and a tone other than its usual one @param {number} total
 */
export function statusBar(parts, total = 0) {
  const shown = parts.filter(([, count]) => count > 0);
  const whole = Math.max(total, shown.reduce((sum, [, count]) => sum + count, 0));
  const label = shown.map(([status, count]) => `${count} ${status}`).join(', ') || 'none';
  return h('span.bar', { role: 'img', 'aria-label': label, title: label },
    shown.map(([status, count, tone = toneOf(status)]) => h(`span.${tone}`, { style: { width: `${100 * count / whole}%` } })));
}

/** @param {{time: number | string, tone: string, title: Child, text: Child}[]} events newest first */
export function timeline(events) {
  return h('ol.timeline', events.map(event =>
    h(`li.${event.tone}`, h('div', h('strong', event.title), ago(event.time, true)), h('p', event.text))));
}
