// The list of clients.
import { h } from '../../lib/dom.js';
import { allOf, contains, equals } from '../../lib/format.js';
import { query } from '../../lib/location.js';
import { peek } from '../../lib/store.js';
import { card, nodeLink, pageHeader } from '../../parts/basics.js';
import { expressionFilter, facetExpression, facetFilters, filters, searchFilter, selectFilter } from '../../parts/filters.js';
import { emptyState } from '../../parts/states.js';
import { list } from '../../parts/table.js';
import { nodeActions } from './bulk.js';
import { rebalanceButton } from './rebalance.js';
import { nodeBadges } from './topology.js';

const NODES = '/v1/nodes/topology';

/** @type {import('../../parts/filters.js').Facet[]} */
const FACETS = [['Node pool', 'pool', 'NodePool'], ['Datacenter', 'dc', 'Datacenter'], ['Class', 'class', 'NodeClass'],
  ['Version', 'version', 'Version']];

/** @param {number} used @param {number} total */
function share(used, total) {
  const percent = Math.round(100 * used / Math.max(1, total));
  return h('span.meter', h('span.bar', h(percent > 90 ? 'span.warn' : 'span.busy', { style: { width: `${percent}%` } })),
    h('span', `${percent}%`));
}

/** @type {import('../../parts/table.js').Column<NodeUsage & {Version: string, Allocations: number}>[]} */
const COLUMNS = [
  ['Client', node => nodeLink(node.ID, node.Name), 'main', 'Name'], ['Status', node => nodeBadges(node), '', 'Rank'],
  ['Datacenter', node => node.Datacenter, 'roomy', 'Datacenter'], ['Node pool', node => node.NodePool, 'wide', 'NodePool'],
  ['Class', node => node.NodeClass, 'wide', 'NodeClass'], ['Version', node => node.Version, 'wide', 'Version'],
  ['Allocations', node => node.Allocations, 'wide', '-Allocations'],
  ['Memory reserved', node => share(node.AllocatedMemoryMB, node.MemoryMB), 'roomy', '-MemoryShare'],
  ['CPU reserved', node => share(node.AllocatedCPU, node.CPU), 'wide', '-CPUShare'],
];

function volumeFilter() {
  /** @type {{HostVolumes: string[]}[]} */
  const nodes = peek(NODES, { filter: 'HostVolumes is not empty' }, { everyMs: 60000 }).data ?? [];
  const names = [...new Set(nodes.flatMap(node => node.HostVolumes))].sort();
  return (query('volume') || names.length > 0) && selectFilter('Host volume', 'volume', [['', 'Any host volume'], ...names]);
}

export function clientsPage() {
  const status = query('status');
  const state = status === 'draining' ? 'Drain == true'
    : equals(status === 'ineligible' ? 'SchedulingEligibility' : 'Status', status);
  const filter = allOf(contains('Name', query('search')), facetExpression(FACETS), state,
    query('volume') && `${JSON.stringify(query('volume'))} in HostVolumes`);
  const empty = emptyState('No clients', filter ? 'No client matches the filters.'
    : 'Start an agent with a "client" block that names these servers.');
  return [
    pageHeader({ title: 'Clients', actions: rebalanceButton() }),
    filters(searchFilter('Filter by name'),
      selectFilter('Status', 'status',
        [['', 'Any status'], 'ready', 'draining', 'ineligible', 'initializing', 'down', 'disconnected']),
      facetFilters(FACETS, NODES), volumeFilter(),
      expressionFilter('Meta.rack == "r1"', 'Address contains "10.0."', 'Allocations == 0')),
    card('', list(NODES, { filter }, COLUMNS,
      { empty, sort: 'Name', first: ['Status != "ready"', 'Drain == true'], actions: nodeActions() })),
  ];
}
