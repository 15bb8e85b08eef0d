// The picture of the cluster. A few nodes are cards with their jobs; many are blocks, with a card for the chosen one.
import { h } from '../../lib/dom.js';
import { counted, equals, mebibytes, megahertz } from '../../lib/format.js';
import { query, urlWith } from '../../lib/location.js';
import { need } from '../../lib/store.js';
import { ago, card, link, linkButton, pageHeader } from '../../parts/basics.js';
import { legend } from '../../parts/blocks.js';
import { filters, searchFilter, selectFilter } from '../../parts/filters.js';
import { emptyState, guard } from '../../parts/states.js';
import { nodeCard } from './node-card.js';
import { allocationsOn, capacityOf, commonTraits, dimensionsOf, groupsOf, isUnreachable, naturalOrder } from './node-groups.js';
import { conditionOf, CONDITIONS, groupSize, groupTotals, levelLegend, nodeMap } from './node-map.js';

export { nodeBadges } from './node-card.js';

/** @typedef {import('./node-groups.js').Dimension} Dimension @typedef {import('./node-groups.js').NodeGroup} NodeGroup */

const MOST_CARDS = 12;
const MOST_TRAITS = 3;

/** @param {string[]} ids @returns {NodeUsage[]} */
function withJobs(ids) {
  const filter = ids.map(id => equals('ID', id)).join(' or ');
  return need('/v1/nodes/topology', { jobs: true, first: query('job').replace(/@[^@]*$/, ''), filter });
}

/** @param {NodeUsage[]} nodes */
function matching(nodes) {
  const [search, status, pool] = [query('search').toLowerCase(), query('status'), query('pool')];
  return nodes.filter(node => node.Name.toLowerCase().includes(search) && (!status || conditionOf(node) === status) &&
    (!pool || node.NodePool === pool)).sort((a, b) => naturalOrder(a.Name, b.Name));
}

/** @param {NodeUsage[]} nodes @param {Dimension[]} dimensions */
function outageNotice(nodes, dimensions) {
  const lost = nodes.filter(isUnreachable);
  if (lost.length < 2) return false;
  const times = lost.map(node => node.StatusUpdatedAt * 1e9).sort((a, b) => a - b);
  const traits = commonTraits(nodes, dimensions).slice(0, MOST_TRAITS);
  return h('div.notice.bad.outage-notice',
    h('strong', `${lost.length.toLocaleString('en')} of ${counted(nodes.length, 'node')} are `,
      lost.every(node => node.Status === 'down') ? 'down' : 'unreachable'),
    ', most recently ', ago(times[times.length - 1]), '. ',
    traits.length === 0 ? 'No datacenter, pool, class, version or metadata sets them apart.' : ['In common: ',
      traits.map(({ dimension, values, unreachable, members }, at) => [at > 0 && '; ',
        link(`${dimension.label} ${values.sort(naturalOrder).join(', ')}`, urlWith({ group: dimension.key })),
        ` (${unreachable} of ${members})`]), '.']);
}

/** @param {NodeUsage[]} nodes */
function totals(nodes) {
  /** @param {string} label @param {'CPU' | 'MemoryMB'} resource @param {(count: number) => string} format */
  const reserved = (label, resource, format) => {
    const { used, total, percent } = capacityOf(nodes, resource);
    return h('div', h('p', h('strong', `${label} ${percent}%`), h('span.muted', ` ${format(used)} of ${format(total)} reserved`)),
      h('span.bar', h(percent >= 90 ? 'span.warn' : 'span.busy', { style: { width: `${percent}%` } })));
  };
  const conditions = nodes.map(conditionOf);
  const allocations = allocationsOn(nodes);
  return h('div.card.totals',
    h('div', h('p', h('strong', counted(nodes.length, 'node')), h('span.muted', ` ${counted(allocations, 'allocation')}`)),
      legend(Object.keys(CONDITIONS).filter(name => conditions.includes(name)).map(name =>
        [CONDITIONS[name], `${conditions.filter(one => one === name).length.toLocaleString('en')} ${name}`]))),
    reserved('Memory', 'MemoryMB', mebibytes), reserved('CPU', 'CPU', megahertz));
}

