// Renders lists of allocations.
import { h } from '../../lib/dom.js';
import { allOf, contains, equals } from '../../lib/format.js';
import { query } from '../../lib/location.js';
import { ago, allocLink, badge, card, nodeLink, pageHeader } from '../../parts/basics.js';
import { emptyState } from '../../parts/states.js';
import { filters, listedNamespace, namespaceFilter, paged, searchFilter, selectFilter, table } from '../../parts/table.js';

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
export function byAge(a, b) {
  return b.CreateIndex - a.CreateIndex || a.Name.localeCompare(b.Name, 'en', { numeric: true });
}

/** @param {Alloc[]} allocs @param {'job' | 'node' | 'all'} page the page that shows the table */
export function allocTable(allocs, page, order = byAge) {
  /** @param {Alloc} alloc */
  const restarts = alloc => Object.values(alloc.TaskStates ?? {}).reduce((sum, task) => sum + task.Restarts, 0);
  return table([...allocs].sort(order), [
    ['ID', alloc => allocLink(alloc.ID)],
    ['Name', alloc => [alloc.Name, page !== 'job' && alloc.Namespace !== 'default' && h('span.muted', ` @${alloc.Namespace}`)],
      'main'],
    ['Status', allocBadges],
    page !== 'node' && ['Client', alloc => nodeLink(alloc.NodeID, alloc.NodeName), 'roomy'],
    ['Version', alloc => alloc.JobVersion ?? alloc.Job?.Version, 'wide'],
    ['Restarts', restarts, 'wide'],
    ['Created', alloc => ago(alloc.CreateTime), 'wide'],
  ], emptyState('No allocations', 'No allocation matches, none has been placed yet, or all were garbage collected.'));
}

export function statusFilter() {
  return selectFilter('Status', 'status', [['', 'Any status'], 'running', 'pending', 'failed', 'complete', 'lost', 'unknown']);
}

export function allocationsPage() {
  const filter = allOf(equals('ClientStatus', query('status')), contains('Name', query('search')));
  return [
    pageHeader({ title: 'Allocations' }),
    filters(searchFilter('Filter by name'), namespaceFilter(), statusFilter()),
    card('', paged('/v1/allocations', { namespace: listedNamespace(), reverse: true, filter, health: true },
      allocs => allocTable(allocs, 'all'))),
  ];
}
