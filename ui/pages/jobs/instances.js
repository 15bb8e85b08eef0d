// The picture at the top of a job's page: one block for each allocation, by group and version.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { shortId } from '../../lib/format.js';
import { allocUrl, jobUrl, url } from '../../lib/location.js';
import { room } from '../../lib/measure.js';
import { canOn } from '../../lib/session.js';
import { need } from '../../lib/store.js';
import { badge, card, link } from '../../parts/basics.js';
import { blockMaps, legend, swatch } from '../../parts/blocks.js';

/**
 * @typedef {import('../../parts/blocks.js').Look} Look
 * @typedef {{id: string, look: Look, set: InstanceSet, row?: InstanceRow}} Instance `row` is absent if it is unplaced
 * @typedef {{name: string, group: string, version: number, sets: InstanceSet[], blocks: Instance[]}} VersionRow
 */

const MOST_TILES = 12;
const MOST_WITH_FULL_IDS = 500;
/** Blocks shrink so that all of them together are about this many pixels high. */
const PICTURE_HEIGHT = 200;

/**
 * Each state's words and look, in the order of the blocks: problems first.
 * @type {Dict<[string, Look]>}
 */
const STATES = {
  failed: ['failed', { tone: 'bad', mark: 'cross' }],
  lost: ['lost', { tone: 'bad', mark: 'slash' }],
  'checks-failing': ['not serving: a check fails', { tone: 'bad', mark: 'bang' }],
  unreachable: ['on an unreachable node', { tone: 'warn', mark: 'slash' }],
  restarting: ['restarting', { tone: 'warn', mark: 'arrow' }],
  complete: ['complete', { tone: 'neutral', mark: 'tick' }],
  serving: ['serving', { tone: 'good' }],
  'checks-pending': ['not serving: checks have not passed yet', { tone: 'warn', mark: 'dot' }],
  starting: ['starting', { tone: 'busy', mark: 'dot' }],
  stopping: ['stopping', { tone: 'neutral', mark: 'dash' }],
  unplaced: ['unplaced', { tone: 'hollow' }],
};
const ORDER = Object.keys(STATES);

/** @param {Job} job */
function runsToCompletion(job) {
  return job.Type.endsWith('batch');
}

/** @param {Job} job @param {string} state */
function stateText(job, state) {
  return state === 'serving' && runsToCompletion(job) ? 'running' : STATES[state][0];
}

/** @param {InstanceSet} set @returns {Look} */
function lookOf(set) {
  return { ...STATES[set.State][1], isRound: set.Canary };
}

/** @param {InstanceSet[]} sets */
function total(sets) {
  return sets.reduce((sum, set) => sum + set.Count, 0);
}

/** @param {InstanceSet} set @returns {Instance[]} */
function blocksOf(set) {
  const look = lookOf(set);
  return Array.from({ length: set.Count }, (_, at) =>
    ({ id: set.Allocations[at]?.[0] ?? `${set.Group} ${set.Version} ${at}`, look, set, row: set.Allocations[at] }));
}

/**
 * Returns a row for each version of each group, newest first. The children of a parent job share one row for each group.
 * @param {Job} job @param {Instances} instances @param {boolean} isParent @returns {VersionRow[]}
 */
function versionRows(job, { Sets }, isParent) {
  const versionOf = (/** @type {InstanceSet} */ set) => isParent ? 0 : set.Version;
  const groups = new Set([...job.TaskGroups.map(group => group.Name), ...Sets.map(set => set.Group)]);
  return [...groups].flatMap(group => {
    const own = Sets.filter(set => set.Group === group).sort((a, b) => ORDER.indexOf(a.State) - ORDER.indexOf(b.State));
    return [...new Set(own.map(versionOf))].sort((a, b) => b - a).map(version => {
      const sets = own.filter(set => versionOf(set) === version);
      return { name: `Group ${group}${isParent ? '' : `, version ${version}`}`, group, version, sets,
        blocks: sets.flatMap(blocksOf) };
    });
  });
}

/** @param {Job} job @param {Instances} instances @param {Instance} instance @returns {string[]} name, state, place */
function describe(job, { Nodes }, { set, row }) {
  const state = `${set.Canary ? 'canary, ' : ''}${stateText(job, set.State)}`;
  if (!row) return [set.Group, state, 'no node yet'];
  const [id, index, node, child] = row;
  const run = child ? `${child.slice(job.ID.length + 1)}.` : '';
  return [`${run}${set.Group}[${index}]`, state, `${shortId(id)} on ${Nodes[node]}`];
}

