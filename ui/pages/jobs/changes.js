// Asks for changes to stored jobs, with the servers' plan of their result.
import { get, path, put, remove } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { counted } from '../../lib/format.js';
import { navigate, url } from '../../lib/location.js';
import { can } from '../../lib/session.js';
import { notice } from '../../parts/basics.js';
import { checkbox } from '../../parts/forms.js';
import { planRisks, planUpdates, planView } from '../../parts/plan.js';
import { askWithPlan, rowPlans, runEach } from '../../parts/planned-action.js';

/** @typedef {{ID: string, Namespace: string}} JobName */
/** @typedef {{Action: string, Version?: number, Group?: string, Count?: number, AllocIDs?: string[]}} Change */
/** @typedef {{name: string, skipped?: string, plan: ChangePlan}} PlannedJob */

/** @param {JobName} job */
export function fullName(job) {
  return `${job.ID}@${job.Namespace}`;
}

/** @param {(JobName & Change)[]} changes @returns {Promise<ChangePlan[]>} */
async function requestPlans(changes) {
  if (changes.length === 0) return [];
  return (await put('/v1/jobs/plan', {}, { Changes: changes.map(({ ID, ...rest }) => ({ JobID: ID, ...rest })) })).Plans;
}

/** @param {JobName} job @param {Change} change */
export async function planChange({ ID, Namespace }, change) {
  const [plan] = await requestPlans([{ ID, Namespace, ...change }]);
  if (plan.Error) throw new Error(plan.Error);
  return plan;
}

/**
 * Plans several jobs together, so that they compete for the free capacity.
 * @param {(JobName & Change)[]} changes @param {(namespace: string) => boolean} isAllowed @returns {Promise<PlannedJob[]>}
 */
export async function planChanges(changes, isAllowed) {
  const allowed = changes.filter(one => isAllowed(one.Namespace));
  const plans = await requestPlans(allowed);
  return changes.map(change => {
    const plan = plans[allowed.indexOf(change)];
    return { name: fullName(change), plan, skipped: plan ? plan.Error : 'your token may not do this in its namespace' };
  });
}

/**
 * Returns can() for the namespaces of some rows. It is read now, because reads belong to the drawing of a page.
 * @param {string} capability @param {{Namespace: string}[]} rows
 */
export function allowedIn(capability, rows) {
  const allowed = new Set(rows.map(row => row.Namespace).filter(name => can(capability, name) && can('read-job', name)));
  return (/** @type {string} */ namespace) => allowed.has(namespace);
}

/**
 * What a confirmation rests on: the job's version, and the harm that the plan has shown.
 * @param {ChangePlan} plan
 */
export function basisOf(plan) {
  return [`index ${plan.JobModifyIndex}`, `restores ${plan.RestoredVersion}`,
    ...Object.entries(plan.FailedTGAllocs ?? {}).map(([group, metric]) => `unplaced ${group} ${metric.CoalescedFailures}`),
    ...(plan.Annotations?.PreemptedAllocs ?? []).map(one => `evicts ${one.JobID}@${one.Namespace}`),
    ...plan.ChildCount > 0 ? ['children'] : [],
  ].map(entry => `${plan.JobID}@${plan.Namespace} ${entry}`);
}

/** @param {PlannedJob[]} rows */
export function basisOfAll(rows) {
  return rows.flatMap(row => row.skipped ? [] : basisOf(row.plan));
}

/** @param {PlannedJob[]} rows */
export function drawAll(rows) {
  return rowPlans(rows, ({ plan }) => [planRisks(plan), plan.ChildCount > 0 ? childrenNotice(plan) : planUpdates(plan)]);
}

/** @param {JobName} job */
export function aboutJob(job) {
  return ['Job ', h('code', job.ID), ' in namespace ', h('code', job.Namespace), '.'];
}

/**
 * The servers refuse it if the job is no longer at the planned version.
 * @param {ChangePlan} plan
 */
function restore({ JobID, Namespace, RestoredVersion, Version }) {
  return put(path`/v1/job/${JobID}/revert`, { namespace: Namespace },
    { JobID, JobVersion: RestoredVersion, EnforcePriorVersion: Version });
}

/** @param {Job} job @param {number} version */
export function askRevert(job, version) {
  askWithPlan({
    title: `Revert ${job.Name} to version ${version}?`, about: aboutJob(job), submit: 'Revert', isDestructive: true,
    plan: () => planChange(job, { Action: 'revert', Version: version }),
    basis: basisOf,
    draw: plan => [
      plan.Stop && notice('bad', h('strong', `Version ${version} is a stopped version. Reverting to it stops the job.`)),
      planView(plan)],
    run: async plan => {
      await restore(plan);
      return `Reverted to version ${version}.`;
    },
  });
}

/** @param {Job} job */
export function askStart(job) {
  askWithPlan({
    title: `Start ${job.Name}?`, about: aboutJob(job), submit: 'Start job',
    plan: () => planChange(job, { Action: 'start' }),
    basis: basisOf,
    draw: plan => [h('p', `It runs version ${plan.RestoredVersion} again.`), planView(plan)],
    run: async plan => {
      await restore(plan);
      return `${job.Name} is starting.`;
    },
  });
}

/**
 * Finished work runs again only in a new version. Stopping and starting the job makes one without changing it.
 * @param {Job} job
 */
