// Renders the editor for new and existing jobs. It shows a job's plan before the user can submit the job.
import { path, put, saveFile, token } from '../../lib/api.js';
import { h, valueOf } from '../../lib/dom.js';
import { counted } from '../../lib/format.js';
import { jobUrl, navigate, query, url } from '../../lib/location.js';
import { can, namespaces } from '../../lib/session.js';
import { PENDING, peek, redraw, remember } from '../../lib/store.js';
import { button, card, code, notice, pageHeader } from '../../parts/basics.js';
import { ask, toast } from '../../parts/dialog.js';
import { jobDiff, placementFailures } from '../../parts/diff.js';
import { field, form, selectField } from '../../parts/forms.js';
import { forbidden } from '../../parts/states.js';

/** @typedef {{job: Job, plan: Plan, submission: Submission}} Planned */

const EXAMPLE = `job "hello" {
  group "web" {
    count = 1

    network {
      port "http" { to = 80 }
    }

    task "server" {
      driver = "docker"

      config {
        image = "nginx:alpine"
        ports = ["http"]
      }

      resources {
        cpu    = 100
        memory = 64
      }
    }
  }
}
`;

/** @type {Dict<string>} */
const UPDATES = {
  Place: 'created', Canary: 'created for the canary test', DestructiveUpdate: 'replaced', InPlaceUpdate: 'updated in place',
  Migrate: 'moved', Stop: 'stopped', Preemptions: 'of other jobs evicted', Ignore: 'unchanged',
};

/**
 * Unsubmitted edits, kept across page changes. They may contain secrets, so they stay in memory only.
 * @type {Map<string, {source: string, variables: string}>}
 */
const drafts = new Map();

/** @param {Job | undefined} edited */
function draftKey(edited) {
  return JSON.stringify([token(), query('region'), edited?.Namespace, edited?.ID, edited?.JobModifyIndex]);
}

/** @param {string} Source @param {string} Variables @param {string} namespace @returns {Promise<Planned>} */
async function makePlan(Source, Variables, namespace) {
  const isJson = Source.trimStart().startsWith('{');
  const parsed = isJson ? JSON.parse(Source) : await put('/v1/jobs/parse', { namespace }, { JobHCL: Source, Variables });
  const job = { ...parsed.Job ?? parsed };
  job.Namespace = job.Namespace || namespace;
  if (typeof job.ID !== 'string' || !job.ID) throw new Error('The job has no "ID".');
  const plan = await put(path`/v1/job/${job.ID}/plan`, { namespace: job.Namespace }, { Job: job, Diff: true });
  return { job, plan, submission: { Source, Variables, Format: isJson ? 'json' : 'hcl2', VariableFlags: null } };
}

/** @param {Planned} planned @param {Job | undefined} edited @param {() => void} back */
function planView({ job, plan, submission }, edited, back) {
  const updates = Object.entries(plan.Annotations?.DesiredTGUpdates ?? {}).flatMap(([group, counts]) =>
    Object.entries(UPDATES).filter(([name]) => counts[name] > 0).map(([name, verb]) =>
      h('li', h('strong', group), `: ${counted(counts[name], 'allocation')} ${verb}`)));
  const isEdited = edited?.ID === job.ID && edited.Namespace === job.Namespace;
  const changedMeanwhile = isEdited && edited.JobModifyIndex !== plan.JobModifyIndex;
  return card(`Plan for ${job.ID} in namespace ${job.Namespace}`, form('run', [
    changedMeanwhile && notice('warn', 'The job was changed after you began to edit it. Running this undoes that change.'),
    !isEdited && plan.JobModifyIndex > 0 && notice('warn', 'A job with this name exists. Running this replaces it.'),
    plan.Warnings && notice('warn', plan.Warnings),
    placementFailures(plan.FailedTGAllocs),
    !plan.FailedTGAllocs && notice('good', 'All allocations can be placed.'),
    updates.length > 0 && h('ul.updates', updates),
    plan.Diff.Type === 'Added' ? h('details', h('summary', 'This is a new job. Show all its fields'), jobDiff(plan.Diff))
      : jobDiff(plan.Diff),
  ], {
    submit: 'Run job',
    more: button('Back to the editor', back),
    run: async () => {
      await put('/v1/jobs', { namespace: job.Namespace },
        { Job: job, Submission: submission, EnforceIndex: true, JobModifyIndex: plan.JobModifyIndex });
      drafts.delete(draftKey(edited));
      navigate(jobUrl(job.ID, job.Namespace));
      toast(`${job.ID} was submitted.`);
    },
  }));
}

/**
 * The editor has no line numbers, so the line that an error names is quoted and selected.
 * @param {Error} error @returns {never}
 */
