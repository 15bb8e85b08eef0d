// Renders the plan of a drain, and the progress of one that is under way.
import { path, put } from '../../lib/api.js';
import { h, valueOf } from '../../lib/dom.js';
import { durationText, parseDuration } from '../../lib/duration.js';
import { counted, toDate } from '../../lib/format.js';
import { peek } from '../../lib/store.js';
import { ago, badge, card, facts, jobLink, notice, statusBar } from '../../parts/basics.js';
import { checkbox, field, selectField } from '../../parts/forms.js';
import { evictions } from '../../parts/plan.js';
import { askWithPlan, runEach } from '../../parts/planned-action.js';

const PLAN_ROUTE = '/v1/nodes/drain/plan';
const PROGRESS_MS = 3000;
/** The servers count time in 64 bits of nanoseconds. */
const LONGEST_DEADLINE_NS = 36500 * 86400e9;

/** @type {[string, string][]} */
const DEADLINES = [['600', '10 minutes'], ['3600', '1 hour'], ['14400', '4 hours'], ['43200', '12 hours'], ['86400', '1 day'],
  ['other', 'Another duration'], ['0', 'Never'], ['-1', 'Stop everything now']];

/** @param {DrainEffect} effect */
function effectBadge({ Action, Waits }) {
  if (Action === 'unplaced') return badge(Waits ? 'blocked' : 'goes down', 'bad');
  if (Waits) return badge('waits', 'warn');
  return Action === 'move' ? badge('moves', 'good') : badge(Action === 'keep' ? 'stays' : 'stops', 'neutral');
}

/** @param {DrainEffect} effect @param {boolean} namesSource */
function effectView(effect, namesSource) {
  const { JobID, Namespace, Text, Notes, Allocations, Count } = effect;
  const places = Allocations.slice(0, 6).map(one =>
    `${one.Name}${namesSource ? ` on ${one.NodeName}` : ''}${one.ToNodeName && ` → ${one.ToNodeName}`}`);
  return h('li', { key: Allocations[0].ID }, h('div', effectBadge(effect)), h('div',
    h('p', jobLink(JobID, Namespace), ` ${Text}. `, Notes.join(' ')),
    h('p.muted', places.join(', '), Count > places.length && `, and ${Count - places.length} more`)));
}

/** @param {DrainPlan} plan @param {boolean} namesSource */
function effectsView({ Effects, PreemptedAllocs, PreemptedCount, HiddenCount, HiddenUnplacedCount }, namesSource) {
  return [
    evictions(PreemptedAllocs, PreemptedCount),
    Effects.length > 0 && h('ul.drain-effects', Effects.map(effect => effectView(effect, namesSource))),
    HiddenCount > 0 && h('p.muted', `${counted(HiddenCount, 'allocation')} of jobs that your token may not read`,
      HiddenUnplacedCount > 0 ? `, of which ${HiddenUnplacedCount} cannot move.` : '.'),
  ];
}

/** @param {DrainPlan} plan */
function verdict({ Effects, HiddenCount, HiddenUnplacedCount }) {
  /** @param {(effect: DrainEffect) => boolean} test */
  const count = test => Effects.filter(test).reduce((sum, effect) => sum + effect.Count, 0);
  const unplaced = count(effect => effect.Action === 'unplaced') + HiddenUnplacedCount;
  const waiting = count(effect => effect.Waits);
  if (unplaced > 0) return notice('bad', h('strong', `${counted(unplaced, 'allocation')} cannot move.`));
  if (waiting > 0) return notice('warn', h('strong', `${counted(waiting, 'allocation')} will hold up the drain.`));
  return notice('good', Effects.length + HiddenCount > 0 ? 'Every service finds another node.' : 'No allocation is running.');
}

/** @param {import('../../parts/forms.js').Values} values */
function drainSpec(values) {
  const IgnoreSystemJobs = values.has('keep');
  if (values.text('seconds') !== 'other') return { Deadline: Number(values.text('seconds')) * 1e9, IgnoreSystemJobs };
  const Deadline = parseDuration(values.text('duration'));
  if (!Deadline) throw new Error('Enter a duration above zero with its unit, such as 90s, 45m or 1h30m.');
  if (Deadline > LONGEST_DEADLINE_NS) throw new Error('The duration is too long. Choose "Never" instead.');
  return { Deadline, IgnoreSystemJobs };
}

/**
 * Returns a function that draws the fields, because the duration is shown only when it is needed.
 * @param {ClientNode['DrainStrategy']} [current]
 */
