// Renders the editor of a variable: rows of keys and values, or JSON.
import { ApiError, put } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { parseJson } from '../../lib/json.js';
import { navigate, query, splitName, url, variableUrl } from '../../lib/location.js';
import { namespaces } from '../../lib/session.js';
import { redraw, remember } from '../../lib/store.js';
import { linkButton, pageHeader } from '../../parts/basics.js';
import { codeEditor, errorPlace } from '../../parts/code-editor.js';
import { draftForm } from '../../parts/conflict.js';
import { toast } from '../../parts/dialog.js';
import {
  choiceField, codeField, itemRows, memberFields, membersOf, setMembers, textField, validateMembers,
} from '../../parts/draft-fields.js';
import { needDraft } from '../../parts/drafts.js';
import { viewSwitch } from '../../parts/forms.js';
import { TEMPLATE_FOLDER, folderCrumbs, readers, variableTarget } from './variables.js';

/** @typedef {import('../../parts/drafts.js').Draft} Draft */

/** @param {{id: string, namespace: string} | undefined} name @returns {import('../../parts/drafts.js').Subject} */
function subjectOf(name) {
  const start = { path: query('path'), namespace: ['', '*'].includes(query('namespace')) ? 'default' : query('namespace') };
  return {
    id: name ? `variable ${name.id}@${name.namespace}` : `new variable ${start.path}@${start.namespace}`,
    noun: 'variable',
    title: ({ path }) => name?.id ?? `New variable ${path}`,
    href: name ? variableUrl(name.id, name.namespace, 'edit') : url('/variables/new', start),
    source: name && [variableTarget(name.id), { namespace: name.namespace }],
    fieldsOf: stored => memberFields('item', Object.entries(stored.Items ?? {})),
    start: name ? undefined : () => start,
    label: field => field.replace(/^item: /, ''),
    texts: name?.id.startsWith(TEMPLATE_FOLDER) ? ['item: template'] : undefined,
    isSecret: () => true,
    hidesValues: true,
    validate: draft => {
      draft.view.error = errorPlace(draft.text('item problem'));
      validateMembers(draft, 'item');
    },
  };
}

/** @param {string} text @returns {[string, string][]} */
function itemsInJson(text) {
  const items = parseJson(text);
  if (!(items instanceof Object) || Array.isArray(items))
    throw new Error('The JSON must be an object, such as {"key": "value"}.');
  const wrong = Object.keys(items).find(key => !key || typeof items[key] !== 'string');
  if (wrong === '') throw new Error('Each value needs a key.');
  if (wrong) throw new Error(`The value of "${wrong}" must be a string. Put it in double quotes.`);
  return Object.entries(items);
}

/** @param {Draft} draft */
function jsonField(draft) {
  const { revision, fields } = draft;
  if (draft.view.json?.revision !== revision)
    draft.view.json = { revision, text: JSON.stringify(Object.fromEntries(membersOf(fields, 'item')), null, 2) };
  const onchange = (/** @type {string} */ text) => {
    draft.view.json.text = text;
    draft.view.error = undefined;
    try {
      setMembers(draft, 'item', itemsInJson(text));
    } catch (error) {
      setMembers(draft, 'item', membersOf(draft.fields, 'item'), /** @type {Error} */ (error).message);
    }
  };
  return codeEditor('Items as JSON', draft.view.json.text, { onchange, error: draft.view.error });
}

/** @param {Draft} draft @param {string} path */
function itemFields(draft, path) {
  // JSON shows all values, so a draft comes back as rows, unless its JSON is unfinished.
  const view = remember(`view ${draft.key}`, () => ({ isJson: Boolean(draft.view.json && draft.text('item problem')) }));
  const choose = (/** @type {string} */ label) => {
    try {
      draft.subject.validate?.(draft);
      view.isJson = label === 'JSON';
      draft.view.rows = draft.view.json = undefined;
    } catch (error) {
      toast(/** @type {Error} */ (error).message, 'bad');
    }
    redraw();
  };
  if (!view.isJson) draft.view.json = undefined;
  const isTemplate = path.startsWith(TEMPLATE_FOLDER) && 'item: template' in draft.opened.fields;
  const rows = () => isTemplate
    ? [textField(draft, 'Description', 'item: description'), codeField(draft, 'Job file', 'item: template')]
    : itemRows(draft, 'item', { add: 'Add an item', hidesValues: true, beginsWithRow: true });
  return [
    h('div.toolbar', viewSwitch('Edit as', ['Items', 'JSON'], view.isJson ? 'JSON' : 'Items', choose)),
    view.isJson ? jsonField(draft) : rows(),
  ];
}

/** @param {Draft} draft @param {string} path @param {string} namespace */
async function save(draft, path, namespace) {
  const write = () => {
    const items = membersOf(draft.fields, 'item');
    if (items.length === 0) throw new Error('A variable needs at least one item.');
    return put(variableTarget(path), { namespace, cas: draft.opened.index }, { Items: Object.fromEntries(items) });
  };
  // The response to a conflict contains the variable's values, so it must not be shown.
  const explain = (/** @type {unknown} */ error) => Promise.reject(error instanceof ApiError && error.status === 409
    ? new Error(draft.opened.index > 0 ? 'This variable is locked. Only the holder of its lock can change it.'
      : 'A variable with this path exists. Choose another path.') : error);
  if (!await draft.save(write).catch(explain)) return;
  navigate(variableUrl(path, namespace));
  toast('The variable was saved.');
}

/** @type {Page} */
export function variableEditPage(params) {
  const name = params.variable ? splitName(params.variable) : undefined;
  const draft = needDraft(subjectOf(name));
  const path = () => name?.id ?? draft.text('path').trim().replace(/^\/+|\/+$/g, '');
  const namespace = () => name?.namespace ?? draft.text('namespace');
  const fields = () => [
    !name && h('div.columns',
      textField(draft, 'Path', 'path', { required: true, maxlength: 130 },
        readers(path(), namespace()) ||
        'Letters, digits and - _ ~ /. The tasks of a job can read nomad/jobs/JOB without a policy.'),
      choiceField(draft, 'Namespace', 'namespace', [...new Set([...namespaces(), namespace()])].map(one => [one, one]))),
    itemFields(draft, path()),
  ];
  return [
    pageHeader({
      title: name ? `Edit ${name.id}` : 'Create a variable', parents: folderCrumbs(name?.id ?? ''),
      about: name && `In namespace ${name.namespace}`,
    }),
    draftForm(draft, fields, {
      submit: 'Save', run: () => save(draft, path(), namespace()),
      more: !draft.isChanged && linkButton('Cancel', name ? variableUrl(name.id, name.namespace) : url('/variables')),
    }),
  ];
}
