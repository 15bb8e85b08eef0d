// Shows a problem with its cause, details from the client (log lines, check output), and suggested next steps.
import { path } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { counted, plainText } from '../lib/format.js';
import { allocUrl, jobUrl, url } from '../lib/location.js';
import { can, canOn, capabilities } from '../lib/session.js';
import { peek } from '../lib/store.js';
import { ago, code, jobLink, link, nodeLink } from './basics.js';
import { icon } from './icons.js';

const MOST_WITH_EVIDENCE = 10;
const EVIDENCE_MS = 5000;
const LOG_BYTES = 1500;
const LOG_LINES = 4;

/** @param {Problem} problem @param {string} type */
function lastLines(problem, type) {
  const parameters = { task: problem.Task, type, origin: 'end', offset: LOG_BYTES, plain: true };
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
function evidence(problem) {
  if (!problem.AllocID) return undefined;
  if (['unhealthy', 'check-failing'].includes(problem.Kind))
    return checksOf(problem.AllocID).filter(check => check.Status === 'failure').map(check =>
      code(`Check "${check.Check}" of service "${check.Service}" fails: ${checkOutput(check)}`));
  if (!['crash-loop', 'task-failed'].includes(problem.Kind) || !problem.Task ||
    !can('read-logs', problem.Namespace)) return undefined;
  const errors = lastLines(problem, 'stderr');
  const lines = errors === '' ? lastLines(problem, 'stdout') : errors;
  return lines && code(lines);
}

/** @param {Problem} problem */
function nextSteps({ Kind, Cause, JobID, Namespace, AllocID, Task, NodeID, NodeName }) {
  const variable = Kind === 'template-blocked' && /(?:the variable "|nomad\.var\.block\()([^@)"]+)/.exec(Cause)?.[1];
  const mayCreate = variable && capabilities()?.MayWriteVariables !== false;
  const hasLogs = ['crash-loop', 'task-failed', 'unhealthy', 'check-failing'].includes(Kind) && can('read-logs', Namespace);
  return [
    mayCreate && link('Create the variable', url('/variables/new', { path: variable, namespace: Namespace })),
    AllocID && hasLogs && link('Logs', allocUrl(AllocID, 'logs', { task: Task })),
    AllocID && link('Allocation', allocUrl(AllocID)),
    JobID && Kind === 'unplaced' && link('Evaluations', jobUrl(JobID, Namespace, 'evaluations')),
    Kind === 'unplaced' && canOn('Node', 'read') && link('Free capacity', url('/topology')),
    JobID && /deployment|promotion/.test(Kind) && link('Deployment', jobUrl(JobID, Namespace, 'deployments')),
    JobID && NodeID && canOn('Node', 'read') && nodeLink(NodeID, `Node ${NodeName}`),
    Kind === 'servers' && link('Servers', url('/servers')),
  ];
}

/** @param {Problem[]} problems @param {string} [pageJob] the job that the page is about, which needs no link */
export function problemList(problems, pageJob) {
  return h('ul.problems', problems.map((problem, at) => {
    const { JobID, NodeID, Count = 1 } = problem;
    const isCritical = problem.Severity === 'critical';
    return h('li', { class: isCritical ? 'bad' : 'warn' },
      icon(isCritical ? 'critical' : 'warning'),
      h('div',
        h('div.headline',
          h('h3', problem.Title),
          JobID ? JobID !== pageJob && jobLink(JobID, problem.Namespace) : NodeID && nodeLink(NodeID, problem.NodeName),
          h('span.muted.when', Count > 1 && `${counted(Count, 'allocation')} · `, ago(problem.Time))),
        h('p', problem.Cause),
        at < MOST_WITH_EVIDENCE && evidence(problem),
        h('div.links', nextSteps(problem))));
  }));
}
