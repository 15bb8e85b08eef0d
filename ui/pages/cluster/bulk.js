// Actions on the selected rows of a list of clients, and the same actions for one client.
import { get, path, put } from '../../lib/api.js';
import { counted } from '../../lib/format.js';
import { canOn } from '../../lib/session.js';
import { askWithPlan, runEach } from '../../parts/planned-action.js';
import { table } from '../../parts/table.js';
import { askDrain } from './drain.js';

/** @typedef {{ID: string, Name: string}} NodeName */
/** @typedef {{effect: string, skip: (node: NodeState) => string | false, run: (node: NodeName) => Promise<string>}} NodeChange */

/** @param {NodeName} node */
export async function cancelDrain(node) {
  await put(path`/v1/node/${node.ID}/drain`, {}, { DrainSpec: null, MarkEligible: true });
  return `The drain was cancelled, and ${node.Name} is eligible again.`;
}

/** @param {NodeName} node @param {string} Eligibility */
export async function setEligibility(node, Eligibility) {
  await put(path`/v1/node/${node.ID}/eligibility`, {}, { Eligibility });
  return `${node.Name} is ${Eligibility}.`;
}

/** @param {string} label @param {NodeChange} change @returns {[string, (rows: NodeName[]) => void, string]} */
function nodeAction(label, { effect, skip, run }) {
  return [label, nodes => askWithPlan({
    title: `${label}: ${counted(nodes.length, 'client')}?`, submit: label,
    plan: async () => {
      /** @type {Map<string, NodeState>} */
      const now = new Map((await get('/v1/nodes')).map((/** @type {NodeState} */ node) => [node.ID, node]));
      return nodes.map(({ ID, Name }) => {
        const node = now.get(ID);
        return { ID, Name, name: Name, skipped: node ? skip(node) || '' : 'it no longer exists' };
      });
    },
    basis: rows => rows.filter(row => !row.skipped).map(row => row.ID),
    hasEffect: rows => rows.some(row => !row.skipped),
    draw: rows => table(rows, [['Client', row => row.name], ['Effect', row => row.skipped ? `Skipped: ${row.skipped}` : effect]]),
    run: rows => runEach(rows, run),
  }), ''];
}

/** @returns {[string, (rows: NodeName[]) => void, string][]} */
export function nodeActions() {
  if (!canOn('Node', 'write')) return [];
  return [
    nodeAction('Mark eligible', {
      effect: 'It gets new allocations again.', run: node => setEligibility(node, 'eligible'),
      skip: node => node.Drain ? 'it is draining' : node.SchedulingEligibility === 'eligible' && 'it is already eligible',
    }),
    nodeAction('Mark ineligible', {
      effect: 'It gets no new allocations, and keeps those that it has.', run: node => setEligibility(node, 'ineligible'),
      skip: node => node.SchedulingEligibility === 'ineligible' && 'it is already ineligible',
    }),
    nodeAction('Cancel drain', {
      effect: 'It becomes eligible. Allocations that have moved do not come back.', run: cancelDrain,
      skip: node => !node.Drain && 'it is not draining',
    }),
    ['Drain', askDrain, 'danger'],
  ];
}