/** @param {NodeUsage[]} nodes */
function highlightSummary(nodes) {
  const hosts = nodes.filter(node => node.Highlighted);
  const allocations = hosts.reduce((sum, node) => sum + (node.Highlighted ?? 0), 0);
  return query('job') && h('p', { role: 'status' }, h('strong', query('job')),
    hosts.length === 0 ? ' runs on none of these nodes.'
      : ` has ${counted(allocations, 'allocation')} on ${counted(hosts.length, 'node')}.`);
}

/** @param {NodeGroup[]} groups @param {Dimension} dimension */
function cards(groups, dimension) {
  const all = groups.flatMap(group => group.nodes);
  const detailed = new Map(withJobs(all.map(node => node.ID)).map(node => [node.ID, node]));
  return [highlightSummary(all), groups.map(({ name, nodes }) => h('section.node-group', { key: name },
    h('header', h('h2', `${dimension.label} ${name}`), groupSize(nodes), h('span.muted', groupTotals(nodes))),
    h('div.nodes', nodes.map(node => nodeCard(detailed.get(node.ID) ?? node)))))];
}

/** @param {NodeUsage[]} nodes */
function panel(nodes) {
  const chosen = nodes.find(node => node.ID === query('node'));
  return h('section.node-panel', { 'aria-label': 'Chosen node', class: chosen && 'chosen' },
    highlightSummary(nodes),
    ['memory', 'cpu'].includes(query('colour')) && levelLegend(),
    chosen ? [guard('chosen node', () => withJobs([chosen.ID]).map(nodeCard)),
      h('div', linkButton('Close', urlWith({ node: undefined }), 'small'))]
      : card('', h('p.muted.padded', 'Each block is a node. Choose one to see its jobs: click it, or use the arrow keys and ' +
        'Enter. Page Up and Page Down move between groups.')));
}

/** @param {NodeUsage[]} all @param {Dimension[]} dimensions @param {boolean} isMap */
function controls(all, dimensions, isMap) {
  const pools = [...new Set([...all.map(node => node.NodePool), query('pool')])].filter(Boolean).sort(naturalOrder);
  return filters(
    selectFilter('Group by', 'group', dimensions.map(({ key, label }) =>
      [key, `By ${key.startsWith('meta.') ? label : label.toLowerCase()}`])),
    isMap && selectFilter('Colour by', 'colour', [['', 'Colour: status'], ['memory', 'Colour: memory'], ['cpu', 'Colour: CPU']]),
    searchFilter('Highlight a job', 'job'), searchFilter('Filter by name'),
    selectFilter('Status', 'status', [['', 'Any status'], ...Object.keys(CONDITIONS)]),
    (pools.length > 1 || query('pool')) && selectFilter('Node pool', 'pool', [['', 'All pools'], ...pools]));
}

export function topologyPage() {
  /** @type {NodeUsage[]} */
  const all = need('/v1/nodes/topology', { meta: true, highlight: query('job') });
  const header = pageHeader({ title: 'Topology' });
  if (all.length === 0)
    return [header, card('', emptyState('No clients', 'Start an agent with a "client" block that names these servers.'))];
  const nodes = matching(all);
  const dimensions = dimensionsOf(all);
  const dimension = dimensions.find(one => one.key === query('group')) ?? dimensions[0];
  const groups = groupsOf(nodes, dimension);
  const isMap = nodes.length > MOST_CARDS;
  return h('div.stack.topology',
    header, controls(all, dimensions, isMap), outageNotice(all, dimensions),
    nodes.length === 0 ? card('', emptyState('No clients', 'No client matches the filters.')) : [
      totals(nodes),
      isMap ? h('div.map-and-panel', h('div.card.padded', nodeMap(groups)), panel(nodes))
        : guard('cards', () => cards(groups, dimension)),
    ]);
}
