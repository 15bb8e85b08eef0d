// Job templates: the built-in ones, and those that are saved as variables, where Nomad's UI keeps them too.
import { ApiError, get, put } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { splitName, url, variableUrl } from '../../lib/location.js';
import { canOnVariable, namespaces } from '../../lib/session.js';
import { peek } from '../../lib/store.js';
import { button, card, link, linkButton, pageHeader } from '../../parts/basics.js';
import { ask } from '../../parts/dialog.js';
import { field, selectField } from '../../parts/forms.js';
import { guard } from '../../parts/states.js';
import { list, table } from '../../parts/table.js';
import { TEMPLATE_FOLDER, askDeleteVariable, variableTarget } from '../access/variables.js';
import { STARTERS } from './starters.js';

const STARTER_FOLDER = `${TEMPLATE_FOLDER}default/`;
/** Each row reads its variable for the description. */
const PAGE_SIZE = 20;

/** @param {string} template a starter's path, a variable's PATH@NAMESPACE, or "" for the first starter */
export async function templateText(template) {
  const starter = STARTERS.find(one => !template || STARTER_FOLDER + one.id === template);
  if (starter) return starter.text;
  const { id, namespace } = splitName(template);
  const text = id.startsWith(TEMPLATE_FOLDER) && (await get(variableTarget(id), { namespace })).Items?.template;
  if (!text) throw new ApiError(404, `${id} is not a job template`);
  return /** @type {string} */ (text);
}

/** @param {string} template the job file @param {string} namespace */
export function askSaveTemplate(template, namespace) {
  const all = [...new Set([...namespaces(), namespace])];
  ask({
    title: 'Save as a template', submit: 'Save template', done: 'The template was saved.',
    text: `The text is saved as a variable in ${TEMPLATE_FOLDER}, without the values of its HCL variables.`,
    fields: [
      field('Name', 'name', { required: true, pattern: '[\\w~\\-]+', maxlength: 100 }, 'Letters, digits and - _ ~'),
      field('Description', 'description'),
      selectField('Namespace', 'namespace', all.map(one => [one, one]), namespace),
    ],
    run: values => put(variableTarget(TEMPLATE_FOLDER + values.text('name')), { namespace: values.text('namespace'), cas: 0 },
      { Items: { description: values.text('description'), template } }).catch(error => Promise.reject(error.status === 409
      ? new Error('A template with this name exists. Choose another name, or edit it in the list of templates.') : error)),
  });
}

/** @param {Variable} variable */
function savedButtons(variable) {
  const { Path, Namespace } = variable;
  return guard(`template ${Path}@${Namespace}`, () => [
    canOnVariable('write', Path, Namespace) && linkButton('Edit', variableUrl(Path, Namespace, 'edit'), 'small'), ' ',
    canOnVariable('destroy', Path, Namespace) &&
      button('Delete', () => askDeleteVariable(variable, url('/jobs/run/templates')), 'small danger'),
  ]);
}

export function templatesPage() {
  const use = (/** @type {string} */ label, /** @type {string} */ template) => link(label, url('/jobs/run', { template }));
  /** @type {import('../../parts/table.js').Column<Variable>[]} */
  const columns = [
    ['Name', one => use(one.Path.slice(TEMPLATE_FOLDER.length), `${one.Path}@${one.Namespace}`), '', 'Path'],
    ['Description', one => peek(variableTarget(one.Path), { namespace: one.Namespace }, { once: true }).data?.Items?.description,
      'main'],
    ['Namespace', one => one.Namespace, 'roomy', 'Namespace'], ['', savedButtons, 'end'],
  ];
  return [
    pageHeader({ title: 'Job templates', parents: [['Jobs', url('/jobs')], ['Run a job', url('/jobs/run')]] }),
    card('Saved', list('/v1/vars', { prefix: TEMPLATE_FOLDER, namespace: '*' }, columns, {
      sort: 'Path', size: PAGE_SIZE, empty: h('p.muted.padded', 'None yet. "Save as a template" in the editor adds one.'),
    })),
    card('Built in', table(STARTERS,
      [['Name', one => use(one.name, STARTER_FOLDER + one.id)], ['Description', one => one.description, 'main']],
      undefined, { key: one => one.id })),
  ];
}
