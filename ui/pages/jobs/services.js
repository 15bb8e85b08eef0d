// A job's services, with their addresses and check results.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { settings } from '../../lib/session.js';
import { allocLink, badge, card, externalLink, tags } from '../../parts/basics.js';
import { checksOf } from '../../parts/problems.js';
import { emptyState } from '../../parts/states.js';
import { list, table } from '../../parts/table.js';
import { servicesOf } from './summary.js';

const MOST_INSTANCES = 20;

/** @param {Registration} instance */
function checks(instance) {
  const own = checksOf(instance.AllocID).filter(check => check.Service === instance.ServiceName);
  return own.length === 0 ? '–' : own.map(check => h('div', badge(check.Status), ` ${check.Check}`));
}

/** @param {Service[]} services */
function consulServices(services) {
  const base = settings()?.Consul?.BaseUIURL?.replace(/\/$/, '');
  return card('In Consul', table(services, [
    ['Service', one => base ? externalLink(one.Name, `${base}/services/${encodeURIComponent(one.Name)}`) : one.Name],
    ['Port', one => one.PortLabel], ['Tags', one => tags(one.Tags), 'main'],
  ]));
}

/** @param {Job} job */
export function servicesTab(job) {
  const declared = job.TaskGroups.flatMap(servicesOf);
  if (declared.length === 0) return card('', emptyState('No services', 'Add a "service" block to a group or a task.'));
  const inConsul = declared.filter(service => service.Provider !== 'nomad');
  /** @type {import('../../parts/table.js').Column<Registration>[]} */
  const columns = [
    ['Service', one => one.ServiceName, '', 'ServiceName'],
    ['Address', one => h('code', `${one.Address.includes(':') ? `[${one.Address}]` : one.Address}:${one.Port}`), '', 'Address'],
    ['Checks', checks], ['Tags', one => tags(one.Tags), 'roomy'], ['Allocation', one => allocLink(one.AllocID), 'wide'],
  ];
  const empty = emptyState('No instance is registered',
    'Services are registered while their allocations run. With "only_serving", their checks must also pass.');
  return [
    inConsul.length < declared.length && card('', list(path`/v1/job/${job.ID}/services`, { namespace: job.Namespace }, columns,
      { empty, sort: 'ServiceName', size: MOST_INSTANCES })),
    inConsul.length > 0 && consulServices(inConsul),
  ];
}
