// A job's first tab: problems, deployment, task groups and running allocations.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { mebibytes, megahertz } from '../../lib/format.js';
import { jobUrl } from '../../lib/location.js';
import { need, peek } from '../../lib/store.js';
import { card, externalLink, facts, link } from '../../parts/basics.js';
import { problemList } from '../../parts/problems.js';
import { emptyState, guard } from '../../parts/states.js';
import { keyValueTable, table } from '../../parts/table.js';
import { allocTable, byAge } from '../allocs/list.js';
import { actionsCard } from './actions.js';
import { deploymentCard } from './deployments.js';
import { allocationBar, jobList } from './list.js';
import { scaleButton } from './scaling.js';

const MOST_ALLOCS = 200;

/**
 * Some allocations of a job, newest first.
 * @param {Job} job @param {string} [filter] @returns {Alloc[]}
 */
export function jobAllocs(job, filter) {
  /** @type {Alloc[]} */
  const allocs = need(path`/v1/job/${job.ID}/allocations`,
    { namespace: job.Namespace, filter, health: true, per_page: MOST_ALLOCS });
  return [...allocs].sort(byAge);
}

/** @param {Group} group */
export function servicesOf(group) {
  return [group, ...group.Tasks].flatMap(owner => owner.Services ?? []);
}

/**
 * Renders the subset of Markdown that descriptions use: links, bold text and code.
 * @param {string} text
 */
function inlineMarkdown(text) {
  return text.split(/(\[[^\]\n]+\]\([^)\s]+\)|\*\*[^*\n]+\*\*|`[^`\n]+`)/).map((part, at) => {
    if (at % 2 === 0) return part;
    if (part.startsWith('`')) return h('code', part.slice(1, -1));
    if (part.startsWith('*')) return h('strong', part.slice(2, -2));
    const middle = part.indexOf('](');
    return externalLink(part.slice(1, middle), part.slice(middle + 2, -1));
  });
}

/** @param {Job} job @param {JobHealth} health */
function about(job, health) {
  const { UI, Periodic } = job;
  return card('', [
    (UI?.Description || UI?.Links) && h('div.description', h('p', inlineMarkdown(UI.Description)),
      h('div.links', (UI.Links ?? []).map(one => externalLink(one.Label, one.Url)))),
    facts([
      ['Allocations', health.Desired > 0 && allocationBar(health)],
      ['Schedule', Periodic && [h('code', (Periodic.Specs ?? [Periodic.Spec]).join(', ')), ` ${Periodic.TimeZone || 'UTC'}`]],
      ['Node pool', job.NodePool], ['Datacenters', job.Datacenters?.join(', ').replace(/^\*$/, 'all')],
      ['Priority', job.Priority],
      ['ID', job.ID !== job.Name && job.ID],
    ]),
  ]);
}

/** @param {Job} job */
function groups(job) {
  /** @param {Group} group @param {'CPU' | 'MemoryMB'} resource */
  const sum = (group, resource) => group.Tasks.reduce((total, task) => total + task.Resources[resource], 0);
  return card('Groups', table(job.TaskGroups, [
    ['Group', group => link(group.Name, jobUrl(job.ID, job.Namespace, 'allocations', { group: group.Name }))],
    ['Tasks', group => group.Tasks.map(task =>
      h('div', task.Name, h('span.muted', ` ${task.Driver} ${task.Config?.image ?? ''}`))), 'main'],
    ['Resources per allocation', group => `${megahertz(sum(group, 'CPU'))}, ${mebibytes(sum(group, 'MemoryMB'))}`, 'wide'],
    ['Count', group => group.Count],
    ['', group => scaleButton(job, group), 'end'],
  ]));
}

/** @param {Job} job @param {JobHealth} health */
function children(job, health) {
  const advice = health.Periodic ? 'It starts on its schedule, or with "Launch now".' : 'Start one with "Dispatch".';
  return card(health.Periodic ? 'Launches' : 'Dispatched jobs',
    jobList({ namespace: job.Namespace, parent: job.ID }, emptyState('No runs yet', advice)));
}

/** @param {Job} job @param {JobHealth} health */
export function summaryTab(job, health) {
  /** @type {Deployment | undefined} */
  const deployment = peek(path`/v1/job/${job.ID}/deployment`, { namespace: job.Namespace }).data;
  return [
    health.Problems.length > 0 && card('', problemList(health.Problems, job.ID)),
    deployment && !['successful', 'cancelled'].includes(deployment.Status) && !job.Stop && deploymentCard(deployment, job),
    about(job, health),
    groups(job),
    actionsCard(job),
    health.Periodic || health.Parameterized ? children(job, health)
      : card('Allocations', guard('latest', () => allocTable(jobAllocs(job).slice(0, 8), 'job')),
        link('Show all', jobUrl(job.ID, job.Namespace, 'allocations'))),
    job.Meta && card('Metadata', keyValueTable(job.Meta)),
  ];
}
