// Renders the lines of a log view, and the status below them.
import { h } from '../../lib/dom.js';
import { colorOf, counted } from '../../lib/format.js';
import { styledOf } from '../../lib/logs/format.js';
import { redraw } from '../../lib/store.js';
import { button } from '../basics.js';
import { styledText } from '../styled-text.js';
import { firstIndex } from './scroller.js';

/**
 * @typedef {import('./view.js').LogView} LogView
 * @typedef {import('../../lib/logs/reader.js').Line} Line
 */

/** Longer lines are shortened until the user asks for the rest. */
const SHORT_LENGTH = 2000;

/** @type {WeakSet<Line>} */
const expanded = new WeakSet();

/** @param {LogView} view @param {Line} line @param {boolean} hasLabel @param {(line: Line) => void} showContext */
function row(view, line, hasLabel, showContext) {
  const styled = styledOf(line, view.options.isRaw);
  const isCurrent = line === view.current;
  const length = isCurrent || expanded.has(line) ? styled.text.length : Math.min(styled.text.length, SHORT_LENGTH);
  const { label, isStderr } = line.source;
  const expand = () => {
    expanded.add(line);
    redraw();
  };
  return h('div', { key: line.key, 'data-order': line.order, class: isStderr && 'stderr', 'aria-current': isCurrent && 'true' },
    view.isFiltered() && h('button.log-context', { type: 'button', 'aria-label': 'Show in context', title: 'Show in context',
      onclick: () => showContext(line) }, '↕'),
    hasLabel && h('span.source', { style: { color: colorOf(label) } }, label),
    h('span.log-text', styledText(styled, view.search?.rangesIn(line), length),
      length < styled.text.length && h('button.log-more', { type: 'button', onclick: expand },
        `Show ${counted(styled.text.length - length, 'more character')}`),
      line.isCut && h('span.log-more', 'continues below')));
}

/** @param {LogView} view @param {string} whenEmpty */
function heading(view, whenEmpty) {
  if (view.window.pages.length === 0) return 'Loading…';
  if (view.isWaitingForConsent())
    return ['Older lines have not been searched. ', h('button.log-more', { type: 'button', onclick: () => view.searchOn() },
      'Search further')];
  if (view.window.hasOlder()) return view.isFiltered() ? 'Searching older lines…' : 'Loading older lines…';
  const hasErrors = view.window.errors().length > 0;
  if (hasErrors && view.window.lines.length === 0) return 'The log cannot be read.';
  if (!view.window.isAtStart())
    return hasErrors ? 'Older lines cannot be read now.' : 'Older lines of replaced allocations are not shown.';
  if (view.shown().rows.length > 0) return 'The log begins here.';
  return view.isFiltered() ? 'No line matches.' : whenEmpty;
}

/** @param {LogView} view */
function newLinesButton(view) {
  if (view.scroller.isFollowing) return false;
  if (view.window.hasNewer()) return button('Newest lines ↓', () => view.toEnd(), 'small primary log-new');
  const { rows } = view.shown();
  const count = rows.length - firstIndex(rows.length, at => rows[at].order >= view.seen);
  return count > 0 && button(`${counted(count, 'new line')} ↓`, () => view.toEnd(), 'small primary log-new');
}

/** @param {LogView} view */
function counts(view) {
  const { window: logs, search, current } = view;
  const { rows, matches } = view.shown();
  const isWhole = logs.isAtStart() && logs.isAtEnd();
  if (!view.isFiltered() && (!search || search.error)) return counted(rows.length, isWhole ? 'line' : 'loaded line');
  const count = (search && !search.error ? matches : rows).length.toLocaleString('en');
  const position = current && matches.includes(current) ? ` · at match ${matches.indexOf(current) + 1}` : '';
  return `${count} of ${counted(logs.lineCount(), isWhole ? 'line' : 'loaded line')} match${position}`;
}

/**
 * @param {LogView} view
 * @param {{wraps: boolean, hasLabels: boolean, whenEmpty: string, showContext: (line: Line) => void}} how
 */
export function logLines(view, { wraps, hasLabels, whenEmpty, showContext }) {
  const { scroller, window: logs } = view;
  /** @param {KeyboardEvent} event */
  const onkeydown = event => {
    if (event.shiftKey || (event.key !== 'Home' && event.key !== 'End')) return;
    event.preventDefault();
    if (event.key === 'Home') view.toStart();
    else view.toEnd();
  };
  const box = scroller.draw(view.shown().rows, {
    heading: heading(view, whenEmpty),
    layout: String([wraps, hasLabels, view.options.isRaw, view.isFiltered()]),
    row: line => row(view, line, hasLabels, showContext),
    props: { role: 'log', 'aria-live': 'off', 'aria-label': 'Log lines', tabindex: 0, class: wraps && 'wraps', onkeydown },
  });
  view.noteSeenLines();
  return [
    h('div.log-frame', box, newLinesButton(view)),
    h('p.log-status',
      h('span', counts(view), scroller.isFollowing ? ' · following' : ' · paused'),
      h('span', { role: 'status' }, view.seeking ? ['Searching… ', h('button.log-more', { type: 'button',
        onclick: () => view.seek(0) }, 'Stop searching')] : view.message),
      [...logs.logs.values()].some(log => log.source.isStderr) && h('span.roomy.log-legend', 'stderr has this bar'),
      logs.logs.size > 1 && h('span.wide', 'The order of lines without times is approximate.')),
  ];
}
