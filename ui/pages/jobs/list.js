// The list of jobs, with the health of each and the cause of its first problem.
import { h } from '../../lib/dom.js';
import { query, url } from '../../lib/location.js';
import { can } from '../../lib/session.js';
import { ago, badge, card, jobLink, link, linkButton, pageHeader, statusBar, toneOf } from '../../parts/basics.js';
import {
  expressionFilter, filters, listedNamespace, namespaceFilter, searchFilter, selectFilter,
} from '../../parts/filters.js';
import { emptyState } from '../../parts/states.js';
import { list } from '../../parts/table.js';
import { jobActions } from './commands.js';

/** @param {JobHealth} job */
export function allocationBar(job) {
  if (job.Desired === 0 && job.Running === 0) return h('span.muted', '–');
  // What is missing has the colour of the job's badge.
  const tone = job.Health === 'failing' ? 'bad' : 'warn';
  /** @type {[string, number, string?][]} */
  const parts = [['running', job.Running], ['complete', job.Complete], ['starting', job.Starting], ['failing', job.Failing, tone],
    ['unplaced', job.Unplaced, tone]];
  return h('span.meter', statusBar(parts, job.Desired), h('span', `${job.Running + job.Complete}/${job.Desired}`));
}

/** @param {JobHealth} job */
export function typeOf(job) {
  return job.Periodic ? 'periodic' : job.Parameterized ? 'parameterized' : job.Type;
}

/** @param {JobHealth} job */
function schedule({ NextLaunch, LastRunResult, LastRunTime }) {
  return [LastRunResult && h('div', badge(LastRunResult), ago(LastRunTime)),
    NextLaunch && h('div.muted', 'next ', ago(NextLaunch))];
}

/**
 * Jobs with problems come first. Among a parent's children, the newest do.
 * @param {Query} parameters of /v1/jobs/health @param {Child} empty
 */
export function jobList(parameters, empty) {
  /** @type {import('../../parts/table.js').Column<JobHealth>[]} */
  const columns = [
    ['Job', job => [jobLink(job.ID, job.Namespace), job.Problems[0] && h('p.cause', job.Problems[0].Cause)], 'main', 'ID'],
    ['Health', job => badge(job.Label ?? job.Health, toneOf(job.Health)), '', 'Rank'],
    ['Allocations', job => job.Periodic || job.Parameterized ? schedule(job) : allocationBar(job), 'roomy', '-Desired'],
    !parameters.parent && ['Type', typeOf, 'wide', 'Type'],
    !parameters.parent && ['Node pool', job => job.NodePool, 'wide', 'NodePool'],
    !parameters.parent && ['Version', job => job.Version, 'wide', '-Version'],
    ['Submitted', job => ago(job.SubmitTime), 'wide', '-SubmitTime'],
  ];
  const actions = jobActions();
  return list('/v1/jobs/health', parameters, columns, parameters.parent ? { empty, sort: '-CreateIndex', actions }
    : { empty, sort: 'ID', first: ['Health == "failing"', 'Health == "degraded"'], actions });
}

function noJobs() {
  if (['search', 'health', 'type', 'pool', 'cause'].some(query) || listedNamespace() !== '*')
    return emptyState('No job matches', 'Change the filters, or clear them.',
      linkButton('Clear the filters', url('/jobs', { namespace: '*' })));
  return emptyState('No jobs yet', 'Run a job here, or with "nomad job run".');
}

/** A token with only `list-jobs` is not allowed to see why a job fails. */
function namesOnly() {
  return list('/v1/jobs', { namespace: listedNamespace(), prefix: query('search') }, [
    ['Job', job => jobLink(job.ID, job.Namespace), 'main', 'ID'], ['Status', job => badge(job.Status), '', 'Status'],
    ['Type', job => job.Type, '', 'Type'],
  ], { empty: noJobs(), sort: 'ID' });
}

export function jobsPage() {
  const health = query('health') === 'problems' ? ['failing', 'degraded'] : query('health');
  const parameters = { namespace: listedNamespace(), search: query('search'), type: query('type'), node_pool: query('pool'),
    health, cause: query('cause') };
  return [
    pageHeader({
      title: 'Jobs',
      about: query('cause') ? ['Affected by one problem of the overview. ', link('Show all jobs', url('/jobs'))]
        : query('pool') && `In node pool ${query('pool')}`,
      actions: can('register-job') && linkButton('Run a job', url('/jobs/run'), 'primary'),
    }),
    filters(searchFilter('Filter by name'), namespaceFilter(), can('read-job') && [
      selectFilter('Health', 'health',
        [['', 'Any health'], ['problems', 'With problems'], 'healthy', 'deploying', 'starting', 'scheduled', 'held',
          'complete', 'stopped']),
      selectFilter('Type', 'type', [['', 'Any type'], 'service', 'batch', 'system', 'sysbatch', 'periodic', 'parameterized']),
      expressionFilter('Meta.team == "payments"', '"dc1" in Datacenters', 'NodePool == "default"', 'Unplaced != 0'),
    ]),
    card('', can('read-job') ? jobList(parameters, noJobs()) : namesOnly()),
  ];
}
