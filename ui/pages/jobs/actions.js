// Runs the commands defined by a job's `action` blocks in an allocation, and shows their output in a dialog.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { openSession } from '../../lib/exec.js';
import { allOf, equals, plainText, shortId } from '../../lib/format.js';
import { can } from '../../lib/session.js';
import { need, redraw, whileShown } from '../../lib/store.js';
import { button, card, code } from '../../parts/basics.js';
import { closeButton, openDialog } from '../../parts/dialog.js';
import { form, selectField } from '../../parts/forms.js';
import { table } from '../../parts/table.js';

/** @typedef {{name: string, group: string, task: string, command: string}} Action */

const MOST_OUTPUT = 200000;

/** @param {Job} job @param {Action} action @param {string} allocID */
function showOutput(job, action, allocID) {
  const result = { output: '', summary: '' };
  const parameters = { namespace: job.Namespace, action: action.name, group: action.group, task: action.task, allocID };
  /** @param {Partial<typeof result>} changes */
  const change = changes => {
    Object.assign(result, changes);
    redraw();
  };
  // Start the session here instead of during rendering, so that the command cannot run twice.
  const session = openSession(path`/v1/job/${job.ID}/action`, parameters,
    text => change({ output: (result.output + text).slice(-MOST_OUTPUT) }), summary => change({ summary }));
  openDialog(action.name, () => {
    whileShown('action', () => session);
    return h('div.form', code(plainText(result.output)), h('p', { role: 'status' }, result.summary || 'Running…'),
      h('div.actions', closeButton(result.summary ? 'Close' : 'Stop and close')));
  });
}

/** @param {Job} job @param {Action} action */
function chooseAllocation(job, action) {
  const filter = allOf(equals('ClientStatus', 'running'), equals('TaskGroup', action.group));
  openDialog(`Run ${action.name}?`, () => {
    /** @type {Alloc[]} */
    const allocs = need(path`/v1/job/${job.ID}/allocations`, { namespace: job.Namespace, filter, per_page: 200 });
    if (allocs.length === 0)
      return h('div.form', h('p', 'No allocation of this group is running.'), h('div.actions', closeButton('Close')));
    return form('action', [
      code(action.command),
      selectField('Allocation', 'alloc', allocs.map(one => [one.ID, `${one.Name} (${shortId(one.ID)}) on ${one.NodeName}`])),
    ], { submit: 'Run action', more: closeButton('Cancel'), run: values => showOutput(job, action, values.text('alloc')) });
  });
}

/** @param {Job} job */
export function actionsCard(job) {
  const actions = job.TaskGroups.flatMap(group => group.Tasks.flatMap(task => (task.Actions ?? []).map(one =>
    ({ name: one.Name, group: group.Name, task: task.Name, command: [one.Command, ...one.Args ?? []].join(' ') }))));
  return actions.length > 0 && card('Actions', table(actions, [
    ['Action', action => action.name],
    ['Task', action => `${action.group} / ${action.task}`, 'wide'],
    ['Command', action => h('code', action.command), 'main'],
    ['', action => can('alloc-exec', job.Namespace) && button('Run', () => chooseAllocation(job, action), 'small'), 'end'],
  ]));
}