function failAtLine(error) {
  const source = /** @type {HTMLTextAreaElement | null} */ (document.querySelector('textarea[name=source]'));
  const number = Number(/(?:input\.hcl:|JSON at position \d+ \(line )(\d+)/.exec(error.message)?.[1]);
  const lines = source?.value.split('\n') ?? [];
  const line = lines[number - 1];
  if (!source || line === undefined) throw error;
  const start = lines.slice(0, number - 1).reduce((sum, one) => sum + one.length + 1, 0);
  source.focus({ preventScroll: true });
  source.setSelectionRange(start, start + line.length);
  source.scrollTop = source.scrollHeight * number / lines.length - source.clientHeight / 2;
  throw new Error(`${error.message.trim()}\nLine ${number}: ${line.trim().slice(0, 200)}`);
}

/** @param {Event} event */
async function loadFile(event) {
  const input = /** @type {HTMLInputElement} */ (event.target);
  const source = /** @type {HTMLTextAreaElement} */ (input.form?.elements.namedItem('source'));
  if (input.files?.[0]) source.value = await input.files[0].text();
  source.dispatchEvent(new Event('input'));
}

/** @param {string} source @param {string} variables @param {Job} [job] the job being edited */
function editor(source, variables, job) {
  const state = remember('editor', () => ({ discards: 0, planned: /** @type {Planned | undefined} */ (undefined) }));
  const key = draftKey(job);
  const draft = drafts.get(key) ?? { source, variables };
  /** @param {'source' | 'variables'} name */
  const keep = name => (/** @type {Event} */ event) => {
    drafts.set(key, { ...drafts.get(key) ?? draft, [name]: valueOf(event) });
    redraw();
  };
  const discard = () => ask({
    title: 'Discard your changes?', text: 'The editor is reset to the original text.', submit: 'Discard',
    done: 'Your changes were discarded.', isDestructive: true,
    run: async () => {
      drafts.delete(key);
      state.discards++;
    },
  });
  const allowed = namespaces().filter(name => can('register-job', name));
  const back = () => {
    state.planned = undefined;
    redraw();
  };
  // While the plan is shown, the editor is hidden instead of removed, so that its text is preserved.
  return [
    h('div', { key: state.discards, hidden: Boolean(state.planned) }, card('', form('plan', [
      field('Job file (HCL or JSON)', 'source',
        { rows: 20, required: true, initial: draft.source, wrap: 'off', oninput: keep('source') }),
      h('details', { open: Boolean(variables) }, h('summary', 'Values of HCL variables'),
        field('Variables', 'variables',
          { rows: 4, initial: draft.variables, placeholder: 'name = "value"', oninput: keep('variables') })),
      !job && h('div.columns',
        field('Or load a file', 'file', { type: 'file', onchange: loadFile }),
        allowed.length > 1 && selectField('Namespace, unless the file names one', 'namespace', allowed.map(name => [name, name]),
          'default')),
    ], {
      submit: 'Plan',
      more: (draft.source !== source || draft.variables !== variables) && button('Discard changes', discard),
      run: async values => {
        const namespace = job?.Namespace ?? (values.text('namespace') || allowed[0] || 'default');
        state.planned = await makePlan(values.text('source'), values.text('variables'), namespace).catch(failAtLine);
        scrollTo(0, 0);
      },
    }))),
    state.planned && planView(state.planned, job, back),
  ];
}

/**
 * The values of -var flags, written as a file of variables.
 * @param {Submission} submission
 */
function variablesOf({ Variables, VariableFlags }) {
  const lines = Object.entries(VariableFlags ?? {}).map(([name, value]) =>
    `${name} = ${/^\s*[[{]/.test(value) ? value : JSON.stringify(value).replace(/([$%])\{/g, '$1$1{')}`);
  return [Variables, ...lines].filter(Boolean).join('\n');
}

/** @param {Job} job */
export function definitionTab(job) {
  const isEditing = query('edit') && can('register-job', job.Namespace);
  // While the user is editing, keep the job version that was opened, even if a newer version arrives.
  const opened = remember('definition', () => ({ job }));
  if (!isEditing) opened.job = job;
  const read = peek(path`/v1/job/${job.ID}/submission`, { namespace: job.Namespace, version: opened.job.Version },
    { once: true });
  if (!read.data && !read.error) throw PENDING;
  /** @type {Submission | undefined} */
  const submission = read.data;
  const json = JSON.stringify({ ...opened.job, Stop: isEditing ? false : job.Stop }, null, 2);
  const source = submission?.Source || json;
  if (isEditing) return editor(source, submission ? variablesOf(submission) : '', opened.job);
  const name = `${job.ID}.nomad.${source === json || submission?.Format === 'json' ? 'json' : 'hcl'}`;
  return [
    card(source === json ? 'As JSON, because no source is stored for this version' : 'As it was submitted', code(source),
      button('Download', () => saveFile(name, [source]), 'small')),
    submission && variablesOf(submission) && card('Values of HCL variables', code(variablesOf(submission))),
  ];
}

export function runPage() {
  return [
    pageHeader({ title: 'Run a job', parents: [['Jobs', url('/jobs')]], about: 'You see the plan before anything is changed.' }),
    can('register-job') ? editor(EXAMPLE, '') : forbidden('submit-job'),
  ];
}
