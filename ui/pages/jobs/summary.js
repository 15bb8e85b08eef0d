// A job's first tab: the picture of its allocations, its rollout, problems, task groups and runs.
import { fromBase64, path, saveFile } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { durationText } from '../../lib/duration.js';
import { bytes, mebibytes, megahertz, toDate } from '../../lib/format.js';
import { jobUrl, query } from '../../lib/location.js';
import { need, peek } from '../../lib/store.js';
import { ago, button, card, code, externalLink, facts, link } from '../../parts/basics.js';
import { expressionFilter, filters, searchFilter, selectFilter } from '../../parts/filters.js';
import { problemList } from '../../parts/problems.js';
import { emptyState, guard } from '../../parts/states.js';
import { keyValueTable, table } from '../../parts/table.js';
import { allocList } from '../allocs/list.js';
import { actionsCard } from './actions.js';
import { instancesCard, instancesOf } from './instances.js';
import { jobList } from './list.js';
import { rolloutCard } from './rollout.js';
import { runsCard, runsOf } from './runs.js';
import { scaleButton } from './scaling.js';
import { waitingCard } from './waiting.js';

export const MOST_ALLOCS = 200;
const LISTED_ALLOCS = 8;

/**
 * The newest allocations of a job.
 * @param {Job} job @param {string} [filter] @returns {Alloc[]}
 */
export function jobAllocs(job, filter) {
  return need(path`/v1/job/${job.ID}/allocations`,
    { namespace: job.Namespace, filter, health: true, sort: '-CreateIndex,Name', per_page: MOST_ALLOCS });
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
function nextLaunch(job, { NextLaunch, Health }) {
  if (Health === 'held') return 'none until the job is released';
  if (!NextLaunch) return job.Stop ? 'none: the job is stopped' : 'none';
  const exact = toDate(NextLaunch).toLocaleString([], { timeZoneName: 'short', hourCycle: 'h23' });
  return [ago(NextLaunch), h('span.muted', ` ${exact}`)];
}

/** @param {Job} job @param {JobHealth} health */
function about(job, health) {
  const { UI, Periodic } = job;
  return card('', [
    (UI?.Description || UI?.Links) && h('div.description', h('p', inlineMarkdown(UI.Description)),
      h('div.links', (UI.Links ?? []).map(one => externalLink(one.Label, one.Url)))),
    facts([
      ['Schedule', Periodic && [h('code', (Periodic.Specs ?? [Periodic.Spec]).join(', ')), ` ${Periodic.TimeZone || 'UTC'}`]],
      ['Next launch', Periodic && !health.Parameterized && nextLaunch(job, health)],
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
    ['Count', group => job.Type.startsWith('sys') ? `${group.Count} per node` : group.Count],
    ['', group => scaleButton(job, group), 'end'],
  ]));
}

/** @param {Update} update */
function updateFacts(update) {
  if (update.MaxParallel === 0) return facts([['At a time', 'all, without a deployment']]);
  return facts([
    ['At a time', update.MaxParallel],
    ['Canaries', update.Canary ? `${update.Canary}, promoted ${update.AutoPromote ? 'automatically' : 'by hand'}` : 'none'],
    ['Health check', update.HealthCheck], ['Minimum healthy time', durationText(update.MinHealthyTime) || 'none'],
    ['Healthy deadline', durationText(update.HealthyDeadline)],
    ['Progress deadline', durationText(update.ProgressDeadline) || 'none'],
    ['Automatic revert', update.AutoRevert ? 'yes' : 'no'], ['Start before stop', update.StartBeforeStop && 'yes'],
  ]);
}

/**
 * Groups with the same settings share a card.
 * @param {Job} job
 */
function updateSettings({ TaskGroups: all }) {
  const texts = all.map(group => JSON.stringify(group.Update));
  return [...new Set(texts)].map(text => {
    const same = all.filter((_, at) => texts[at] === text);
    const names = same.length < all.length && ` of ${same.map(group => group.Name).join(', ')}`;
    return same[0].Update && card(['Update settings', names], updateFacts(same[0].Update));
  });
}

/** @param {Job} job @param {JobHealth} health */
function children(job, health) {
  const advice = !health.Periodic ? 'Start one with "Dispatch".'
    : health.NextLaunch ? 'It starts on its schedule, or with "Launch now".' : 'No launch is scheduled.';
  const wanted = query('health') === 'problems' ? ['failing', 'degraded'] : query('health');
  const empty = query('search') || wanted ? emptyState('No run matches', 'Change the filters.')
    : emptyState(runsOf(job).Runs?.length ? 'Earlier runs were garbage collected' : 'No runs yet', advice);
  return card(health.Periodic ? 'Launches' : 'Dispatched jobs', [
    h('div.padded', filters(searchFilter('Filter by name'),
      selectFilter('Health', 'health', [['', 'Any result'], ['problems', 'With problems'], ['healthy', 'running'], 'starting',
        'complete', 'stopped']),
      health.Parameterized && expressionFilter(`Meta.${job.ParameterizedJob?.MetaRequired?.[0] ?? 'key'} == "value"`))),
    jobList({ namespace: job.Namespace, parent: job.ID, search: query('search'), health: wanted }, empty),
  ]);
}

/** @param {Job} job */
function payloadCard(job) {
  if (!job.Payload) return false;
  const payload = fromBase64(job.Payload);
  const text = new TextDecoder().decode(payload);
  const isText = !text.includes('\ufffd') && !text.includes('\0');
  return card('Payload', isText ? code(text) : h('p.muted.padded', 'The payload is not text.'),
    [h('span.muted', bytes(payload.length)), button('Download', () => saveFile('payload', [payload]), 'small')]);
}

/** @param {Job} job @param {JobHealth} health */
function picture(job, health) {
  /** @type {Deployment | undefined} */
  const deployment = peek(path`/v1/job/${job.ID}/deployment`, { namespace: job.Namespace }).data;
  const instances = instancesOf(job, health);
  const isShown = deployment && !['successful', 'cancelled'].includes(deployment.Status) && !job.Stop;
  const blocks = instancesCard(job, health, instances);
  return blocks && h('div', { class: isShown && 'beside' }, blocks, isShown && rolloutCard(job, deployment, instances));
}

/** @param {Job} job @param {JobHealth} health */
export function summaryTab(job, health) {
  const metadata = job.Meta && card('Metadata', keyValueTable(job.Meta));
  return [
    waitingCard(job),
    guard('picture', () => picture(job, health)),
    health.Problems.length > 0 && card('', problemList(health.Problems, job.ID)),
    runsCard(job),
    job.Dispatched && (metadata || job.Payload) && h('div.columns', payloadCard(job), metadata),
    about(job, health),
    groups(job),
    actionsCard(job),
    health.Periodic || health.Parameterized ? children(job, health)
      : card('Latest allocations',
        allocList(path`/v1/job/${job.ID}/allocations`, { namespace: job.Namespace }, 'job', LISTED_ALLOCS),
        link('Show all', jobUrl(job.ID, job.Namespace, 'allocations'))),
    updateSettings(job),
    !job.Dispatched && metadata,
  ];
}
