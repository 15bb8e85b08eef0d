// A dialog that shows an action's plan, and runs the action only while that plan still holds.
import { h } from '../lib/dom.js';
import { redraw } from '../lib/store.js';
import { badge, notice } from './basics.js';
import { closeButton, closeDialog, openDialog, toast } from './dialog.js';
import { form } from './forms.js';
import { messageList } from './messages.js';
import { loading } from './states.js';
import { table } from './table.js';

const TYPING_PAUSE_MS = 200;

/** @typedef {import('./forms.js').Values} Values */
/** @typedef {{name: string, status: 'done' | 'skipped' | 'failed', text: string}} RowResult */

/**
 * `plan` is called when the dialog opens, when one of `fields` changes, and once more before `run`. If `basis` of that
 * last plan has an entry that the shown plan lacks, the user sees the new plan instead. `run` returns the text of a
 * notification, or a result for each row.
 * @template P
 * @typedef {{title: string, about?: Child, submit: string, isDestructive?: boolean, fields?: Child | (() => Child),
 *            plan: (values: Values) => Promise<P>, draw: (plan: P) => Child, basis: (plan: P) => string[],
 *            hasEffect?: (plan: P) => boolean, run: (plan: P, values: Values) => Promise<string | RowResult[]>}} PlannedAction
 */

/** @param {HTMLFormElement} element @returns {Values} */
function valuesOf(element) {
  const data = new FormData(element);
  return { text: name => String(data.get(name) ?? ''), all: name => data.getAll(name).map(String), has: name => data.has(name) };
}

/** @template P */
class PlanDialog {
  /** @param {PlannedAction<P>} action */
  constructor(action) {
    this.action = action;
    /** @type {P | undefined} */
    this.plan = undefined;
    /** @type {RowResult[] | undefined} */
    this.results = undefined;
    this.error = '';
    this.isPlanning = true;
    this.wasOutdated = false;
    this.requests = 0;
    this.isOpen = () => true;
  }

  /** @param {HTMLFormElement} element @param {number} delayMs */
  async replan(element, delayMs) {
    const request = ++this.requests;
    Object.assign(this, { isPlanning: true, wasOutdated: false });
    redraw();
    await new Promise(done => setTimeout(done, delayMs));
    if (request !== this.requests) return;
    /** @type {HTMLInputElement | null} */
    const invalid = element.querySelector(':invalid');
    const outcome = invalid ? { plan: undefined, error: invalid.validationMessage }
      : await this.action.plan(valuesOf(element)).then(plan => ({ plan, error: '' }),
        error => ({ plan: undefined, error: error.message }));
    if (request === this.requests) Object.assign(this, outcome, { isPlanning: false });
    redraw();
  }

  /**
   * Plans again. Returns false if the user has to look at the new plan.
   * @param {Values} values
   */
  async stillHolds(values) {
    const request = this.requests;
    const seen = new Set(this.action.basis(/** @type {P} */ (this.plan)));
    const plan = await this.action.plan(values);
    if (request !== this.requests) return false;
    this.plan = plan;
    this.wasOutdated = this.action.basis(plan).some(entry => !seen.has(entry));
    return !this.wasOutdated;
  }

  /** @param {Values} values */
  async submit(values) {
    if (!this.isReady() || !await this.stillHolds(values) || !this.isOpen()) return;
    let result;
    try {
      result = await this.action.run(/** @type {P} */ (this.plan), values);
    } catch (error) {
      if (!this.isOpen()) toast(/** @type {Error} */ (error).message, 'bad');
      // The servers also refuse an action whose job has changed at the last moment.
      await this.stillHolds(values).catch(() => {});
      throw error;
    }
    if (typeof result !== 'string' && this.isOpen()) {
      this.results = result;
      return;
    }
    if (this.isOpen()) closeDialog();
    if (typeof result === 'string') toast(result);
    else toast(summaryOf(result), result.some(one => one.status === 'failed') ? 'bad' : 'good');
  }

  isReady() {
    return !this.isPlanning && this.plan !== undefined && (this.action.hasEffect?.(this.plan) ?? true);
  }

  /** @param {HTMLElement} fields */
  watch(fields) {
    const element = /** @type {HTMLFormElement} */ (fields.closest('form'));
    // Text fields send "change" when they lose the focus, which must not disable the button that is being clicked.
    const changed = (/** @type {Event} */ event) =>
      (event.type === 'change') === event.target instanceof HTMLSelectElement && this.replan(element, TYPING_PAUSE_MS);
    for (const type of ['input', 'change']) fields.addEventListener(type, changed, true);
    this.replan(element, 0);
  }

  /** @param {string} key */
  draw(key) {
    if (this.results) return resultsView(this.results);
    const { about, fields, submit, isDestructive, draw } = this.action;
    return form(key, [
      about && h('p.muted', about),
      h('div.plan-fields', { mount: (/** @type {HTMLElement} */ element) => this.watch(element) },
        typeof fields === 'function' ? fields() : fields),
      this.wasOutdated && notice('bad', 'Something has changed since you saw the plan, so nothing was done. ',
        'This is the new plan.'),
      h('div.plan.planned', { 'aria-busy': String(this.isPlanning) },
        this.error ? notice('bad', messageList(this.error)) : this.plan === undefined ? loading() : draw(this.plan)),
    ], {
      submit: '',
      more: [h('button.button', { class: isDestructive ? 'danger solid' : 'primary', disabled: !this.isReady() },
        this.isPlanning ? 'Planning…' : submit), closeButton('Cancel', isDestructive)],
      run: values => this.submit(values),
    });
  }
}

/** @param {RowResult[]} results */
function summaryOf(results) {
  return ['done', 'skipped', 'failed'].map(status => [results.filter(one => one.status === status).length, status])
    .filter(([count]) => count).map(pair => pair.join(' ')).join(', ');
}

/** @param {RowResult[]} results */
function resultsView(results) {
  const tones = { done: 'good', skipped: 'neutral', failed: 'bad' };
  return h('div.form.plan.planned', { mount: (/** @type {HTMLElement} */ view) => view.querySelector('button')?.focus() },
    notice(results.some(one => one.status === 'failed') ? 'bad' : 'good', summaryOf(results)),
    table(results, [['Name', one => one.name], ['Result', one => badge(one.status, tones[one.status])],
      ['Detail', one => one.text, 'main']]),
    h('div.actions', closeButton('Close')));
}

let dialogs = 0;

/** @template P @param {PlannedAction<P>} action */
export function askWithPlan(action) {
  const dialog = new PlanDialog(action);
  const key = `plan ${++dialogs}`;
  dialog.isOpen = openDialog(action.title, () => dialog.draw(key), 'broad');
}

/**
 * Runs an action for each row in turn. One that fails does not stop the others.
 * @template {{name: string, skipped?: string}} T @param {T[]} rows @param {(row: T) => Promise<string>} run
 */
export async function runEach(rows, run) {
  /** @type {RowResult[]} */
  const results = [];
  for (const row of rows) {
    const { name, skipped } = row;
    results.push(skipped ? { name, status: 'skipped', text: skipped } : await run(row).then(
      text => ({ name, status: 'done', text }), error => ({ name, status: 'failed', text: error.message })));
  }
  return results;
}

/**
 * The plans of several rows, each under its name.
 * @template {{name: string, skipped?: string}} T @param {T[]} rows @param {(row: T) => Child} draw
 */
export function rowPlans(rows, draw) {
  return h('ul.row-plans', rows.map(row => h('li', { key: row.name }, h('h3', row.name),
    row.skipped ? h('p.muted', `Skipped: ${row.skipped}`) : draw(row))));
}
