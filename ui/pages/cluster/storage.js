// Renders the pages for host volumes, CSI volumes and CSI plugins.
import { path, remove } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { bytes, contains } from '../../lib/format.js';
import { navigate, query, splitName, url } from '../../lib/location.js';
import { can, canOn } from '../../lib/session.js';
import { need, peek } from '../../lib/store.js';
import { badge, button, card, facts, link, nodeLink, pageHeader, tabs } from '../../parts/basics.js';
import { ask } from '../../parts/dialog.js';
import { expressionFilter, filters, listedNamespace, namespaceFilter, searchFilter } from '../../parts/filters.js';
import { emptyState, guard } from '../../parts/states.js';
import { list, table } from '../../parts/table.js';
import { allocTable } from '../allocs/list.js';

/** @param {Volume} volume */
function volumeBadge(volume) {
  return badge(volume.State ?? (volume.Schedulable ? 'schedulable' : 'unavailable'));
}

/** @param {Volume} volume */
function capacity(volume) {
  const size = volume.CapacityBytes || volume.Capacity;
  return size ? bytes(size) : '';
}

/** @param {Volume} volume */
function clientOf({ NodeID: id }) {
  if (!id) return '';
  return nodeLink(id, canOn('Node', 'read') ? peek('/v1/nodes', { prefix: id }, { once: true }).data?.[0]?.Name : undefined);
}

/** @param {boolean} isHost */
function volumeList(isHost) {
  const parameters = { type: isHost ? 'host' : 'csi', namespace: listedNamespace(), filter: contains('Name', query('search')) };
  /** @type {import('../../parts/table.js').Column<Volume>[]} */
  const columns = [
    ['Volume', one => link(one.Name || one.ID,
      url(`/storage/volumes/${isHost ? 'dynamic' : 'csi'}/${encodeURIComponent(one.ID)}@${one.Namespace}`)), 'main', 'Name'],
    ['Status', volumeBadge, '', isHost ? 'State' : 'Schedulable'], ['Namespace', one => one.Namespace, 'roomy', 'Namespace'],
    ['Plugin', one => one.PluginID, 'wide', 'PluginID'],
    isHost && ['Client', clientOf, 'roomy'], isHost && ['Capacity', capacity, 'wide', '-CapacityBytes'],
  ];
  return list('/v1/volumes', parameters, columns, {
    empty: emptyState('No volumes',
      'Create one with "nomad volume create". Volumes of a client\'s configuration are on that client\'s page.'),
    sort: 'Name', first: [isHost ? 'State != "ready"' : 'Schedulable == false'],
  });
}

function pluginList() {
  /** @type {import('../../parts/table.js').Column<CsiPlugin>[]} */
  const columns = [
    ['Plugin', one => link(one.ID, url(`/storage/plugins/${encodeURIComponent(one.ID)}`)), 'main', 'ID'],
    ['Provider', one => one.Provider, 'wide', 'Provider'],
    ['Healthy controllers', one => `${one.ControllersHealthy}/${one.ControllersExpected}`, '', 'ControllersHealthy'],
    ['Healthy nodes', one => `${one.NodesHealthy}/${one.NodesExpected}`, '', 'NodesHealthy'],
  ];
  return guard('plugins', () => table(need('/v1/plugins', { type: 'csi' }) ?? [], columns,
    emptyState('No CSI plugins', 'Run a job whose task has a "csi_plugin" block.')));
}

/** @type {Page} */
export function storagePage(params) {
  const tab = params.tab || (can('host-volume-read') ? 'host' : 'volumes');
  return [
    pageHeader({ title: 'Storage' }),
    tabs([can('host-volume-read') && ['Host volumes', url('/storage'), tab === 'host'],
      can('csi-list-volume') && ['CSI volumes', url('/storage/volumes'), tab === 'volumes'],
      canOn('Plugin', 'list') && ['CSI plugins', url('/storage/plugins'), tab === 'plugins']]),
    tab !== 'plugins' && filters(searchFilter('Filter by name'), namespaceFilter(), expressionFilter('PluginID == "mkdir"')),
    card('', tab === 'plugins' ? pluginList() : volumeList(tab === 'host')),
  ];
}

/** @param {Volume} volume @param {boolean} isHost */
function askRemove(volume, isHost) {
  ask({
    title: `${isHost ? 'Delete' : 'Deregister'} ${volume.Name || volume.ID}?`, isDestructive: true,
    text: isHost ? 'The volume and its data are deleted. This cannot be undone.'
      : 'Jobs can no longer use it. Its data stays with the provider.',
    submit: isHost ? 'Delete volume' : 'Deregister volume', done: 'The volume was removed.',
    run: async () => {
      await remove(path`/v1/volume/${isHost ? 'host' : 'csi'}/${volume.ID}`, { namespace: volume.Namespace });
      navigate(url(isHost ? '/storage' : '/storage/volumes'));
    },
  });
}

/** @type {Page} */
export function volumePage(params) {
  const { id, namespace } = splitName(params.volume);
  const isHost = params.type !== 'csi';
  /** @type {Volume} */
  const volume = need(path`/v1/volume/${isHost ? 'host' : 'csi'}/${id}`, { namespace });
  return [
    pageHeader({
      title: volume.Name || id, parents: [['Storage', url('/storage')]], status: volumeBadge(volume),
      about: ['Volume ', h('code', id)],
      actions: can(isHost ? 'host-volume-delete' : 'csi-write-volume', volume.Namespace) &&
        button(isHost ? 'Delete' : 'Deregister', () => askRemove(volume, isHost), 'danger'),
    }),
    card('', facts([['Namespace', volume.Namespace], ['Plugin', volume.PluginID],
      ['Client', clientOf(volume)],
      ['Capacity', capacity(volume)], ['Path', volume.HostPath], ['External ID', volume.ExternalID],
      ['Access mode', volume.AccessMode]])),
    card('Allocations that use it', allocTable(volume.Allocations ?? [], 'all')),
  ];
}

/** @type {Page} */
export function pluginPage({ id }) {
  /** @type {CsiPlugin} */
  const plugin = need(path`/v1/plugin/csi/${id}`);
  return [
    pageHeader({ title: id, parents: [['Storage', url('/storage/plugins')]], about: `CSI plugin ${plugin.Provider}` }),
    card('', facts([['Healthy controllers', `${plugin.ControllersHealthy}/${plugin.ControllersExpected}`],
      ['Healthy nodes', `${plugin.NodesHealthy}/${plugin.NodesExpected}`]])),
    card('Allocations', allocTable(plugin.Allocations ?? [], 'all')),
  ];
}
