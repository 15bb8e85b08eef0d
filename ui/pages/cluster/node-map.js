// Draws the nodes of a large cluster as blocks in their groups, at the largest size that fits on the screen.
import { h } from '../../lib/dom.js';
import { counted } from '../../lib/format.js';
import { query, urlWith } from '../../lib/location.js';
import { room } from '../../lib/measure.js';
import { blockMaps, legend } from '../../parts/blocks.js';
import { allocationsOn, capacityOf, isUnreachable } from './node-groups.js';

/** @typedef {import('../../parts/blocks.js').Look} Look @typedef {import('./node-groups.js').NodeGroup} NodeGroup */

// In pixels. The first three must match pictures.css.
const GROUP_GAP = 12;
const HEADING_HEIGHT = 36;
const SPACE_BELOW = 76;
const NARROWEST_GROUP = 104;
const SMALLEST_HEIGHT = 360;
const PITCHES = [44, 36, 30, 26, 23, 20, 18, 16, 14, 13, 12, 11, 10, 9, 8, 7, 6];

/** @type {Dict<Look>} */
export const CONDITIONS = {
  down: { tone: 'bad', mark: 'cross' }, disconnected: { tone: 'warn', mark: 'slash' }, draining: { tone: 'warn', mark: 'arrow' },
  ineligible: { tone: 'neutral', mark: 'dash' }, initializing: { tone: 'busy', mark: 'dot' }, ready: { tone: 'good' },
};

/** @param {NodeUsage} node */
export function conditionOf(node) {
  if (node.Status !== 'ready') return node.Status;
  return node.Drain ? 'draining' : node.SchedulingEligibility === 'ineligible' ? 'ineligible' : 'ready';
}

/** @param {number} level in percent @returns {Look} */
function levelLook(level) {
  return { tone: level >= 90 ? 'warn' : level >= 50 ? 'busy' : 'light', level };
}

/**
 * An unreachable node looks the same in every colouring.
 * @param {NodeUsage} node @returns {Look}
 */
function lookOf(node, colour = '') {
  const level = colour === 'memory' ? node.MemoryShare : colour === 'cpu' ? node.CPUShare : undefined;
  const look = level === undefined || isUnreachable(node) ? CONDITIONS[conditionOf(node)] : levelLook(level);
  return node.Highlighted === 0 ? { ...look, isFaded: true } : look;
}

/** @param {NodeUsage} node */
function describe(node) {
  return [node.Name, `${conditionOf(node)}, ${counted(node.Allocations, 'allocation')}`,
    ...isUnreachable(node) ? [] : [`memory ${node.MemoryShare}%, CPU ${node.CPUShare}%`],
    ...node.Highlighted ? [`${node.Highlighted} of the highlighted job`] : []];
}

/**
 * Chooses the largest blocks that fit, and then the lowest arrangement of the groups.
 * @param {number[]} sizes of the groups @param {number} width @param {number} height
 */
function layoutFor(sizes, width, height) {
  const mostAcross = Math.max(1, Math.min(sizes.length, Math.floor((width + GROUP_GAP) / (NARROWEST_GROUP + GROUP_GAP))));
  const layouts = PITCHES.map(pitch => Array.from({ length: mostAcross }, (_, at) => {
    const across = at + 1;
    const columns = Math.max(1, Math.floor((width - at * GROUP_GAP) / across / pitch));
    let needed = -GROUP_GAP;
    for (let first = 0; first < sizes.length; first += across)
      needed += GROUP_GAP + HEADING_HEIGHT + pitch * Math.ceil(Math.max(...sizes.slice(first, first + across)) / columns);
    return { pitch, across, columns, needed };
  }).sort((a, b) => a.needed - b.needed)[0]);
  // If nothing fits, the page scrolls anyway, and the blocks may as well be readable.
  return layouts.find(layout => layout.needed <= height) ?? layouts[PITCHES.indexOf(9)];
}

/** @param {NodeUsage[]} nodes @param {boolean} isBrief */
export function groupTotals(nodes, isBrief = false) {
  if (nodes.every(isUnreachable)) return 'no usable capacity';
  const allocations = counted(allocationsOn(nodes), 'allocation');
  const [memory, cpu] = [capacityOf(nodes, 'MemoryMB').percent, capacityOf(nodes, 'CPU').percent];
  return isBrief ? `mem ${memory}% CPU ${cpu}%` : `memory ${memory}% · CPU ${cpu}% · ${allocations}`;
}

/** @param {NodeUsage[]} nodes @param {boolean} isBrief */
export function groupSize(nodes, isBrief = false) {
  const lost = nodes.filter(isUnreachable);
  if (lost.length === 0) return h('span.muted', isBrief ? nodes.length : counted(nodes.length, 'node'));
  const word = lost.every(node => node.Status === 'down') ? 'down' : 'unreachable';
  return h('span.outage', `${lost.length} of ${isBrief ? nodes.length : counted(nodes.length, 'node')} ${word}`);
}

export function levelLegend() {
  return legend([[levelLook(30), 'under 50%'], [levelLook(70), 'under 90%'], [levelLook(95), '90% or more']]);
}

/** @param {NodeGroup[]} groups */
export function nodeMap(groups) {
  const { width, top, watch } = room('nodes');
  const height = Math.max(SMALLEST_HEIGHT, innerHeight - top - SPACE_BELOW);
  const { pitch, across, columns } = layoutFor(groups.map(group => group.nodes.length), width, height);
  const isBrief = width / across < 280;
  const colour = query('colour');
  const maps = blockMaps('nodes',
    groups.map(({ name, nodes }) => ({ name, blocks: nodes.map(node => ({ id: node.ID, look: lookOf(node, colour), node })) })),
    { pitch, columns, chosen: query('node'), describe: block => describe(block.node),
      href: block => urlWith({ node: block.id }) });
  const style = { '--across': String(across) };
  return h('div.node-map', { updated: watch, class: isBrief && 'brief', style }, groups.map(({ name, nodes }, at) =>
    h('section', { key: name },
      h('header', { title: `${name}: ${counted(nodes.length, 'node')}, ${groupTotals(nodes)}` },
        // A narrow heading has no room for an outage beside the name, so it takes the place of the totals.
        isBrief && nodes.some(isUnreachable) ? [h('div', h('h2', name)), h('p', groupSize(nodes, true))]
          : [h('div', h('h2', name), groupSize(nodes, isBrief)), h('p.muted', groupTotals(nodes, isBrief))]),
      maps[at])));
}
