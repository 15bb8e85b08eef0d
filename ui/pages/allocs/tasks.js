// Shows an allocation's tasks in the order of their lifecycle, with each task's usage, events and buttons.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { bytes, mebibytes, megahertz, roundDurations } from '../../lib/format.js';
import { peek } from '../../lib/store.js';
import { badge, card, tags, timeline, toneOf } from '../../parts/basics.js';
import { chart, SAMPLE_MS } from '../../parts/chart.js';
import { taskDevices } from '../../parts/devices.js';
import { memoryInUse } from './usage.js';

const PHASES = ['Prestart', 'Main', 'Poststart', 'Poststop'];

/**
 * The first and the last phase in which a task of each role runs, in the order of their start.
 * @type {Dict<number[]>}
 */
const ROLES = {
  prestart: [0, 0], 'prestart sidecar': [0, 2], main: [1, 2], poststart: [2, 2], 'poststart sidecar': [2, 2], poststop: [3, 3],
};

/** @param {Task} task */
function roleOf({ Lifecycle }) {
  if (!Lifecycle?.Hook) return 'main';
  return Lifecycle.Sidecar && Lifecycle.Hook !== 'poststop' ? `${Lifecycle.Hook} sidecar` : Lifecycle.Hook;
}

/** @param {Alloc} alloc */
export function groupOf(alloc) {
  return alloc.Job?.TaskGroups.find(group => group.Name === alloc.TaskGroup);
}

/** @param {Alloc} alloc */
function orderedTasks(alloc) {
  const roles = Object.keys(ROLES);
  return [...groupOf(alloc)?.Tasks ?? []].sort((a, b) => roles.indexOf(roleOf(a)) - roles.indexOf(roleOf(b)));
}

/**
 * Nomad calls every task that has ended "dead". This tells how it ended.
 * @param {Alloc} alloc @param {Task} task @returns {[string, string]} the words and their tone
 */
function statusOf(alloc, task) {
  const state = alloc.TaskStates?.[task.Name];
  if (state?.Failed) return ['failed', 'bad'];
  if (state?.State === 'dead') {
    const types = (state.Events ?? []).map(event => event.Type);
    const lastRun = (state.Events ?? []).slice(Math.max(0, types.lastIndexOf('Started')));
    const end = lastRun.find(event => ['Terminated', 'Killing', 'Killed'].includes(event.Type));
    if (end?.Type === 'Terminated' && end.ExitCode === 0) return ['completed', 'neutral'];
    return [types.includes('Started') || state.StartedAt ? 'stopped' : 'not started', 'neutral'];
  }
  // The last report of a client that has vanished is no longer true.
  if (['lost', 'unknown'].includes(alloc.ClientStatus)) return [alloc.ClientStatus, toneOf(alloc.ClientStatus)];
  if (state?.State === 'running') return ['running', 'good'];
  if (state?.Restarts) return ['restarting', 'warn'];
  return roleOf(task) === 'poststop' ? ['waiting', 'neutral'] : ['pending', 'busy'];
}

/**
 * A bar for each task, across the phases in which it runs.
 * @param {Alloc} alloc
 */
export function lifecycleCard(alloc) {
  const tasks = orderedTasks(alloc);
  if (tasks.every(task => roleOf(task) === 'main')) return false;
  const phases = PHASES.filter((_, phase) => tasks.some(task => ROLES[roleOf(task)][0] === phase));
  const columnsUpTo = (/** @type {number} */ phase) => phases.filter(name => PHASES.indexOf(name) <= phase).length;
  return card('Lifecycle', h('div.lifecycle', { style: { '--phases': String(phases.length) } },
    h('div.phases', { 'aria-hidden': 'true' }, phases.map(name => h('span', name))),
    h('ol', tasks.map((task, at) => {
      const [first, last] = ROLES[roleOf(task)];
      const [status, tone] = statusOf(alloc, task);
      return h('li', { key: task.Name, class: tone,
        style: { 'grid-area': `${at + 1} / ${columnsUpTo(first)} / auto / ${columnsUpTo(last) + 1}` } },
      h('strong', task.Name), h('span', `${roleOf(task)} · ${status}`));
    }))));
}

