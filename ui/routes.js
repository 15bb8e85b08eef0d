// Maps paths to pages. The paths match Nomad's UI, so that links and bookmarks keep working.
import { navigate, pagePath, url } from './lib/location.js';
import { administrationPage } from './pages/access/administration.js';
import { signInPage } from './pages/access/sign-in.js';
import { variableEditPage } from './pages/access/variable-editor.js';
import { variablePage, variablesPage } from './pages/access/variables.js';
import { allocationPage } from './pages/allocs/allocation.js';
import { allocationsPage } from './pages/allocs/list.js';
import { clientPage } from './pages/cluster/client.js';
import { clientsPage } from './pages/cluster/clients.js';
import { nodePoolsPage } from './pages/cluster/node-pools.js';
import { serverPage, serversPage } from './pages/cluster/servers.js';
import { pluginPage, storagePage, volumePage } from './pages/cluster/storage.js';
import { topologyPage } from './pages/cluster/topology.js';
import { deploymentPage } from './pages/jobs/deployments.js';
import { draftOfPurgedJob, runPage } from './pages/jobs/editor.js';
import { evaluationPage, evaluationsPage } from './pages/jobs/evaluations.js';
import { execPage, jobPage } from './pages/jobs/job.js';
import { jobsPage } from './pages/jobs/list.js';
import { templatesPage } from './pages/jobs/templates.js';
import { overviewPage } from './pages/overview.js';
import { settingsPage } from './pages/settings.js';
import { linkButton, pageHeader } from './parts/basics.js';
import { allowedNavigation } from './parts/navigation.js';
import { withShortIds } from './parts/short-ids.js';
import { emptyState, loading } from './parts/states.js';

/** A token that may not see the overview begins on the first page that it may see. */
function firstPage() {
  const first = allowedNavigation()[0][1];
  if (first === '/') return overviewPage();
  queueMicrotask(() => navigate(url(first), true));
  return loading();
}

/**
 * ":name" is one segment, ":name?" an optional one, "*name" any number. The first match wins.
 * @type {[string, Page][]}
 */
const ROUTES = [
  ['', firstPage],
  ['/jobs', jobsPage],
  ['/jobs/run', runPage],
  ['/jobs/run/templates/:name?', templatesPage],
  ['/jobs/:job/definition', ({ job }) => draftOfPurgedJob(job) ?? jobPage({ job, tab: 'definition' })],
  ['/jobs/:job/:tab?/:service?', jobPage],
  ['/exec/:job/:group?/:task?', execPage],
  ['/deployments/:id', withShortIds('deployment', '/v1/deployments', deploymentPage)],
  ['/evaluations', evaluationsPage],
  ['/evaluations/:id', withShortIds('evaluation', '/v1/evaluations', evaluationPage)],
  ['/allocations', allocationsPage],
  ['/allocations/:id', withShortIds('allocation', '/v1/allocations', allocationPage)],
  ['/allocations/:id/*rest', withShortIds('allocation', '/v1/allocations', allocationPage)],
  ['/topology', topologyPage],
  ['/clients', clientsPage],
  ['/clients/:id/:tab?', withShortIds('client', '/v1/nodes', clientPage)],
  ['/node-pools/:name?', nodePoolsPage],
  ['/servers', serversPage],
  ['/servers/:name/:tab?', serverPage],
  ['/storage/volumes/:type/:volume', volumePage],
  ['/storage/plugins/:id/:tab?', pluginPage],
  ['/storage/:tab?', storagePage],
  ['/csi/:tab?', storagePage],
  ['/variables', variablesPage],
  ['/variables/new', variableEditPage],
  ['/variables/path/*prefix', variablesPage],
  ['/variables/var/*variable', params => /@[^/]*\/edit$/.test(params.variable)
    ? variableEditPage({ variable: params.variable.slice(0, -'/edit'.length) }) : variablePage(params)],
  ['/administration/:kind?/:id?', administrationPage],
  ['/settings/user-settings', settingsPage],
  ['/settings/:tab?', signInPage],
];

const PATTERNS = ROUTES.map(([pattern]) => new RegExp(`^${pattern.replace(/\/([:*])(\w+)(\??)/g,
  (all, kind, name, optional) => `(?:/(?<${name}>${kind === '*' ? '.+?' : '[^/]+'}))${optional}`)}/?$`));

/** @param {string} segment */
function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch (error) {
    return segment;
  }
}

export function currentPage() {
  for (const [at, pattern] of PATTERNS.entries()) {
    const match = pattern.exec(pagePath());
    if (!match) continue;
    return ROUTES[at][1](Object.fromEntries(Object.entries(match.groups ?? {}).map(([name, text]) =>
      [name, decode(text ?? '')])));
  }
  return [pageHeader({ title: 'No such page' }),
    emptyState('There is no page at this address', 'Check the address, or use the search box.',
      linkButton('Go to the overview', url('/')))];
}
