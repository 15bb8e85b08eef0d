// The buttons of a job's page, the actions on many jobs, and the form that dispatches a job.
import { path, put, toBase64 } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { counted, equals } from '../../lib/format.js';
import { jobUrl, navigate } from '../../lib/location.js';
import { can } from '../../lib/session.js';
import { peek } from '../../lib/store.js';
import { button, linkButton } from '../../parts/basics.js';
import { draftForm } from '../../parts/conflict.js';
import { act, ask, toast } from '../../parts/dialog.js';
import { textField } from '../../parts/draft-fields.js';
import { needDraft } from '../../parts/drafts.js';
import { emptyState } from '../../parts/states.js';
import { rebalanceButton } from '../cluster/rebalance.js';
import { askPurge, askRunAgain, askStart, askStartAll, askStop, askStopAll, fullName } from './changes.js';
import { askRestartJobs, mayRedeploy } from './redeploy.js';

/** @returns {[string, (rows: JobHealth[]) => void, string][]} */
export function jobActions() {
  /** @type {[string, string, (rows: JobHealth[]) => void, string][]} */
  const all = [
    ['revert-job', 'Start', askStartAll, ''],
    [can('register-job') ? 'register-job' : 'alloc-lifecycle', 'Restart',
      rows => askRestartJobs(counted(rows.length, 'job'), rows), ''],
    ['deregister-job', 'Stop', askStopAll, 'danger'],
  ];
  return all.filter(([capability]) => can(capability)).map(([, label, run, style]) => [label, run, style]);
}

/** @param {Job} job */
function hasPreferences(job) {
  /** @type {Preferences[]} */
  const parts = [job, ...job.TaskGroups, ...job.TaskGroups.flatMap(group => group.Tasks)];
  return parts.some(part => part.Affinities?.length || part.Spreads?.length);
}

/** @param {Job} job */
function askRelease(job) {
  ask({
    title: `Release ${job.Name}?`, text: 'If the job was imported, stop it in the old cluster first, or it runs in both.',
    submit: 'Release job', done: `${job.Name} was released.`,
    run: async () => { await put(path`/v1/job/${job.ID}/release`, { namespace: job.Namespace }); },
  });
}

/**
 * The failing allocations include both those that have ended and those that run with a failing check.
 * @param {Job} job @param {JobHealth} health
 */
function hasRunningAllocs(job, health) {
  if (health.Periodic || health.Parameterized) return false;
  const parameters = { namespace: job.Namespace, filter: equals('ClientStatus', 'running'), per_page: 1 };
  return health.Running > 0 || (health.Failing > 0 && peek(path`/v1/job/${job.ID}/allocations`, parameters).data?.length > 0);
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
      can('revert-job', namespace) && button('Start', () => askStart(job), 'primary'),
      edit,
      can('purge-job', namespace) && button('Purge', () => askPurge(job), 'danger'),
    ];
  const isHeld = health.Health === 'held';
  const hasEnded = ['batch', 'sysbatch'].includes(job.Type) && job.Status === 'dead' && !isHeld;
  return [
    isHeld && can('register-job', namespace) && button('Release', () => askRelease(job), 'primary'),
    health.Periodic && !isHeld && can('force-periodic-job', namespace) && button('Launch now', launch, 'primary'),
    health.Parameterized && can('dispatch-job', namespace) &&
      linkButton('Dispatch', jobUrl(job.ID, namespace, 'dispatch'), 'primary'),
    hasEnded && can('deregister-job', namespace) && can('revert-job', namespace) &&
      button('Run again', () => askRunAgain(job), 'primary'),
    hasFailures && can('evaluate-job', namespace) && button('Retry now', retry),
    edit,
    job.Type === 'service' && hasPreferences(job) && rebalanceButton(job),
    (mayRedeploy(job) || can('alloc-lifecycle', namespace)) && hasRunningAllocs(job, health) &&
      button('Restart', () => askRestartJobs(job.Name, [job])),
    can('deregister-job', namespace) && button('Stop', () => askStop(job), 'danger'),
  ];
}

/** @param {Job} job */
export function dispatchForm(job) {
  if (!job.ParameterizedJob) return emptyState('This job cannot be dispatched', 'Only a job with a "parameterized" block can.');
  const { Payload, MetaRequired, MetaOptional } = job.ParameterizedJob;
  const keys = [...MetaRequired ?? [], ...MetaOptional ?? []];
  const empty = () => Object.fromEntries(['payload', ...keys.map(key => `meta ${key}`)].map(name => [name, '']));
  const draft = needDraft({
    id: `dispatch ${fullName(job)}`, noun: 'dispatch', title: () => `Dispatch ${job.ID}`,
    href: jobUrl(job.ID, job.Namespace, 'dispatch'), fieldsOf: empty, start: empty, label: name => name, isSecret: () => true,
  });
  return draftForm(draft, () => [
    h('h2', 'Dispatch'),
    keys.map(key => {
      const required = MetaRequired?.includes(key);
      return textField(draft, required ? key : `${key} (optional)`, `meta ${key}`, { required, placeholder: job.Meta?.[key] });
    }),
    Payload !== 'forbidden' && textField(draft, Payload === 'required' ? 'Payload' : 'Payload (optional)', 'payload',
      { rows: 6, required: Payload === 'required' }),
  ], {
    submit: 'Dispatch job',
    run: async () => {
      const answer = await put(path`/v1/job/${job.ID}/dispatch`, { namespace: job.Namespace }, {
        Meta: Object.fromEntries(keys.map(key => [key, draft.text(`meta ${key}`)]).filter(([, value]) => value)),
        Payload: toBase64(new TextEncoder().encode(Payload === 'forbidden' ? '' : draft.text('payload'))),
      });
      draft.close();
      navigate(jobUrl(answer.DispatchedJobID, job.Namespace));
      toast('The job was dispatched.');
    },
  });
}
