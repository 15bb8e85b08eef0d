// The Logs tabs of an allocation and of a job: they choose the logs that a log panel merges.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { counted, shortId } from '../../lib/format.js';
import { query, setQuery, urlWith } from '../../lib/location.js';
import { taskLog } from '../../lib/logs/sources.js';
import { can } from '../../lib/session.js';
import { need, peek } from '../../lib/store.js';
import { button, card, link, notice } from '../../parts/basics.js';
import { logPanel } from '../../parts/logs/panel.js';
import { emptyState, forbidden, guard } from '../../parts/states.js';
import { filters, selectFilter } from '../../parts/filters.js';
import { allocFilter, chooseAllocations, chosenIds, MAX_TASKS } from './log-choice.js';

const MAX_LISTED_VERSIONS = 100;
/** How many allocations are shown of a job that has no running one. */
const LAST_ALLOCS = 3;

/**
 * The tasks that have been started, or that have tried to.
 * @param {Alloc[]} allocs @param {string} chosen empty for all
 */
function tasksOf(allocs, chosen) {
  return allocs.flatMap(alloc => Object.entries(alloc.TaskStates ?? {}).filter(([task]) => [task, ''].includes(chosen))
    .map(([task, { State, FinishedAt }]) => ({ alloc: alloc.ID, task, hasEnded: State === 'dead',
      endedAt: State === 'dead' && FinishedAt ? Date.parse(FinishedAt) : undefined })));
}

/**
 * Returns a function from tasks to their logs, for the output and the region that the URL has now.
 * @param {string} namespace @param {(task: {alloc: string, task: string}) => string} labelOf
 */
function logsBy(namespace, labelOf) {
  const canReadFiles = can('read-fs', namespace);
  const [region, types] = [query('region'), ['stdout', 'stderr'].filter(type => [type, ''].includes(query('type')))];
  return (/** @type {ReturnType<typeof tasksOf>} */ tasks) =>
    tasks.slice(0, MAX_TASKS).flatMap(one =>
      types.map(type => taskLog({ ...one, type, region, canReadFiles, label: labelOf(one) })));
}

/** @param {string[]} tasks @param {string} chosen */
function streamFilters(tasks, chosen = query('task')) {
  return [
    tasks.length > 1 && h('select', {
      'aria-label': 'Task',
      onchange: (/** @type {Event} */ event) => setQuery({ task: /** @type {HTMLSelectElement} */ (event.target).value }),
    }, ['', ...tasks].map(value => h('option', { key: value, value, selected: value === chosen }, value || 'All tasks'))),
    selectFilter('Output', 'type', [['', 'stdout and stderr'], 'stdout', 'stderr']),
  ];
}

/** @param {Alloc} alloc @param {string} task empty for all */
export function allocLogs(alloc, task) {
  const names = Object.keys(alloc.TaskStates ?? {});
  if (names.length === 0) return card('', emptyState('No logs yet', 'Logs appear when a task has started.'));
  const title = `${alloc.Name} ${task} (${shortId(alloc.ID)})`.replace('  ', ' ');
  return [
    filters(streamFilters(names, task), !task && names.length > MAX_TASKS &&
      h('span.muted', `The first ${MAX_TASKS} of ${names.length} tasks are merged.`)),
    logPanel([alloc.ID, task, query('type')], title, () => {
      const [logsOf, region] = [logsBy(alloc.Namespace, one => one.task), query('region')];
      let latest = alloc;
      const sources = () => {
        latest = peek(path`/v1/allocation/${alloc.ID}`, { region, health: true }).data ?? latest;
        return logsOf(tasksOf([latest], task));
      };
      return { sources, fileName: shortId(alloc.ID), whenEmpty: 'No output yet.' };
    }),
  ];
}

/**
 * Returns a function that gives the newest allocations that the URL now chooses, and their number. Without a choice
 * of status, these are the running ones, or the last ones if none is running.
 * @param {Job} job
 */
