// Renders deployments, with the progress of each group and the promote, pause, fail and revert actions.
import { path, put } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { jobUrl, navigate } from '../../lib/location.js';
import { can } from '../../lib/session.js';
import { need, peek } from '../../lib/store.js';
import { ago, badge, button, card, statusBar } from '../../parts/basics.js';
import { act } from '../../parts/dialog.js';
import { planView } from '../../parts/plan.js';
import { askWithPlan } from '../../parts/planned-action.js';
import { emptyState, loading } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { aboutJob, askRevert, basisOf, planChange } from './changes.js';
import { versionDifference } from './versions.js';

/** @param {Deployment} deployment */
function isActive(deployment) {
  return !['successful', 'failed', 'cancelled'].includes(deployment.Status);
}

/** @param {Deployment} deployment @param {Job} job */
function revertButton(deployment, job) {
  if (deployment.JobVersion !== job.Version || deployment.Status === 'successful' ||
    !can('revert-job', job.Namespace)) return false;
  /** @type {Job[]} */
  const versions = peek(path`/v1/job/${job.ID}/versions`, { namespace: job.Namespace }).data?.Versions ?? [];
  const stable = versions.find(version => version.Stable && !version.Stop && version.Version < job.Version);
  return stable && button(`Revert to version ${stable.Version}`, () => askRevert(job, stable.Version), 'small');
}

/** @param {Deployment} deployment @param {string} verb @param {object} body */
function change({ ID, Namespace }, verb, body) {
  return put(path`/v1/deployment/${verb}/${ID}`, { namespace: Namespace }, { DeploymentID: ID, ...body });
}

/** @param {Deployment} deployment @param {string} Action */
async function planDeployment({ JobID, Namespace, JobVersion }, Action) {
  const plan = await planChange({ ID: JobID, Namespace }, { Action });
  if (plan.Version !== JobVersion) throw new Error(`The job is now at version ${plan.Version}, which ends this deployment.`);
  return plan;
}

/** @param {Deployment} deployment */
function askPromote(deployment) {
  const job = { ID: deployment.JobID, Namespace: deployment.Namespace };
  askWithPlan({
    title: `Promote version ${deployment.JobVersion}?`, about: aboutJob(job), submit: 'Promote canaries',
    plan: () => planDeployment(deployment, 'promote'),
    basis: basisOf,
    draw: plan => [planView(plan), plan.ReplacedVersions.map(old => h('div', { key: old },
      h('h3', `From version ${old} to version ${plan.Version}`), versionDifference(job, old, plan.Version)))],
    run: () => change(deployment, 'promote', { All: true }).then(() => 'The canaries were promoted.'),
  });
}

/** @param {Deployment} deployment */
function askFail(deployment) {
  askWithPlan({
    title: 'Fail this deployment?', submit: 'Fail deployment', isDestructive: true,
    about: aboutJob({ ID: deployment.JobID, Namespace: deployment.Namespace }),
    plan: () => planDeployment(deployment, 'fail'),
    basis: basisOf,
    draw: plan => [h('p', plan.RestoredVersion === null ? 'Allocations that were already replaced keep the new version.'
      : `The job reverts to version ${plan.RestoredVersion}.`), planView(plan)],
    run: () => change(deployment, 'fail', {}).then(() => 'The deployment was marked as failed.'),
  });
}

/** @param {Deployment} deployment */
function controls(deployment) {
  const { Namespace: namespace, Status } = deployment;
  const waiting = Object.values(deployment.TaskGroups ?? {}).filter(group => group.DesiredCanaries > 0 && !group.Promoted);
  const Pause = Status !== 'paused';
  return [
    waiting.length > 0 && waiting.every(group => group.HealthyAllocs >= group.DesiredCanaries) &&
      can('promote-deployment', namespace) && button('Promote', () => askPromote(deployment), 'small primary'),
    can('pause-deployment', namespace) && button(Pause ? 'Pause' : 'Resume',
      () => act(() => change(deployment, 'pause', { Pause }), `The deployment ${Pause ? 'is paused' : 'continues'}.`), 'small'),
    can('fail-deployment', namespace) && button('Fail', () => askFail(deployment), 'small danger'),
  ];
}

/**
 * The buttons that apply to the deployment now: promote, pause, fail and revert.
 * @param {Deployment} deployment @param {Job | undefined} job
 */
export function deploymentButtons(deployment,
  job = peek(path`/v1/job/${deployment.JobID}`, { namespace: deployment.Namespace }).data) {
  return [isActive(deployment) && controls(deployment), job && revertButton(deployment, job)];
}

/** @param {DeploymentGroup} group */
function progress({ HealthyAllocs, UnhealthyAllocs, PlacedAllocs, DesiredTotal }) {
  const pending = Math.max(0, PlacedAllocs - HealthyAllocs - UnhealthyAllocs);
  return h('span.meter.long',
    statusBar([['healthy', HealthyAllocs], ['pending', pending], ['unhealthy', UnhealthyAllocs]], DesiredTotal),
    h('span', `${HealthyAllocs}/${DesiredTotal}`));
}

/** @param {Deployment} deployment @param {Job} job */
export function deploymentCard(deployment, job) {
  return card([`Deployment of version ${deployment.JobVersion} `,
    badge(deployment.Status, deployment.Status === 'running' ? 'busy' : undefined)], [
    h('p.muted.padded', `${deployment.StatusDescription} · `, ago(deployment.ModifyTime)),
    table(Object.entries(deployment.TaskGroups ?? {}), [
      ['Group', ([name]) => name],
      ['Healthy', ([, group]) => progress(group), 'main'],
      ['Unhealthy', ([, group]) => group.UnhealthyAllocs, 'roomy'],
      ['Canaries', ([, group]) => group.DesiredCanaries === 0 ? '–'
        : `${group.DesiredCanaries}${group.Promoted ? ', promoted' : ''}`, 'roomy'],
      isActive(deployment) && ['Progress deadline', ([, group]) => ago(group.RequireProgressBy) || '–', 'wide'],
    ]),
  ], deploymentButtons(deployment, job));
}

/** @param {Job} job */
export function deploymentsTab(job) {
  /** @type {Deployment[]} */
  const all = need(path`/v1/job/${job.ID}/deployments`, { namespace: job.Namespace });
  if (all.length === 0)
    return card('', emptyState('No deployments', 'A deployment starts when a job with an update strategy changes.'));
  return [...all].sort((a, b) => b.CreateIndex - a.CreateIndex).slice(0, 50)
    .map(deployment => h('div', { key: deployment.ID }, deploymentCard(deployment, job)));
}

/**
 * A deployment is shown with its job.
 * @type {Page}
 */
export function deploymentPage({ id }) {
  /** @type {Deployment} */
  const deployment = need(path`/v1/deployment/${id}`);
  queueMicrotask(() => navigate(jobUrl(deployment.JobID, deployment.Namespace, 'deployments'), true));
  return loading();
}
