// Shows all clients as a diagram of their allocations.
import { h } from '../../lib/dom.js';
import { allOf, colorOf, contains, equals, mebibytes, megahertz } from '../../lib/format.js';
import { jobUrl, query } from '../../lib/location.js';
import { badge, card, nodeLink, pageHeader } from '../../parts/basics.js';
import { emptyState } from '../../parts/states.js';
import { filters, paged, searchFilter, selectFilter } from '../../parts/table.js';

/** @param {NodeState} node */
export function nodeBadges({ Status, Drain, SchedulingEligibility }) {
  const restriction = Drain ? 'draining' : SchedulingEligibility === 'ineligible' && 'ineligible';
  return [(Status !== 'ready' || !restriction) && badge(Status), restriction && badge(restriction)];
}

function nodeFilter() {
  const status = query('status');
  const state = status === 'draining' ? 'Drain == true'
    : equals(status === 'ineligible' ? 'SchedulingEligibility' : 'Status', status);
  return allOf(contains('Name', query('search')), equals('NodePool', query('pool')), state);
}

function nodeControls() {
  return [searchFilter('Filter by name'),
    selectFilter('Status', 'status', [['', 'Any status'], 'ready', 'draining', 'ineligible', 'down', 'disconnected'])];
}

function noClients() {
  return emptyState('No clients', nodeFilter() ? 'No client matches the filters.'
    : 'Start an agent with a "client" block that names these servers.');
}

/** @param {string} jobId */
function isDimmed(jobId) {
  return !jobId.includes(query('job'));
}

/** @param {NodeUsage} node */
function nodeCard(node) {
  const named = node.Jobs;
  /** @param {string} label @param {'CPU' | 'MemoryMB'} resource @param {number} used @param {(count: number) => string} format */
  const capacity = (label, resource, used, format) => {
    const width = (/** @type {number} */ amount) => `${100 * amount / Math.max(1, node[resource])}%`;
    return h('div.capacity',
      h('p', h('span', label), h('span.muted',
        `${format(Math.max(0, node[resource] - used))} free of ${format(node[resource])}`)),
      h('div.blocks', { 'aria-hidden': 'true' },
        named.map(job => h('span', {
          title: `${job.ID}: ${format(job[resource])}`, class: isDimmed(job.ID) && 'dimmed',
          style: { width: width(job[resource]), background: colorOf(job.ID) },
        })),
        h('span.others', { title: 'Other jobs',
          style: { width: width(used - named.reduce((sum, job) => sum + job[resource], 0)) } })));
  };
  return h('article.card.node', { key: node.ID, class: node.Status !== 'ready' && 'off' },
    h('header', h('h3', nodeLink(node.ID, node.Name)), h('span', nodeBadges(node))),
    capacity('Memory', 'MemoryMB', node.AllocatedMemoryMB, mebibytes),
    capacity('CPU', 'CPU', node.AllocatedCPU, megahertz),
    h('div.tags', node.JobCount === 0 &&
      h('span.muted', node.AllocatedMemoryMB > 0 ? 'Your token cannot read these jobs.' : 'No running allocations.'),
      named.map(job => h('a.tag.dot',
        { href: jobUrl(job.ID, job.Namespace), class: isDimmed(job.ID) && 'dimmed', style: { '--tone': colorOf(job.ID) } },
        job.ID, job.Allocations > 1 && ` ×${job.Allocations}`)),
      node.JobCount > named.length && nodeLink(node.ID, `and ${node.JobCount - named.length} more`)));
}

export function topologyPage() {
  /** @param {NodeUsage[]} nodes */
  const picture = nodes => nodes.length === 0 ? card('', noClients())
    : [...new Set(nodes.map(node => node.Datacenter))].map(name => h('section.datacenter', h('h2', `Datacenter ${name}`),
      h('div.nodes', nodes.filter(node => node.Datacenter === name).map(nodeCard))));
  return [
    pageHeader({ title: 'Topology', about: 'Reserved and free resources on each client.' }),
    filters(nodeControls(), searchFilter('Highlight a job', 'job')),
    paged('/v1/nodes/topology', { jobs: true, first: query('job'), filter: nodeFilter(), per_page: 48 }, picture),
  ];
}
