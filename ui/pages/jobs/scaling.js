// Renders the controls for scaling a task group, and the list of scaling events.
import { path, put } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { can } from '../../lib/session.js';
import { need } from '../../lib/store.js';
import { button, card, facts, timeline } from '../../parts/basics.js';
import { ask } from '../../parts/dialog.js';
import { field } from '../../parts/forms.js';

/** @param {Job} job @param {Group} group */
export function scaleButton(job, group) {
  if (job.Stop || job.Type === 'sysbatch' || !can('scale-job', job.Namespace)) return false;
  const max = job.Type === 'system' ? 1 : group.Scaling?.Max;
  return button('Scale', () => ask({
    title: `Scale ${group.Name}`, text: `The count is ${group.Count} now. A lower count stops allocations.`,
    fields: field('Count', 'count', { type: 'number', required: true, min: group.Scaling?.Min ?? 0, max, initial: group.Count }),
    submit: 'Set count', done: `${group.Name} was scaled.`,
    run: values => put(path`/v1/job/${job.ID}/scale`, { namespace: job.Namespace },
      { Count: Number(values.text('count')), Target: { Group: group.Name }, Message: 'Scaled in the web UI' }),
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
