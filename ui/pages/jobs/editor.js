// Renders a job's definition, and the editor for new and existing jobs. It shows the plan before the job can be run.
import { path, saveFile } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { jobUrl, query, setQuery, splitName, url } from '../../lib/location.js';
import { can, capabilities, namespaces } from '../../lib/session.js';
import { PENDING, peek, redraw, remember } from '../../lib/store.js';
import { button, card, code, linkButton, notice, pageHeader } from '../../parts/basics.js';
import { codeEditor } from '../../parts/code-editor.js';
import { draftForm } from '../../parts/conflict.js';
import { act } from '../../parts/dialog.js';
import { choiceField, codeField, itemRows, membersOf, validateMembers } from '../../parts/draft-fields.js';
import { hasDraft, needDraft } from '../../parts/drafts.js';
import { listedNamespace } from '../../parts/filters.js';
import { viewSwitch } from '../../parts/forms.js';
import { forbidden, guard } from '../../parts/states.js';
import { keyValueTable } from '../../parts/table.js';
import { decodeText, neededFiles, uploadButton } from './editor-files.js';
import { makePlan, planCard } from './editor-plan.js';
import {
  JOB_SUBJECT, definitionOf, formatOf, hasEditsInOtherFormat, isJsonEdited, isSourceEdited, jobFields, parseDraft, versionFields,
} from './source.js';
import { askSaveTemplate, templateText } from './templates.js';

/** @typedef {import('../../parts/drafts.js').Draft} Draft */

const FORMATS = ['Job file', 'JSON'];
const SUBJECT = { ...JOB_SUBJECT, validate: (/** @type {Draft} */ draft) => validateMembers(draft, 'flag') };

/** @param {Draft} draft @param {string} namespace */
async function convertToJson(draft, namespace) {
  draft.view.format = 'source';
  draft.view.converted = definitionOf((await parseDraft(draft, namespace)).job);
  draft.view.convertedFrom = draft.fields;
  draft.set('definition', draft.view.converted);
  draft.view.format = 'definition';
}

/**
 * Each format keeps what was typed in it. JSON that was not touched is made anew from a changed job file.
 * @param {Draft} draft @param {string} namespace @param {string} label
 */
async function switchFormat(draft, namespace, label) {
  const isTouched = isJsonEdited(draft);
  if (label === 'Job file') {
    draft.view.format = 'source';
    if (isTouched) return;
    draft.view.converted = undefined;
    draft.set('definition', draft.initial.definition);
  } else if (!isTouched && (isSourceEdited(draft) || !draft.initial.definition)) {
    await convertToJson(draft, namespace).catch(error => {
      if (!draft.initial.definition) throw error;
      draft.view.format = 'definition';
      throw new Error(`Your job file cannot be converted, so the JSON is without its changes. ${error.message}`);
    });
  } else {
    draft.view.format = 'definition';
  }
}

/** @param {Draft} draft */
function variableFields(draft) {
  const isUsed = /^\s*"?variables?\b/m.test(draft.text('source')) || draft.text('variables') !== '' ||
    membersOf(draft.fields, 'flag').length > 0;
  return isUsed && h('fieldset.fields', h('legend', 'Values of HCL variables. A single value overrides the variable file.'),
    itemRows(draft, 'flag', { add: 'Add a value', keyLabel: 'Name' }),
    codeField(draft, 'Variable file', 'variables', { isShort: true }));
}

/** @param {Draft} draft @param {() => string} namespace */
function editorFields(draft, namespace) {
  const format = formatOf(draft);
  const change = (/** @type {() => Promise<unknown>} */ run) => act(() => run().finally(redraw));
  const hasBoth = Boolean(draft.initial.source || draft.text('source'));
  const toolbar = h('div.toolbar',
    hasBoth ? viewSwitch('Edit as', FORMATS, FORMATS[format === 'source' ? 0 : 1],
      label => change(() => switchFormat(draft, namespace(), label)))
      : h('span.muted', 'No job file is stored for this version.'),
    h('div.actions',
      uploadButton('Upload a file', 'Upload a file', bytes => draft.set(format, decodeText(bytes))),
      (capabilities()?.MayWriteVariables ?? true) &&
        button('Save as a template', () => askSaveTemplate(draft.text(format), namespace()), 'small')));
  if (format === 'source')
    return [toolbar, isJsonEdited(draft) && notice('warn', 'Your changes to the JSON are kept there, but are not in this file.'),
      neededFiles(draft), codeField(draft, 'Job file (HCL or JSON)', 'source'), variableFields(draft)];
  return [
    toolbar,
    hasEditsInOtherFormat(draft) && notice('warn', 'You have changed the job file too. Only this JSON is planned.'),
    codeField(draft, 'JSON definition', 'definition'),
  ];
}

