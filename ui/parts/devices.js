// Shows devices such as GPUs: those of a client with their health and holders, and those of a task.
import { path } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { counted } from '../lib/format.js';
import { allocUrl } from '../lib/location.js';
import { peek } from '../lib/store.js';
import { badge, card, link } from './basics.js';
import { SAMPLE_MS } from './chart.js';
import { table } from './table.js';

const NOT_ENDED = 'ClientStatus != "complete" and ClientStatus != "failed" and ClientStatus != "lost"';

/** @param {DeviceKind} kind */
function nameOf({ Vendor, Type, Name }) {
  return `${Vendor}/${Type}/${Name}`;
}

/**
 * The model is not part of a device's identity, because a new driver may rename it.
 * @param {DeviceKind} kind @param {string} id
 */
function keyOf({ Vendor, Type }, id) {
  return JSON.stringify([Vendor, Type, id]);
}

/** @param {(number | string | boolean | null | undefined)[]} values those that are set make a fraction @param {string} [unit] */
function amount(values, unit) {
  const texts = values.filter(value => value !== null && value !== undefined)
    .map(value => String(typeof value === 'number' ? Number(value.toFixed(3)) : value));
  return [texts.join(' / '), unit].filter(Boolean).join(' ');
}

/** @param {DeviceGroupStats[] | null | undefined} stats @param {DeviceKind} kind @param {string} id */
function summary(stats, kind, id) {
  const value = stats?.filter(group => keyOf(group, id) === keyOf(kind, id))
    .map(group => group.InstanceStats?.[id]?.Summary).find(Boolean);
  if (!value) return h('span.muted', '–');
  return h('span', { title: value.Desc ?? '' }, amount([value.FloatNumeratorVal, value.FloatDenominatorVal,
    value.IntNumeratorVal, value.IntDenominatorVal, value.StringVal, value.BoolVal], value.Unit));
}

/** @param {Alloc[]} allocs @returns {Map<string, {alloc: Alloc, task: string}[]>} */
function holdersByDevice(allocs) {
  const holders = new Map();
  for (const alloc of allocs)
    for (const [task, { Devices }] of Object.entries(alloc.AllocatedResources?.Tasks ?? {}))
      for (const key of (Devices ?? []).flatMap(held => (held.DeviceIDs ?? []).map(id => keyOf(held, id))))
        holders.set(key, [...holders.get(key) ?? [], { alloc, task }]);
  return holders;
}

/**
 * A card for each group of the node's devices.
 * @param {ClientNode} node
 */
export function deviceCards(node) {
  const groups = node.NodeResources.Devices ?? [];
  if (groups.length === 0) return false;
  const allocs = peek(path`/v1/node/${node.ID}/allocations`, { namespace: '*', filter: NOT_ENDED }).data;
  const holders = holdersByDevice(allocs ?? []);
  const sample = node.Status === 'ready' ? peek('/v1/client/stats', { node_id: node.ID }, { everyMs: SAMPLE_MS }) : undefined;
  const stats = sample?.error ? undefined : sample?.data?.DeviceStats;
  // A device without a visible holder is not called free: its holder may be in a namespace that the token cannot read.
  const heldBy = (/** @type {string} */ key) => holders.get(key)?.map(({ alloc, task }) =>
    h('div', link(alloc.Name, allocUrl(alloc.ID)),
      h('span.muted', ` task ${task}${alloc.DesiredStatus === 'run' ? '' : ', stopping'}`))) ??
    h('span.muted', allocs ? '–' : '…');
  return groups.map(group => {
    const devices = group.Instances ?? [];
    const unhealthy = devices.filter(device => !device.Healthy).length;
    const attributes = Object.entries(group.Attributes ?? {}).map(([name, value]) =>
      `${name} = ${amount([value.Float, value.Int, value.String, value.Bool], value.Unit)}`);
    return h('div.device-card', { key: nameOf(group) }, card(
      [`${counted(devices.length, 'device')} of ${nameOf(group)} `, unhealthy > 0 && badge(`${unhealthy} unhealthy`, 'bad')],
      [attributes.length > 0 && h('p.muted.task-definition', attributes.join(' · ')), table(devices, [
        ['Device', device => h('code', device.ID)],
        ['Health', device => [badge(device.Healthy ? 'healthy' : 'unhealthy'),
          !device.Healthy && h('span.muted', ` ${device.HealthDescription}`)]],
        ['Usage', device => summary(stats, group, device.ID), 'roomy'],
        ['Held by', device => heldBy(keyOf(group, device.ID)), 'main'],
        ['PCI bus', device => device.Locality?.PciBusID, 'wide'],
      ])]));
  });
}

/** @param {Alloc} alloc @param {string} task @param {boolean} runs */
export function taskDevices(alloc, task, runs) {
  const rows = (alloc.AllocatedResources?.Tasks[task]?.Devices ?? []).flatMap(held =>
    (held.DeviceIDs ?? []).map(id => ({ held, id })));
  if (rows.length === 0) return false;
  const sample = runs ? peek(path`/v1/client/allocation/${alloc.ID}/stats`, {}, { everyMs: SAMPLE_MS }) : undefined;
  const stats = sample?.error ? undefined : sample?.data?.Tasks?.[task]?.ResourceUsage.DeviceStats;
  return table(rows, [
    ['Device', ({ id }) => h('code', id)],
    ['Model', ({ held }) => nameOf(held), 'main'],
    runs && ['Usage', ({ held, id }) => summary(stats, held, id)],
  ], undefined, { key: ({ held, id }) => keyOf(held, id) });
}
