// Renders the client page: resource usage, allocations, events, attributes, and the drain and eligibility controls.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { bytes, megahertz } from '../../lib/format.js';
import { query, url } from '../../lib/location.js';
import { canOn } from '../../lib/session.js';
import { need, peek } from '../../lib/store.js';
import { ago, badge, button, card, facts, link, notice, pageHeader, tabs, timeline } from '../../parts/basics.js';
import { chart, SAMPLE_MS } from '../../parts/chart.js';
import { deviceCards } from '../../parts/devices.js';
import { act, toast } from '../../parts/dialog.js';
import { filters, searchFilter } from '../../parts/filters.js';
import { historyCard, historyOf } from '../../parts/history.js';
import { keyValueTable, table } from '../../parts/table.js';
import { allocList } from '../allocs/list.js';
import { cancelDrain, setEligibility } from './bulk.js';
import { askDrain, drainProgress } from './drain.js';
import { metadataCard } from './metadata.js';
import { monitorTab } from './monitor.js';
import { nodeBadges } from './topology.js';

/** @param {ClientNode} node */
function nodeButtons(node) {
  if (node.Drain)
    return [button('Cancel drain', () => act(() => cancelDrain(node).then(toast))),
      button('Change drain', () => askDrain([node]))];
  const next = node.SchedulingEligibility === 'eligible' ? 'ineligible' : 'eligible';
  return [
    button(`Mark ${next}`, () => act(() => setEligibility(node, next).then(toast))),
    button('Drain', () => askDrain([node]), 'danger'),
  ];
}

/** @param {ClientNode} node */
function usage(node) {
  /** @type {{CPUTicksConsumed: number, Memory: {Used: number, Total: number}} | undefined} */
  const sample = peek('/v1/client/stats', { node_id: node.ID }, { everyMs: SAMPLE_MS }).data;
  const { Cpu, Memory } = node.NodeResources;
  return card('Usage of the whole machine', h('div.charts.columns',
    chart({ key: '', title: 'CPU', sample, value: sample?.CPUTicksConsumed, limit: Cpu.CpuShares, format: megahertz }),
    chart({ key: '', title: 'Memory', sample, value: sample?.Memory.Used,
      limit: sample?.Memory.Total ?? Memory.MemoryMB * 2 ** 20, format: bytes })));
}

/** @param {ClientNode} node */
function summaryTab(node) {
  const attributes = node.Attributes ?? {};
  const drivers = Object.entries(node.Drivers ?? {}).sort(([, a], [, b]) => Number(b.Detected) - Number(a.Detected));
  return [
    ['down', 'disconnected'].includes(node.Status) &&
      notice('bad', 'This client stopped sending heartbeats. Check its agent, and the network between it and the servers.'),
    node.Drain && drainProgress(node),
    card('', facts([
      ['Datacenter', node.Datacenter], ['Node pool', link(node.NodePool, url('/clients', { pool: node.NodePool }))],
      ['Class', node.NodeClass],
      ['Address', node.HTTPAddr], ['System', `${attributes['os.name'] ?? ''} ${attributes['os.version'] ?? ''}`.trim()],
      ['Version', attributes['nomad.version']],
      ['Last drain', !node.Drain && node.LastDrain && [`${node.LastDrain.Status} `, ago(node.LastDrain.UpdatedAt)]],
    ])),
    node.Status === 'ready' && usage(node),
    deviceCards(node),
    card('Allocations', allocList(path`/v1/node/${node.ID}/allocations`, {}, 'node')),
    h('div.columns',
      card('Events', timeline([...node.Events ?? []].reverse().map(event => ({
        time: event.Timestamp, tone: /missed/.test(event.Message) ? 'bad' : 'neutral', title: event.Subsystem,
        text: event.Message,
      })))),
      card('Drivers', table(drivers, [
        ['Driver', ([name]) => name],
        ['Status', ([, driver]) => badge(!driver.Detected ? 'not detected' : driver.Healthy ? 'healthy' : 'unhealthy')],
        ['Detail', ([, driver]) => !driver.Healthy && h('span.muted', driver.HealthDescription), 'main roomy'],
      ]))),
    historyCard(historyOf({ node: node.ID })),
  ];
}

/** @param {ClientNode} node */
function attributesTab(node) {
  /** @param {[string, string]} pair */
  const matches = pair => pair.join(' ').toLowerCase().includes(query('search').toLowerCase());
  /** @param {Dict<string> | null} values */
  const matching = values =>
    keyValueTable(Object.fromEntries(Object.entries(values ?? {}).filter(matches)), h('p.muted.padded', 'None.'));
  const volumes = Object.entries(node.HostVolumes ?? {}).map(([name, one]) =>
    [name, `${one.Path}${one.ReadOnly ? ' (read-only)' : ''}`]);
  return [filters(searchFilter('Filter by key or value')), metadataCard(node, matches),
    card('Host volumes', matching(Object.fromEntries(volumes))), card('Attributes', matching(node.Attributes))];
}

/** @type {Page} */
export function clientPage({ id, tab }) {
  /** @type {ClientNode} */
  const node = need(path`/v1/node/${id}`);
  return [
    pageHeader({
      title: node.Name, parents: [['Clients', url('/clients')]], status: nodeBadges(node), about: ['Client ', h('code', node.ID)],
      actions: canOn('Node', 'write') && nodeButtons(node),
    }),
    tabs([['Overview', url(`/clients/${id}`), !tab], ['Attributes', url(`/clients/${id}/attributes`), tab === 'attributes'],
      canOn('Agent', 'read') && ['Agent log', url(`/clients/${id}/monitor`), tab === 'monitor']]),
    tab === 'monitor' ? monitorTab({ node_id: id }) : tab === 'attributes' ? attributesTab(node) : summaryTab(node),
  ];
}
