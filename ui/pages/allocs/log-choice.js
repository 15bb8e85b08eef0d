// Chooses the allocations whose logs a job's Logs tab shows, among all that the job has had. The server filters them.
import { path } from '../../lib/api.js';
import { h, valueOf } from '../../lib/dom.js';
import { allOf, contains, counted, equals, shortId } from '../../lib/format.js';
import { query, setQuery } from '../../lib/location.js';
import { need, peek, redraw } from '../../lib/store.js';
import { ago, button } from '../../parts/basics.js';
import { closeButton, closeDialog, openDialog } from '../../parts/dialog.js';
import { guard } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { allocBadges } from './list.js';

/** How many tasks' logs are merged at most. */
export const MAX_TASKS = 12;
const PAGE_SIZE = 25;
const TYPING_PAUSE_MS = 150;

/** The IDs, or their first characters, that the URL names. */
export function chosenIds() {
  return query('alloc').split(',').filter(id => /^[0-9a-f-]+$/.test(id));
}

/**
 * A filter expression for some allocations, or else for a status and the group, task and version in the URL.
 * @param {Job} job @param {string} status "all" or empty for any @param {string[]} ids
 */
export function allocFilter(job, status, ids) {
  if (ids.length > 0) return `ID matches "^(${ids.join('|')})"`;
  const groups = job.TaskGroups.filter(group => group.Tasks.some(task => task.Name === query('task')));
  return allOf(status !== 'all' && equals('ClientStatus', status), equals('TaskGroup', query('group')),
    /^\d+$/.test(query('version')) && `Job.Version == ${query('version')}`,
    groups.length > 0 && `(${groups.map(group => equals('TaskGroup', group.Name)).join(' or ')})`);
}

/** @param {Alloc[]} allocs @param {Set<string>} chosen */
function choiceTable(allocs, chosen) {
  /** @param {Alloc} alloc */
  const box = ({ ID, Name }) => {
    const id = shortId(ID);
    const onchange = () => {
      if (!chosen.delete(id)) chosen.add(id);
      redraw();
    };
    return h('label.checkbox', h('input', { type: 'checkbox', 'aria-label': `${Name} (${id})`, checked: chosen.has(id),
      disabled: !chosen.has(id) && chosen.size >= MAX_TASKS, onchange }), h('span', Name, ' ', h('span.id.muted', id)));
  };
  return table(allocs, [
    ['Allocation', box, 'main'], ['Status', allocBadges], ['Version', alloc => alloc.JobVersion],
    ['Client', alloc => alloc.NodeName, 'roomy'], ['Created', alloc => ago(alloc.CreateTime), 'roomy'],
  ], h('p.muted.padded', 'No allocation matches.'));
}

/** @param {Job} job */
export function chooseAllocations(job) {
  const chosen = new Set(chosenIds().map(shortId));
  const state = { text: '', count: PAGE_SIZE, timer: 0 };
  /** @param {Partial<typeof state>} changes */
  const change = changes => {
    Object.assign(state, changes);
    redraw();
  };
  /** @param {Event} event */
  const oninput = event => {
    clearTimeout(state.timer);
    state.timer = setTimeout(() => change({ text: valueOf(event).trim(), count: PAGE_SIZE }), TYPING_PAUSE_MS);
  };
  const rows = () => {
    const target = path`/v1/job/${job.ID}/allocations`;
    const fields = ['ID', 'Name', 'NodeName', 'ClientStatus'];
    const filter = allOf(allocFilter(job, query('status'), []),
      state.text && `(${fields.map(name => contains(name, state.text)).join(' or ')})`);
    const parameters = { namespace: job.Namespace, filter, sort: '-CreateIndex,Name', per_page: state.count };
    const allocs = need(target, parameters);
    const { total = 0 } = peek(target, parameters);
    return [choiceTable(allocs, chosen), total > allocs.length && h('div.pager',
      h('span.muted', `The newest ${allocs.length} of ${counted(total, 'allocation')}`),
      button('Show more', () => change({ count: 2 * state.count }), 'small'))];
  };
  const show = () => {
    closeDialog();
    setQuery({ alloc: [...chosen].join(',') });
  };
  openDialog('Choose allocations', () => h('div.form.log-choice',
    h('input', { type: 'search', 'aria-label': 'Find allocations', placeholder: 'Name, ID, client or status', oninput }),
    h('div.scroll', guard('log choice', rows)),
    h('div.actions', button('Show logs', show, 'primary'), closeButton('Cancel'),
      h('span.muted', { role: 'status' }, `${chosen.size} of at most ${MAX_TASKS} chosen`))));
}
