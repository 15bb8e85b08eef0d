// Shows a root cause of the overview with the jobs and nodes that it affects.
import { h } from '../lib/dom.js';
import { counted, toDate } from '../lib/format.js';
import { url } from '../lib/location.js';
import { badge, jobLink, link, nodeLink, toneOf } from './basics.js';
import { jobProblemEntry, problemEntry, remedies } from './problems.js';

/**
 * Such as "at 12:07", with the date if that is not today.
 * @param {number} time
 */
function moment(time) {
  const date = toDate(time);
  const clock = date.toLocaleTimeString([], { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
  return date.toDateString() === new Date().toDateString() ? `at ${clock}` : `on ${date.toLocaleDateString()} at ${clock}`;
}

/** @param {RootCause} cause */
function titleOf({ Title, Time, NodeCount, JobCount }) {
  const what = NodeCount > 1 ? `${Title} ${moment(Time)}` : Title;
  return JobCount > 0 ? `${what}; ${counted(JobCount, 'job')} ${JobCount === 1 ? 'is' : 'are'} affected` : what;
}

/** @param {string} noun @param {Child[]} items @param {number} total @param {string} allUrl */
function affected(noun, items, total, allUrl) {
  const name = `${noun[0].toUpperCase()}${noun.slice(1)}s`;
  return h('div.affected', h('span.muted', name), h('ul', { 'aria-label': name },
    [...items, total > items.length && h('li.more', { key: 'more' }, link(`All ${counted(total, noun)}`, allUrl))]));
}

/** @param {RootCause} cause @param {number} position in the list @param {string} namespace the chosen one, or "*" */
export function rootCauseEntry(cause, position, namespace) {
  const { ID, Jobs, Nodes, JobCount, NodeCount, AllocCount, Problems } = cause;
  if (NodeCount === 0 && JobCount === 1) return jobProblemEntry(Problems, position);
  const allUrl = url('/', { namespace, cause: ID });
  const byName = [...Nodes].sort((a, b) => a.Name.localeCompare(b.Name, 'en', { numeric: true }));
  const links = [
    ...NodeCount === 0 && Problems.length > 0 ? remedies(Problems[0]) : [],
    JobCount > 1 && link('List these jobs', url('/jobs', { namespace, cause: ID })),
    NodeCount > 1 && link('Topology', url('/topology', { pool: cause.NodePool })),
  ];
  return problemEntry({
    key: ID, severity: cause.Severity, title: titleOf(cause), time: cause.Time,
    subject: NodeCount === 1 && nodeLink(Nodes[0].ID, Nodes[0].Name), extent: AllocCount > 0 && counted(AllocCount, 'allocation'),
  },
  h('p', cause.Cause),
  cause.Advice && h('p.muted', cause.Advice),
  JobCount > 0 && affected('job', Jobs.map(job => h('li', { key: `${job.Namespace}/${job.ID}` },
    jobLink(job.ID, job.Namespace), badge(job.Label, toneOf(job.Health)))), JobCount, allUrl),
  NodeCount > 1 &&
    affected('node', byName.map(node => h('li', { key: node.ID }, nodeLink(node.ID, node.Name))), NodeCount, allUrl),
  links.some(Boolean) && h('div.links', links));
}
