// A generic list and form for simple named objects: policies, roles, tokens, namespaces and node pools.
import { get, put, remove } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { navigate, url } from '../lib/location.js';
import { button, card, link, linkButton, notice, pageHeader } from './basics.js';
import { errorPlace } from './code-editor.js';
import { draftForm } from './conflict.js';
import { ask, toast } from './dialog.js';
import { memberFields, membersOf, textField } from './draft-fields.js';
import { needDraft } from './drafts.js';
import { emptyState } from './states.js';
import { list } from './table.js';

/** @typedef {import('./drafts.js').Draft} Draft */
/**
 * @typedef {object} RecordKind
 * @property {string} noun "policy"
 * @property {string} title "Policies"
 * @property {string} page the path of the list
 * @property {string} list the API's path of the list
 * @property {string} item the API's path of a record, without its ID
 * @property {string} idField "Name" if the user chooses the ID
 * @property {import('./table.js').Column<any>[]} columns after the name
 * @property {(draft: Draft) => Child} fields after the name
 * @property {(record: any) => Dict<string | string[]>} [values] what the fields show, if that is more than
 *   the description. The record is empty while a new one is created.
 * @property {(values: import('./forms.js').Values, record: any) => object} body builds the request body from the fields
 * @property {string} [code] the field that has a code editor
 * @property {string} consequence the warning shown before a record is deleted
 * @property {(record: any) => string} [danger] a warning about changing or deleting this very record
 * @property {(record: any) => boolean} [isFixed] true if the record cannot be deleted
 * @property {(record: any) => void} [created]
 */

/** @param {Draft} draft */
export function descriptionField(draft) {
  return textField(draft, 'Description', 'description', { maxlength: 256 });
}

/** @param {RecordKind} kind */
export function createButton(kind) {
  return linkButton(`Create a ${kind.noun}`, url(`${kind.page}/new`), 'primary');
}

/** @param {RecordKind} kind @param {string} id */
function recordUrl(kind, id) {
  return url(`${kind.page}/${encodeURIComponent(id)}`);
}

/** @param {RecordKind} kind @param {string} id */
function recordTarget(kind, id) {
  return `${kind.item}/${encodeURIComponent(id)}`;
}

/** @param {RecordKind} kind */
export function recordList(kind) {
  const empty = emptyState(`No ${kind.title.toLowerCase()}`, 'There are none yet, or your token cannot list them.');
  return card('', list(kind.list, {}, [
    ['Name', record => link(record.Name || '(no name)', recordUrl(kind, record[kind.idField])), '', 'Name'], ...kind.columns,
  ], { sort: 'Name', empty }));
}

/** @param {RecordKind} kind @param {any} record @returns {Dict<string>} */
function recordFields(kind, record) {
  const values = { name: record.Name ?? '', description: record.Description ?? '', ...kind.values?.(record) };
  return Object.assign({}, ...Object.entries(values).map(([name, value]) =>
    Array.isArray(value) ? memberFields(name, value.map(one => [one, ''])) : { [name]: value }));
}

/** @param {RecordKind} kind @param {string} id @returns {import('./drafts.js').Subject} */
function subjectOf(kind, id) {
  const isNew = id === 'new';
  return {
    id: `${kind.noun} ${id}`, noun: kind.noun, href: recordUrl(kind, id),
    title: ({ name }) => isNew ? `New ${kind.noun}` : `${kind.noun} ${name}`,
    source: isNew ? undefined : [recordTarget(kind, id), {}],
    fieldsOf: record => recordFields(kind, record),
    start: isNew ? () => recordFields(kind, {}) : undefined,
    label: name => name[0].toUpperCase() + name.slice(1),
    texts: kind.code ? [kind.code] : undefined,
  };
}

/**
 * These APIs have no check-and-set, so the draft's check comes right before the write.
 * @param {RecordKind} kind @param {Draft} draft
 */
async function write(kind, draft) {
  const Name = draft.text('name').trim();
  const record = draft.opened.stored;
  const isNamed = kind.idField === 'Name';
  if (kind.code && !draft.text(kind.code).trim()) throw new Error(`The ${kind.code} must not be empty.`);
  // The API would silently overwrite an existing object.
  if (!record && isNamed && await get(recordTarget(kind, Name)).catch(error => error.status !== 404 && Promise.reject(error)))
    throw new Error(`A ${kind.noun} with this name exists. Choose another name.`);
  const body = kind.body({
    text: name => draft.text(name), has: name => name in draft.fields,
    all: name => membersOf(draft.fields, name).map(([key]) => key),
  }, record);
  const target = record ? recordTarget(kind, record[kind.idField]) : isNamed ? recordTarget(kind, Name) : kind.item;
  // With its secret, this write would bring back a token that was deleted a moment ago.
  return put(target, {}, { ...record, SecretID: undefined, Name, ...body }).catch(error => {
    const place = errorPlace(error.message);
    draft.view.error = place && { ...place, field: kind.code };
    throw error;
  });
}

/** @param {RecordKind} kind @param {Draft} draft */
async function save(kind, draft) {
  /** @type {any} */
  let saved;
  if (!await draft.save(async () => { saved = await write(kind, draft); })) return;
  navigate(url(kind.page));
  toast(`The ${kind.noun} was saved.`);
  if (!draft.opened.stored) kind.created?.(saved);
}

/** @param {RecordKind} kind @param {Draft} draft @param {string | undefined} danger */
function askDelete(kind, draft, danger) {
  const record = draft.opened.stored;
  ask({
    title: `Delete the ${kind.noun} ${record.Name}?`, text: kind.consequence, isDestructive: true,
    fields: danger && notice('bad', danger), submit: `Delete ${kind.noun}`, done: `The ${kind.noun} was deleted.`,
    run: async () => {
      if (!await draft.save(() => remove(recordTarget(kind, record[kind.idField]))))
        throw new Error(`Nothing was deleted, because the ${kind.noun} was changed after you opened it. Cancel to see how.`);
      navigate(url(kind.page));
    },
  });
}

/** @param {RecordKind} kind @param {string} id "new" to create one @param {boolean} mayWrite */
export function recordPage(kind, id, mayWrite = true) {
  const draft = needDraft(subjectOf(kind, id));
  const record = draft.opened.stored;
  const danger = record && kind.danger?.(record);
  const fields = () => h('fieldset.fields', { disabled: !mayWrite },
    textField(draft, 'Name', 'name', { required: kind.noun !== 'token', readonly: Boolean(record) && kind.idField === 'Name' }),
    kind.fields(draft));
  return [
    pageHeader({
      title: id === 'new' ? `Create a ${kind.noun}` : draft.initial.name || draft.text('name') || '(no name)',
      parents: [[kind.title, url(kind.page)]],
      actions: record && mayWrite && !kind.isFixed?.(record) && button('Delete', () => askDelete(kind, draft, danger), 'danger'),
    }),
    danger && notice('warn', danger),
    draftForm(draft, fields, {
      submit: mayWrite ? 'Save' : '', run: () => save(kind, draft),
      more: !draft.isChanged && linkButton(mayWrite ? 'Cancel' : 'Back', url(kind.page)),
    }),
  ];
}
