// Renders the variable list, the variable editor, and the detail page, which hides values by default.
import { ApiError, put, remove } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { contains } from '../../lib/format.js';
import { escapePath, navigate, query, splitName, url, variableUrl } from '../../lib/location.js';
import { canOnVariable, capabilities, namespaces } from '../../lib/session.js';
import { need, redraw, remember } from '../../lib/store.js';
import { ago, button, card, link, linkButton, pageHeader } from '../../parts/basics.js';
import { act, ask, toast } from '../../parts/dialog.js';
import { field, form, selectField } from '../../parts/forms.js';
import { emptyState } from '../../parts/states.js';
import { filters, listedNamespace, namespaceFilter, paged, searchFilter, table } from '../../parts/table.js';

/** @param {string} name */
function apiPath(name) {
  return `/v1/var/${escapePath(name)}`;
}

/** @param {string} prefix @param {string} namespace */
export function variableList(prefix, namespace) {
  const mayCreate = prefix && namespace !== '*' && canOnVariable('write', prefix, namespace);
  const empty = emptyState('No variables', prefix ? `No variable that your token can list starts with ${prefix}.`
    : 'No variable matches, or your token cannot list any.',
    mayCreate && linkButton('Create a variable', url('/variables/new', { path: prefix, namespace })));
  return card('', paged('/v1/vars', { prefix, namespace, filter: contains('Path', query('search')) },
    (/** @type {Variable[]} */ variables) => table(variables, [
      ['Path', one => link(one.Path, variableUrl(one.Path, one.Namespace)), 'main'],
      ['Namespace', one => one.Namespace], ['Changed', one => ago(one.ModifyTime), 'roomy'],
    ], empty)));
}

/** @type {Page} */
export function variablesPage({ prefix = '' }) {
  // The new variable's path is not known yet, so show the button if the token can write to any path.
  const mayCreate = capabilities()?.MayWriteVariables ?? true;
  return [
    pageHeader({
      title: 'Variables', about: prefix && `Paths that start with ${prefix}`,
      actions: mayCreate && linkButton('Create a variable', url('/variables/new', { path: prefix }), 'primary'),
    }),
    filters(searchFilter('Filter by path'), namespaceFilter()),
    variableList(prefix, listedNamespace()),
  ];
}

/** @param {Variable} variable */
function askDelete({ Path, Namespace, ModifyIndex }) {
  ask({
    title: `Delete ${Path}?`, text: 'Tasks whose templates read it can no longer start. This cannot be undone.',
    submit: 'Delete variable', done: 'The variable was deleted.', isDestructive: true,
    run: async () => {
      await remove(apiPath(Path), { namespace: Namespace, cas: ModifyIndex }).catch(explainConflict);
      navigate(url('/variables'));
    },
  });
}

/**
 * A conflict response contains the existing variable and its secrets, so it must not be shown as an error.
 * @param {unknown} error @returns {never}
 */
function explainConflict(error) {
  if (!(error instanceof ApiError) || error.status !== 409) throw error;
  throw new Error('This variable already exists, is locked, or was changed meanwhile. Reopen it to see its current values.');
}

/** @type {Page} */
export function variablePage(params) {
  const { id, namespace } = splitName(params.variable);
  /** @type {Variable} */
  const variable = need(apiPath(id), { namespace });
  const view = remember('variable', () => ({ isRevealed: false }));
  const toggle = () => {
    view.isRevealed = !view.isRevealed;
    redraw();
  };
  return [
    pageHeader({
      title: id, parents: [['Variables', url('/variables')]],
      about: [`In namespace ${namespace}, changed `, ago(variable.ModifyTime)],
      actions: [canOnVariable('write', id, namespace) && linkButton('Edit', variableUrl(id, namespace, 'edit')),
        canOnVariable('destroy', id, namespace) && button('Delete', () => askDelete(variable), 'danger')],
    }),
    card('Items', table(Object.entries(variable.Items ?? {}), [
      ['Key', ([key]) => h('code', key)],
      ['Value', ([, value]) => view.isRevealed ? h('code.lines', value)
        : h('span.muted', { role: 'img', 'aria-label': 'hidden' }, '••••••••'), 'main'],
      ['', ([, value]) => navigator.clipboard &&
        button('Copy', () => act(() => navigator.clipboard.writeText(value), 'Copied.'), 'small'), 'end'],
    ]), button(view.isRevealed ? 'Hide values' : 'Show values', toggle, 'small')),
  ];
}

/** @param {import('../../parts/forms.js').Values} values @param {{value: string}[]} rows as they were loaded */
function itemsOf(values, rows) {
  // A text area converts CR LF to LF, so use the original value if the user did not edit it.
  const texts = values.all('value').map((text, at) => text === rows[at].value.replace(/\r\n?/g, '\n') ? rows[at].value : text);
  const items = values.all('key').map((key, at) => [key, texts[at]]).filter(([key, text]) => key || text);
  if (items.some(([key]) => !key)) throw new Error('Each value needs a key.');
  if (new Set(items.map(([key]) => key)).size < items.length) throw new Error('Two items have the same key.');
  return Object.fromEntries(items);
}

/** @type {Page} */
export function variableEditPage(params) {
  const name = params.variable ? splitName(params.variable) : undefined;
  /** @type {Variable | undefined} */
  const stored = name && need(apiPath(name.id), { namespace: name.namespace }, { once: true });
  const state = remember('items',
    () => ({ rows: Object.entries(stored?.Items ?? { '': '' }).map(([key, value], id) => ({ id, key, value })) }));
  /** @param {typeof state.rows} rows */
  const setRows = rows => {
    state.rows = rows;
    redraw();
  };
  // A removed row leaves an empty slot, so that later rows keep their input elements and the text typed into them.
  const slots = Array.from({ length: Math.max(0, ...state.rows.map(row => row.id + 1)) },
    (unused, id) => state.rows.find(row => row.id === id));
  return [
    pageHeader({ title: stored ? `Edit ${stored.Path}` : 'Create a variable', parents: [['Variables', url('/variables')]] }),
    card('', form('variable', [
      !stored && h('div.columns',
        field('Path', 'path', { required: true, initial: query('path') },
          'The tasks of a job can read nomad/jobs/JOB without a policy.'),
        selectField('Namespace', 'namespace', namespaces().map(one => [one, one]), query('namespace') || 'default')),
      h('div.fields', slots.map(row => row && h('div.item', { key: row.id },
        field('Key', 'key', { initial: row.key }),
        field('Value', 'value', { rows: row.value.includes('\n') ? 5 : 1, initial: row.value }),
        button('Remove', () => setRows(state.rows.filter(other => other !== row)))))),
      h('div', button('Add an item', () => setRows([...state.rows, { id: slots.length, key: '', value: '' }]), 'small')),
    ], {
      submit: 'Save',
      more: linkButton('Cancel', stored ? variableUrl(stored.Path, stored.Namespace) : url('/variables')),
      run: async values => {
        const Path = stored?.Path ?? values.text('path').trim().replace(/^\/+|\/+$/g, '');
        const namespace = stored?.Namespace ?? values.text('namespace');
        await put(apiPath(Path), { namespace, cas: stored?.ModifyIndex ?? 0 },
          { Items: itemsOf(values, state.rows) }).catch(explainConflict);
        navigate(variableUrl(Path, namespace));
        toast('The variable was saved.');
      },
    })),
  ];
}
