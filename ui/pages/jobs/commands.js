// Implements the buttons that stop, start, purge, launch and dispatch a job.
import { get, path, put, remove, toBase64 } from '../../lib/api.js';
import { jobUrl, navigate, url } from '../../lib/location.js';
import { can } from '../../lib/session.js';
import { button, card, linkButton } from '../../parts/basics.js';
import { act, ask, toast } from '../../parts/dialog.js';
import { field, form } from '../../parts/forms.js';
import { emptyState } from '../../parts/states.js';

/**
 * Fails if someone else has changed the job in the meantime.
 * @param {Job} job @param {number} version
 */
export function revert(job, version) {
  return put(path`/v1/job/${job.ID}/revert`, { namespace: job.Namespace },
    { JobID: job.ID, JobVersion: version, EnforcePriorVersion: job.Version });
}

/** @param {Job} job @param {number} version */
export function askRevert(job, version) {
  ask({
    title: `Revert ${job.Name} to version ${version}?`, submit: 'Revert', done: `Reverted to version ${version}.`,
    isDestructive: true,
    text: `The definition of version ${version} is deployed as a new version. Running tasks may be replaced.`,
    run: () => revert(job, version),
  });
}

/** @param {Job} job */
async function start(job) {
  /** @type {Job[]} */
  const versions = (await get(path`/v1/job/${job.ID}/versions`, { namespace: job.Namespace })).Versions;
  const last = versions.find(version => !version.Stop);
  if (!last) throw new Error('No version of this job was ever running. Edit it and run it.');
  await revert(job, last.Version);
}

/** @param {Job} job */
function askStop(job) {
  ask({
    title: `Stop ${job.Name}?`,
    text: 'All its allocations are stopped. You can start the job again until it is garbage collected.',
    submit: 'Stop job', done: `${job.Name} is stopping.`, isDestructive: true,
    run: () => remove(path`/v1/job/${job.ID}`, { namespace: job.Namespace }),
  });
}

/** @param {Job} job */
function askPurge(job) {
  ask({
    title: `Purge ${job.Name}?`, text: 'The job and all its versions are deleted. This cannot be undone.',
    submit: 'Purge job', done: `${job.Name} was purged.`, isDestructive: true,
    run: async () => {
      await remove(path`/v1/job/${job.ID}`, { namespace: job.Namespace, purge: true });
      navigate(url('/jobs'));
    },
  });
}

/** @param {Job} job */
function askRelease(job) {
  ask({
    title: `Release ${job.Name}?`, text: 'If the job was imported, stop it in the old cluster first, or it runs in both.',
    submit: 'Release job', done: `${job.Name} was released.`,
    run: async () => { await put(path`/v1/job/${job.ID}/release`, { namespace: job.Namespace }); },
  });
}

/** @param {Job} job @param {JobHealth} health */
export function jobButtons(job, health) {
  const namespace = job.Namespace;
  const launch = () => act(() => put(path`/v1/job/${job.ID}/periodic/force`, { namespace }), 'The job was launched.');
  const retry = () => act(() => put(path`/v1/job/${job.ID}/evaluate`, { namespace },
    { JobID: job.ID, EvalOptions: { ForceReschedule: true } }), 'Failed allocations are being rescheduled.');
  const edit = !job.ParentID && can('register-job', namespace) &&
    linkButton('Edit', jobUrl(job.ID, namespace, 'definition', { edit: true }));
  // Servers do not retry a group whose rescheduling is turned off.
  const retried = job.TaskGroups.filter(({ ReschedulePolicy: policy }) => policy?.Unlimited || policy?.Attempts)
    .map(one => one.Name);
  const hasFailures = health.Problems.some(({ Kind, JobID, Group = '' }) =>
    JobID === job.ID && retried.includes(Group) && ['start-failure', 'crash-loop', 'task-failed'].includes(Kind));
  if (job.Stop)
    return [
      can('revert-job', namespace) && button('Start', () => act(() => start(job), `${job.Name} is starting.`), 'primary'),
      edit,
      can('purge-job', namespace) && button('Purge', () => askPurge(job), 'danger'),
    ];
  const isHeld = health.Health === 'held';
  return [
    isHeld && can('register-job', namespace) && button('Release', () => askRelease(job), 'primary'),
    health.Periodic && !isHeld && can('force-periodic-job', namespace) && button('Launch now', launch, 'primary'),
    health.Parameterized && can('dispatch-job', namespace) &&
      linkButton('Dispatch', jobUrl(job.ID, namespace, 'dispatch'), 'primary'),
    hasFailures && can('evaluate-job', namespace) && button('Retry now', retry),
    edit,
    can('deregister-job', namespace) && button('Stop', () => askStop(job), 'danger'),
  ];
}

/** @param {Job} job */
export function dispatchForm(job) {
  if (!job.ParameterizedJob) return emptyState('This job cannot be dispatched', 'Only a job with a "parameterized" block can.');
  const { Payload, MetaRequired, MetaOptional } = job.ParameterizedJob;
  const keys = [...MetaRequired ?? [], ...MetaOptional ?? []];
  return card('Dispatch', form('dispatch', [
    keys.map(key => {
      const required = MetaRequired?.includes(key);
      return field(required ? key : `${key} (optional)`, `meta ${key}`, { required, placeholder: job.Meta?.[key] });
    }),
    Payload !== 'forbidden' && field(Payload === 'required' ? 'Payload' : 'Payload (optional)', 'payload',
      { rows: 6, required: Payload === 'required' }),
  ], {
    submit: 'Dispatch job',
    run: async values => {
      const answer = await put(path`/v1/job/${job.ID}/dispatch`, { namespace: job.Namespace }, {
        Meta: Object.fromEntries(keys.map(key => [key, values.text(`meta ${key}`)]).filter(([, value]) => value)),
        Payload: toBase64(new TextEncoder().encode(values.text('payload'))),
      });
      navigate(jobUrl(answer.DispatchedJobID, job.Namespace));
      toast('The job was dispatched.');
    },
  }));
}
