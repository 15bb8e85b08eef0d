// A generic list and form for simple named objects: policies, roles, tokens, namespaces and node pools.
import { put, remove } from '../lib/api.js';
import { navigate, url } from '../lib/location.js';
import { need } from '../lib/store.js';
import { button, card, link, linkButton, pageHeader } from './basics.js';
import { ask, toast } from './dialog.js';
import { field, form } from './forms.js';
import { emptyState } from './states.js';
import { paged, table } from './table.js';

/**
 * @typedef {object} RecordKind
 * @property {string} noun "policy"
 * @property {string} title "Policies"
 * @property {string} page the path of the list
 * @property {string} list the API's path of the list
 * @property {string} item the API's path of a record, without its ID
 * @property {string} idField "Name" if the user chooses the ID
 * @property {import('./table.js').Column<any>[]} columns after the name
 * @property {(record: any) => Child} fields after the name; the record is undefined while a new one is created
 * @property {(values: import('./forms.js').Values, record: any) => object} body builds the request body from the fields
 * @property {string} consequence the warning shown before a record is deleted
 * @property {(record: any) => boolean} [isFixed] true if the record cannot be deleted
 * @property {(record: any) => void} [created]
 */

/** @param {Named | undefined} record */
export function descriptionField(record) {
  return field('Description', 'description', { initial: record?.Description ?? '', maxlength: 256 });
}

/** @param {RecordKind} kind */
export function createButton(kind) {
  return linkButton(`Create a ${kind.noun}`, url(`${kind.page}/new`), 'primary');
}

/** @param {RecordKind} kind */
export function recordList(kind) {
  return card('', paged(kind.list, {}, records => table(records, [
    ['Name', record => link(record.Name || '(no name)', url(`${kind.page}/${encodeURIComponent(record[kind.idField])}`))],
    ...kind.columns,
  ], emptyState(`No ${kind.title.toLowerCase()}`, 'There are none yet, or your token cannot list them.'))));
}

/** @param {RecordKind} kind @param {any} record @param {string} target */
function askDelete(kind, record, target) {
  ask({
    title: `Delete the ${kind.noun} ${record.Name}?`, text: kind.consequence, isDestructive: true,
    submit: `Delete ${kind.noun}`, done: `The ${kind.noun} was deleted.`,
    run: async () => {
      await remove(target);
      navigate(url(kind.page));
    },
  });
}

/** @param {RecordKind} kind @param {string} id "new" to create one @param {boolean} mayWrite */
export function recordPage(kind, id, mayWrite = true) {
  const target = (/** @type {string} */ name) => `${kind.item}/${encodeURIComponent(name)}`;
  const record = id === 'new' ? undefined : need(target(id), {}, { once: true });
  const isNamed = kind.idField === 'Name';
  /** @param {import('./forms.js').Values} values */
  const run = async values => {
    const Name = values.text('name').trim();
    // The API would silently overwrite an existing object.
    if (!record && isNamed && need(kind.list).some((/** @type {Named} */ other) => other.Name === Name))
      throw new Error(`A ${kind.noun} with this name exists. Choose another name.`);
    const saved = await put(record ? target(id) : isNamed ? target(Name) : kind.item, {},
      { ...record, Name, ...kind.body(values, record) });
    navigate(url(kind.page));
    toast(`The ${kind.noun} was saved.`);
    if (!record) kind.created?.(saved);
  };
  if (!record && isNamed) need(kind.list);
  const fields = [
    field('Name', 'name', { initial: record?.Name ?? '', required: kind.noun !== 'token', readonly: Boolean(record) && isNamed }),
    kind.fields(record),
  ];
  return [
    pageHeader({
      title: record ? record.Name || '(no name)' : `Create a ${kind.noun}`, parents: [[kind.title, url(kind.page)]],
      actions: record && mayWrite && !kind.isFixed?.(record) &&
        button('Delete', () => askDelete(kind, record, target(id)), 'danger'),
    }),
    card('', form('record', fields,
      { submit: mayWrite ? 'Save' : '', run, more: linkButton(mayWrite ? 'Cancel' : 'Back', url(kind.page)) })),
  ];
}