export function askRunAgain(job) {
  askWithPlan({
    title: `Run ${job.Name} again?`, about: aboutJob(job), submit: 'Run again',
    plan: () => planChange(job, { Action: 'rerun' }),
    basis: basisOf,
    draw: plan => [h('p', 'This stops the job and starts it as a new version. Work that has succeeded runs again too.'),
      planView({ ...plan, Diff: null })],
    run: async plan => {
      const response = await remove(path`/v1/job/${job.ID}`, { namespace: job.Namespace });
      const start = async () => {
        const stopped = await get(path`/v1/job/${job.ID}`, { namespace: job.Namespace });
        if (stopped.JobModifyIndex !== (await response.json()).JobModifyIndex)
          throw new Error('it was changed in the meantime');
        await restore({ ...plan, Version: stopped.Version });
      };
      await start().catch(error =>
        Promise.reject(new Error(`The job was stopped, but not started again: ${error.message}`)));
      return `${job.Name} runs again.`;
    },
  });
}

/** @param {ChangePlan} plan */
function childrenNotice({ Children, ChildCount, WaitingChildCount: waiting }) {
  const shown = Children.slice(0, 5);
  return notice('warn',
    h('strong', `${counted(ChildCount, 'child job')} ${ChildCount === 1 ? 'runs' : 'run'} on, unless stopped too.`),
    waiting > 0 && ` ${waiting} ${waiting === 1 ? 'is' : 'are'} waiting, and will still start.`,
    h('ul', shown.map(id => h('li', { key: id }, id)),
      ChildCount > shown.length && h('li', `${ChildCount - shown.length} more`)));
}

/** @param {boolean} someWait */
function childrenCheckboxes(someWait) {
  return [someWait && checkbox('Cancel the children that wait', 'waiting'), checkbox('Also stop the child jobs', 'children')];
}

/**
 * The parent is stopped first, so that it starts no further children.
 * @param {ChangePlan} plan @param {import('../../parts/forms.js').Values} values
 */
async function stop({ JobID: ID, Namespace }, values) {
  const answer = await remove(path`/v1/job/${ID}`, { namespace: Namespace, cancel_waiting: values.has('waiting') });
  let stopped = (await answer.json()).CancelledChildren ?? 0;
  for (let left = values.has('children'); left;) {
    const { Children, ChildCount } = await planChange({ ID, Namespace }, { Action: 'stop' });
    for (const child of Children) await remove(path`/v1/job/${child}`, { namespace: Namespace });
    stopped += Children.length;
    left = ChildCount > Children.length;
  }
  return stopped > 0 ? `${ID} and ${counted(stopped, 'child job')} are stopping.` : `${ID} is stopping.`;
}

/** @param {ChangePlan} plan */
function stopView(plan) {
  return plan.ChildCount > 0 ? [childrenNotice(plan), childrenCheckboxes(plan.WaitingChildCount > 0)] : planView(plan);
}

/** @param {Job} job */
export function askStop(job) {
  const launches = !job.ParentID && (job.Periodic || job.ParameterizedJob);
  askWithPlan({
    title: `Stop ${job.Name}?`, submit: 'Stop job', isDestructive: true,
    about: [aboutJob(job), launches && ' It starts no more child jobs.',
      ' You can start it again until it is garbage collected.'],
    plan: () => planChange(job, { Action: 'stop' }),
    basis: basisOf,
    draw: stopView,
    run: (plan, values) => stop(plan, values),
  });
}

/** @param {Job} job */
export function askPurge(job) {
  askWithPlan({
    title: `Purge ${job.Name}?`, about: aboutJob(job), submit: 'Purge job', isDestructive: true,
    plan: () => planChange(job, { Action: 'stop' }),
    basis: basisOf,
    draw: plan => [h('p', 'The job and all its versions are deleted. This cannot be undone.'),
      plan.ChildCount + (plan.ChangeCount ?? 0) > 0 && stopView(plan)],
    run: async (plan, values) => {
      if (values.has('children') || values.has('waiting')) await stop(plan, values);
      await remove(path`/v1/job/${job.ID}`, { namespace: job.Namespace, purge: true });
      navigate(url('/jobs'));
      return `${job.Name} was purged.`;
    },
  });
}

/** @param {JobName[]} jobs */
export function askStopAll(jobs) {
  const isAllowed = allowedIn('deregister-job', jobs);
  askWithPlan({
    title: `Stop ${counted(jobs.length, 'job')}?`, submit: 'Stop jobs', isDestructive: true,
    plan: () => planChanges(jobs.map(({ ID, Namespace }) => ({ ID, Namespace, Action: 'stop' })), isAllowed),
    basis: basisOfAll,
    hasEffect: rows => rows.some(row => !row.skipped),
    draw: rows => [drawAll(rows), rows.some(row => row.plan?.ChildCount > 0) &&
      childrenCheckboxes(rows.some(row => row.plan?.WaitingChildCount > 0))],
    run: (rows, values) => runEach(rows, row => stop(row.plan, values)),
  });
}

/** @param {JobName[]} jobs */
export function askStartAll(jobs) {
  const isAllowed = allowedIn('revert-job', jobs);
  askWithPlan({
    title: `Start ${counted(jobs.length, 'job')}?`, submit: 'Start jobs',
    plan: () => planChanges(jobs.map(({ ID, Namespace }) => ({ ID, Namespace, Action: 'start' })), isAllowed),
    basis: basisOfAll,
    hasEffect: rows => rows.some(row => !row.skipped),
    draw: rows => rowPlans(rows, ({ plan }) => [planRisks(plan), planUpdates(plan)]),
    run: rows => runEach(rows, ({ plan }) => restore(plan).then(() => `Version ${plan.RestoredVersion} is starting.`)),
  });
}
