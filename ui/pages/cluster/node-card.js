// Shows one node with the jobs that share its memory and CPU.
import { h } from '../../lib/dom.js';
import { colorOf, mebibytes, megahertz } from '../../lib/format.js';
import { jobUrl, query } from '../../lib/location.js';
import { ago, badge, nodeLink } from '../../parts/basics.js';
import { isUnreachable } from './node-groups.js';

/** @param {NodeState} node */
export function nodeBadges({ Status, Drain, SchedulingEligibility }) {
  const restriction = Drain ? 'draining' : SchedulingEligibility === 'ineligible' && 'ineligible';
  return [(Status !== 'ready' || !restriction) && badge(Status), restriction && badge(restriction)];
}

/** @param {{ID: string, Namespace: string}} job @returns {string | false} a CSS class, while a job is highlighted */
function emphasis({ ID, Namespace }) {
  const wanted = query('job');
  return wanted !== '' && (ID.includes(wanted) || wanted === `${ID}@${Namespace}` ? 'highlighted' : 'dimmed');
}

/**
 * @param {NodeUsage} node @param {string} label @param {'CPU' | 'MemoryMB' | 'Devices'} resource @param {number} used
 * @param {(count: number) => string} format
 */
function capacity(node, label, resource, used, format) {
  const total = node[resource] ?? 0;
  const shareOf = (/** @type {NodeUsage['Jobs'][number]} */ job) => job[resource] ?? 0;
  const width = (/** @type {number} */ amount) => `${100 * amount / Math.max(1, total)}%`;
  return h('div.capacity',
    h('p', h('span', label), h('span.muted', `${format(Math.max(0, total - used))} free of ${format(total)}`)),
    h('div.shares', { 'aria-hidden': 'true' },
      node.Jobs.map(job => h('span', { title: `${job.ID}: ${format(shareOf(job))}`, class: emphasis(job),
        style: { width: width(shareOf(job)), background: colorOf(job.ID) } })),
      h('span.others', { title: resource === 'Devices' ? 'Other jobs, or unhealthy' : 'Other jobs',
        style: { width: width(used - node.Jobs.reduce((sum, job) => sum + shareOf(job), 0)) } })));
}

/** @param {NodeUsage} node */
function jobs(node) {
  if (node.JobCount === 0)
    return h('p.muted.padded', node.Allocations > 0 ? 'Your token cannot read these jobs.' : 'No running allocations.');
  return h('ul.node-jobs',
    node.Jobs.map(job => h('li', { key: `${job.ID}@${job.Namespace}`, class: emphasis(job) },
      h('span.dot', { style: { '--tone': colorOf(job.ID) } }, h('a', { href: jobUrl(job.ID, job.Namespace) }, job.ID),
        job.Namespace !== 'default' && h('span.muted', ` @${job.Namespace}`), job.Allocations > 1 && ` ×${job.Allocations}`),
      h('span.muted', `${mebibytes(job.MemoryMB)} · ${megahertz(job.CPU)}`))),
    node.JobCount > node.Jobs.length && h('li', nodeLink(node.ID, `and ${node.JobCount - node.Jobs.length} more`)));
}

/** @param {NodeUsage} node a row with `Jobs` */
export function nodeCard(node) {
  return h('article.card.node', { key: node.ID, class: isUnreachable(node) && 'off' },
    h('header', h('h3', nodeLink(node.ID, node.Name)), h('span', nodeBadges(node))),
    h('p.muted.whereabouts',
      [node.Datacenter, `pool ${node.NodePool}`, node.NodeClass && `class ${node.NodeClass}`, node.Address]
        .filter(Boolean).join(' · ')),
    isUnreachable(node) ? h('p.whereabouts', 'Its heartbeats stopped ', ago(node.StatusUpdatedAt * 1e9), '.') : [
      capacity(node, 'Memory', 'MemoryMB', node.AllocatedMemoryMB, mebibytes),
      capacity(node, 'CPU', 'CPU', node.AllocatedCPU, megahertz),
      node.Devices !== undefined && capacity(node, 'Devices', 'Devices', node.Devices - (node.FreeDevices ?? 0), String),
    ],
    jobs(node));
}
