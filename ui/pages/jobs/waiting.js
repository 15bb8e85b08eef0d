// Says why a job or its update waits: for other jobs, for its parent's limit, or in a queue.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { jobUrl } from '../../lib/location.js';
import { can } from '../../lib/session.js';
import { peek } from '../../lib/store.js';
import { ago, badge, button, card, facts, jobLink, link, tags } from '../../parts/basics.js';
import { table } from '../../parts/table.js';
import { askStart } from './changes.js';

/**
 * @typedef {{Name: string, Status: string, Match?: string[] | null, Met: boolean, Description: string}} Dependency
 * @typedef {{Stage: string, Description: string, Position: number, Waiting: number, IsUpdate: boolean, Since: string,
 *            Deadline: string | null, Dependencies: Dependency[] | null, Version?: number | null, Skipped?: boolean}} Gate
 */

/**
 * If the job was stopped before this version failed to start, the version from before the stop can be started.
 * @param {Job} job
 */
function startButton(job) {
  if (!job.Admission?.Unmet || !can('revert-job', job.Namespace)) return false;
  /** @type {Job[]} */
  const versions = peek(path`/v1/job/${job.ID}/versions`, { namespace: job.Namespace }).data?.Versions ?? [];
  const at = versions.findIndex(one => !one.Stop && !one.Admission?.Unmet && !one.Admission?.IsUpdate);
  return at > 0 && versions.slice(0, at).some(one => one.Stop) &&
    button(`Start version ${versions[at].Version}`, () => askStart(job), 'small');
}

/** @param {Job} job */
export function waitingCard(job) {
  const { ID, Namespace: namespace } = job;
  /** @type {Gate | null | undefined} */
  const gate = peek(path`/v1/job/${ID}/gate`, { namespace }).data;
  if (!gate) return false;
  const waits = gate.Stage !== 'failed';
  const [state, tone] = waits ? ['is waiting', 'busy'] : gate.Skipped ? ['was skipped', 'neutral'] : ['could not start', 'bad'];
  return card(`${gate.IsUpdate ? 'An update' : 'This job'} ${state}`, [
    h('p.description', gate.Description.replace(/^./, letter => letter.toUpperCase())),
    facts([
      ['Update', gate.IsUpdate && Boolean(gate.Version) && link(`Version ${gate.Version}`, jobUrl(ID, namespace, 'versions'))],
      ['Place in line', gate.Position > 0 && `${gate.Position} of ${gate.Waiting}`], ['Since', ago(gate.Since)],
      ['Gives up', waits && ago(gate.Deadline)],
    ]),
    table(gate.Dependencies ?? [], [
      ['Depends on', one => jobLink(one.Name, namespace)],
      ['Condition', one => [h('code', one.Status), Boolean(one.Match?.length) && [' with the same ', tags(one.Match)]], 'roomy'],
      ['Status', one => one.Met ? badge('met', 'good') : badge('not met', tone)],
      ['Detail', one => one.Description, 'main'],
    ]),
  ], !waits && startButton(job));
}