function drainFields(current) {
  const deadline = current?.Deadline ?? 3600e9;
  const first = deadline < 0 ? '-1' : DEADLINES.find(([seconds]) => Number(seconds) * 1e9 === deadline)?.[0] ?? 'other';
  let chosen = first;
  const onchange = (/** @type {Event} */ event) => { chosen = valueOf(event); };
  return () => [
    selectField('Stop remaining allocations after', 'seconds', DEADLINES, first, { onchange }),
    chosen === 'other' &&
      field('Duration', 'duration', { size: 10, placeholder: '1h30m', initial: first === 'other' ? durationText(deadline) : '' }),
    checkbox('Keep system jobs running', 'keep', current?.IgnoreSystemJobs),
  ];
}

/** @param {{ID: string, Name: string, DrainStrategy?: ClientNode['DrainStrategy']}[]} nodes */
export function askDrain(nodes) {
  const current = nodes.length === 1 ? nodes[0].DrainStrategy : undefined;
  const name = nodes.length === 1 ? nodes[0].Name : counted(nodes.length, 'client');
  askWithPlan({
    title: current ? `Change the drain of ${name}?` : `Drain ${name}?`, submit: current ? 'Change drain' : 'Start drain',
    isDestructive: true,
    about: [nodes.length > 1 && `${nodes.slice(0, 12).map(node => node.Name).join(', ')}${nodes.length > 12 ? ', …' : '.'} `,
      'A drained client gets no new allocations until it is marked eligible.'],
    fields: drainFields(current),
    plan: async values => /** @type {Promise<DrainPlan>} */ (
      put(PLAN_ROUTE, {}, { NodeIDs: nodes.map(node => node.ID), DrainSpec: drainSpec(values) })),
    // On a busy node allocations come and go, so only new harm needs another look.
    basis: plan => [`hidden ${plan.HiddenUnplacedCount}`, ...plan.PreemptedAllocs.map(one => `${one.JobID}@${one.Namespace}`),
      ...plan.Effects.filter(one => one.Action === 'unplaced').map(one => `${one.JobID}@${one.Namespace} ${one.TaskGroup}`)],
    draw: plan => [verdict(plan), effectsView(plan, nodes.length > 1), field('Reason (optional)', 'message')],
    run: async (_plan, values) => {
      const message = values.text('message');
      const body = { DrainSpec: drainSpec(values), Meta: message ? { message } : undefined };
      /** @param {{ID: string, Name: string}} node */
      const drain = node => put(path`/v1/node/${node.ID}/drain`, {}, body).then(() => `${node.Name} is draining.`);
      if (nodes.length === 1) return drain(nodes[0]);
      const rows = nodes.map(node => ({ ...node, name: node.Name }));
      // Otherwise the first node's allocations could move to the last one. A node that fails here also fails below.
      await runEach(rows, node => put(path`/v1/node/${node.ID}/eligibility`, {}, { Eligibility: 'ineligible' }));
      return runEach(rows, drain);
    },
  });
}

/** @param {ClientNode} node */
function drainCounts(node) {
  /** @type {Alloc[]} */
  const all = peek(path`/v1/node/${node.ID}/allocations`, { health: true }).data ?? [];
  const began = toDate(node.DrainStrategy?.StartedAt ?? 0);
  const counts = { complete: 0, migrating: 0, remaining: 0 };
  for (const alloc of all) {
    if (['complete', 'failed', 'lost'].includes(alloc.ClientStatus)) counts.complete += Number(toDate(alloc.ModifyTime) >= began);
    else if (alloc.DesiredStatus !== 'run' || alloc.DesiredTransition?.Migrate) counts.migrating++;
    else if (!node.DrainStrategy?.IgnoreSystemJobs || alloc.Job?.Type !== 'system') counts.remaining++;
  }
  return counts;
}

/** @param {ClientNode} node a draining one */
export function drainProgress(node) {
  const { complete, migrating, remaining } = drainCounts(node);
  const total = complete + migrating + remaining;
  const { data: plan, error } = peek(PLAN_ROUTE, {}, { method: 'PUT', body: { NodeIDs: [node.ID] }, everyMs: PROGRESS_MS });
  const strategy = node.DrainStrategy;
  const isHeld = plan?.Effects.some((/** @type {DrainEffect} */ effect) => effect.Waits);
  return card('Drain', h('div.progress',
    h('span.meter.long', statusBar([['successful', complete], ['pending', migrating]], total), h('span', `${complete}/${total}`)),
    facts([['Complete', complete], ['Migrating', migrating], ['Remaining', remaining], ['Started', ago(strategy?.StartedAt)],
      ['Deadline', ago(strategy?.ForceDeadline) || ((strategy?.Deadline ?? 0) < 0 ? 'Forced' : 'None')],
      ['System jobs', strategy?.IgnoreSystemJobs ? 'Keep running' : 'Stop last'], ['Reason', node.LastDrain?.Meta?.message]]),
    error && notice('warn', `The rest of the drain could not be planned: ${error.message}`),
    plan?.Effects.length > 0 && h('h3', isHeld ? 'What holds up the drain' : 'What is left'),
    plan && effectsView(plan, false)));
}
