// Renders the controls for scaling a task group, and the list of scaling events.
import { path, put } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { can } from '../../lib/session.js';
import { need } from '../../lib/store.js';
import { button, card, facts, timeline } from '../../parts/basics.js';
import { field } from '../../parts/forms.js';
import { planView } from '../../parts/plan.js';
import { askWithPlan } from '../../parts/planned-action.js';
import { aboutJob, basisOf, planChange } from './changes.js';

/** @param {Job} job @param {Group} group */
export function scaleButton(job, group) {
  if (job.Stop || job.Type === 'sysbatch' || !can('scale-job', job.Namespace)) return false;
  const max = job.Type === 'system' ? 1 : group.Scaling?.Max;
  /** @param {import('../../parts/forms.js').Values} values */
  const countIn = values => Number(values.text('count'));
  return button('Scale', () => askWithPlan({
    title: `Scale ${group.Name}`, about: aboutJob(job), submit: 'Set count',
    fields: field('Count', 'count', { type: 'number', required: true, min: group.Scaling?.Min ?? 0, max, initial: group.Count }),
    plan: values => planChange(job, { Action: 'scale', Group: group.Name, Count: countIn(values) }),
    basis: basisOf,
    hasEffect: plan => Boolean(plan.Diff),
    draw: plan => plan.Diff ? planView(plan) : h('p.muted', 'This is the current count. Enter another one to see its plan.'),
    run: async ({ JobModifyIndex }, values) => {
      await put(path`/v1/job/${job.ID}/scale`, { namespace: job.Namespace },
        { Count: countIn(values), Target: { Group: group.Name }, Message: 'Scaled in the web UI', JobModifyIndex });
      return `${group.Name} was scaled.`;
    },
  }), 'small');
}

/** @param {Job} job */
export function scalingTab(job) {
  /** @type {Dict<{Running: number, Events: ScalingEvent[] | null} | undefined>} */
  const status = need(path`/v1/job/${job.ID}/scale`, { namespace: job.Namespace }).TaskGroups ?? {};
  return job.TaskGroups.map(group => {
    const events = status[group.Name]?.Events ?? [];
    return card(group.Name, [
      facts([['Count', group.Count], ['Running', status[group.Name]?.Running],
        ['Allowed range', group.Scaling && `${group.Scaling.Min} to ${group.Scaling.Max}`]]),
      events.length === 0 ? h('p.muted.padded', 'This group has not been scaled yet.') : timeline(events.map(event => ({
        time: event.Time, tone: event.Error ? 'bad' : 'neutral', text: event.Message,
        title: event.Count === null ? 'No change' : `From ${event.PreviousCount} to ${event.Count}`,
      }))),
    ], scaleButton(job, group));
  });
}
