// Restarts jobs by asking the servers to deploy them again, unchanged, under their `update` rules.
import { get, path, put } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { counted, equals } from '../../lib/format.js';
import { isRestartable, obstacleOf } from '../../lib/rolling-restart.js';
import { can } from '../../lib/session.js';
import { button, notice } from '../../parts/basics.js';
import { askWithPlan, rowPlans, runEach } from '../../parts/planned-action.js';
import { fullName } from './changes.js';
import { askRestart } from './restart.js';

/** @typedef {{ID: string, Namespace: string, Type: string}} Target */
/** @typedef {{name: string, target: Target, skipped?: string, job?: Job, running: Alloc[]}} PlannedRedeploy */

/** @param {Target} job */
export function mayRedeploy({ Type, Namespace }) {
  return ['service', 'system'].includes(Type) && can('register-job', Namespace);
}

/** @param {Target} target @returns {Promise<PlannedRedeploy>} */
async function planRedeploy(target) {
  const { ID, Namespace: namespace } = target;
  /** @type {[Job, Alloc[], string]} */
  const [job, allocs, obstacle] = await Promise.all([get(path`/v1/job/${ID}`, { namespace }),
    get(path`/v1/job/${ID}/allocations`, { namespace, health: true, filter: equals('ClientStatus', 'running') }),
    obstacleOf(target)]);
  const running = allocs.filter(isRestartable);
  return { name: fullName(target), target, job, running, skipped: running.length === 0 ? 'no allocation is running' : obstacle };
}

/** @param {PlannedRedeploy} planned */
function redeployView({ job, running }) {
  return job?.TaskGroups.map(({ Name, Update: update }) => {
    const allocs = running.filter(alloc => alloc.TaskGroup === Name);
    const size = Math.min(allocs.length, update?.MaxParallel || Infinity);
    const hasExtraCanaries = job.Type === 'service' && Boolean(update?.Canary);
    return allocs.length > 0 && [
      h('p', `Group "${Name}": ${counted(allocs.length, 'allocation')} replaced, ${size} at a time.`,
        Boolean(update?.Canary) && ` Canaries come first, and ${update?.AutoPromote ? 'are promoted automatically'
          : 'wait until you promote them'}.`),
      !hasExtraCanaries && allocs.filter(alloc => alloc.Serving === 'serving').length <= size &&
        notice('warn', `Group "${Name}" may be down during the restart`,
          update?.StartBeforeStop ? ', if the old and the new allocation cannot run together.' : ': no other allocation serves.'),
    ];
  });
}

/** @param {PlannedRedeploy} planned */
async function redeploy({ target, skipped }) {
  if (skipped) throw new Error(`Nothing was restarted: ${skipped}.`);
  const { Warnings } = await put(path`/v1/job/${target.ID}/redeploy`, { namespace: target.Namespace });
  return Warnings || 'The restart has begun.';
}

/**
 * Restarts in place if one of the jobs cannot be deployed, or not with this token.
 * @param {string} name what the user has chosen, such as "web" or "3 jobs" @param {Target[]} targets
 */
export function askRestartJobs(name, targets) {
  if (!targets.every(mayRedeploy)) return askRestart(name, targets);
  return askWithPlan({
    title: `Restart ${name}?`, submit: 'Redeploy', isDestructive: true,
    about: 'The servers replace every allocation, as in an update, so you can close this browser tab. ' +
      'The new allocations may be on other nodes, and start with empty directories unless their disks are sticky.',
    fields: targets.some(one => can('alloc-lifecycle', one.Namespace)) &&
      h('div', button('Restart in place instead', () => askRestart(name, targets), 'small')),
    plan: async () => {
      /** @type {PlannedRedeploy[]} */
      const rows = [];
      for (const target of targets)
        rows.push(await planRedeploy(target).catch(error =>
          ({ name: fullName(target), target, skipped: error.message, running: [] })));
      return rows;
    },
    basis: rows => rows.flatMap(row => row.skipped ? [] : `${row.name} ${row.job?.JobModifyIndex}`),
    hasEffect: rows => rows.some(row => !row.skipped),
    draw: rows => rowPlans(rows, redeployView),
    run: rows => rows.length === 1 ? redeploy(rows[0]) : runEach(rows, redeploy),
  });
}