function choiceOf(job) {
  const target = path`/v1/job/${job.ID}/allocations`;
  const common = { region: query('region'), namespace: job.Namespace, sort: '-CreateIndex,Name' };
  const isDefault = !query('status') && chosenIds().length === 0;
  const status = isDefault ? 'running' : query('status');
  const first = { ...common, filter: allocFilter(job, status, chosenIds()), per_page: MAX_TASKS };
  const second = { ...common, filter: allocFilter(job, 'all', []), per_page: LAST_ALLOCS };
  return () => {
    const parameters = isDefault && need(target, first).length === 0 ? second : first;
    /** @type {Alloc[]} */
    const allocs = need(target, parameters);
    return { allocs, total: peek(target, parameters).total ?? allocs.length };
  };
}

/** @param {Job} job */
function failedLink(job) {
  const parameters = { namespace: job.Namespace, filter: allocFilter(job, 'failed', []), sort: '-CreateIndex', per_page: 1 };
  const { total } = peek(path`/v1/job/${job.ID}/allocations`, parameters);
  return Boolean(total) && link(`Show the logs of ${counted(total ?? 0, 'failed allocation')}`,
    urlWith({ status: 'failed', alloc: undefined }));
}

/** @param {Job} job @param {string[]} tasks */
function jobFilters(job, tasks) {
  const chosen = chosenIds().length;
  const versions = Array.from({ length: Math.min(job.Version + 1, MAX_LISTED_VERSIONS) }, (none, at) => job.Version - at);
  return filters(
    chosen === 0 && [
      selectFilter('Status', 'status',
        [['', 'Running'], ['failed', 'Failed'], ['complete', 'Complete'], ['lost', 'Lost'], ['all', 'Any status']]),
      job.TaskGroups.length > 1 && selectFilter('Group', 'group', [['', 'All groups'], ...job.TaskGroups.map(one => one.Name)]),
      job.Version > 0 && selectFilter('Version', 'version',
        [['', 'All versions'], ...versions.map(one => /** @type {[string, string]} */ ([String(one), `Version ${one}`]))]),
    ],
    streamFilters(tasks),
    button(chosen > 0 ? `${counted(chosen, 'allocation')} chosen` : 'Choose allocations', () => chooseAllocations(job)),
    chosen > 0 && link('Show all running', urlWith({ alloc: undefined, status: undefined })),
    chosen === 0 && query('status') !== 'failed' && failedLink(job));
}

/** @param {Job} job @param {boolean} hasSeveralTasks */
function jobPanel(job, hasSeveralTasks) {
  const choice = ['status', 'group', 'version', 'task', 'type', 'alloc'].map(query);
  const title = [job.ID, ...['status', 'group', 'task', 'type'].map(query), query('version') && `v${query('version')}`,
    ...chosenIds().map(shortId)];
  const [read, task] = [choiceOf(job), query('task')];
  return logPanel([job.Namespace, job.ID, choice], title.filter(Boolean).join(' '), () => {
    let latest = read();
    const logsOf = logsBy(job.Namespace,
      one => hasSeveralTasks && !task ? `${shortId(one.alloc)} ${one.task}` : shortId(one.alloc));
    const sources = () => {
      try {
        latest = read();
      } catch (error) {
        // The logs that are shown stay while the list loads, and after the job was purged.
      }
      return logsOf(tasksOf(latest.allocs, task));
    };
    const notices = () => {
      const tasks = tasksOf(latest.allocs, task);
      const shown = tasks.length > MAX_TASKS ? new Set(tasks.slice(0, MAX_TASKS).map(one => one.alloc)).size
        : latest.allocs.length;
      if (latest.total <= latest.allocs.length && tasks.length <= MAX_TASKS) return false;
      return notice('neutral', `These are the newest ${shown} of ${counted(latest.total, 'allocation')}. ` +
        `At most ${MAX_TASKS} tasks are merged: choose allocations or a task to see others.`);
    };
    return { sources, notices, fileName: job.ID, whenEmpty: 'No allocation of this choice has written anything yet.' };
  });
}

/** @param {Job} job */
export function jobLogs(job) {
  if (!can('read-logs', job.Namespace)) return forbidden('read-logs');
  const groups = job.TaskGroups.filter(group => [group.Name, ''].includes(query('group')));
  const tasks = [...new Set([...groups.flatMap(group => group.Tasks.map(task => task.Name)), query('task')])].filter(Boolean);
  return [jobFilters(job, tasks), guard('logs', () => jobPanel(job, tasks.length > 1))];
}
