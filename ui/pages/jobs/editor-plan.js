// Plans the job in the editor, and runs it only if the job is still the one that the plan was made for.
import { get, path, put } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { jobUrl, navigate } from '../../lib/location.js';
import { redraw } from '../../lib/store.js';
import { button, card, notice } from '../../parts/basics.js';
import { act, toast } from '../../parts/dialog.js';
import { form } from '../../parts/forms.js';
import { planView } from '../../parts/plan.js';
import { formatOf, hasEditsInOtherFormat, parseDraft, parseFields } from './source.js';

/** @typedef {import('../../parts/drafts.js').Draft} Draft */
/** @typedef {{name: string, written: number, current: number, isKept: boolean}} Count */
/** @typedef {{job: Job, submission: Submission, counts: Count[], plan: Plan}} Planned */
/** @typedef {{planned?: Planned}} PlanState */

const MOST_ATTEMPTS = 3;

/** @param {Job} job @param {string} name */
function countOf(job, name) {
  const group = job.TaskGroups?.find(one => one.Name === name);
  return group && (group.Count ?? group.Scaling?.Min ?? 1);
}

/** @param {Draft} draft @param {Job} job */
function isEdited({ opened: { stored } }, job) {
  return stored?.ID === job.ID && stored.Namespace === job.Namespace;
}

/**
 * The groups that run with another count than the text says. One is kept unless the user has changed it in the text.
 * @param {Draft} draft @param {Job} job @returns {Promise<Count[]>}
 */
async function differentCounts(draft, job) {
  if (!isEdited(draft, job)) return [];
  /** @type {Job} */
  const stored = draft.opened.stored;
  const counts = stored.TaskGroups
    .map(({ Name, Count }) => ({ name: Name, current: Count, written: countOf(job, Name) ?? Count }))
    .filter(one => one.written !== one.current);
  if (counts.length === 0) return [];
  const format = draft.view.converted ? 'source' : formatOf(draft);
  const first = await parseFields(draft.initial, format, job.Namespace, draft.view.files).catch(() => undefined);
  return counts.map(one => ({ ...one, isKept: Boolean(first) && countOf(first?.job ?? job, one.name) === one.written }));
}

/** @param {{job: Job, counts: Count[]}} planned @returns {Job} */
function jobToRun({ job, counts }) {
  const withCount = (/** @type {Group} */ group) => {
    const kept = counts.find(one => one.isKept && one.name === group.Name);
    return kept ? { ...group, Count: kept.current } : group;
  };
  return counts.length > 0 ? { ...job, TaskGroups: job.TaskGroups.map(withCount) } : job;
}

/**
 * Such a job has no deployment. Its ordinary plan shows whether one of its children would find room.
 * @param {Job} job
 */
function launchesChildren(job) {
  return Boolean(job.Periodic || job.ParameterizedJob);
}

/**
 * A whole deployment costs the servers more than its first step, so a very large job gets only that.
 * @param {{job: Job, counts: Count[]}} planned @returns {Promise<Plan>}
 */
function requestPlan({ job, counts }) {
  const request = (/** @type {boolean} */ WholeDeployment) => put(path`/v1/job/${job.ID}/plan`, { namespace: job.Namespace },
    { Job: jobToRun({ job, counts }), Diff: true, WholeDeployment });
  if (launchesChildren(job)) return request(false);
  return request(true).catch(error =>
    error.message.includes('request is too expensive') ? request(false) : Promise.reject(error));
}

/**
 * Whether the plan was made for the version that the draft has opened. While an update waits, the plan has that one's index.
 * @param {Draft} draft @param {Job} job @param {Plan} plan
 */
async function isOfOpened({ opened }, job, plan) {
  if (plan.JobModifyIndex === opened.index) return true;
  /** @type {Job[]} */
  const [newest, ...older] = (await get(path`/v1/job/${job.ID}/versions`, { namespace: job.Namespace })
    .catch(error => error.status === 404 ? undefined : Promise.reject(error)))?.Versions ?? [];
  return Boolean(newest?.Admission?.IsUpdate) && newest.JobModifyIndex === plan.JobModifyIndex &&
    older.find(one => !one.Admission?.IsUpdate)?.JobModifyIndex === opened.index;
}

