// Shows what somebody else has changed beside what the user has changed, and lets the user decide.
import { h } from '../lib/dom.js';
import { changedNames, hunks, merge } from '../lib/merge.js';
import { redraw, remember } from '../lib/store.js';
import { button, card, notice } from './basics.js';
import { needEditor } from './code-editor.js';
import { act, ask, toast } from './dialog.js';
import { form } from './forms.js';

const CONTEXT_LINES = 2;

/** @typedef {import('./drafts.js').Draft} Draft */
/** @typedef {import('../lib/merge.js').DiffLines} DiffLines */

/** @param {'del' | 'ins' | 'span'} tag @param {string} text */
function line(tag, text) {
  return h(tag, `${{ del: '−', ins: '+', span: ' ' }[tag]} ${text}\n`);
}

/** @param {string} before @param {string} after @param {DiffLines} diff */
function changedLines(before, after, diff) {
  const old = before.split('\n');
  const all = hunks(old, after.split('\n'), diff);
  const context = (/** @type {number} */ from, /** @type {number} */ to) => old.slice(from, to).map(text => line('span', text));
  let shownTo = 0;
  return all.map(({ from, to, lines }, at) => {
    const start = Math.max(shownTo, from - CONTEXT_LINES);
    const heading = start > shownTo && h('span.muted', `Line ${start + 1}\n`);
    shownTo = Math.min(to + CONTEXT_LINES, all[at + 1]?.from ?? old.length);
    return [heading, context(start, from), old.slice(from, to).map(text => line('del', text)),
      lines.map(text => line('ins', text)), context(to, shownTo)];
  });
}

/**
 * @param {string} title @param {Draft} draft @param {Dict<string>} after
 * @param {DiffLines | undefined} diff @param {boolean} showsValues
 */
function side(title, { subject, opened }, after, diff, showsValues) {
  const names = changedNames(opened.fields, after);
  return h('section.side', { 'aria-label': title }, h('h3', title),
    names.length === 0 && h('p.muted', 'None.'),
    names.map(name => {
      const [old, now] = [opened.fields[name], after[name]];
      const lines = diff && old && now ? changedLines(old, now, diff) : [old && line('del', old), now && line('ins', now)];
      return h('div', { key: name },
        h('p', h('strong', subject.label(name)), old === undefined ? ' added' : now === undefined ? ' removed' : ' changed'),
        showsValues && (old || now) && h('pre.code.lines-changed', { tabindex: 0 }, lines));
    }));
}

/** @param {Draft} draft @param {string} name */
function choice({ subject }, name) {
  const where = subject.texts?.includes(name) ? 'the same lines of ' : '';
  return h('fieldset', { key: name }, h('legend', `You both changed ${where}${subject.label(name)}. For a merge:`),
    [['mine', 'Keep mine'], ['theirs', 'Take theirs']].map(([value, label]) =>
      h('label.checkbox', h('input', { type: 'radio', name: `winner ${name}`, value, required: true }), label)));
}

/** @param {Draft} draft */
export function discardButton(draft) {
  return draft.isChanged && button('Discard changes', () => ask({
    title: 'Discard your changes?', text: 'This cannot be undone.', submit: 'Discard',
    done: 'Your changes were discarded.', isDestructive: true, run: async () => draft.close(),
  }));
}

/** @param {Draft} draft @param {import('./drafts.js').Version} theirs @param {() => void} submit */
function conflictView(draft, theirs, submit) {
  const { subject, opened, fields } = draft;
  const view = remember(`conflict ${theirs.index}`, () => ({ showsValues: !subject.hidesValues }));
  const diff = subject.texts && needEditor().diffLines;
  const merged = (winners = {}) => merge(opened.fields, fields, theirs.fields, { texts: subject.texts, diff, winners });
  const isDeleted = theirs.index === 0;
  const whyNot = isDeleted ? '' : subject.whyNoMerge?.(draft, theirs);
  const canMerge = !isDeleted && !whyNot;
  const clashes = canMerge ? merged().clashes : [];
  const change = (/** @type {() => unknown} */ run) => () => {
    run();
    redraw();
  };
  const overwrite = () => {
    draft.rebase(theirs, fields);
    submit();
  };
  const title = h('span', { tabindex: -1, mount: (/** @type {HTMLElement} */ element) => element.focus() },
    `This ${subject.noun} was ${isDeleted ? 'deleted' : 'changed'} after you opened it`);
  return card(title, form(`conflict form ${theirs.index}`, [
    notice('warn', 'Nothing was saved. ', canMerge && 'Merge keeps the changes of both sides and returns to the editor.', whyNot),
    h('div.columns', !isDeleted && side('Their changes', draft, theirs.fields, diff, view.showsValues),
      side('Your changes', draft, fields, diff, view.showsValues)),
    clashes.map(name => choice(draft, name)),
  ], {
    submit: canMerge ? 'Merge' : '',
    more: [
      button(isDeleted ? 'Create it again' : 'Overwrite their changes', overwrite, 'danger'), discardButton(draft),
      button('Back to the editor', change(() => {
        draft.conflict = undefined;
        draft.view.takesFocus = true;
      })),
    ],
    run: values => {
      draft.rebase(theirs, merged(Object.fromEntries(clashes.map(name => [name, values.text(`winner ${name}`)]))).fields);
      draft.view.takesFocus = true;
      toast('The changes were merged. Nothing is saved yet.');
    },
  }), subject.hidesValues &&
    button(view.showsValues ? 'Hide values' : 'Show values', change(() => { view.showsValues = !view.showsValues; }), 'small'));
}

/**
 * Gives the form the focus when the user returns to it, because the button that had it is gone.
 * @param {Draft} draft @param {HTMLElement} element
 */
function focusIfAsked(draft, element) {
  if (!draft.view.takesFocus) return;
  draft.view.takesFocus = false;
  queueMicrotask(() => /** @type {HTMLElement | null} */ (
    element.querySelector(':is(input, textarea):read-write') ?? element.querySelector('button'))?.focus());
}

/**
 * Draws a draft's form, or its conflict if it has one.
 * @param {Draft} draft @param {() => Child} fields
 * @param {{submit: string, more?: Child, run: () => Promise<unknown>}} action `run` must check the draft
 */
export function draftForm(draft, fields, { submit, more, run }) {
  const key = `draft ${draft.revision}`;
  const fate = draft.fate();
  if (draft.conflict) return conflictView(draft, draft.conflict, () => { draft.view.submitsAtOnce = true; });
  const compare = async () => {
    if (!draft.isChanged) draft.close();
    else if (await draft.check()) toast('Their change does not affect yours.');
  };
  const submitIfAsked = (/** @type {HTMLElement} */ element) => {
    if (draft.view.submitsAtOnce) element.querySelector('form')?.requestSubmit();
    draft.view.submitsAtOnce = false;
  };
  return h('div.stack.draft',
    { key, mount: submitIfAsked, updated: (/** @type {HTMLElement} */ element) => focusIfAsked(draft, element) },
    fate && h('div.notice.warn.with-action', { role: 'status' },
      `This ${draft.subject.noun} was ${fate} after you opened it.`,
      button(draft.isChanged ? 'Compare' : 'Open the current version', () => act(compare), 'small')),
    card('', form(key, fields(), { submit, run, more: [discardButton(draft), more] })));
}
