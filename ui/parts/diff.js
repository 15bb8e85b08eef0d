// Renders job diffs and placement failures.
import { h } from '../lib/dom.js';
import { counted } from '../lib/format.js';
import { notice } from './basics.js';

/** @type {Dict<string>} */
const SIGNS = { Added: '+', Deleted: '−', Edited: '~' };
const LONGEST_ON_ONE_LINE = 60;

/** @param {string} type @param {Child} content @param {string[] | null | undefined} notes */
function changeLine(type, content, notes) {
  return h('div', { class: type.toLowerCase() }, h('span.sign', { role: 'img', 'aria-label': type }, SIGNS[type]), content,
    notes && h('span.muted', ` (${notes.join(', ')})`));
}

/**
 * The old and the new value. Only the words between their common start and end are marked.
 * @param {string} before @param {string} after
 */
function edit(before, after) {
  const [old, now] = [before, after].map(text => text.split(/(\s+)/));
  const shorter = Math.min(old.length, now.length);
  let start = 0;
  let end = 0;
  while (start < shorter && old[start] === now[start]) start++;
  while (start + end < shorter && old[old.length - 1 - end] === now[now.length - 1 - end]) end++;
  /** @param {string} tag @param {string[]} words */
  const side = (tag, words) =>
    [words.slice(0, start).join(''), h(tag, words.slice(start, words.length - end).join('')),
      words.slice(words.length - end).join('')];
  const arrow = Math.max(before.length, after.length) > LONGEST_ON_ONE_LINE ? '\n→ ' : ' → ';
  return [side('del', old), arrow, side('ins', now)];
}

/** @param {Diff} diff @returns {Child} */
function changes(diff) {
  /** @param {Diff[] | null | undefined} blocks @param {string} [kind] */
  const nested = (blocks, kind) => (blocks ?? []).filter(block => block.Type !== 'None').map(block => h('li',
    changeLine(block.Type, h('strong', kind ? `${kind} "${block.Name}"` : block.Name), block.Annotations), changes(block)));
  const fields = (diff.Fields ?? []).filter(one => one.Type !== 'None').map(one => h('li', changeLine(one.Type, [
    `${one.Name}: `,
    one.Type === 'Edited' ? edit(one.Old, one.New) : one.Type === 'Added' ? h('ins', one.New) : h('del', one.Old),
  ], one.Annotations)));
  return h('ul', fields, nested(diff.Objects), nested(diff.TaskGroups, 'group'), nested(diff.Tasks, 'task'));
}

/** @param {Diff} diff */
export function jobDiff(diff) {
  return diff.Type === 'None' ? h('p.muted.padded', 'Nothing in the definition changes.') : h('div.diff', changes(diff));
}

/** @param {Dict<Metric> | null | undefined} failures by group @param {Dict<string>} [causes] the servers' words for them */
export function placementFailures(failures, causes) {
  return Object.entries(failures ?? {}).map(([group, metric]) => notice('warn',
    h('strong', `Group "${group}": ${counted(metric.CoalescedFailures + 1, 'allocation')} cannot be placed`),
    causes?.[group] ? `: ${causes[group]}.` : h('ul',
      (metric.VolumeWaits ?? []).map((wait) => h('li', `${wait}.`)),
      metric.NodesEvaluated === 0 && h('li', 'No node is ready in the job\'s node pool and datacenters.'),
      Object.entries(metric.ConstraintFiltered ?? {}).map(([name, nodes]) =>
        h('li', `"${name}" excludes ${counted(nodes, 'node')}.`)),
      Object.entries(metric.DimensionExhausted ?? {}).map(([name, nodes]) =>
        h('li', `The resource "${name}" is exhausted on ${counted(nodes, 'node')}.`)))));
}
