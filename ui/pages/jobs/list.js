// The list of jobs, with the health of each and the cause of its first problem.
import { h } from '../../lib/dom.js';
import { query, url } from '../../lib/location.js';
import { can } from '../../lib/session.js';
import { ago, badge, card, jobLink, linkButton, pageHeader, statusBar } from '../../parts/basics.js';
import { emptyState } from '../../parts/states.js';
import { filters, listedNamespace, namespaceFilter, paged, searchFilter, selectFilter, table } from '../../parts/table.js';

/** @param {JobHealth} job */
export function allocationBar(job) {
  if (job.Desired === 0 && job.Running === 0) return h('span.muted', '–');
  /** @type {[string, number][]} */
  const parts = [['running', job.Running], ['complete', job.Complete], ['starting', job.Starting], ['failing', job.Failing],
    ['unplaced', job.Unplaced]];
  return h('span.meter', statusBar(parts, job.Desired), h('span', `${job.Running + job.Complete}/${job.Desired}`));
}

/** @param {JobHealth} job */
export function typeOf(job) {
  return job.Periodic ? 'periodic' : job.Parameterized ? 'parameterized' : job.Type;
}

/** @param {JobHealth[]} jobs @param {Child} empty */
export function jobTable(jobs, empty) {
  return table(jobs, [
    ['Job', job => [jobLink(job.ID, job.Namespace), job.Problems[0] && h('p.cause', job.Problems[0].Cause)], 'main'],
    ['Health', job => badge(job.Health)],
    ['Allocations', allocationBar, 'roomy'],
    ['Type', typeOf, 'wide'],
    ['Version', job => job.Version, 'wide'],
    ['Submitted', job => ago(job.SubmitTime), 'wide'],
  ], empty);
}

function noJobs() {
  if (['search', 'health', 'type', 'namespace', 'pool'].some(query))
    return emptyState('No job matches', 'Change the filters, or clear them.', linkButton('Clear the filters', url('/jobs')));
  return emptyState('No jobs yet', 'Run a job here, or with "nomad job run".');
}

/** A token with only `list-jobs` is not allowed to see why a job fails. */
function namesOnly() {
  return paged('/v1/jobs', { namespace: listedNamespace(), prefix: query('search') }, jobs => table(jobs, [
    ['Job', job => jobLink(job.ID, job.Namespace), 'main'], ['Status', job => badge(job.Status)], ['Type', job => job.Type],
  ], noJobs()));
}

export function jobsPage() {
  const health = query('health') === 'problems' ? ['failing', 'degraded'] : query('health');
  const parameters = { namespace: listedNamespace(), search: query('search'), type: query('type'), node_pool: query('pool'),
    health };
  return [
    pageHeader({
      title: 'Jobs',
      about: query('pool') && `In node pool ${query('pool')}`,
      actions: can('register-job') && linkButton('Run a job', url('/jobs/run'), 'primary'),
    }),
    filters(searchFilter('Filter by name'), namespaceFilter(), can('read-job') && [
      selectFilter('Health', 'health',
        [['', 'Any health'], ['problems', 'With problems'], 'healthy', 'deploying', 'starting', 'scheduled', 'held',
          'complete', 'stopped']),
      selectFilter('Type', 'type', [['', 'Any type'], 'service', 'batch', 'system', 'sysbatch', 'periodic', 'parameterized']),
    ]),
    card('', can('read-job') ? paged('/v1/jobs/health', parameters, jobs => jobTable(jobs, noJobs())) : namesOnly()),
  ];
}
