// Shows an unfinished or failed deployment beside the job's allocations: its progress, its difference and its buttons.
import { h } from '../../lib/dom.js';
import { ago, badge, card, statusBar } from '../../parts/basics.js';
import { deploymentButtons } from './deployments.js';
import { versionDifference } from './versions.js';

/**
 * Returns the older version that has the most allocations, or else the version before the deployment's.
 * @param {Deployment} deployment @param {Instances} instances
 */
function replacedVersion({ JobVersion }, { Sets }) {
  const older = Sets.filter(set => set.Version < JobVersion).sort((a, b) => b.Count - a.Count);
  return older[0]?.Version ?? JobVersion - 1;
}

/** @param {Deployment} deployment @param {string} name @param {DeploymentGroup} group */
function groupProgress(deployment, name, group) {
  const { HealthyAllocs, UnhealthyAllocs, PlacedAllocs, DesiredTotal, DesiredCanaries, Promoted } = group;
  const awaitsPromotion = DesiredCanaries > 0 && !Promoted;
  const wanted = awaitsPromotion ? DesiredCanaries : DesiredTotal;
  const healthy = `${Math.min(HealthyAllocs, wanted).toLocaleString('en')} of ${wanted.toLocaleString('en')}`;
  const pending = Math.max(0, PlacedAllocs - HealthyAllocs - UnhealthyAllocs);
  const deadline = deployment.Status === 'running' && HealthyAllocs < wanted && ago(group.RequireProgressBy);
  return h('div', { key: name },
    h('p', h('strong', name), ` ${healthy} ${awaitsPromotion ? 'canaries ' : ''}healthy`,
      UnhealthyAllocs > 0 && `, ${UnhealthyAllocs} unhealthy`, deadline && h('span.muted', ' · progress deadline ', deadline)),
    statusBar([['healthy', HealthyAllocs], ['pending', pending], ['unhealthy', UnhealthyAllocs]], wanted));
}

/**
 * The servers ask for a promotion from the start, though it needs healthy canaries.
 * @param {Deployment} deployment
 */
function description({ Status, StatusDescription, TaskGroups }) {
  const waits = Object.values(TaskGroups ?? {}).some(group => !group.Promoted && group.HealthyAllocs < group.DesiredCanaries);
  return Status === 'running' && waits ? 'Waiting for healthy canaries' : StatusDescription;
}

/** @param {Job} job @param {Deployment} deployment @param {Instances} instances */
export function rolloutCard(job, deployment, instances) {
  const from = replacedVersion(deployment, instances);
  return card([`Deployment of version ${deployment.JobVersion} `,
    badge(deployment.Status, deployment.Status === 'running' ? 'busy' : undefined)], [
    h('div.rollout',
      h('p.muted', `${description(deployment)} · `, ago(deployment.ModifyTime)),
      Object.entries(deployment.TaskGroups ?? {}).map(([name, group]) => groupProgress(deployment, name, group)),
      h('div.actions', deploymentButtons(deployment, job))),
    from >= 0 && h('section.rollout-difference', { tabindex: 0, 'aria-label': 'Changes' },
      h('h3', `Changes since version ${from}`), versionDifference(job, from, deployment.JobVersion)),
  ]);
}