/**
 * Returns nothing if the draft has a conflict.
 * @param {Draft} draft @param {string} namespace unless the job names one @returns {Promise<Planned | undefined>}
 */
export async function makePlan(draft, namespace) {
  for (let attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
    if (!await draft.check()) return undefined;
    const parsed = await parseDraft(draft, namespace);
    const job = { ...parsed.job, Namespace: parsed.job.Namespace || namespace };
    const counts = await differentCounts(draft, job);
    const plan = await requestPlan({ job, counts });
    if (!isEdited(draft, job) || await isOfOpened(draft, job, plan)) return { ...parsed, job, counts, plan };
  }
  throw new Error('The job keeps changing. Try again.');
}

/** @param {Draft} draft @param {PlanState} state @param {Planned} planned */
async function run(draft, state, planned) {
  const { job, plan, submission } = planned;
  try {
    await put('/v1/jobs', { namespace: job.Namespace },
      { Job: jobToRun(planned), Submission: submission, EnforceIndex: true, JobModifyIndex: plan.JobModifyIndex });
  } catch (error) {
    if (!/Enforcing job modify index/i.test(/** @type {Error} */ (error).message)) throw error;
    state.planned = await makePlan(draft, job.Namespace);
    if (!state.planned) return;
    throw new Error('Nothing was run, because the job was changed after the plan was made. This is the new plan.');
  }
  draft.close();
  navigate(jobUrl(job.ID, job.Namespace));
  toast(`${job.ID} was submitted.`);
}

/** @param {PlanState} state @param {Planned} planned @param {Count} count */
function countChoice(state, planned, count) {
  const toggle = async (/** @type {any} */ event) => {
    const box = event.target;
    const counts = planned.counts.map(one => one === count ? { ...one, isKept: box.checked } : one);
    // The box changes together with the plan, so that it always says what would be run.
    box.checked = count.isKept;
    const plan = await requestPlan({ job: planned.job, counts });
    // If the job has changed, the older index makes the run fail its check.
    if (state.planned === planned)
      state.planned = { ...planned, counts, plan: { ...plan, JobModifyIndex: planned.plan.JobModifyIndex } };
    redraw();
  };
  return h('div', { key: count.name }, h('label.checkbox',
    h('input', { type: 'checkbox', checked: count.isKept, onchange: (/** @type {Event} */ event) => act(() => toggle(event)) }),
    `Keep the current count of ${count.name}: ${count.current} instead of ${count.written}`));
}

/** @param {Draft} draft @param {Planned} planned */
function warnings(draft, { job, plan }) {
  const { stored, fields } = draft.opened;
  const isSame = isEdited(draft, job);
  const [planned, other] = formatOf(draft) === 'source' ? ['job file', 'JSON'] : ['JSON', 'job file'];
  return [
    hasEditsInOtherFormat(draft) &&
      `This is the plan of the ${planned}. Your changes to the ${other} are not in it, and running the job discards them.`,
    !plan.Rollout && !launchesChildren(job) &&
      'This plan covers only the first step of the deployment. Later steps may find no room.',
    stored && !isSame && `The text names another job. ${stored.ID} in namespace ${stored.Namespace} stays as it is.`,
    !isSame && plan.JobModifyIndex > 0 && 'A job with this name exists. Running this replaces it.',
    isSame && stored.Stop && 'The job is stopped. Running this starts it.',
    isSame && fields.source && formatOf(draft) === 'definition' &&
      'The new version is stored with this JSON in place of its job file.',
  ].map(text => text && notice('warn', text));
}

/** @param {Draft} draft @param {PlanState} state @param {Planned} planned */
export function planCard(draft, state, planned) {
  const { job, plan, counts } = planned;
  const back = () => {
    state.planned = undefined;
    draft.view.takesFocus = true;
    redraw();
  };
  const title = h('span', { tabindex: -1, mount: (/** @type {HTMLElement} */ element) => element.focus() },
    `Plan for ${job.ID} in namespace ${job.Namespace}`);
  return card(title, form(`run ${draft.view.plans}`, [
    warnings(draft, planned),
    counts.length > 0 && h('fieldset', h('legend', 'The text differs from the current counts'),
      counts.map(count => countChoice(state, planned, count))),
    planView(plan),
  ], { submit: 'Run job', more: button('Back to the editor', back), run: () => run(draft, state, planned) }));
}
