// Renders forms. Fields keep the user's input when the page is redrawn.
import { h } from '../lib/dom.js';
import { redraw, refresh, remember } from '../lib/store.js';
import { notice } from './basics.js';
import { messageList } from './messages.js';

/** @typedef {{text: (name: string) => string, all: (name: string) => string[], has: (name: string) => boolean}} Values */

/** @param {string} label @param {string} name @param {import('../lib/dom.js').Props} props @param {Child} [help] */
export function field(label, name, props = {}, help) {
  const input = h(props.rows ? 'textarea' : 'input', { name, spellcheck: 'false', autocomplete: 'off', ...props });
  return h('label.field', h('span', label), input, help && h('small', help));
}

/**
 * @param {string} label @param {string} name @param {[string, string][]} options values and labels @param {string} [chosen]
 * @param {import('../lib/dom.js').Props} [props]
 */
export function selectField(label, name, options, chosen, props) {
  return h('label.field', h('span', label), h('select', { name, ...props },
    options.map(([value, text]) => h('option', { key: value, value, selected: value === chosen }, text))));
}

/** @param {string} label @param {string} name @param {boolean} checked @param {string} value */
export function checkbox(label, name, checked = false, value = 'on') {
  return h('label.checkbox', { key: value }, h('input', { type: 'checkbox', name, checked, value }), label);
}

/**
 * Buttons that choose one of several views of the same thing.
 * @param {string} name @param {string[]} labels @param {string} current @param {(label: string) => unknown} choose
 */
export function viewSwitch(name, labels, current, choose) {
  return h('div.switch', { role: 'group', 'aria-label': name }, labels.map(label => h('button.button.small',
    { type: 'button', 'aria-pressed': String(label === current), onclick: () => label !== current && choose(label) }, label)));
}

/**
 * An editor that marks the error has taken the focus, and must stay in view.
 * @param {HTMLElement} element
 */
function showError(element) {
  if (!document.activeElement?.closest('.editor')) element.scrollIntoView({ block: 'nearest' });
}

/**
 * A form that shows the error of its last submission, and cannot be submitted twice at once.
 * @param {string} key @param {Child} fields
 * @param {{submit: string, style?: string, more?: Child, run: (values: Values) => unknown}} action
 */
export function form(key, fields, { submit, style = 'primary', more, run }) {
  const state = remember(`form ${key}`, () => ({ error: '', isBusy: false }));
  /** @param {SubmitEvent} event */
  const onsubmit = async event => {
    event.preventDefault();
    if (state.isBusy) return;
    const data = new FormData(/** @type {HTMLFormElement} */ (event.target));
    Object.assign(state, { error: '', isBusy: true });
    redraw();
    try {
      await run({ text: name => String(data.get(name) ?? ''), all: name => data.getAll(name).map(String),
        has: name => data.has(name) });
    } catch (error) {
      state.error = /** @type {Error} */ (error).message;
    }
    state.isBusy = false;
    redraw();
    refresh();
  };
  return h('form.form', { key, onsubmit },
    h('div.fields', fields),
    state.error && h('div.form-error', { mount: showError }, notice('bad', messageList(state.error))),
    h('div.actions', submit && h('button.button', { class: style, 'aria-busy': state.isBusy && 'true' }, submit), more));
}
