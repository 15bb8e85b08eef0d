// Renders the header and tabs of the job page. Other modules render the contents of the tabs.
import { path } from '../../lib/api.js';
import { allOf, equals, shortId } from '../../lib/format.js';
import { allocUrl, jobUrl, navigate, query, splitName, url } from '../../lib/location.js';
import { can } from '../../lib/session.js';
import { need, peek } from '../../lib/store.js';
import { ago, badge, card, pageHeader, tabs, toneOf } from '../../parts/basics.js';
import { emptyState, forbidden, guard, loading } from '../../parts/states.js';
import { filters, selectFilter } from '../../parts/filters.js';
import { jobVariables } from '../access/variables.js';
import { allocExpressionFilter, allocList, statusFilter } from '../allocs/list.js';
import { jobLogs } from '../allocs/logs.js';
import { terminalTab } from '../allocs/terminal.js';
import { dispatchForm, jobButtons } from './commands.js';
import { deploymentsTab } from './deployments.js';
import { definitionTab } from './editor.js';
import { evaluationList } from './evaluations.js';
import { eventsTab } from './events.js';
import { typeOf } from './list.js';
import { scalingTab } from './scaling.js';
import { servicesTab } from './services.js';
import { jobAllocs, summaryTab } from './summary.js';
import { versionsTab } from './versions.js';

/** @param {Job} job @param {string} group */
function allocationsTab(job, group = query('group')) {
  const filter = allOf(equals('ClientStatus', query('status')), equals('TaskGroup', group));
  return [
    filters(statusFilter(), selectFilter('Group', 'group', [['', 'All groups'], ...job.TaskGroups.map(one => one.Name)]),
      allocExpressionFilter()),
    card('', allocList(path`/v1/job/${job.ID}/allocations`, { namespace: job.Namespace, filter }, 'job')),
  ];
}

function nothingRuns() {
  return emptyState('No running allocations', 'A terminal needs a running allocation of this job.');
}

/** @param {Job} job */
function jobTerminalTab(job) {
  if (!can('alloc-exec', job.Namespace)) return forbidden('alloc-exec');
  const allocs = jobAllocs(job, equals('ClientStatus', 'running'));
  if (allocs.length === 0) return nothingRuns();
  const chosen = query('allocation') ? allocs.find(one => one.ID === query('allocation')) : allocs[0];
  return [
    filters(selectFilter('Allocation', 'allocation',
      allocs.map(one => [one.ID, `${one.Name} (${shortId(one.ID)}) on ${one.NodeName}`]))),
    chosen ? terminalTab(chosen, '') : emptyState('This allocation has stopped', 'Choose another one.'),
  ];
}

/** @type {Dict<(job: Job, health: JobHealth) => Child>} */
const TABS = {
  '': summaryTab,
  allocations: job => allocationsTab(job),
  clients: job => allocationsTab(job),
  events: eventsTab,
  logs: jobLogs,
  terminal: jobTerminalTab,
  versions: versionsTab,
  deployments: deploymentsTab,
  evaluations: job => card('', evaluationList({ namespace: job.Namespace, job: job.ID })),
  services: servicesTab,
  scaling: scalingTab,
  variables: jobVariables,
  definition: definitionTab,
  dispatch: dispatchForm,
};

/** @param {Job} job @param {JobHealth} health @param {string} current */
function jobTabs(job, health, current) {
  const runs = !health.Periodic && !health.Parameterized;
  /** @type {[string, boolean][]} */
  const shown = [
    ['Overview', true], ['Allocations', runs], ['Events', runs], ['Logs', runs && can('read-logs', job.Namespace)],
    ['Terminal', runs && can('alloc-exec', job.Namespace)], ['Versions', true],
    ['Deployments', ['service', 'system'].includes(job.Type)], ['Evaluations', runs], ['Services', runs],
    ['Scaling', runs && can('read-job-scaling', job.Namespace)], ['Variables', true], ['Definition', true],
  ];
  return tabs(shown.map(([label, isShown]) => {
    const tab = label === 'Overview' ? '' : label.toLowerCase();
    return isShown && [label, jobUrl(job.ID, job.Namespace, tab), tab === current];
  }));
}

/** @type {Page} */
export function jobPage(params) {
  const { id, namespace } = splitName(params.job);
  peek('/v1/jobs/health', { namespace, job: id });
  /** @type {Job} */
  const job = need(path`/v1/job/${id}`, { namespace });
  /** @type {JobHealth | undefined} */
  const health = need('/v1/jobs/health', { namespace, job: id })[0];
  if (!health) return loading();
  /** @type {[string, string][]} */
  const parents = [['Jobs', url('/jobs')]];
  if (job.ParentID) parents.push([job.ParentID, jobUrl(job.ParentID, namespace)]);
  const isTab = Object.keys(TABS).includes(params.tab);
  return [
    pageHeader({
      title: job.Name,
      parents,
      status: badge(health.Label ?? health.Health, toneOf(health.Health)),
      about: [`${typeOf(health)} job in namespace ${namespace} · version ${job.Version}, submitted `, ago(job.SubmitTime)],
      actions: jobButtons(job, health),
    }),
    jobTabs(job, health, isTab ? params.tab : 'allocations'),
    // If the path segment is not a tab name, treat it as a task group name, as Nomad's UI does.
    guard('tab', () => isTab ? TABS[params.tab](job, health) : allocationsTab(job, params.tab)),
  ];
}

/**
 * Nomad's terminal URL names a job. This page redirects to one of the job's allocations.
 * @type {Page}
 */
export function execPage({ job, group, task }) {
  const { id, namespace } = splitName(job);
  const filter = allOf(equals('ClientStatus', 'running'), equals('TaskGroup', group));
  /** @type {Alloc[]} */
  const allocs = need(path`/v1/job/${id}/allocations`, { namespace, filter });
  const alloc = allocs.find(one => one.ID.startsWith(query('allocation')));
  if (!alloc) return nothingRuns();
  queueMicrotask(() => navigate(allocUrl(alloc.ID, 'exec', { task }), true));
  return loading();
}
