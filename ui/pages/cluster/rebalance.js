// Plans and starts a rebalance, and shows its progress in the dock. The servers carry it out.
import { get, put, remove } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { counted } from '../../lib/format.js';
import { query } from '../../lib/location.js';
import { canOn } from '../../lib/session.js';
import { peek } from '../../lib/store.js';
import { badge, button, notice, statusBar } from '../../parts/basics.js';
import { act } from '../../parts/dialog.js';
import { dockItem, showDockItem } from '../../parts/dock.js';
import { askWithPlan } from '../../parts/planned-action.js';
import { loading } from '../../parts/states.js';
import { table } from '../../parts/table.js';

const ROUTE = '/v1/operator/rebalance';
/** @type {Dict<string>} */
const TONES = { running: 'busy', moving: 'busy', complete: 'good', failed: 'bad', halted: 'bad' };

/** @param {RebalanceMove[]} moves @param {import('../../parts/table.js').Column<RebalanceMove>} last */
function moveTable(moves, last) {
  return table(moves, [
    ['Allocation', move => [move.AllocName, move.Namespace !== 'default' && h('span.muted', ` @${move.Namespace}`)], 'main'],
    ['Node', move => `${move.FromNodeName} → ${move.ToNodeName}`], last]);
}

/** @param {string} region */
function progressView(region) {
  /** @type {{data?: {Status: string, StatusDescription: string, Moves: RebalanceMove[] | null}, error?: Error}} */
  const { data, error } = peek(ROUTE, { region });
  if (!data) return error ? notice('bad', error.message) : loading();
  const moves = data.Moves ?? [];
  /** @param {string} status */
  const count = status => moves.filter(move => move.Status === status).length;
  const cancel = () => act(() => remove(ROUTE, { region }), 'The rebalance was cancelled.');
  return h('div.progress',
    h('div.progress-line', badge(data.Status, TONES[data.Status] ?? 'neutral'),
      h('span.meter.long', statusBar([['successful', count('complete')], ['pending', count('moving')],
        ['failed', count('failed')]], moves.length),
      h('span', { role: 'status' }, `${count('complete')} of ${moves.length} moved`)),
      data.Status === 'running' && button('Cancel rebalance', cancel, 'small')),
    data.Status === 'halted' && notice('bad', data.StatusDescription),
    moveTable(moves, ['Status', move => [badge(move.Status, TONES[move.Status] ?? 'neutral'), move.StatusDescription]]));
}

function showProgress() {
  const region = query('region');
  dockItem(`rebalance ${region}`, { title: 'Rebalance', kind: 'log', draw: () => progressView(region) });
  showDockItem(`rebalance ${region}`);
}

/** @param {RebalancePlan} plan */
function rebalanceView({ Moves, Stays, Partial }) {
  return [
    h('p', h('strong', Moves.length > 0 ? `${counted(Moves.length, 'allocation')} moved,` : 'Nothing moves.'),
      Moves.length > 0 && ' at the pace of each group\'s "migrate" block.'),
    Partial && notice('warn', 'Planning reached its limit. Rebalance again after these moves.'),
    moveTable(Moves, ['Improves', move => move.Improves]),
    Stays.length > 0 && h('details', { open: Moves.length === 0 },
      h('summary', `Why ${counted(Stays.length, 'group')} will stay`),
      table(Stays, [['Group', one => `${one.JobID}.${one.TaskGroup}`], ['Reason', one => one.Reason, 'main']])),
  ];
}

/** @param {Job} [job] */
async function askRebalance(job) {
  const latest = await get(ROUTE).catch(() => undefined);
  if (latest?.Status === 'running') return showProgress();
  const parameters = { namespace: job?.Namespace ?? '*' };
  const Jobs = job && [job.ID];
  return askWithPlan({
    title: `Rebalance ${job?.Name ?? 'all services'}?`, submit: 'Start rebalance',
    about: 'Running allocations move to the nodes that their spread and affinities prefer.',
    plan: () => /** @type {Promise<RebalancePlan>} */ (put(`${ROUTE}/plan`, parameters, { Jobs })),
    basis: plan => [plan.PlanID],
    hasEffect: plan => plan.Moves.length > 0,
    draw: rebalanceView,
    run: async ({ PlanID }) => {
      await put(ROUTE, parameters, { Jobs, PlanID });
      showProgress();
      return 'The rebalance has begun.';
    },
  });
}

/**
 * While a rebalance is running, the button shows its progress.
 * @param {Job} [job] all services if absent
 */
export function rebalanceButton(job) {
  return canOn('Operator', 'write') && button('Rebalance', () => askRebalance(job));
}
