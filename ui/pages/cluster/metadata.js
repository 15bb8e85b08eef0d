// Renders a client's metadata, and edits it as `nomad node meta apply` does.
import { get, put } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { canOn } from '../../lib/session.js';
import { peek } from '../../lib/store.js';
import { button, card } from '../../parts/basics.js';
import { ask } from '../../parts/dialog.js';
import { field } from '../../parts/forms.js';
import { table } from '../../parts/table.js';

const ROUTE = '/v1/client/metadata';
const CONSEQUENCE = 'Jobs with constraints on it are evaluated again, which can start or stop allocations on this client.';

/**
 * @param {ClientNode} node @param {string} key @param {string | null} value null removes the key
 * @param {string | undefined} seen the value that the user has seen
 */
async function change(node, key, value, seen) {
  const current = new Map(Object.entries((await get(ROUTE, { node_id: node.ID })).Meta ?? {})).get(key);
  if (current !== seen && seen === undefined) throw new Error(`"${key}" already exists, with the value "${current}".`);
  if (current !== seen)
    throw new Error(`Someone else has ${current === undefined ? `removed "${key}"` : `set "${key}" to "${current}"`} meanwhile.`);
  await put(ROUTE, { node_id: node.ID }, { Meta: { [key]: value } });
}

/** @param {ClientNode} node @param {string} [key] @param {string} [value] */
function askSet(node, key, value) {
  ask({
    title: key ? `Edit ${key}` : `Add metadata to ${node.Name}`, text: CONSEQUENCE, submit: 'Save',
    done: 'The metadata was saved.',
    fields: [!key && field('Key', 'key', { required: true }), field('Value', 'value', { initial: value })],
    run: values => change(node, key ?? values.text('key').trim(), values.text('value'), value),
  });
}

/** @param {ClientNode} node @param {string} key @param {string} value */
function askRemove(node, key, value) {
  ask({
    title: `Remove ${key}?`, text: CONSEQUENCE, submit: 'Remove key', done: `${key} was removed.`, isDestructive: true,
    run: () => change(node, key, null, value),
  });
}

/** @param {ClientNode} node @param {(pair: [string, string]) => boolean} matches */
export function metadataCard(node, matches) {
  /** @type {{Meta: Dict<string>, Dynamic: Dict<string | null>} | undefined} */
  const own = node.Status === 'ready' ? peek(ROUTE, { node_id: node.ID }).data : undefined;
  const mayEdit = Boolean(own) && canOn('Node', 'write');
  const dynamic = new Set(Object.keys(own?.Dynamic ?? {}));
  const rows = Object.entries(own?.Meta ?? node.Meta ?? {}).filter(matches).map(([ID, value]) => ({ ID, value }));
  return card('Metadata', table(rows, [
    ['Key', row => h('code', row.ID)],
    ['Value', row => row.value, 'main'],
    Boolean(own) && ['Set by', row => dynamic.has(row.ID) ? 'API' : 'Agent', 'roomy'],
    mayEdit && ['', row => [button('Edit', () => askSet(node, row.ID, row.value), 'small'), ' ',
      button('Remove', () => askRemove(node, row.ID, row.value), 'small danger')], 'end'],
  ], h('p.muted.padded', 'None.')), mayEdit && button('Add metadata', () => askSet(node), 'small'));
}
