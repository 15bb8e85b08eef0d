// The modal dialog, and the notifications that report an action's result.
import { h } from '../lib/dom.js';
import { redraw, refresh } from '../lib/store.js';
import { form } from './forms.js';
import { guard } from './states.js';

const TOAST_MS = 5000;

/** @type {{key: string, title: string, content: () => Child, style: string} | undefined} */
let current;
let opened = 0;
/** @type {{text: string, tone: string}[]} */
let toasts = [];

/**
 * Returns a function that tells whether this dialog is still open.
 * @param {string} title @param {() => Child} content @param {string} style "broad" for tables and plans
 */
export function openDialog(title, content, style = '') {
  const dialog = { key: `dialog ${++opened}`, title, content, style };
  current = dialog;
  redraw();
  return () => current === dialog;
}

/** The browser returns the focus to where it was. */
export function closeDialog() {
  document.querySelector('dialog')?.close();
  current = undefined;
  redraw();
}

/** @param {string} label @param {boolean} autofocus */
export function closeButton(label, autofocus = false) {
  return h('button.button', { type: 'button', autofocus, onclick: closeDialog }, label);
}

/** @param {string} text @param {string} tone */
export function toast(text, tone = 'good') {
  const one = { text, tone };
  toasts = [...toasts.slice(-2), one];
  setTimeout(() => {
    toasts = toasts.filter(other => other !== one);
    redraw();
  }, tone === 'bad' ? 3 * TOAST_MS : TOAST_MS);
  redraw();
}

/**
 * Runs an action that needs no confirmation.
 * @param {() => Promise<unknown>} run @param {string} [done]
 */
export async function act(run, done) {
  try {
    await run();
    if (done) toast(done);
  } catch (error) {
    toast(/** @type {Error} */ (error).message, 'bad');
  }
  refresh();
}

/**
 * Asks for confirmation. For a destructive action, the focus starts on Cancel.
 * @param {{title: string, text: string, submit: string, done: string, isDestructive?: boolean, fields?: Child,
 *          run: (values: import('./forms.js').Values) => Promise<unknown>}} action
 */
export function ask({ title, text, submit, done, isDestructive, fields, run }) {
  openDialog(title, () => form(`dialog ${opened}`, [h('p', text), fields], {
    submit,
    style: isDestructive ? 'danger solid' : 'primary',
    more: closeButton('Cancel', isDestructive),
    run: async values => {
      await run(values);
      closeDialog();
      toast(done);
    },
  }));
}

export function overlays() {
  const shown = current;
  return [
    shown && h('dialog', {
      key: shown.key, class: shown.style, 'aria-labelledby': 'dialog-title',
      mount: (/** @type {HTMLDialogElement} */ dialog) => dialog.showModal(),
      onclose: () => shown === current && closeDialog(),
    }, h('h2', { id: 'dialog-title' }, shown.title), guard(shown.key, shown.content)),
    h('div.toasts', { role: 'status' }, toasts.map(one => h(`div.toast.${one.tone}`, one.text))),
  ];
}
