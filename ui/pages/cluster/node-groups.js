// Divides nodes into groups, sums their resources, and finds what unreachable nodes have in common.

/** @typedef {{key: string, label: string, valueOf: (node: NodeUsage) => string}} Dimension */
/** @typedef {{name: string, nodes: NodeUsage[]}} NodeGroup */

const MOST_GROUPS = 56;
/** A trait must cover this share of the unreachable nodes, with at most MOST_TRAIT_VALUES values. */
const TRAIT_COVERAGE = 0.9;
const MOST_TRAIT_VALUES = 3;

export const naturalOrder = new Intl.Collator('en', { numeric: true }).compare;

/** @param {string} key @returns {Dimension} */
function metaDimension(key) {
  return { key: `meta.${key}`, label: `meta.${key}`,
    valueOf: ({ Meta }) => Meta && Object.prototype.hasOwnProperty.call(Meta, key) ? Meta[key] : '' };
}

/** @param {NodeUsage[]} nodes @returns {Dimension[]} */
export function dimensionsOf(nodes) {
  const keys = new Set(nodes.flatMap(node => Object.keys(node.Meta ?? {})));
  // Every client sets the "connect." keys by itself, so they are only offered where they differ.
  const isOffered = (/** @type {string} */ key) =>
    !key.startsWith('connect.') || new Set(nodes.flatMap(node => node.Meta?.[key] ?? [])).size > 1;
  return [
    { key: '', label: 'Datacenter', valueOf: node => node.Datacenter },
    { key: 'pool', label: 'Node pool', valueOf: node => node.NodePool },
    { key: 'class', label: 'Class', valueOf: node => node.NodeClass },
    { key: 'version', label: 'Version', valueOf: node => node.Version },
    ...[...keys].filter(isOffered).sort(naturalOrder).map(metaDimension),
  ];
}

/** @param {NodeUsage} node */
export function isUnreachable(node) {
  return node.Status === 'down' || node.Status === 'disconnected';
}

/** @param {NodeUsage[]} nodes @param {Dimension} dimension @returns {(NodeGroup & {unreachable: number})[]} worst first */
function divide(nodes, dimension) {
  const groups = new Map();
  for (const node of nodes) {
    const name = dimension.valueOf(node);
    if (!groups.has(name)) groups.set(name, { name, nodes: [], unreachable: 0 });
    groups.get(name).nodes.push(node);
    groups.get(name).unreachable += Number(isUnreachable(node));
  }
  return [...groups.values()].sort((a, b) => b.unreachable - a.unreachable || b.nodes.length - a.nodes.length);
}

/**
 * Returns the groups by name. If there are too many, the smallest of those without an outage are merged.
 * @param {NodeUsage[]} nodes @param {Dimension} dimension @returns {NodeGroup[]}
 */
export function groupsOf(nodes, dimension) {
  const all = divide(nodes, dimension);
  const rest = all.length > MOST_GROUPS ? all.splice(MOST_GROUPS - 1) : [];
  const groups = all.sort((a, b) => Number(!a.name) - Number(!b.name) || naturalOrder(a.name, b.name))
    .map(group => ({ name: group.name || '(not set)', nodes: group.nodes }));
  return rest.length === 0 ? groups : [...groups, { name: `(${rest.length} others)`, nodes: rest.flatMap(one => one.nodes) }];
}

/**
 * Unreachable nodes have no capacity that could be used, so only the others are summed.
 * @param {NodeUsage[]} nodes @param {'CPU' | 'MemoryMB'} resource
 */
export function capacityOf(nodes, resource) {
  const usable = nodes.filter(node => !isUnreachable(node));
  const total = usable.reduce((sum, node) => sum + node[resource], 0);
  const used = usable.reduce((sum, node) => sum + (resource === 'CPU' ? node.AllocatedCPU : node.AllocatedMemoryMB), 0);
  return { total, used, percent: total > 0 ? Math.round(100 * used / total) : 0 };
}

/** @param {NodeUsage[]} nodes */
export function allocationsOn(nodes) {
  return nodes.reduce((sum, node) => sum + (isUnreachable(node) ? 0 : node.Allocations), 0);
}

/**
 * Returns the properties that nearly all unreachable nodes share and that set them apart, the most exact first.
 * @param {NodeUsage[]} nodes @param {Dimension[]} dimensions
 */
export function commonTraits(nodes, dimensions) {
  const all = nodes.filter(isUnreachable).length;
  return dimensions.flatMap(dimension => {
    const trait = { dimension, values: /** @type {string[]} */ ([]), unreachable: 0, members: 0 };
    for (const group of divide(nodes, dimension).slice(0, MOST_TRAIT_VALUES)) {
      // A value that only one unreachable node has is nothing that they have in common.
      if (!group.name || group.unreachable < 2) break;
      if (trait.unreachable >= TRAIT_COVERAGE * all) break;
      trait.values.push(group.name);
      trait.unreachable += group.unreachable;
      trait.members += group.nodes.length;
    }
    // Chance alone gives any large group its share of unreachable nodes.
    const standsOut = trait.unreachable === trait.members || trait.unreachable / trait.members >= 1.5 * all / nodes.length;
    return trait.unreachable >= TRAIT_COVERAGE * all && trait.members < nodes.length && standsOut ? [trait] : [];
  }).sort((a, b) => b.unreachable / b.members - a.unreachable / a.members || a.values.length - b.values.length);
}
