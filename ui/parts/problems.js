// Shows a problem with its cause, details from the client (log lines, check output), and suggested next steps.
import { path } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { counted, plainText } from '../lib/format.js';
import { allocUrl, jobUrl, url } from '../lib/location.js';
import { can, canOn, capabilities } from '../lib/session.js';
import { peek } from '../lib/store.js';
import { ago, allocLink, code, jobLink, link, nodeLink } from './basics.js';
import { icon } from './icons.js';

const MOST_WITH_EVIDENCE = 10;
const EVIDENCE_MS = 5000;
const LOG_BYTES = 1500;
const LOG_LINES = 3;
const MOST_ALLOCATIONS = 5;

/** @param {Problem} problem @param {string} type */
function lastLines(problem, type) {
  const parameters = { task: problem.LogTask || problem.Task, type, origin: 'end', offset: LOG_BYTES, plain: true };
  /** @type {string | undefined} */
  const text = peek(path`/v1/client/fs/logs/${problem.AllocID ?? ''}`, parameters, { as: 'text', everyMs: EVIDENCE_MS }).data;
  if (text === undefined) return undefined;
  // Remove duplicate lines, because a task in a crash loop prints the same lines repeatedly.
  const lines = plainText(text).split('\n').filter(line => line.trim()).reverse();
  return [...new Set(lines.slice(0, LOG_LINES))].reverse().join('\n');
}

/** @param {string} allocId @returns {Check[]} */
export function checksOf(allocId) {
  return Object.values(peek(path`/v1/client/allocation/${allocId}/checks`, {}, { everyMs: EVIDENCE_MS }).data ?? {});
}

/** @param {Check} check */
export function checkOutput({ Status, StatusCode, Output }) {
  return [Status === 'failure' && StatusCode && `HTTP status ${StatusCode}`, Output.slice(0, 400)].filter(Boolean).join('\n');
}

/** @param {Problem} problem */
function hasRun({ Kind, Reason = '' }) {
  return ['crash-loop', 'task-failed', 'prestart-waiting', 'unhealthy', 'check-failing'].includes(Kind) ||
    ['exit', 'signal', 'out-of-memory', 'killed', 'check'].includes(Reason);
}

/**
 * Quotes both streams, because programs print their last error on either.
 * @param {Problem} problem
 */
function lastWords(problem) {
  return ['stderr', 'stdout'].map(type => {
    const lines = lastLines(problem, type);
    return lines && h('div.quoted', { key: type }, h('span.muted', type), code(lines));
  });
}

/** @param {Problem} problem */
function evidence(problem) {
  if (!problem.AllocID) return undefined;
  const isAboutChecks = ['unhealthy', 'check-failing'].includes(problem.Kind);
  // After a restart that has helped, the last lines are those of the healthy new process.
  const quotesLog = isAboutChecks ? problem.LogTask : problem.Kind !== 'restarts' && hasRun(problem) && problem.Task;
  return [
    isAboutChecks && checksOf(problem.AllocID).filter(check => check.Status === 'failure').map(check =>
      code(`Check "${check.Check}" of service "${check.Service}" fails: ${checkOutput(check)}`)),
    quotesLog && can('read-logs', problem.Namespace) && lastWords(problem),
  ];
}

/**
 * Links to what can remove the cause. They hold for all jobs that share it.
 * @param {Problem} problem
 */
export function remedies({ Kind, Reason = '', Variable, VariableNamespace, NodePool }) {
  const pool = NodePool === 'all' ? '' : NodePool;
  const nodes = Kind === 'unplaced' && canOn('Node', 'read');
  return [
    Variable && Kind === 'template-blocked' && Reason === 'variable' && capabilities()?.MayWriteVariables !== false &&
      link('Create the variable', url('/variables/new', { path: Variable, namespace: VariableNamespace })),
    nodes && ['resources', 'too-large'].includes(Reason) && link('Free capacity', url('/topology', { pool })),
    nodes && ['constraint', 'driver', 'network', 'no-nodes'].includes(Reason) && link('Clients', url('/clients', { pool })),
    Reason === 'volume' && link('Volumes', url('/storage')),
    Kind === 'servers' && link('Servers', url('/servers')),
  ];
}

/** @param {Problem[]} problems a cause and its consequences */
function nextSteps(problems) {
  const [problem] = problems;
  const { Kind, JobID, Namespace, AllocID, AllocIDs, Task, NodeID, NodeName } = problem;
  return [
    remedies(problem),
    AllocID && hasRun(problem) && can('read-logs', Namespace) && link('Logs', allocUrl(AllocID, 'logs', { task: Task })),
    AllocIDs ? h('span.failed-allocations', 'Failed allocations:', AllocIDs.slice(0, MOST_ALLOCATIONS).map(id => allocLink(id)))
      : AllocID && link('Allocation', allocUrl(AllocID)),
    JobID && Kind === 'unplaced' && link('Evaluations', jobUrl(JobID, Namespace, 'evaluations')),
    JobID && problems.some(one => one.DeploymentID) && link('Deployment', jobUrl(JobID, Namespace, 'deployments')),
    JobID && Kind === 'reverted' && link('Versions', jobUrl(JobID, Namespace, 'versions')),
    JobID && NodeID && canOn('Node', 'read') && nodeLink(NodeID, `Node ${NodeName}`),
  ];
}

/**
 * One entry of a list of problems.
 * @param {{key: string, severity: string, title: Child, subject?: Child, extent?: Child, time?: number}} head
 * @param {Child[]} body
 */
export function problemEntry({ key, severity, title, subject, extent, time }, ...body) {
  const isCritical = severity === 'critical';
  return h('li', { key, class: isCritical ? 'bad' : 'warn' },
    icon(isCritical ? 'critical' : 'warning'),
    h('div',
      h('div.headline', h('h2', title), subject, h('span.muted.when', extent && [extent, ' · '], ago(time))),
      body));
}

/**
 * The entry for one cause in one job.
 * @param {Problem[]} problems the cause, then its consequences
 * @param {number} position in the list; only the first entries fetch log lines and check results
 * @param {string} [pageJob] the job that the page is about, which needs no link
 */
export function jobProblemEntry(problems, position, pageJob) {
  const [problem, ...consequences] = problems;
  const { JobID, Count = 1, Runs = 0, Failures = 0 } = problem;
  const extent = Failures > 1 ? counted(Failures, 'recent failure') : Runs > 1 ? counted(Runs, 'run')
    : Count > 1 && counted(Count, 'allocation');
  return problemEntry({
    key: problem.CauseID ?? problem.Cause, severity: problem.Severity, title: problem.Title, extent, time: problem.Time,
    subject: JobID && JobID !== pageJob && jobLink(JobID, problem.Namespace),
  },
  h('p', problem.Cause),
  position < MOST_WITH_EVIDENCE && evidence(problem),
  problem.Advice && h('p.muted', problem.Advice),
  consequences.map(one => h('p.muted', h('strong', `${one.Title}. `), one.Cause)),
  h('div.links', nextSteps(problems)));
}

/**
 * Lists problems, each root cause once.
 * @param {Problem[]} problems @param {string} [pageJob] the job that the page is about, which needs no link
 */
export function problemList(problems, pageJob) {
  /** @type {Map<string, Problem[]>} */
  const causes = new Map();
  for (const problem of problems) {
    const id = problem.CauseID ?? problem.Cause;
    causes.set(id, [...causes.get(id) ?? [], problem]);
  }
  return h('ul.problems', [...causes.values()].map((same, at) => jobProblemEntry(same, at, pageJob)));
}
