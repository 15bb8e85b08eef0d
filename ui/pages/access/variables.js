// Renders the folders and lists of variables, and a variable's page, which hides its values until they are asked for.
import { ApiError, remove } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { allOf, contains } from '../../lib/format.js';
import { escapePath, jobUrl, navigate, query, splitName, url, variableUrl } from '../../lib/location.js';
import { canOnVariable, capabilities, isManager } from '../../lib/session.js';
import { need, peek, redraw, remember } from '../../lib/store.js';
import { ago, badge, button, card, link, linkButton, pageHeader } from '../../parts/basics.js';
import { codeEditor } from '../../parts/code-editor.js';
import { act, ask } from '../../parts/dialog.js';
import { filters, listedNamespace, namespaceFilter, searchFilter } from '../../parts/filters.js';
import { viewSwitch } from '../../parts/forms.js';
import { icon } from '../../parts/icons.js';
import { emptyState, guard } from '../../parts/states.js';
import { list, table } from '../../parts/table.js';

export const TEMPLATE_FOLDER = 'nomad/job-templates/';
const FOLDER_PAGE_SIZE = 500;
const MOST_FOLDER_PAGES = 10;

/** @param {string} name */
export function variableTarget(name) {
  return `/v1/var/${escapePath(name)}`;
}

/**
 * A regular expression for this very text. Filters cannot escape quotes, so punctuation is written as hex escapes.
 * @param {string} text
 */
