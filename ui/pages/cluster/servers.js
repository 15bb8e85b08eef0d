// Renders the pages that show the servers, their Raft and gossip health, and the regions.
import { connection, put } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { counted } from '../../lib/format.js';
import { query, url } from '../../lib/location.js';
import { canOn, isManager, settings } from '../../lib/session.js';
import { need, peek } from '../../lib/store.js';
import { badge, button, card, facts, link, pageHeader, tabs } from '../../parts/basics.js';
import { ask } from '../../parts/dialog.js';
import { problemList } from '../../parts/problems.js';
import { emptyState } from '../../parts/states.js';
import { keyValueTable, table } from '../../parts/table.js';
import { monitorTab } from './monitor.js';

const POLL = { everyMs: 2000 };

/**
 * The leader's view of its servers. The response has status 429 if a server is unhealthy.
 * @returns {Autopilot | undefined}
 */
export function autopilot() {
  const read = canOn('Operator', 'read') ? peek('/v1/operator/autopilot/health', {}, { ...POLL, accept: 429 }) : undefined;
  return read?.error ? undefined : read?.data;
}

/**
 * A single-server cluster gets no warning about failure tolerance.
 * @returns {Problem[]}
 */
export function serverProblems() {
  const health = autopilot();
  const servers = health?.Servers ?? [];
  if (!health || servers.length < 2) return [];
  const causes = servers.filter(server => !server.Healthy).map(server => server.SerfStatus === 'alive'
    ? `Server "${server.Name}" is behind the leader or is not responding.`
      : `Gossip reports server "${server.Name}" as ${server.SerfStatus}.`);
  if (health.FailureTolerance > 0)
    return causes.map(Cause => ({ Kind: 'servers', Title: 'A server is unhealthy', Severity: 'warning', Cause }));
  const cause = causes.join(' ') || `Only ${counted(servers.filter(server => server.Voter).length, 'server')} can vote.`;
  return [{ Kind: 'servers', Title: 'No failure tolerance', Severity: 'critical',
    Cause: `${cause} If one more fails, the cluster has no leader.` }];
}

/** @returns {Member[]} */
function members() {
  return [...need('/v1/agent/members', {}, POLL).Members].sort((a, b) => a.Name.localeCompare(b.Name));
}

/** The name of the server that answers, in gossip. */
function ownName() {
  const { ServerName, ServerRegion } = need('/v1/agent/members', {}, POLL);
  return `${ServerName}.${ServerRegion}`;
}

/** @param {Member} member */
function raftOf(member) {
  return autopilot()?.Servers?.find(server => server.Name === member.Name);
}

/** @param {Member} member */
function serverButton(member) {
  const raft = raftOf(member);
  if (member.Status === 'failed' && canOn('Agent', 'write'))
    return button('Force leave', () => ask({
      title: `Remove ${member.Name}?`, text: 'The other servers stop contacting it, and it loses its vote. It can join again.',
      submit: 'Remove server', done: `${member.Name} was removed.`, isDestructive: true,
      run: () => put('/v1/agent/force-leave', { node: member.Name }),
    }), 'small danger');
  return raft?.Healthy && raft.Voter && !raft.Leader && isManager() && button('Make leader', () => ask({
    title: `Make ${member.Name} the leader?`, text: 'Writes pause for a moment while the leadership is transferred.',
    submit: 'Transfer leadership', done: 'The leadership was transferred.',
    run: () => put('/v1/operator/raft/transfer-leadership', { id: raft.ID }),
  }), 'small');
}

/** @param {Member} member */
function raftBadges(member) {
  const raft = raftOf(member);
  return raft ? [badge(raft.Healthy ? 'healthy' : 'unhealthy'), raft.Leader && badge('leader'), !raft.Voter && badge('nonvoter')]
    : '–';
}

/**
 * Gossip takes a while to notice failures when most members are gone, so without a leader "alive" proves nothing.
 * @param {Member} member
 */
function isUnconfirmed(member) {
  return member.Status === 'alive' && (!connection.online || (!connection.hasLeader && member.Name !== ownName()));
}

/** @param {Member} member */
function gossipBadge(member) {
  return isUnconfirmed(member) ? badge('unconfirmed', 'warn') : badge(member.Status);
}

/** @param {Member[]} all */
function regions(all) {
  /** @param {string} name */
  const servers = name => all.filter(member => member.Tags.region === name);
  return card('Regions', table([...new Set(all.map(member => member.Tags.region))].sort(), [
    ['Region', name => link(name, url('/', { region: name })), 'main'],
    ['Servers alive', name => servers(name).some(isUnconfirmed) ? `unknown, of ${servers(name).length}`
      : `${servers(name).filter(member => member.Status === 'alive').length} of ${servers(name).length}`],
  ]));
}

export function serversPage() {
  const all = members();
  const region = query('region') || settings()?.Region;
  const health = autopilot();
  return [
    pageHeader({
      title: 'Servers',
      about: health ? `${counted(health.FailureTolerance, 'server')} of region ${region} can fail without an outage.`
        : !canOn('Operator', 'read') && 'Viewing Raft health requires the operator:read permission.',
    }),
    serverProblems().length > 0 && card('', problemList(serverProblems())),
    card('', table(all.filter(member => member.Tags.region === region), [
      ['Server', member => link(member.Name, url(`/servers/${encodeURIComponent(member.Name)}`)), 'main', 'Name'],
      ['Gossip', gossipBadge, '', 'Status'],
      ['Raft', raftBadges],
      ['Version', member => member.Tags.build, 'wide', 'Tags.build'],
      ['Last contact', member => raftOf(member)?.LastContact.replace(/\.\d+/, ''), 'wide'],
      ['Log index', member => raftOf(member)?.LastIndex, 'wide'],
      ['Address', member => h('code', `${member.Addr}:${member.Tags.port}`), 'wide'],
      ['', serverButton, 'end roomy'],
    ])),
    regions(all),
  ];
}

/** @type {Page} */
export function serverPage({ name, tab }) {
  const member = members().find(one => one.Name === name);
  if (!member) return emptyState('No such server', 'It may have left the cluster.', link('All servers', url('/servers')));
  const here = `/servers/${encodeURIComponent(name)}`;
  const raft = raftOf(member);
  return [
    pageHeader({ title: name, parents: [['Servers', url('/servers')]], status: gossipBadge(member),
      actions: serverButton(member) }),
    tabs([['Overview', url(here), !tab], canOn('Agent', 'read') && ['Agent log', url(`${here}/monitor`), tab === 'monitor']]),
    tab === 'monitor' ? monitorTab({ server_id: name }) : [
      card('', facts([['Raft', raftBadges(member)], ['Term', raft?.LastTerm], ['Log index', raft?.LastIndex],
        ['Gossip address', `${member.Addr}:${member.Port}`], ['Datacenter', member.Tags.dc], ['Version', member.Tags.build]])),
      card('Gossip tags', keyValueTable(member.Tags)),
    ],
  ];
}