/** @param {Draft} draft @param {string} [ownNamespace] of the job that is edited */
function editor(draft, ownNamespace) {
  const state = remember(`plan ${draft.key}`, () => /** @type {import('./editor-plan.js').PlanState} */ ({}));
  const allowed = ownNamespace ? [] : namespaces().filter(name => can('register-job', name));
  const namespace = () => ownNamespace ??
    (allowed.length === 0 || allowed.includes(draft.text('namespace')) ? draft.text('namespace') : allowed[0]);
  const fields = () => [
    editorFields(draft, namespace),
    allowed.length > 1 && h('div.columns',
      choiceField(draft, 'Namespace, unless the job names one', 'namespace', allowed.map(name => [name, name]))),
  ];
  const plan = async () => {
    state.planned = await makePlan(draft, namespace());
    draft.view.plans = (draft.view.plans ?? 0) + 1;
    scrollTo(0, 0);
  };
  // While the plan is shown, the editor is hidden instead of removed, so that it keeps its undo history.
  return [
    h('div', { hidden: Boolean(state.planned) }, draftForm(draft, fields, { submit: 'Plan', run: plan })),
    state.planned && planCard(draft, state, state.planned),
  ];
}

/** @param {string} id @param {string} namespace */
function draftId(id, namespace) {
  return `job ${id}@${namespace} ${query('version')}`;
}

/** @param {string} id @param {string} namespace */
function jobEditor(id, namespace) {
  const version = query('version');
  const draft = needDraft({
    ...SUBJECT, id: draftId(id, namespace), title: () => version ? `${id} from version ${version}` : id,
    href: jobUrl(id, namespace, 'definition', { edit: true, version }), source: [path`/v1/job/${id}`, { namespace }],
    start: version ? () => versionFields(id, namespace, version) : undefined,
  });
  return [
    version && notice('busy', `You are editing version ${version}. Running it makes a new version.`), editor(draft, namespace),
  ];
}

/**
 * A job's page is gone once the job is purged, but its draft is not.
 * @param {string} name
 */
export function draftOfPurgedJob(name) {
  const { id, namespace } = splitName(name);
  if (!query('edit') || !hasDraft(draftId(id, namespace)) || peek(path`/v1/job/${id}`, { namespace }).error?.status !== 404)
    return undefined;
  return [pageHeader({ title: id, parents: [['Jobs', url('/jobs')]] }), jobEditor(id, namespace)];
}

/** @param {Job} job */
export function definitionTab(job) {
  if (query('edit') && can('register-job', job.Namespace)) return jobEditor(job.ID, job.Namespace);
  const read = peek(path`/v1/job/${job.ID}/submission`, { namespace: job.Namespace, version: job.Version }, { once: true });
  if (!read.data && !read.error) throw PENDING;
  const fields = jobFields(job, read.data);
  const isJson = !fields.source || query('view') === 'full-definition';
  const text = isJson ? JSON.stringify(job, null, 2) : fields.source;
  const flags = isJson ? [] : membersOf(fields, 'flag');
  return [
    card(!isJson ? 'As it was submitted' : fields.source ? 'As the servers store it' : 'As JSON, because no job file is stored',
      codeEditor('Definition', text, { key: String(isJson) }), [
        button('Download', () => saveFile(`${job.ID}.nomad.${/^\s*\{/.test(text) ? 'json' : 'hcl'}`, [text]), 'small'),
        fields.source && viewSwitch('Show as', FORMATS, FORMATS[Number(isJson)],
          label => setQuery({ view: label === 'JSON' ? 'full-definition' : undefined })),
      ]),
    flags.length > 0 && card('Values from -var and the environment', keyValueTable(Object.fromEntries(flags))),
    !isJson && fields.variables && card('Variable files', code(fields.variables)),
  ];
}

/**
 * The copy gets another name, so that it does not replace the original.
 * @param {string} name JOB@NAMESPACE @param {string} version
 */
async function copyOfJob(name, version) {
  const { id, namespace } = splitName(name);
  const fields = await versionFields(id, namespace, version);
  const job = JSON.parse(fields.definition);
  const definition = JSON.stringify({ ...job, ID: `${id}-copy`, Name: `${job.Name}-copy`, Namespace: undefined }, null, 2);
  return { ...fields, namespace, definition, source: fields.source.replace(/^(\s*job\s+"[^"\n]*)"/m, '$1-copy"') };
}

function newJobEditor() {
  const from = query('from');
  const origin = { from, version: query('version'), template: query('template') };
  const namespace = listedNamespace() === '*' ? 'default' : listedNamespace();
  return editor(needDraft({
    ...SUBJECT, id: `new job ${JSON.stringify(origin)}`, href: url('/jobs/run', origin),
    title: ({ source }) => `New job ${/^\s*job\s+"([^"\n]{0,60})/m.exec(source)?.[1] ?? ''}`.trim(),
    start: async () => from ? copyOfJob(from, origin.version)
      : { source: await templateText(origin.template), variables: '', namespace },
  }));
}

export function runPage() {
  return [
    pageHeader({
      title: 'Run a job', parents: [['Jobs', url('/jobs')]], about: 'You see the plan before anything is changed.',
      actions: can('register-job') && linkButton('Choose a template', url('/jobs/run/templates')),
    }),
    can('register-job') ? guard('editor', newJobEditor) : forbidden('submit-job'),
  ];
}
