// Actions on the selected rows of a list of allocations.
import { path, put } from '../../lib/api.js';
import { counted, shortId } from '../../lib/format.js';
import { can } from '../../lib/session.js';
import { planView } from '../../parts/plan.js';
import { askWithPlan, rowPlans, runEach } from '../../parts/planned-action.js';
import { aboutJob, allowedIn, basisOf, basisOfAll, fullName, planChange, planChanges } from '../jobs/changes.js';
import { askRestart } from '../jobs/restart.js';

/** @param {Alloc} alloc */
const jobOf = alloc => ({ ID: alloc.JobID, Namespace: alloc.Namespace });

/** @param {Alloc} alloc */
const hasEnded = alloc => alloc.DesiredStatus !== 'run' || ['complete', 'failed', 'lost'].includes(alloc.ClientStatus);

/** @param {Alloc} alloc */
const isBatch = alloc => (alloc.Job?.Type ?? alloc.JobType) === 'batch';
const BATCH_NOTE = ' Batch work runs again later, if its "reschedule" block allows that.';

/** @param {Alloc[]} allocs */
function byJob(allocs) {
  /** @type {Map<string, {ID: string, Namespace: string, AllocIDs: string[]}>} */
  const jobs = new Map();
  for (const alloc of allocs) {
    const name = fullName(jobOf(alloc));
    if (!jobs.has(name)) jobs.set(name, { ...jobOf(alloc), AllocIDs: [] });
    jobs.get(name)?.AllocIDs.push(alloc.ID);
  }
  return [...jobs.values()];
}

/** @param {Alloc} alloc */
async function stop(alloc) {
  await put(path`/v1/allocation/${alloc.ID}/stop`, { reschedule: isBatch(alloc) || undefined });
  return 'The allocation is stopping.';
}

/** @param {Alloc} alloc */
export function askStopAlloc(alloc) {
  askWithPlan({
    title: `Stop ${alloc.Name}?`, submit: 'Stop allocation', isDestructive: true,
    about: [aboutJob(jobOf(alloc)), isBatch(alloc) && BATCH_NOTE],
    plan: () => planChange(jobOf(alloc), { Action: 'stop-allocations', AllocIDs: [alloc.ID] }),
    basis: basisOf, draw: planView, run: () => stop(alloc),
  });
}

/**
 * The allocations are stopped at once, without the pacing of a restart or a drain.
 * @param {Alloc[]} allocs
 */
function askStopAllocs(allocs) {
  const isAllowed = allowedIn('alloc-lifecycle', allocs);
  const live = allocs.filter(alloc => !hasEnded(alloc));
  const ended = allocs.length - live.length;
  askWithPlan({
    title: `Stop ${counted(allocs.length, 'allocation')}?`, submit: 'Stop allocations', isDestructive: true,
    about: ['They are all stopped at once.', live.some(isBatch) && BATCH_NOTE,
      ended > 0 && ` ${counted(ended, 'allocation')} had already ended.`],
    plan: () => planChanges(byJob(live).map(job => ({ ...job, Action: 'stop-allocations' })), isAllowed),
    basis: basisOfAll,
    hasEffect: rows => rows.some(row => !row.skipped),
    draw: rows => rowPlans(rows, row => planView(row.plan)),
    run: rows => runEach(allocs.map(alloc => ({
      alloc, name: `${alloc.Name} (${shortId(alloc.ID)})`,
      skipped: hasEnded(alloc) ? 'it had already ended' : rows.find(row => row.name === fullName(jobOf(alloc)))?.skipped,
    })), ({ alloc }) => stop(alloc)),
  });
}

/** @returns {[string, (rows: Alloc[]) => void, string][]} */
export function allocActions() {
  if (!can('alloc-lifecycle')) return [];
  return [['Restart', rows => askRestart(counted(rows.length, 'allocation'), byJob(rows)), ''],
    ['Stop', askStopAllocs, 'danger']];
}
