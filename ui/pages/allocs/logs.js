// Renders the log viewer, which follows, searches and downloads the logs of one or more allocations.
import { path, request, saveFile, WITHOUT_TIMEOUT } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { colorOf, counted, shortId } from '../../lib/format.js';
import { query } from '../../lib/location.js';
import { LogTail } from '../../lib/log-tail.js';
import { redraw, remember, whileShown } from '../../lib/store.js';
import { button, card, notice } from '../../parts/basics.js';
import { act } from '../../parts/dialog.js';
import { emptyState } from '../../parts/states.js';
import { filters, searchFilter, selectFilter } from '../../parts/table.js';

/** @typedef {import('../../lib/log-tail.js').LogSource} LogSource */

const MOST_TASKS = 12;
const MOST_DRAWN_LINES = 1000;
const LONGEST_DRAWN_LINE = 10000;
const USUAL_HISTORY = 64 << 10;
const LONGEST_HISTORY = 8 << 20;

/**
 * A log view that stays scrolled to the bottom until the user scrolls up.
 * @param {Child} lines
 */
export function logBox(lines) {
  const view = remember('log box', () => ({ isAtEnd: true }));
  /** @param {Event} event */
  const onscroll = event => {
    const box = /** @type {Element} */ (event.target);
    view.isAtEnd = box.scrollHeight - box.scrollTop - box.clientHeight < 40;
  };
  const updated = (/** @type {Element} */ box) => view.isAtEnd && queueMicrotask(() => box.scrollTo(0, box.scrollHeight));
  return h('div.log', { role: 'log', 'aria-live': 'off', 'aria-label': 'Log lines', tabindex: 0, onscroll, updated }, lines);
}

/** @param {string} text @param {RegExp | undefined} pattern with one group */
function marked(text, pattern) {
  return pattern ? text.split(pattern).map((part, at) => at % 2 ? h('mark', part) : part) : text;
}

/**
 * Downloads the complete logs from the clients, including lines that are not loaded.
 * @param {LogSource[]} sources @param {string} name
 */
async function download(sources, name) {
  const parts = [];
  for (const { alloc, task, type, label } of sources) {
    const answer = await request(path`/v1/client/fs/logs/${alloc}`, { task, type, origin: 'start', offset: 0, plain: true },
      WITHOUT_TIMEOUT);
    if (sources.length > 1) parts.push(`==> ${label} ${type} <==\n`);
    parts.push(await answer.blob());
  }
  saveFile(`${name}.log`, parts);
}

/** @param {LogTail} tail @param {boolean} hasLabels */
function lineView(tail, hasLabels) {
  const search = query('search');
  const pattern = search ? new RegExp(`(${search.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')})`, 'i') : undefined;
  const found = pattern ? tail.lines.filter(line => pattern.test(line.text)) : tail.lines;
  const drawn = found.slice(-MOST_DRAWN_LINES).map(({ source, text }) => h('div', { class: source.type },
    hasLabels && h('span.source', { style: { color: colorOf(source.label) } }, source.label),
    h('span', marked(text.slice(0, LONGEST_DRAWN_LINE), pattern))));
  const nothing = !tail.hasLoaded ? 'Loading…' : search ? 'No loaded line matches. Load more of the log, or download it.'
    : 'No output yet.';
  return [
    logBox(drawn.length > 0 ? drawn : h('p', nothing)),
    h('p.muted.footnote',
      search ? `${found.length.toLocaleString('en')} of ${counted(tail.lines.length, 'loaded line')} match`
        : counted(found.length, 'line'),
      found.length > drawn.length && `; the last ${MOST_DRAWN_LINES.toLocaleString('en')} are shown`,
      tail.isPaused ? ' · paused' : ' · following', ' · lines of stderr have a red edge'),
  ];
}

/** @param {Alloc[]} allocs @param {string} chosenTask empty for all */
export function logViewer(allocs, chosenTask = query('task')) {
  const all = allocs.flatMap(alloc => Object.keys(alloc.TaskStates ?? {}).map(task => ({ alloc: alloc.ID, task })));
  if (all.length === 0) return card('', emptyState('No logs yet', 'Logs appear when a task has started.'));
  const names = [...new Set(all.map(one => one.task))];
  const chosen = all.filter(({ alloc, task }) => [task, ''].includes(chosenTask) && alloc.startsWith(query('alloc')));
  const types = ['stdout', 'stderr'].filter(type => [type, ''].includes(query('type')));
  const sources = chosen.slice(0, MOST_TASKS).flatMap(({ alloc, task }) => types.map(type =>
    ({ alloc, task, type, label: allocs.length === 1 ? task : names.length === 1 ? shortId(alloc)
      : `${shortId(alloc)} ${task}` })));
  const history = Math.min(Number(query('history')) || USUAL_HISTORY, LONGEST_HISTORY);
  const tail = whileShown(`logs ${location.pathname} ${[chosenTask, query('alloc'), types, history]}`,
    () => new LogTail(history));
  tail.follow(sources);
  const togglePause = () => {
    tail.isPaused = !tail.isPaused;
    redraw();
  };
  /** @type {[string, string][]} */
  const instances = allocs.map(alloc =>
    [shortId(alloc.ID), `${alloc.Name} (${shortId(alloc.ID)}${alloc.DeploymentStatus?.Canary ? ', canary' : ''})`]);
  return [
    filters(searchFilter('Search the log'),
      allocs.length > 1 && selectFilter('Allocation', 'alloc', [['', 'All allocations'], ...instances]),
      names.length > 1 && selectFilter('Task', 'task', [['', 'All tasks'], ...names]),
      selectFilter('Output', 'type', [['', 'stdout and stderr'], 'stdout', 'stderr']),
      selectFilter('History', 'history',
        [['', 'Last 64 KiB'], [String(1 << 20), 'Last 1 MiB'], [String(LONGEST_HISTORY), 'Last 8 MiB']]),
      button(tail.isPaused ? 'Follow' : 'Pause', togglePause),
      button('Download', () => act(() => download(sources, allocs.length === 1 ? shortId(allocs[0].ID) : allocs[0].JobID)))),
    chosen.length > MOST_TASKS &&
      notice('warn', `Only ${MOST_TASKS} of ${chosen.length} tasks are merged. Choose an allocation to see another.`),
    tail.errors().length > 0 && notice('warn', `Some logs cannot be read now. ${tail.errors().join('; ')}`),
    h('div', lineView(tail, chosen.length > 1)),
  ];
}
