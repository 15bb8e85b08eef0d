// The overview page: current problems with their causes, and recent activity.
import { h } from '../lib/dom.js';
import { counted } from '../lib/format.js';
import { query, url } from '../lib/location.js';
import { can, canOn } from '../lib/session.js';
import { need } from '../lib/store.js';
import { card, jobLink, link, linkButton, nodeLink, pageHeader, statusBar, timeline, toneOf } from '../parts/basics.js';
import { byAuthor } from '../parts/history.js';
import { jobProblemEntry } from '../parts/problems.js';
import { rootCauseEntry } from '../parts/root-causes.js';
import { emptyState, guard } from '../parts/states.js';
import { listedNamespace, namespaceFilter } from '../parts/filters.js';
import { autopilot, serverProblems } from './cluster/servers.js';

/** @param {string} title @param {string} href @param {Dict<number>} counts @param {string[]} order */
function tile(title, href, counts, order) {
  /** @type {[string, number][]} */
  const parts = order.map(status => [status, counts[status] ?? 0]);
  const present = parts.filter(([, count]) => count > 0);
  return h('a.card.tile', { href },
    h('div', h('span', title), h('strong', parts.reduce((sum, [, count]) => sum + count, 0).toLocaleString('en'))),
    statusBar(parts),
    h('p', present.map(([status, count]) => h(`span.dot.${toneOf(status)}`, `${count.toLocaleString('en')} ${status}`))));
}

/** @param {Overview} overview */
function tiles({ Jobs, Allocations, Nodes }) {
  const servers = autopilot()?.Servers;
  const healthy = servers?.filter(server => server.Healthy).length ?? 0;
  const namespace = listedNamespace().replace('*', '');
  return h('div.tiles',
    can('read-job') && [
      tile('Jobs', url('/jobs', { namespace }), Jobs,
        ['healthy', 'deploying', 'starting', 'degraded', 'failing', 'scheduled', 'held', 'complete', 'stopped']),
      tile('Allocations', url('/allocations', { namespace }), Allocations, ['running', 'starting', 'unplaced', 'failing']),
    ],
    Nodes && tile('Clients', url('/clients'), Nodes, ['ready', 'initializing', 'draining', 'ineligible', 'down']),
    servers && tile('Servers', url('/servers'), { healthy, unhealthy: servers.length - healthy }, ['healthy', 'unhealthy']));
}

/** @param {Overview} overview */
function problems(overview) {
  const namesServer = overview.RootCauses.some(cause => cause.Kind.startsWith('server-'));
  const ofServers = serverProblems().filter(problem => !namesServer || problem.Severity === 'critical');
  const count = overview.RootCauseCount + ofServers.length;
  const hidden = overview.RootCauseCount - overview.RootCauses.length;
  const namespace = listedNamespace();
  if (count > 0)
    return card(counted(count, 'problem'), [
      h('ul.problems', [...ofServers.map(problem => jobProblemEntry([problem], 0)),
        ...overview.RootCauses.map((cause, at) => rootCauseEntry(cause, at, namespace))]),
      hidden > 0 && h('p.padded', link(`Show ${hidden.toLocaleString('en')} more`, url('/', { namespace, all: true }))),
    ]);
  if (Object.keys(overview.Jobs).length === 0 && can('register-job'))
    return card('', emptyState('No jobs yet', 'Run your first job here, or with "nomad job run".',
      linkButton('Run a job', url('/jobs/run'), 'primary')));
  const scope = namespace !== '*' ? `No job in the namespace "${namespace}" has a problem.`
    : can('read-job') && canOn('Node', 'read') ? 'All jobs are placed and running, and all nodes are responding.'
      : 'No problems in the objects that your token can read.';
  return card('', emptyState('No problems', scope, undefined, 'ok'));
}

/**
 * One root cause with all of its jobs and nodes.
 * @param {RootCause | undefined} cause
 */
function oneCause(cause) {
  const namespace = listedNamespace();
  const back = link('All problems', url('/', { namespace }));
  return cause ? card('Root cause', h('ul.problems', rootCauseEntry(cause, 0, namespace)), back)
    : card('', emptyState('This problem is over', 'No job or node has it any more.', back, 'ok'));
}

/** @param {Activity} entry */
function subjectOf({ JobID, Namespace, NodeID = '', NodeName, NodeCount = 1 }) {
  if (JobID) return jobLink(JobID, Namespace);
  return NodeCount > 1 ? link(counted(NodeCount, 'node'), url('/clients')) : nodeLink(NodeID, NodeName);
}

/** @param {Activity[]} entries */
function activity(entries) {
  return card('Activity', entries.length === 0 ? h('p.muted.padded', 'No recent events.')
    : h('div.scroll', { tabindex: 0 }, timeline(entries.map(entry => ({
      time: entry.Time,
      tone: toneOf(entry.Level),
      title: [subjectOf(entry), byAuthor(entry)],
      text: entry.Text,
    })))));
}

export function overviewPage() {
  return [
    pageHeader({ title: 'Overview', actions: namespaceFilter() }),
    guard('overview', () => {
      const cause = query('cause');
      /** @type {Overview} */
      const overview = need('/v1/overview', { namespace: listedNamespace(), cause, all: query('all') });
      return h('div.overview', cause ? oneCause(overview.RootCauses[0]) : problems(overview), tiles(overview),
        activity(overview.Activity));
    }),
  ];
}
