// Renders lists of allocations.
import { h } from '../../lib/dom.js';
import { allOf, contains, equals } from '../../lib/format.js';
import { query } from '../../lib/location.js';
import { ago, allocLink, badge, card, nodeLink, pageHeader } from '../../parts/basics.js';
import {
  expressionFilter, filters, listedNamespace, namespaceFilter, searchFilter, selectFilter,
} from '../../parts/filters.js';
import { emptyState } from '../../parts/states.js';
import { list, table } from '../../parts/table.js';
import { allocActions } from './bulk.js';
import { usageCell } from './usage.js';

/** @type {Dict<[string, string]>} */
const NOT_SERVING = {
  'checks-failing': ['check fails', 'bad'], 'checks-pending': ['checks pending', 'busy'],
  'node-unreachable': ['node unreachable', 'bad'], 'tasks-not-running': ['not serving', 'busy'],
};

/** @param {Alloc} alloc */
export function allocBadges({ ClientStatus, DesiredStatus, DeploymentStatus, Serving = '' }) {
  const isAlive = ['pending', 'running'].includes(ClientStatus);
  return [
    badge(ClientStatus),
    ClientStatus === 'running' && Serving in NOT_SERVING && badge(...NOT_SERVING[Serving]),
    isAlive && DesiredStatus !== 'run' && badge('stopping'),
    isAlive && DeploymentStatus?.Canary && badge('canary'),
    isAlive && DeploymentStatus?.Healthy === false && badge('unhealthy'),
  ];
}

/**
 * Newest first.
 * @param {Alloc} a @param {Alloc} b
 */
function byAge(a, b) {
  return b.CreateIndex - a.CreateIndex || a.Name.localeCompare(b.Name, 'en', { numeric: true });
}

const NO_ALLOCATIONS = emptyState('No allocations',
  'No allocation matches, none has been placed yet, or all were garbage collected.');

/** Allocations that should run and do not, and then the other live ones. A replaced failure is no longer a problem. */
const PROBLEMS_FIRST = [
  'DesiredStatus == "run" and NextAllocation == "" and ClientStatus != "complete" and Serving != "serving"',
  'ClientStatus == "running"',
];

/** @typedef {'job' | 'node' | 'all'} AllocPage the page that shows the table */

/** @param {AllocPage} page @returns {import('../../parts/table.js').Column<Alloc>[]} */
function allocColumns(page) {
  /** @param {Alloc} alloc */
  const restarts = alloc => Object.values(alloc.TaskStates ?? {}).reduce((sum, task) => sum + task.Restarts, 0);
  return [
    ['ID', alloc => allocLink(alloc.ID)],
    ['Name', alloc => [alloc.Name, page !== 'job' && alloc.Namespace !== 'default' && h('span.muted', ` @${alloc.Namespace}`)],
      'main', 'Name'],
    ['Status', allocBadges, '', 'ClientStatus'],
    page !== 'node' && ['Client', alloc => nodeLink(alloc.NodeID, alloc.NodeName), 'roomy', 'NodeName'],
    page !== 'all' && ['CPU', alloc => usageCell(alloc, 'cpu'), 'wide'],
    page !== 'all' && ['Memory', alloc => usageCell(alloc, 'memory'), 'wide'],
    ['Version', alloc => alloc.JobVersion ?? alloc.Job?.Version, 'wide', '-Job.Version'],
    ['Restarts', restarts, 'wide', '-TaskStates.*.Restarts'],
    ['Created', alloc => ago(alloc.CreateTime), 'wide', '-CreateTime'],
  ];
}

/**
 * For the few allocations that are part of another response.
 * @param {Alloc[]} allocs @param {AllocPage} page
 */
export function allocTable(allocs, page) {
  return table([...allocs].sort(byAge), allocColumns(page), NO_ALLOCATIONS);
}

/** @param {string} target a route that lists allocations @param {Query} parameters @param {AllocPage} page */
export function allocList(target, parameters, page, size = 50) {
  return list(target, { ...parameters, health: true }, allocColumns(page),
    { empty: NO_ALLOCATIONS, sort: '-CreateIndex,Name', first: PROBLEMS_FIRST, size, actions: allocActions() });
}

export function allocExpressionFilter() {
  return expressionFilter('NodeName contains "worker"', 'Serving == "checks-failing"', 'Job.Version == 3', 'TaskGroup == "web"');
}

export function statusFilter() {
  return selectFilter('Status', 'status', [['', 'Any status'], 'running', 'pending', 'failed', 'complete', 'lost', 'unknown']);
}

export function allocationsPage() {
  const filter = allOf(equals('ClientStatus', query('status')), contains('Name', query('search')));
  return [
    pageHeader({ title: 'Allocations' }),
    filters(searchFilter('Filter by name'), namespaceFilter(), statusFilter(), allocExpressionFilter()),
    card('', allocList('/v1/allocations', { namespace: listedNamespace(), filter }, 'all')),
  ];
}
