// Renders a job's versions and the differences between them.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { can } from '../../lib/session.js';
import { need, peek } from '../../lib/store.js';
import { ago, badge, button, card, tags } from '../../parts/basics.js';
import { jobDiff } from '../../parts/diff.js';
import { loading } from '../../parts/states.js';
import { askRevert } from './commands.js';

/**
 * The difference between two versions of a job. It needs no guard().
 * @param {Job} job @param {number} from @param {number} to
 */
export function versionDifference(job, from, to) {
  const { data, error } = peek(path`/v1/job/${job.ID}/versions`, { namespace: job.Namespace, diffs: true, diff_version: from });
  if (!data && !error) return loading();
  /** @type {Diff | undefined} */
  const diff = data?.Diffs?.[data.Versions.findIndex((/** @type {Job} */ one) => one.Version === to)];
  if (diff) return jobDiff(diff);
  return h('p.muted.padded', error && error.status !== 404 ? error.message : `Version ${data ? to : from} is no longer kept.`);
}

/** @param {Job} job */
export function versionsTab(job) {
  /** @type {{Versions: Job[], Diffs: Diff[] | null}} */
  const { Versions, Diffs } = need(path`/v1/job/${job.ID}/versions`, { namespace: job.Namespace, diffs: true });
  return Versions.map((version, at) => {
    const isCurrent = version.Version === job.Version;
    return card(
      [`Version ${version.Version} `, isCurrent && badge('current'), version.Stable && badge('stable'),
        version.VersionTag && tags([version.VersionTag.Name])],
      Diffs?.[at] ? jobDiff(Diffs[at]) : h('p.muted.padded', 'This is the oldest version that is kept.'),
      [h('span.muted', ago(version.SubmitTime)),
        !isCurrent && can('revert-job', job.Namespace) &&
          button('Revert to this', () => askRevert(job, version.Version), 'small')]);
  });
}
