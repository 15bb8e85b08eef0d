// Renders the node pool pages.
import { h } from '../../lib/dom.js';
import { url } from '../../lib/location.js';
import { canOn } from '../../lib/session.js';
import { link, pageHeader } from '../../parts/basics.js';
import { createButton, descriptionField, recordList, recordPage } from '../../parts/records.js';

const BUILT_IN = ['default', 'all'];

/** @type {import('../../parts/records.js').RecordKind} */
const NODE_POOLS = {
  noun: 'node pool', title: 'Node pools', page: '/node-pools', list: '/v1/node/pools', item: '/v1/node/pool', idField: 'Name',
  columns: [
    ['Description', pool => pool.Description, 'main'],
    ['', pool => h('div.links', link('Clients', url('/clients', { pool: pool.Name === 'all' ? '' : pool.Name })),
      link('Jobs', url('/jobs', { pool: pool.Name }))), 'end'],
  ],
  fields: descriptionField,
  body: values => ({ Description: values.text('description') }),
  consequence: 'Only a pool without clients and jobs can be deleted.',
};

/** @type {Page} */
export function nodePoolsPage({ name }) {
  const mayWrite = canOn('NodePool', 'write');
  if (name) return recordPage(NODE_POOLS, name, mayWrite && !BUILT_IN.includes(name));
  return [pageHeader({ title: 'Node pools', actions: mayWrite && createButton(NODE_POOLS) }), recordList(NODE_POOLS)];
}
