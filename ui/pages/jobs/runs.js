// The result of a batch job, or the latest results of a periodic or parameterized one. These outlast the runs.
import { path, put } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { durationText } from '../../lib/duration.js';
import { toDate } from '../../lib/format.js';
import { allocUrl, jobUrl } from '../../lib/location.js';
import { can } from '../../lib/session.js';
import { peek, redraw, remember } from '../../lib/store.js';
import { ago, badge, button, card, facts, link, toneOf } from '../../parts/basics.js';
import { ask } from '../../parts/dialog.js';

/**
 * @typedef {{JobID: string, Result: string, Cause: string, AllocID: string, LaunchTime: number, EndTime: number,
 *            Count: number, Collected: boolean}} Run
 * @typedef {{Run?: Run | null, Runs?: Run[] | null, LastSuccess?: Run | null, LastFailure?: Run | null}} Runs
 */

/** @type {Dict<string>} */
const MARKS = { succeeded: '✓', failed: '✕', 'timed-out': 'T', cancelled: '–', skipped: '»' };

/** @param {Job} job @returns {Runs} */
export function runsOf(job) {
  return (job.Type.endsWith('batch') && peek(path`/v1/job/${job.ID}/runs`, { namespace: job.Namespace }).data) || {};
}

/** @param {Run} run */
function resultOf({ Result, Count }) {
  return Result.replace('-', ' ') + (Count > 1 ? ` ${Count} times` : '');
}

/** @param {Run} run */
function keyOf(run) {
  return `${run.JobID} ${run.LaunchTime}`;
}

/**
 * A job without a parent has "Run again" instead.
 * @param {Job} job the run itself or its parent @param {Run} run
 */
function retryButton({ ID, ParentID, Namespace: namespace }, { JobID, Result, Collected }) {
  const parent = JobID === ID ? ParentID : ID;
  if (!parent || !JobID || Collected || Result === 'succeeded') return false;
  return can(JobID.startsWith(`${parent}/dispatch-`) ? 'dispatch-job' : 'force-periodic-job', namespace) &&
    button('Retry run', () => ask({
      title: `Retry ${JobID}?`, submit: 'Retry', done: 'The run is being retried.',
      text: `It runs again with its payload and metadata, and otherwise as the current version of ${parent} says.`,
      run: () => put(path`/v1/job/${JobID}/retry`, { namespace }),
    }), 'small');
}

/** @param {Job} job @param {Run} run */
function runFacts(job, run) {
  const { ID, Namespace } = job;
  const seconds = Math.max(0, Math.round((run.EndTime - run.LaunchTime) / 1e9));
  const name = run.JobID.slice(ID.length + 1);
  return facts([
    ['Result', badge(resultOf(run), toneOf(run.Result))], [run.JobID ? 'Launched' : 'Due', ago(run.LaunchTime, true)],
    ['Ended after', run.JobID && (durationText(seconds * 1e9) || 'less than 1s')], ['Cause', run.Cause],
    ['Run', name && (run.Collected ? `${name} (garbage collected)` : link(name, jobUrl(run.JobID, Namespace)))],
    ['Output', run.AllocID && !run.Collected && can('read-logs', Namespace) && link('Logs', allocUrl(run.AllocID, 'logs'))],
    ['Action', retryButton(job, run)],
  ]);
}

/** @param {Job} job */
export function runsCard(job) {
  const { Run, Runs, LastSuccess, LastFailure } = runsOf(job);
  if (!Runs?.length) return Run && card('', runFacts(job, Run));
  const choice = remember('run', () => ({ key: '' }));
  const shown = [...Runs, LastSuccess, LastFailure].find(run => run && keyOf(run) === choice.key) ?? Runs[0];
  const choose = (/** @type {Run} */ run) => () => {
    choice.key = keyOf(run);
    redraw();
  };
  /** @param {string} what @param {Run | null | undefined} run */
  const last = (what, run) => !run ? h('span.muted', `No ${what}`)
    : h('button.button.small', { onclick: choose(run) }, h('span', `Last ${what} `, ago(run.EndTime)));
  return card('Latest results', [
    h('div.run-strip', Runs.map(run => {
      const title = `${resultOf(run)}, ${toDate(run.LaunchTime).toLocaleString([], { hourCycle: 'h23' })}`;
      return h('button', { key: keyOf(run), class: toneOf(run.Result), title, 'aria-label': title,
        'aria-pressed': String(run === shown), onclick: choose(run) }, MARKS[run.Result]);
    }).reverse(), h('span.muted', 'newest')),
    runFacts(job, shown),
  ], [last('success', LastSuccess), last('failure', LastFailure)]);
}
