// Renders a job's versions and the differences between them.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { can } from '../../lib/session.js';
import { need } from '../../lib/store.js';
import { ago, badge, button, card, tags } from '../../parts/basics.js';
import { jobDiff } from '../../parts/diff.js';
import { askRevert } from './commands.js';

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
