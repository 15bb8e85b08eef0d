// Renders a job's plan: what cannot be placed, what happens to its allocations and to other jobs, and the difference.
import { h } from '../lib/dom.js';
import { counted, shortId } from '../lib/format.js';
import { badge, notice } from './basics.js';
import { jobDiff, placementFailures } from './diff.js';
import { messageList } from './messages.js';
import { table } from './table.js';

/**
 * The verb and the tone of each kind of update.
 * @type {Dict<[string, string]>}
 */
const UPDATES = {
  Place: ['created', 'good'], Canary: ['created for the canary test', 'good'], DestructiveUpdate: ['replaced', 'warn'],
  InPlaceUpdate: ['updated in place', 'busy'], Migrate: ['moved', 'warn'], Stop: ['stopped', 'bad'],
  Ignore: ['unchanged', 'neutral'],
};

/**
 * One line for each group, such as "web: 2 allocations replaced, 1 allocation stopped".
 * @param {Plan} plan
 */
export function planUpdates(plan) {
  const groups = Object.entries(plan.Annotations?.DesiredTGUpdates ?? {}).flatMap(([group, counts]) => {
    const parts = Object.entries(UPDATES).filter(([name]) => counts[name] > 0).map(([name, [verb, tone]]) =>
      h(`span.dot.${tone}`, `${counted(counts[name], 'allocation')} ${verb} `));
    return parts.length > 0 ? [h('li', { key: group }, h('strong', `${group}: `), parts)] : [];
  });
  return groups.length > 0 ? h('ul.effects', groups) : h('p.muted', 'No allocation changes.');
}

/**
 * @param {{JobID: string, Namespace: string}[] | null | undefined} victims
 * @param {number} [total] including those that the token may not see
 */
export function evictions(victims, total = victims?.length ?? 0) {
  const jobs = [...new Set(victims?.map(one => `${one.JobID}@${one.Namespace}`))];
  return total > 0 && notice('warn', h('strong', `${counted(total, 'allocation')} of other jobs evicted to make room`),
    jobs.length > 0 && `: ${jobs.join(', ')}`);
}

/**
 * The reasons to think twice: warnings, placement failures and evictions.
 * @param {Plan} plan
 */
export function planRisks(plan) {
  return [plan.Warnings && notice('warn', messageList(plan.Warnings)), placementFailures(plan.FailedTGAllocs, plan.Causes),
    evictions(plan.Annotations?.PreemptedAllocs, plan.Annotations?.PreemptedCount)];
}

/** @param {Plan} plan */
function rollout(plan) {
  return Object.entries(plan.Rollout ?? {}).map(([group, { Canaries, AutoPromote, MaxParallel }]) => h('p.muted',
    Canaries > 0 && `Group "${group}" first starts ${Canaries === 1 ? '1 canary' : `${Canaries} canaries`}, which `,
    Canaries > 0 && (AutoPromote ? 'the servers promote when healthy. ' : 'you must promote. '),
    `${Canaries > 0 ? 'It then' : `Group "${group}"`} replaces ${MaxParallel} at a time.`));
}

/** @param {Plan} plan */
function allocations({ Changes, ChangeCount = 0 }) {
  if (!Changes?.length) return false;
  return h('details', h('summary', 'Show each allocation'), table(Changes, [
    ['Allocation', one => [one.Name, one.AllocID && h('span.muted.id', ` ${shortId(one.AllocID)}`)], 'main'],
    ['Effect', one => badge(...UPDATES[one.Update])],
    ['Node', one => [...new Set([one.NodeName, one.ToNodeName].filter(Boolean))].join(' → ')],
  ]),
  ChangeCount > Changes.length && h('p.muted', `And ${ChangeCount - Changes.length} more.`));
}

/**
 * Draws an answer of /v1/job/:id/plan, or one job of /v1/jobs/plan.
 * @param {Plan} plan
 */
export function planView(plan) {
  const places = Object.values(plan.Annotations?.DesiredTGUpdates ?? {}).some(counts =>
    ['Place', 'Canary', 'DestructiveUpdate', 'Migrate'].some(name => counts[name] > 0));
  return h('div.plan',
    planRisks(plan),
    places && !plan.FailedTGAllocs && notice('good', 'All allocations can be placed.'),
    planUpdates(plan), rollout(plan), allocations(plan),
    plan.Diff && (plan.Diff.Type === 'Added'
      ? h('details', h('summary', 'This is a new job. Show all its fields'), jobDiff(plan.Diff)) : jobDiff(plan.Diff)));
}
