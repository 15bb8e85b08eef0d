// Renders a job's versions, their tags, and the differences between them.
import { path, put, remove } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { jobUrl, query, url } from '../../lib/location.js';
import { can } from '../../lib/session.js';
import { need, peek } from '../../lib/store.js';
import { ago, badge, button, card, linkButton, tags } from '../../parts/basics.js';
import { ask } from '../../parts/dialog.js';
import { jobDiff } from '../../parts/diff.js';
import { field } from '../../parts/forms.js';
import { byAuthor, historyCard, historyOf } from '../../parts/history.js';
import { loading } from '../../parts/states.js';
import { filters, selectFilter } from '../../parts/filters.js';
import { askRevert } from './changes.js';

/**
 * The difference between two versions of a job. It needs no guard().
 * @param {{ID: string, Namespace: string}} job @param {number} from @param {number} to
 */
export function versionDifference(job, from, to) {
  const { data, error } = peek(path`/v1/job/${job.ID}/versions`, { namespace: job.Namespace, diffs: true, diff_version: from });
  if (!data && !error) return loading();
  /** @type {Diff | undefined} */
  const diff = data?.Diffs?.[data.Versions.findIndex((/** @type {Job} */ one) => one.Version === to)];
  if (diff) return jobDiff(diff);
  return h('p.muted.padded', error && error.status !== 404 ? error.message : `Version ${data ? to : from} is no longer kept.`);
}

/** @param {Job} version */
function askTag({ ID, Namespace, Version, VersionTag: tag }) {
  ask({
    title: `Tag version ${Version}`, text: 'A tagged version is never garbage collected.', submit: 'Save tag',
    done: `Version ${Version} was tagged.`,
    fields: [field('Name', 'name', { required: true, pattern: '.*\\S.*', initial: tag?.Name }),
      field('Description (optional)', 'description', { initial: tag?.Description })],
    run: values => put(path`/v1/job/${ID}/versions/${values.text('name').trim()}/tag`, { namespace: Namespace },
      { Version, Description: values.text('description') }),
  });
}

/** @param {Job} version @param {string} name */
function askUntag({ ID, Namespace, Version }, name) {
  ask({
    title: `Delete the tag ${name}?`, text: `Version ${Version} is then deleted too, unless it is one of the newest.`,
    submit: 'Delete tag', done: 'The tag was deleted.', isDestructive: true,
    run: () => remove(path`/v1/job/${ID}/versions/${name}/tag`, { namespace: Namespace }),
  });
}

/** @param {Job} job @param {Job} version */
function versionButtons(job, version) {
  const { ID, Namespace: namespace } = job;
  const { Version, VersionTag: tag } = version;
  const isCurrent = Version === job.Version;
  const mayClone = !job.ParentID && can('register-job', namespace);
  return [
    can('tag-job-version', namespace) && [button(tag ? 'Edit tag' : 'Add tag', () => askTag(version), 'small'),
      tag && button('Delete tag', () => askUntag(version, tag.Name), 'small')],
    mayClone && !isCurrent &&
      linkButton('Clone as new version', jobUrl(ID, namespace, 'definition', { edit: true, version: Version }), 'small'),
    mayClone && linkButton('Clone as new job', url('/jobs/run', { from: `${ID}@${namespace}`, version: Version }), 'small'),
    !isCurrent && !version.Wait && !version.Admission?.IsUpdate && can('revert-job', namespace) &&
      button('Revert to this', () => askRevert(job, Version), 'small'),
  ];
}

/** @param {Job} version */
function waitBadge({ Wait, Admission }) {
  if (Wait) return badge(Wait, Wait === 'waiting' ? 'busy' : 'warn');
  return Admission?.IsUpdate && badge('started under a later number');
}

/** @param {Job} job */
export function versionsTab(job) {
  /** @type {{Versions: Job[], Diffs: Diff[] | null}} */
  const { Versions, Diffs } = need(path`/v1/job/${job.ID}/versions`, { namespace: job.Namespace, diffs: true });
  const history = historyOf({ namespace: job.Namespace, job: job.ID });
  // An update that has waited has the index at which it started, so its author is that of the submission before.
  const authorOf = (/** @type {Job} */ version) => {
    const own = history.filter(entry => entry.Index === version.JobModifyIndex);
    const met = own.find(entry => entry.Kind === 'dependencies-met');
    return byAuthor(met ? history.find(entry => entry.Index < met.Index && entry.Version === met.Version)
      : own.find(entry => entry.Author));
  };
  const base = Versions.find(version => String(version.Version) === query('diff_version'));
  /** @param {Job} version @param {number} at */
  const difference = (version, at) => {
    if (base === version) return h('p.muted.padded', 'The other versions are compared with this one.');
    if (base) return versionDifference(job, base.Version, version.Version);
    return Diffs?.[at] ? jobDiff(Diffs[at]) : h('p.muted.padded', 'This is the oldest version that is kept.');
  };
  /** @type {[string, string][]} */
  const choices = Versions.map(({ Version, VersionTag: tag }) =>
    [String(Version), `Compare with version ${Version}${tag ? ` (${tag.Name})` : ''}`]);
  return [
    Versions.length > 1 &&
      filters(selectFilter('Compare with', 'diff_version', [['', 'Compare with the version before'], ...choices])),
    Versions.map((version, at) => h('div', { key: `version ${version.Version}` }, card(
      [`Version ${version.Version} `, version.Version === job.Version && badge('current'), waitBadge(version),
        version.Stop ? badge('stopped') : version.Stable && badge('stable'),
        version.VersionTag && tags([version.VersionTag.Name])],
      [version.VersionTag?.Description && h('p.description', version.VersionTag.Description), difference(version, at)],
      [h('span.muted', ago(version.SubmitTime), authorOf(version)), versionButtons(job, version)]))),
    historyCard(history),
  ];
}
