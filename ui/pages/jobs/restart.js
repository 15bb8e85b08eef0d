// Plans a rolling restart of jobs or of chosen allocations, and shows its progress in the dock.
import { get, path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { counted, equals } from '../../lib/format.js';
import { isRestartable, obstacleOf, RollingRestart } from '../../lib/rolling-restart.js';
import { allocLink, badge, button, notice, statusBar } from '../../parts/basics.js';
import { toast } from '../../parts/dialog.js';
import { dockItem } from '../../parts/dock.js';
import { field } from '../../parts/forms.js';
import { askWithPlan, rowPlans } from '../../parts/planned-action.js';
import { table } from '../../parts/table.js';
import { allowedIn, fullName } from './changes.js';

/** @typedef {import('./changes.js').JobName & {AllocIDs?: string[]}} Target all running allocations, unless some are named */
/** @typedef {{name: string, skipped?: string, job?: Job, running: Alloc[], batches: Alloc[][]}} PlannedRestart */

const MOST_ROWS = 200;
/** @type {Dict<string>} */
const TONES = { waiting: 'neutral', restarting: 'busy', restarted: 'good', skipped: 'neutral', failed: 'bad',
  running: 'busy', complete: 'good', cancelled: 'neutral' };

/** @type {RollingRestart[]} */
let restarts = [];
let started = 0;

/** @param {Alloc} alloc */
const serves = alloc => alloc.Serving === 'serving';

/** @param {Target} target @param {number} size @returns {Promise<PlannedRestart>} */
async function planRestart(target, size) {
  const { ID, Namespace: namespace, AllocIDs } = target;
  /** @type {[Job, Alloc[], string]} */
  const [job, allocs, obstacle] = await Promise.all([get(path`/v1/job/${ID}`, { namespace }),
    get(path`/v1/job/${ID}/allocations`, { namespace, health: true, filter: equals('ClientStatus', 'running') }),
    obstacleOf(target)]);
  const running = allocs.filter(isRestartable);
  // Those that do not serve go first, as restarting them costs nothing.
  const chosen = running.filter(alloc => AllocIDs?.includes(alloc.ID) ?? true).sort((a, b) =>
    Number(serves(a)) - Number(serves(b)) || a.Name.localeCompare(b.Name, 'en', { numeric: true }));
  const batches = Array.from({ length: Math.ceil(chosen.length / size) }, (_, at) => chosen.slice(at * size, (at + 1) * size));
  const isBusy = restarts.some(one => one.status === 'running' &&
    one.batches.some(batch => fullName(batch.job) === fullName(job)));
  const skipped = isBusy ? 'it is already being restarted' : chosen.length === 0 ? 'no allocation is running' : obstacle;
  return { name: fullName(target), skipped, job, running, batches };
}

/** @param {PlannedRestart} planned */
function restartView({ running, batches }) {
  const groups = [...new Set(batches.flat().map(alloc => alloc.TaskGroup))];
  return [
    h('p', `${counted(batches.flat().length, 'allocation')} restarted in place, in `,
      batches.length === 1 ? '1 batch.' : `${batches.length} batches.`),
    groups.map(group => {
      const serving = (/** @type {Alloc[]} */ allocs) => allocs.filter(one => one.TaskGroup === group && serves(one)).length;
      const left = serving(running) - Math.max(...batches.map(serving));
      return left > 0 ? h('p.muted', `Group "${group}": at least ${left} of ${serving(running)} go on serving.`)
        : notice('warn', `Group "${group}" is down during the restart: no other allocation serves.`);
    }),
    h('details', h('summary', 'Show the batches'), h('ol', batches.slice(0, MOST_ROWS).map(batch =>
      h('li', { key: batch[0].ID }, batch.map(alloc => `${alloc.Name} on ${alloc.NodeName}`).join(', '))))),
  ];
}

/** @param {RollingRestart} restart */
function progressView(restart) {
  const { steps, status, reason } = restart;
  /** @param {string} wanted */
  const count = wanted => steps.filter(step => step.status === wanted).length;
  const current = steps.findIndex(step => ['restarting', 'failed', 'waiting'].includes(step.status));
  const first = Math.max(0, Math.min(current - 20, steps.length - MOST_ROWS));
  return h('div.progress',
    h('div.progress-line', badge(status, TONES[status]),
      h('span.meter.long', statusBar([['healthy', count('restarted')], ['starting', count('restarting')],
        ['failed', count('failed')]], steps.length),
      h('span', { role: 'status' }, `${count('restarted')} of ${steps.length} restarted`)),
      status === 'running' && button('Cancel restart', () => restart.cancel(), 'small')),
    reason && notice('bad', `The restart has stopped. ${reason}.`),
    table(steps.slice(first, first + MOST_ROWS).map(step => ({ ID: step.alloc.ID, ...step })), [
      ['Allocation', ({ alloc }) => [allocLink(alloc.ID), ` ${alloc.Name}`]],
      ['Node', ({ alloc }) => alloc.NodeName, 'roomy'],
      ['Status', step => badge(step.status, TONES[step.status])],
      ['Detail', step => step.detail, 'main'],
    ]));
}

/** @param {string} name @param {import('../../lib/rolling-restart.js').JobRestart[]} jobs */
function startRestart(name, jobs) {
  const restart = new RollingRestart(jobs);
  const id = `restart ${++started}`;
  restarts = [...restarts.filter(one => one.status === 'running'), restart];
  dockItem(id, {
    title: `Restart of ${name}`, kind: 'log', draw: () => progressView(restart), close: () => restart.cancel(),
    confirmClose: () => restart.status === 'running' ? 'The restart is cancelled.' : '',
  });
  restart.run().then(() => {
    if (restart.status === 'complete') toast(`${name} was restarted.`);
    if (restart.status === 'failed') toast(`The restart of ${name} has stopped. ${restart.reason}.`, 'bad');
  });
}

/** @param {string} name what the user has chosen, such as "web" or "3 jobs" @param {Target[]} targets */
export function askRestart(name, targets) {
  const isAllowed = allowedIn('alloc-lifecycle', targets);
  /** @param {Target} target @param {string} skipped @returns {PlannedRestart} */
  const skip = (target, skipped) => ({ name: fullName(target), skipped, running: [], batches: [] });
  askWithPlan({
    title: `Restart ${name}?`, submit: 'Start restart', isDestructive: true,
    about: 'Each batch must serve again before the next one begins, and a failure stops the restart. Keep this browser tab open.',
    fields: field('Allocations at a time', 'size', { type: 'number', required: true, min: 1, initial: 1 }),
    plan: async values => {
      const rows = [];
      for (const target of targets)
        rows.push(!isAllowed(target.Namespace) ? skip(target, 'your token may not do this in its namespace')
          : await planRestart(target, Number(values.text('size'))).catch(error => skip(target, error.message)));
      return rows;
    },
    basis: rows => rows.flatMap(row =>
      row.skipped ? [] : [`${row.name} ${row.job?.JobModifyIndex}`, ...row.batches.flat().map(alloc => alloc.ID)]),
    hasEffect: rows => rows.some(row => !row.skipped),
    draw: rows => rowPlans(rows, restartView),
    run: async rows => {
      const jobs = rows.flatMap(({ skipped, job, batches }) => job && !skipped ? [{ job, batches }] : []);
      if (jobs.length === 0) throw new Error('Nothing is left to restart.');
      startRestart(name, jobs);
      return 'The restart has begun.';
    },
  });
}
