// Form controls that show and change the fields of a draft.
import { h, valueOf } from '../lib/dom.js';
import { redraw, remember } from '../lib/store.js';
import { button } from './basics.js';
import { codeEditor } from './code-editor.js';
import { field } from './forms.js';

/** @typedef {import('./drafts.js').Draft} Draft */
/** @typedef {{id: number, key: string, value: string}} Row */

let rowIds = 0;

/**
 * A map or a set is stored as one field for each member, named "GROUP: KEY", so that members are merged one by one.
 * @param {string} group @param {[string, string][]} members
 */
export function memberFields(group, members) {
  return Object.fromEntries(members.map(([key, value]) => [`${group}: ${key}`, value]));
}

/** @param {Dict<string>} fields @param {string} group @returns {[string, string][]} */
export function membersOf(fields, group) {
  return Object.entries(fields).filter(([name]) => name.startsWith(`${group}: `))
    .map(([name, value]) => [name.slice(group.length + 2), value]);
}

/** @param {Draft} draft @param {string} group @param {[string, string][]} members @param {string} problem */
export function setMembers(draft, group, members, problem = '') {
  const others = Object.entries(draft.fields).filter(([name]) => !name.startsWith(`${group}: `) && name !== `${group} problem`);
  // The problem is a field, so that a draft with input that fits no other field counts as changed.
  if (problem) others.push([`${group} problem`, problem]);
  draft.update({ ...Object.fromEntries(others), ...memberFields(group, members) });
}

/** @param {Draft} draft @param {string} group */
export function validateMembers(draft, group) {
  if (draft.text(`${group} problem`)) throw new Error(draft.text(`${group} problem`));
}

/** @param {Draft} draft @param {string} label @param {string} name @param {Dict<any>} [props] @param {Child} [help] */
export function textField(draft, label, name, props, help) {
  const oninput = (/** @type {Event} */ event) => draft.set(name, valueOf(event));
  return field(label, name, { initial: draft.text(name), oninput, ...props }, help);
}

/** @param {Draft} draft @param {string} label @param {string} name @param {[string, string][]} options values and labels */
export function choiceField(draft, label, name, options) {
  return h('label.field', h('span', label),
    h('select', { name, onchange: (/** @type {Event} */ event) => draft.set(name, valueOf(event)) },
      options.map(([value, text]) => h('option', { key: value, value, selected: value === draft.text(name) }, text))));
}

/**
 * The field exists while the box is checked.
 * @param {Draft} draft @param {string} label @param {string} name
 */
export function flagField(draft, label, name) {
  const checked = name in draft.fields;
  const onchange = (/** @type {any} */ event) => draft.set(name, event.target.checked ? '' : undefined);
  return h('label.checkbox', { key: name }, h('input', { type: 'checkbox', checked, onchange }), label);
}

/**
 * A member that is chosen but does not exist stays in the list.
 * @param {Draft} draft @param {string} legend @param {string} group @param {string[]} options
 */
export function setField(draft, legend, group, options) {
  const all = new Set([...options, ...membersOf({ ...draft.initial, ...draft.fields }, group).map(([key]) => key)]);
  return h('fieldset', h('legend', legend),
    all.size > 0 ? [...all].map(one => flagField(draft, one, `${group}: ${one}`)) : h('span.muted', 'There are none yet.'));
}

/**
 * Marks `draft.view.error` in the text, if it is about this field.
 * @param {Draft} draft @param {string} label @param {string} name @param {{isShort?: boolean}} [options]
 */
export function codeField(draft, label, name, options) {
  const { error } = draft.view;
  const onchange = (/** @type {string} */ text) => {
    draft.view.error = undefined;
    draft.set(name, text);
  };
  return codeEditor(label, draft.text(name),
    { ...options, key: name, onchange, error: error?.field === name ? error : undefined });
}

/**
 * A hidden value is not in the document. Its field is empty, and replaces the value once the user types in it.
 * @param {Row} row @param {string} hidden the value as it was when it was hidden, or "" @param {() => void} store
 */
function valueField(row, hidden, store) {
  const oninput = (/** @type {Event} */ event) => {
    row.value = valueOf(event) || hidden;
    store();
  };
  const text = row.value === hidden ? '' : row.value;
  return field('Value', 'value', {
    key: String(!hidden), rows: Math.min(10, text.split('\n').length), initial: text, oninput,
    placeholder: hidden && '•••••••• Type to replace',
  });
}

/**
 * Rows of keys and values for the members of a group.
 * @param {Draft} draft @param {string} group
 * @param {{add: string, keyLabel?: string, hidesValues?: boolean, beginsWithRow?: boolean}} options
 */
export function itemRows(draft, group, { add, keyLabel = 'Key', hidesValues = false, beginsWithRow = false }) {
  const newRow = (key = '', value = '') => ({ id: ++rowIds, key, value });
  if (draft.view.rows?.revision !== draft.revision) {
    const all = membersOf(draft.fields, group).map(([key, value]) => newRow(key, value));
    draft.view.rows = { revision: draft.revision, all: all.length === 0 && beginsWithRow ? [newRow()] : all };
  }
  /** @type {{all: Row[]}} */
  const rows = draft.view.rows;
  const store = () => {
    const used = rows.all.filter(row => row.key || row.value);
    const repeated = used.find((row, at) => used.findIndex(other => other.key === row.key) < at);
    setMembers(draft, group, used.map(row => [row.key, row.value]),
      used.some(row => !row.key) ? `Each value needs a ${keyLabel.toLowerCase()}.`
        : repeated ? `The ${keyLabel.toLowerCase()} "${repeated.key}" is used twice.` : '');
  };
  const change = (/** @type {Row[]} */ all) => {
    rows.all = all;
    store();
  };
  const addRow = () => {
    draft.view.addedRow = newRow();
    change([...rows.all, draft.view.addedRow]);
  };
  return [
    h('div.fields', rows.all.map(row => {
      const view = remember(`row ${row.id}`, () => ({ hidden: hidesValues ? row.value : '' }));
      const oninput = (/** @type {Event} */ event) => {
        row.key = valueOf(event);
        store();
      };
      const toggle = () => {
        view.hidden = view.hidden ? '' : row.value;
        redraw();
      };
      const mount = (/** @type {HTMLElement} */ input) => row === draft.view.addedRow && !row.key && input.focus();
      return h('div.item', { key: row.id, role: 'group', 'aria-label': row.key || 'New item' },
        field(keyLabel, 'key', { initial: row.key, oninput, mount }), valueField(row, view.hidden, store),
        h('div.actions', hidesValues && row.value && button(view.hidden ? 'Show' : 'Hide', toggle),
          button('Remove', () => change(rows.all.filter(one => one !== row)))));
    })),
    h('div', button(add, addRow, 'small')),
  ];
}