/** @param {Job} job @param {Instance} instance */
function hrefOf(job, { row }) {
  return row ? allocUrl(row[0]) : jobUrl(job.ID, job.Namespace, 'evaluations');
}

/** @param {Job} job @param {Instances} instances @param {VersionRow} versionRow */
function tiles(job, instances, { blocks }) {
  const indexOf = (/** @type {Instance} */ one) => one.row?.[1] ?? Number.MAX_SAFE_INTEGER;
  const ordered = [...blocks].sort((a, b) => indexOf(a) - indexOf(b));
  return h('div.instance-tiles', { class: blocks.some(one => one.row?.[3]) && 'runs' }, ordered.map(one => {
    const [name, state, place] = describe(job, instances, one);
    return h('a.instance', { key: one.id, href: hrefOf(job, one), class: one.look.tone },
      h('strong', name), h('span', swatch(one.look), state), h('span.muted', place));
  }));
}

/** @param {Job} job @param {string} name @param {InstanceSet[]} sets */
function groupProgress(job, name, sets) {
  const done = runsToCompletion(job) ? 'complete' : 'serving';
  const wanted = job.Stop ? 0 : job.Type.startsWith('sys') ? total(sets.filter(set => set.State !== 'stopping'))
    : job.TaskGroups.find(group => group.Name === name)?.Count ?? 0;
  const count = (/** @type {boolean} */ canaries) => total(sets.filter(set => set.State === done && set.Canary === canaries));
  // The canaries of a system job replace allocations. Those of a service run in addition to its count.
  const [regular, extra] = job.Type === 'system' ? [count(false) + count(true), 0] : [count(false), count(true)];
  return `${regular.toLocaleString('en')}/${wanted.toLocaleString('en')} ${done}${extra > 0 ? `, and ${extra} as canary` : ''}`;
}

/** @param {Job} job @param {VersionRow} row @param {boolean} isParent */
function rowHeading(job, { version, sets }, isParent) {
  return h('div.version-heading',
    !isParent && h('span', `Version ${version} `, version === job.Version ? badge('current') : badge('old')),
    legend(sets.map(set =>
      [lookOf(set), `${set.Count.toLocaleString('en')} ${set.Canary ? 'canary, ' : ''}${stateText(job, set.State)}`])));
}

/** @param {Job} job @param {JobHealth} health @returns {Instances} */
export function instancesOf(job, health) {
  return need(path`/v1/job/${job.ID}/instances`,
    { namespace: job.Namespace, short_ids: health.Desired > MOST_WITH_FULL_IDS || undefined });
}

/** @param {Job} job @param {JobHealth} health @param {Instances} instances */
export function instancesCard(job, health, instances) {
  const isParent = health.Periodic || health.Parameterized;
  const count = total(instances.Sets);
  if (count === 0) return !isParent && card('Allocations', h('p.muted.padded', job.Stop
    ? 'The job is stopped, so it has no current allocations.' : 'The job has no current allocations.'));
  const rows = versionRows(job, instances, isParent);
  const { width, watch } = room('instances');
  const pitch = Math.max(4, Math.min(30, Math.round(Math.sqrt(width * PICTURE_HEIGHT / count))));
  const pictures = count <= MOST_TILES ? rows.map(row => tiles(job, instances, row)) : blockMaps('instances', rows, {
    pitch, columns: Math.max(1, Math.floor(width / pitch)), describe: one => describe(job, instances, one),
    href: one => hrefOf(job, one),
  });
  const groups = [...new Set(rows.map(row => row.group))].map(name => h('section', { key: name },
    h('h3', name, !isParent && h('span.muted', groupProgress(job, name, instances.Sets.filter(set => set.Group === name)))),
    rows.map((row, at) => row.group === name &&
      h('div.version', { key: row.version }, rowHeading(job, row, isParent), pictures[at]))));
  return h('div.picture', card(isParent ? 'Allocations of recent runs' : 'Allocations',
    h('div.padded', h('div.instances', { updated: watch }, groups)),
    canOn('Node', 'read') &&
      link('Show in the topology', url('/topology', { job: isParent ? `${job.ID}/` : `${job.ID}@${job.Namespace}` }))));
}