function literal(text) {
  return text.replace(/[ -.:-@[-`{-~]/g, letter => `\\x${letter.charCodeAt(0).toString(16)}`);
}

/** @param {string} folder */
function folderUrl(folder) {
  return url(`/variables/path/${escapePath(folder)}`, { namespace: query('namespace') });
}

/**
 * Links to the folders above a path.
 * @param {string} path @returns {[string, string][]}
 */
export function folderCrumbs(path) {
  const names = path.split('/').slice(0, -1);
  return [['Variables', url('/variables')],
    ...names.map((name, at) => /** @type {[string, string]} */ ([name || '/', folderUrl(names.slice(0, at + 1).join('/'))]))];
}

/**
 * Says which tasks can read a path without a policy.
 * @param {string} path @param {string} namespace @returns {Child}
 */
export function readers(path, namespace) {
  const [isOwn, JobID, Group, Task] = /^nomad\/jobs(?:\/([^/]+))?(?:\/([^/]+))?(?:\/([^/]+))?$/.exec(path) ?? [];
  return isOwn && [workloads({ Namespace: namespace, JobID, Group, Task }), ' can read it.'];
}

/** @param {JobAcl} scope @returns {Child} */
function workloads({ Namespace, JobID, Group, Task }) {
  return !JobID ? `All tasks in namespace ${Namespace}` : [Task ? `Task ${Task}` : 'The tasks', Group && ` of group ${Group}`,
    ' of job ', h('a.in-text', { href: jobUrl(JobID, Namespace) }, JobID)];
}

/** @param {string} variable @param {string} namespace */
function policiesCard(variable, namespace) {
  if (!capabilities()) return false;
  if (!isManager()) return h('p.muted', 'Policies may let other jobs and tokens read it. A management token can see which.');
  /** @type {{Name: string, JobACL: JobAcl | null, ReadsVariable?: boolean}[]} */
  const all = peek('/v1/acl/policies', { variable, namespace }).data ?? [];
  const policies = all.filter(one => one.ReadsVariable);
  return policies.length > 0 && card('Policies that allow reading it', table(policies, [
    ['Policy', ({ Name }) => link(Name, url(`/administration/policies/${encodeURIComponent(Name)}`))],
    ['Applies to', ({ Name, JobACL }) => [Name === 'anonymous' && h('div', 'Everyone without a token'),
      JobACL?.Namespace && h('div', workloads(JobACL)), h('div', 'Tokens with this policy')], 'main'],
  ]));
}

/** @param {Query} parameters @param {Child} empty */
function variableList(parameters, empty) {
  /** @type {import('../../parts/table.js').Column<Variable>[]} */
  const columns = [
    ['Path', one => link(one.Path, variableUrl(one.Path, one.Namespace)), 'main', 'Path'],
    ['Namespace', one => one.Namespace, '', 'Namespace'], ['Changed', one => ago(one.ModifyTime), 'roomy', '-ModifyIndex'],
  ];
  return list('/v1/vars', parameters, columns, { sort: 'Path', empty });
}

/**
 * The variables that the tasks of a job can read without a policy. A child job reads those of its parent.
 * @param {Job} job
 */
export function jobVariables({ ID, ParentID, Namespace: namespace }) {
  const path = `nomad/jobs/${ParentID || ID}`;
  const filter = `Path matches \`^(nomad/jobs|${literal(path)}(/.*)?)$\``;
  return card('Variables of this job', variableList({ prefix: 'nomad/jobs', namespace, filter },
    emptyState('No variables', `Its tasks can read ${path}, ${path}/GROUP and ${path}/GROUP/TASK without a policy.`)),
  canOnVariable('write', path, namespace) &&
    linkButton('Create a variable', url('/variables/new', { path, namespace }), 'small'));
}

/**
 * The API has no folders, so they are taken from the paths. Each request skips the rest of the folder that the one
 * before ended in, so that a large folder costs one page.
 * @param {string} prefix @param {string} namespace
 */
function subfolders(prefix, namespace) {
  /** @type {Set<string>} */
  const names = new Set();
  let [next, last] = ['', ''];
  for (let page = 0; page < MOST_FOLDER_PAGES && (page === 0 || next); page++) {
    const filter = allOf(`Path matches \`^${literal(prefix)}[^/]+/\``,
      last && `Path not matches \`^${literal(prefix + last)}/\``);
    const parameters = { prefix, namespace, filter, per_page: FOLDER_PAGE_SIZE, next_token: next };
    for (const { Path } of need('/v1/vars', parameters) ?? []) names.add(last = Path.slice(prefix.length).split('/')[0]);
    next = peek('/v1/vars', parameters).nextToken;
  }
  return { names: [...names].sort(), hasMore: Boolean(next) };
}

/** @param {string} folder */
function folderContents(folder) {
  const [prefix, namespace, search] = [folder && `${folder}/`, listedNamespace(), query('search')];
  const { names, hasMore } = search ? { names: [], hasMore: false } : subfolders(prefix, namespace);
  const inFolder = `Path matches \`^(${literal(folder)}|${literal(prefix)}${search ? '.*' : '[^/]*'})$\``;
  const variables = variableList({ prefix: folder, namespace, filter: allOf(inFolder, contains('Path', search)) },
    names.length > 0 ? h('p.muted.padded', 'All variables here are in folders.')
      : emptyState('No variables', 'No variable matches, or your token cannot list any.'));
  return [
    names.length > 0 && card('Folders', [
      h('ul.folders', names.map(name =>
        h('li', { key: name }, h('a.file', { href: folderUrl(prefix + name) }, icon('folder'), `${name}/`)))),
      hasMore && h('p.muted.padded', 'There are more folders. Use the filter to find their variables.'),
    ]),
    card('', variables),
  ];
}

/** @type {Page} */
export function variablesPage({ prefix = '' }) {
  const folder = prefix.replace(/\/+$/, '');
  // The new variable's path is not known yet, so show the button if the token can write to any path.
  const mayCreate = capabilities()?.MayWriteVariables ?? true;
  const create = url('/variables/new', { path: folder && `${folder}/`, namespace: listedNamespace().replace('*', '') });
  return [
    pageHeader({
      title: folder ? `Variables in ${folder}/` : 'Variables', parents: folder ? folderCrumbs(folder) : [],
      actions: mayCreate && linkButton('Create a variable', create, 'primary'),
    }),
    filters(searchFilter('Filter by path'), namespaceFilter()),
    guard('folder', () => folderContents(folder)),
  ];
}

/**
 * Deletes only the version that the user has seen.
 * @param {Variable} variable @param {string} next the page to go to
 */
export function askDeleteVariable({ Path, Namespace, ModifyIndex }, next) {
  // The response to a conflict contains the variable's values, so it must not be shown.
  const explain = (/** @type {unknown} */ error) => Promise.reject(error instanceof ApiError && error.status === 409
    ? new Error('Nothing was deleted, because the variable is locked or was changed meanwhile. Cancel to see it.') : error);
  const consequence = Path.startsWith(TEMPLATE_FOLDER) ? 'Jobs that were made from this template are not affected.'
    : 'Tasks whose templates read it can no longer start.';
  ask({
    title: `Delete ${Path} in namespace ${Namespace}?`, text: `${consequence} This cannot be undone.`,
    submit: 'Delete variable', done: 'The variable was deleted.', isDestructive: true,
    run: async () => {
      await remove(variableTarget(Path), { namespace: Namespace, cas: ModifyIndex }).catch(explain);
      navigate(next);
    },
  });
}

/** @param {string} text */
function copyButton(text) {
  return navigator.clipboard && button('Copy', () => act(() => navigator.clipboard.writeText(text), 'Copied.'), 'small');
}

/** @param {Dict<string>} items */
function itemsCard(items) {
  const view = remember('variable', () => ({ format: 'Items', shown: /** @type {string[]} */ ([]) }));
  const change = (/** @type {Partial<typeof view>} */ changes) => {
    Object.assign(view, changes);
    redraw();
  };
  const formats = viewSwitch('Show as', ['Items', 'JSON'], view.format, format => change({ format }));
  const json = JSON.stringify(items, null, 2);
  if (view.format === 'JSON')
    return card('Items', guard('json', () => codeEditor('Items as JSON', json)), [copyButton(json), formats]);
  const isShown = (/** @type {string} */ key) => view.shown.includes(key);
  const toggle = (/** @type {string} */ key) => button(isShown(key) ? 'Hide' : 'Show',
    () => change({ shown: isShown(key) ? view.shown.filter(one => one !== key) : [...view.shown, key] }), 'small');
  const showsAny = view.shown.length > 0;
  const toggleAll = () => change({ shown: showsAny ? [] : Object.keys(items) });
  return card('Items', table(Object.entries(items), [
    ['Key', ([key]) => h('code', key)],
    ['Value', ([key, value]) => isShown(key) ? h('code.lines', value)
      : h('span.muted', { role: 'img', 'aria-label': 'hidden' }, '••••••••'), 'main'],
    ['', ([key, value]) => [toggle(key), ' ', copyButton(value)], 'end'],
  ], h('p.muted.padded', 'This variable has no items.')),
  [button(showsAny ? 'Hide values' : 'Show values', toggleAll, 'small'), formats]);
}

/** @type {Page} */
export function variablePage(params) {
  const { id, namespace } = splitName(params.variable);
  /** @type {Variable & {Lock?: unknown}} */
  const variable = need(variableTarget(id), { namespace });
  const parents = folderCrumbs(id);
  return [
    pageHeader({
      title: id, parents, status: Boolean(variable.Lock) && badge('locked', 'warn'),
      about: [`In namespace ${namespace}, changed `, ago(variable.ModifyTime), '. ', readers(id, namespace)],
      actions: [
        canOnVariable('write', id, namespace) && linkButton('Edit', variableUrl(id, namespace, 'edit')),
        canOnVariable('destroy', id, namespace) &&
          button('Delete', () => askDeleteVariable(variable, parents[parents.length - 1][1]), 'danger'),
      ],
    }),
    itemsCard(variable.Items ?? {}),
    policiesCard(id, namespace),
  ];
}