/** @param {TaskEvent} event */
export function eventTone({ Type, FailsTask, ExitCode }) {
  if (FailsTask || /fail|unhealthy/i.test(Type) || (Type === 'Terminated' && ExitCode !== 0)) return 'bad';
  return Type === 'Started' ? 'good' : /Restart|Template/.test(Type) ? 'warn' : 'neutral';
}

/**
 * Charts of the sum of some tasks.
 * @param {Alloc} alloc @param {string} key @param {string[]} tasks
 */
function usageCharts(alloc, key, tasks) {
  const read = peek(path`/v1/client/allocation/${alloc.ID}/stats`, {}, { everyMs: SAMPLE_MS });
  /** @type {AllocStats | undefined} */
  const sample = read.error ? undefined : read.data;
  const used = tasks.flatMap(name => sample?.Tasks?.[name]?.ResourceUsage ?? []);
  const reserved = tasks.flatMap(name => alloc.AllocatedResources?.Tasks[name] ?? []);
  const sum = (/** @type {number[]} */ numbers) => numbers.length > 0 ? numbers.reduce((a, b) => a + b) : undefined;
  return [
    chart({ key, title: 'CPU', sample, value: sum(used.map(one => one.CpuStats.TotalTicks)), format: megahertz,
      limit: sum(reserved.map(one => one.Cpu.CpuShares)) ?? 0 }),
    chart({ key, title: 'Memory', sample, value: sum(used.map(memoryInUse)), format: bytes,
      limit: sum(reserved.map(({ Memory }) => Memory.MemoryMB * 2 ** 20)) ?? 0,
      max: sum(reserved.map(({ Memory }) => Math.max(Memory.MemoryMB, Memory.MemoryMaxMB ?? 0) * 2 ** 20)) }),
    read.error && h('p.muted', `Failed to read resource usage: ${read.error.message}`),
  ];
}

/** @param {Alloc} alloc */
function runningTasks({ ClientStatus, TaskStates }) {
  return Object.keys(TaskStates ?? {}).filter(name => ClientStatus === 'running' && TaskStates?.[name].State === 'running');
}

/** @param {Alloc} alloc */
export function usageCard(alloc) {
  const tasks = runningTasks(alloc);
  return tasks.length > 0 &&
    card(tasks.length > 1 ? 'Usage of all running tasks' : 'Usage', h('div.charts.columns', usageCharts(alloc, '', tasks)));
}

/** @param {Alloc} alloc @param {Task} task */
function definition(alloc, task) {
  const reserved = alloc.AllocatedResources?.Tasks[task.Name];
  const max = reserved?.Memory.MemoryMaxMB ?? 0;
  return h('p.muted.task-definition', [
    [task.Driver, task.Config?.image].filter(Boolean).join(' '),
    reserved && `${megahertz(reserved.Cpu.CpuShares)} and ${mebibytes(reserved.Memory.MemoryMB)} reserved`,
    max !== 0 && (max < 0 ? 'no memory limit' : `memory limit ${mebibytes(max)}`),
  ].filter(Boolean).join(' · '));
}

/** @param {Alloc} alloc @param {(task: string) => Child} buttons those of a running task */
export function taskCards(alloc, buttons) {
  const running = runningTasks(alloc);
  return orderedTasks(alloc).map(task => {
    const state = alloc.TaskStates?.[task.Name];
    const runs = running.includes(task.Name);
    const charts = runs && running.length > 1 && h('div.charts', usageCharts(alloc, task.Name, [task.Name]));
    const events = [...state?.Events ?? []].reverse().map(event =>
      ({ time: event.Time, tone: eventTone(event), title: event.Type, text: roundDurations(event.DisplayMessage) }));
    return h('div.task-card', { key: task.Name }, card(
      [`Task ${task.Name} `, roleOf(task) !== 'main' && tags([roleOf(task)]), task.Leader && tags(['leader']),
        badge(...statusOf(alloc, task)), Boolean(state?.Restarts) && badge(`restarts: ${state?.Restarts}`, 'warn')],
      [definition(alloc, task), taskDevices(alloc, task.Name, runs),
        h('div.task', { class: charts && 'runs' }, charts, timeline(events))],
      runs && buttons(task.Name)));
  });
}
