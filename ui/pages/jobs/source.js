// Turns a job into the fields of a draft, and a draft into a job.
//
// The fields are "source" (the job file), "variables" (a variable file), "flag: NAME" (values as for -var) and
// "definition" (the job in the API's JSON, which is there even if no source is stored).
import { ApiError, get, path, put } from '../../lib/api.js';
import { parseJson } from '../../lib/json.js';
import { areEqual, changedNames } from '../../lib/merge.js';
import { errorPlace } from '../../parts/code-editor.js';
import { memberFields, membersOf } from '../../parts/draft-fields.js';

/** @typedef {import('../../parts/drafts.js').Draft} Draft */
/** @typedef {'source' | 'definition'} Format */

const SET_BY_SERVERS = ['Status', 'StatusDescription', 'Stable', 'Stop', 'Version', 'VersionTag', 'SubmitTime', 'NomadTokenID',
  'CreateIndex', 'ModifyIndex', 'JobModifyIndex', 'Admission', 'Wait'];
/** @type {Dict<string>} */
const LABELS = { source: 'Job file', definition: 'JSON definition', variables: 'Variable file' };

/**
 * A driver's configuration and a scaling policy are the user's own data, in which null may mean something.
 * @param {any} value @returns {any}
 */
function withoutNulls(value) {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!(value instanceof Object)) return value;
  return Object.fromEntries(Object.entries(value).filter(([, one]) => one !== null)
    .map(([key, one]) => [key, ['Config', 'Policy'].includes(key) ? one : withoutNulls(one)]));
}

/** @param {Job} job */
export function definitionOf(job) {
  const written = Object.entries(job).filter(([key]) => !SET_BY_SERVERS.includes(key));
  return JSON.stringify(withoutNulls(Object.fromEntries(written)), null, 2);
}

/** @param {Job} job @param {Submission | undefined} submission @returns {Dict<string>} */
export function jobFields(job, submission) {
  const source = submission?.Source ?? '';
  // HashiCorp's command stores all of NOMAD_VAR_name, also for variables that the job does not have.
  const flags = Object.entries(submission?.VariableFlags ?? {}).filter(([name]) => source.includes(name));
  return { source, variables: submission?.Variables ?? '', ...memberFields('flag', flags), definition: definitionOf(job) };
}

/** @param {Job} job */
async function readFields(job) {
  return jobFields(job, await get(path`/v1/job/${job.ID}/submission`, { namespace: job.Namespace, version: job.Version })
    .catch(error => error.status === 404 ? undefined : Promise.reject(error)));
}

/** @param {string} id @param {string} namespace @param {string} version empty for the current one */
export async function versionFields(id, namespace, version) {
  /** @type {Job[]} */
  const versions = (await get(path`/v1/job/${id}/versions`, { namespace })).Versions;
  const job = versions.find(one => version ? String(one.Version) === version : !one.Admission?.IsUpdate);
  if (!job) throw new ApiError(404, `version ${version} of the job is not kept`);
  return readFields(job);
}

/**
 * Only the user changes the format, even if somebody else's version has no source.
 * @param {Draft} draft @returns {Format}
 */
export function formatOf(draft) {
  const { view, initial } = draft;
  view.format = view.format ?? (initial.source || !initial.definition ? 'source' : 'definition');
  return view.format;
}

/** @param {Draft} draft */
export function isJsonEdited(draft) {
  return draft.text('definition') !== (draft.view.converted ?? draft.initial.definition ?? '');
}

/**
 * Whether the job file or its variables differ from `before`.
 * @param {Draft} draft @param {Dict<string>} before
 */
export function isSourceEdited({ fields, initial }, before = initial) {
  return changedNames(before, fields).some(name => name !== 'definition' && name !== 'namespace');
}

/**
 * Whether the format that is not shown has changes that the shown one lacks.
 * @param {Draft} draft
 */
export function hasEditsInOtherFormat(draft) {
  if (formatOf(draft) === 'source') return isJsonEdited(draft);
  return isSourceEdited(draft, draft.view.converted ? draft.view.convertedFrom : draft.initial);
}

/** @param {import('../../parts/drafts.js').Version} version */
function apartFromCounts({ fields }) {
  return { ...fields, definition: fields.definition?.replace(/^ {6}"Count": \d+/gm, '') };
}

/** @param {Draft} draft @param {import('../../parts/drafts.js').Version} theirs */
function whyNoMerge(draft, { fields }) {
  if (formatOf(draft) === 'definition')
    return draft.view.converted ? 'JSON that was made from your job file cannot be merged. Switch back to the job file.' : '';
  return !fields.source || areEqual({ ...draft.opened.fields, definition: '' }, { ...fields, definition: '' })
    ? 'Their change is not in a job file, so it cannot be merged into yours.' : '';
}

/** What the drafts of all jobs have in common. The definition contains the values of variables and files. */
export const JOB_SUBJECT = {
  noun: 'job',
  indexField: 'JobModifyIndex',
  fieldsOf: readFields,
  label: (/** @type {string} */ name) => LABELS[name] ?? name.replace(/^flag: /, 'Variable '),
  texts: Object.keys(LABELS),
  isSecret: (/** @type {string} */ name) => name !== 'source' && name !== 'namespace',
  // The plan offers to keep the counts.
  /** @type {NonNullable<import('../../parts/drafts.js').Subject['isHarmless']>} */
  isHarmless: (opened, theirs) => areEqual(apartFromCounts(opened), apartFromCounts(theirs)),
  whyNoMerge,
};

/**
 * Returns the job if the text is in the API's JSON, as opposed to HCL or its JSON form.
 * @param {string} text @returns {Job | undefined}
 */
function apiJob(text) {
  if (!text.trimStart().startsWith('{')) return undefined;
  const parsed = parseJson(text.replace(/^\ufeff/, ''));
  const job = parsed.Job ?? parsed;
  if (typeof job.ID === 'string' && job.ID) return job;
  if (!parsed.job) throw new Error('The job has no "ID".');
  return undefined;
}

/**
 * @param {Dict<string>} fields @param {Format} format @param {string} namespace
 * @param {Map<string, string>} [files] Base64 contents by path
 * @returns {Promise<{job: Job, submission: Submission}>}
 */
export async function parseFields(fields, format, namespace, files) {
  const Source = fields[format] ?? '';
  if (!Source.trim()) throw new Error('The job is empty.');
  const written = apiJob(Source);
  if (written) return { job: written, submission: { Source, Format: 'json', Variables: '', VariableFlags: null } };
  const inputs = { Variables: fields.variables ?? '', VariableFlags: Object.fromEntries(membersOf(fields, 'flag')) };
  const job = await put('/v1/jobs/parse', { namespace }, { JobHCL: Source, ...inputs, Files: Object.fromEntries(files ?? []) });
  return { job, submission: { Source, Format: 'hcl2', ...inputs } };
}

/**
 * Parses the text that is shown. An error is also marked in its editor.
 * @param {Draft} draft @param {string} namespace
 */
export async function parseDraft(draft, namespace) {
  const format = formatOf(draft);
  try {
    return await parseFields(draft.fields, format, namespace, draft.view.files);
  } catch (error) {
    const { message } = /** @type {Error} */ (error);
    const place = errorPlace(message);
    const missing = /the file "(.*)" was not supplied/.exec(message)?.[1];
    draft.view.error = place && { ...place, field: message.includes('job: variables.hcl:') ? 'variables' : format };
    if (missing) draft.view.missingFiles = [...draft.view.missingFiles ?? [], missing];
    throw place ? new Error(`Line ${place.line}, column ${place.column}: ${place.message}`) : error;
  }
}
