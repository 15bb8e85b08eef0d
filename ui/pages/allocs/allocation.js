// Renders the allocation page: its header, its tabs, and the cards of its overview.
import { path, put } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { mebibytes, shortId } from '../../lib/format.js';
import { allocUrl, jobUrl, query, url } from '../../lib/location.js';
import { can } from '../../lib/session.js';
import { need, peek } from '../../lib/store.js';
import { ago, badge, button, card, evalLink, externalLink, facts, nodeLink, pageHeader, tabs } from '../../parts/basics.js';
import { ask } from '../../parts/dialog.js';
import { selectField } from '../../parts/forms.js';
import { checkOutput, checksOf, problemList } from '../../parts/problems.js';
import { forbidden, guard } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { askStopAlloc } from './bulk.js';
import { filesTab } from './files.js';
import { allocBadges } from './list.js';
import { allocLogs } from './logs.js';
import { chainCard, preemptionCard, volumesCard } from './relations.js';
import { lifecycleCard, taskCards, usageCard } from './tasks.js';
import { terminalTab } from './terminal.js';

/** @param {Alloc} alloc @param {string} task empty for all */
function askRestart(alloc, task = '') {
  ask({
    title: `Restart ${task || alloc.Name}?`,
    text: `${task ? 'The task is' : 'Its running tasks are'} stopped and started again on the same node.`,
    submit: 'Restart now', done: 'The restart was requested.', isDestructive: true,
    run: () => put(path`/v1/client/allocation/${alloc.ID}/restart`, {}, { TaskName: task }),
  });
}

/** @param {Alloc} alloc @param {string} task */
function askSignal(alloc, task) {
  ask({
    title: `Send a signal to ${task}?`, text: 'A task that does not handle the signal may exit.', submit: 'Send signal',
    done: 'The signal was sent.',
    fields: selectField('Signal', 'signal',
      ['SIGHUP', 'SIGINT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2', 'SIGKILL'].map(name => [name, name])),
    run: values => put(path`/v1/client/allocation/${alloc.ID}/signal`, {}, { Task: task, Signal: values.text('signal') }),
  });
}

/** @param {Alloc} alloc @param {string} task */
function taskButtons(alloc, task) {
  return can('alloc-lifecycle', alloc.Namespace) &&
    [button('Signal', () => askSignal(alloc, task), 'small'), button('Restart task', () => askRestart(alloc, task), 'small')];
}

/**
 * Only a running allocation's ports are links, because another allocation may get them later.
 * @param {Alloc} alloc
 */
function ports(alloc) {
  return alloc.AllocatedResources?.Shared.Ports?.map(({ Label, HostIP, Value, To }) => {
    const address = `${HostIP.includes(':') ? `[${HostIP}]` : HostIP}:${Value}`;
    const scheme = /https|tls/i.test(Label) || [Value, To].includes(443) ? 'https' : 'http';
    return h('div', { key: Label }, `${Label} `,
      alloc.ClientStatus === 'running' ? externalLink(h('code', address), `${scheme}://${address}/`) : h('code', address),
      To > 0 && To !== Value && h('span.muted', ` to port ${To}`));
  });
}

/** @param {Alloc} alloc */
function summaryTab(alloc) {
  /** @type {JobHealth | undefined} */
  const health = peek('/v1/jobs/health', { namespace: alloc.Namespace, job: alloc.JobID }).data?.[0];
  const problems = (health?.Problems ?? []).filter(problem => problem.AllocID === alloc.ID);
  const checks = alloc.ClientStatus === 'running' ? checksOf(alloc.ID) : [];
  const disk = alloc.AllocatedResources?.Shared.DiskMB;
  return [
    problems.length > 0 && card('', problemList(problems.map(problem => ({ ...problem, Count: 1 })), alloc.JobID)),
    card('', facts([
      ['Client', nodeLink(alloc.NodeID, alloc.NodeName)], ['Job version', alloc.Job?.Version], ['Created', ago(alloc.CreateTime)],
      ['Placed by', evalLink(alloc.EvalID)], ['Stopped because', alloc.DesiredDescription],
      ['Checks that do not pass', alloc.Serving?.startsWith('checks') &&
        alloc.UnhealthyChecks?.map(check => h('div', `${check.Service}: ${check.Check}`))],
      ['Disk reserved', disk && mebibytes(disk)], ['Ports', ports(alloc)],
    ])),
    usageCard(alloc),
    preemptionCard(alloc),
    lifecycleCard(alloc),
    checks.length > 0 && card('Checks', table(checks, [
      ['Check', check => check.Check], ['Service', check => check.Service, 'wide'], ['Status', check => badge(check.Status)],
      ['Output', check => h('code.lines', checkOutput(check)), 'main'],
    ])),
    volumesCard(alloc),
    chainCard(alloc),
    taskCards(alloc, task => taskButtons(alloc, task)),
  ];
}

/**
 * Nomad's paths have a task before the tab: TASK/logs, TASK/fs/PATH.
 * @param {string} rest
 */
function tabOf(rest) {
  const parts = rest.split('/');
  const task = ['', 'logs', 'fs', 'exec'].includes(parts[0]) ? '' : parts.shift() ?? '';
  return { tab: parts[0] ?? '', task: query('task') || task, file: [task, ...parts.slice(1)].filter(Boolean).join('/') };
}

/** @type {Page} */
export function allocationPage({ id, rest = '' }) {
  /** @type {Alloc} */
  const alloc = need(path`/v1/allocation/${id}`, { health: true });
  const { tab, task, file } = tabOf(rest);
  /** @type {[string, string, string, () => Child][]} */
  const all = [
    ['Overview', '', 'read-job', () => summaryTab(alloc)], ['Logs', 'logs', 'read-logs', () => allocLogs(alloc, task)],
    ['Files', 'fs', 'read-fs', () => filesTab(alloc, file)], ['Terminal', 'exec', 'alloc-exec', () => terminalTab(alloc, task)],
  ];
  const [, current, needed, content] = all.find(one => one[1] === tab) ?? all[0];
  const isAlive = alloc.DesiredStatus === 'run' && ['pending', 'running'].includes(alloc.ClientStatus);
  return [
    pageHeader({
      title: alloc.Name,
      parents: [['Jobs', url('/jobs')], [alloc.JobID, jobUrl(alloc.JobID, alloc.Namespace)], [shortId(id), allocUrl(id)]],
      status: allocBadges(alloc),
      about: ['Allocation ', h('code', alloc.ID)],
      actions: isAlive && can('alloc-lifecycle', alloc.Namespace) &&
        [alloc.ClientStatus === 'running' && button('Restart', () => askRestart(alloc)),
          button('Stop', () => askStopAlloc(alloc), 'danger')],
    }),
    tabs(all.map(([label, name, capability]) => can(capability, alloc.Namespace) &&
      [label, allocUrl(id, name), name === current])),
    can(needed, alloc.Namespace) ? guard('tab', content) : forbidden(needed),
  ];
}
