// Shows what an allocation is connected to: its volumes, its predecessors and replacements, and preemptions.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { shortId } from '../../lib/format.js';
import { url } from '../../lib/location.js';
import { can, canOn } from '../../lib/session.js';
import { peek } from '../../lib/store.js';
import { ago, allocLink, badge, card, jobLink, link } from '../../parts/basics.js';
import { table } from '../../parts/table.js';
import { groupOf } from './tasks.js';

const MOST_RELATED = 10;

/** @param {Alloc} alloc @param {VolumeRequest} volume */
function sourceLink(alloc, { Type, Source, PerAlloc }) {
  const source = PerAlloc ? Source + alloc.Name.slice(alloc.Name.lastIndexOf('[')) : Source;
  const pageOf = (/** @type {string} */ id) =>
    url(`/storage/volumes/${Type === 'csi' ? 'csi' : 'dynamic'}/${encodeURIComponent(id)}@${alloc.Namespace}`);
  if (Type === 'csi') return can('csi-read-volume', alloc.Namespace) ? link(source, pageOf(source)) : source;
  /** @type {Volume[] | undefined} */
  const dynamic = can('host-volume-read', alloc.Namespace)
    ? peek('/v1/volumes', { type: 'host', node_id: alloc.NodeID, namespace: alloc.Namespace }).data : undefined;
  const found = dynamic?.find(one => one.Name === source);
  if (found) return link(source, pageOf(found.ID));
  return canOn('Node', 'read') ? link(source, url(`/clients/${alloc.NodeID}/attributes`, { search: source })) : source;
}

/** @param {Alloc} alloc */
export function volumesCard(alloc) {
  const group = groupOf(alloc);
  const volumes = Object.entries(group?.Volumes ?? {}).map(([name, volume]) => ({ ...volume, ID: name }));
  /** @param {VolumeRequest & {ID: string}} volume */
  const mounts = volume => {
    const all = (group?.Tasks ?? []).flatMap(task => (task.VolumeMounts ?? []).filter(mount => mount.Volume === volume.ID)
      .map(mount => h('div', h('code', mount.Destination), ` in ${task.Name}`,
        (mount.ReadOnly || volume.ReadOnly) && h('span.muted', ', read-only'))));
    return all.length > 0 ? all : h('span.muted', 'No task mounts it.');
  };
  return volumes.length > 0 && card('Volumes', table(volumes, [
    ['Volume', volume => volume.ID],
    ['Source', volume => sourceLink(alloc, volume)],
    ['Type', volume => [volume.Type === 'csi' ? 'CSI' : 'host', volume.Sticky && 'sticky', volume.AccessMode]
      .filter(Boolean).join(', '), 'roomy'],
    ['Mounted at', mounts, 'main'],
  ]));
}

/**
 * Returns undefined while it loads, and null if the allocation is gone or hidden from the user.
 * @param {string} id @returns {Alloc | null | undefined}
 */
function related(id) {
  const { data, error } = peek('/v1/allocations', { prefix: id, namespace: '*', task_states: false });
  return data ? data[0] ?? null : error && null;
}

/** @param {[string, string][]} entries each allocation's relation and ID @param {Alloc} alloc @param {boolean} withJobs */
function relatedTable(entries, alloc, withJobs) {
  const rows = entries.map(([relation, ID]) => ({ relation, ID, found: ID === alloc.ID ? alloc : related(ID) }));
  return table(rows, [
    ['Relation', row => row.ID === alloc.ID ? h('strong', row.relation) : row.relation],
    ['ID', row => row.found && row.ID !== alloc.ID ? allocLink(row.ID) : h('span.id', shortId(row.ID))],
    withJobs && ['Job', ({ found }) => found && jobLink(found.JobID, found.Namespace)],
    ['Status', ({ found }) => found ? badge(found.ClientStatus)
      : found === null && h('span.muted', 'garbage collected, or hidden from you')],
    ['Client', ({ found }) => found?.NodeName, 'roomy'],
    ['Version', ({ found }) => found?.JobVersion ?? found?.Job?.Version, 'wide'],
    ['Created', ({ found }) => ago(found?.CreateTime), 'wide'],
  ]);
}

/**
 * The attempts before this allocation and its replacements, oldest first.
 * @param {Alloc} alloc
 */
export function chainCard(alloc) {
  const attempts = (alloc.RescheduleTracker?.Events ?? []).map(event => event.PrevAllocID);
  const earlier = [...new Set([...attempts, alloc.PreviousAllocation ?? ''])].filter(Boolean).slice(-MOST_RELATED);
  /** @type {string[]} */
  const later = [];
  for (let id = alloc.NextAllocation; id && later.length < MOST_RELATED; id = related(id)?.NextAllocation) later.push(id);
  /** @type {Evaluation | undefined} */
  const followUp = alloc.FollowupEvalID && later.length === 0 && alloc.ClientStatus === 'failed'
    ? peek(path`/v1/evaluation/${alloc.FollowupEvalID}`).data : undefined;
  const nextAttempt = followUp?.Status === 'pending' && ago(followUp.WaitUntil);
  if (earlier.length + later.length === 0 && !nextAttempt) return false;
  /** @param {string} relation @param {string[]} ids @returns {[string, string][]} */
  const named = (relation, ids) => ids.map(id => [relation, id]);
  return card('Reschedules and replacements', relatedTable([
    ...named('Earlier', earlier.slice(0, -1)), ...named('Replaces', earlier.slice(-1)), ['This allocation', alloc.ID],
    ...named('Replaced by', later.slice(0, 1)), ...named('Later', later.slice(1)),
  ], alloc, false), nextAttempt && h('span.muted', 'Next attempt ', nextAttempt));
}

/** @param {Alloc} alloc */
export function preemptionCard(alloc) {
  const victims = alloc.PreemptedAllocations ?? [];
  /** @type {[string, string][]} */
  const entries = victims.slice(0, MOST_RELATED).map(id => ['Preempted', id]);
  if (alloc.PreemptedByAllocation) entries.unshift(['Preempted by', alloc.PreemptedByAllocation]);
  return entries.length > 0 && card('Preemption', [
    relatedTable(entries, alloc, true),
    victims.length > MOST_RELATED && h('p.padded.links', 'Also preempted:', victims.slice(MOST_RELATED).map(id => allocLink(id))),
  ], h('span.muted', `This job's priority is ${alloc.Job?.Priority}`));
}
