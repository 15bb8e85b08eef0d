// The keyboard shortcuts. Pressing "?" lists them, and lets the user change them or turn them off.
import { h, valueOf } from '../lib/dom.js';
import { navigate, url } from '../lib/location.js';
import { redraw } from '../lib/store.js';
import { button, notice } from './basics.js';
import { closeButton, openDialog } from './dialog.js';
import { NAVIGATION } from './navigation.js';
import { focusSearch } from './search.js';

const CHANGED_KEY = 'nomadShortcuts';

/** @param {string} selector @returns {HTMLElement[]} */
function shown(selector) {
  return [.../** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(selector))].filter(one => one.offsetParent);
}

/** @param {number} step */
function moveRow(step) {
  const rows = shown('main tbody tr').filter(row => row.querySelector('a, button'));
  const at = rows.findIndex(row => row.contains(document.activeElement));
  /** @type {HTMLElement | null | undefined} */ (rows[at < 0 ? 0 : at + step]?.querySelector('a, button'))?.focus();
}

function selectRow() {
  /** @type {HTMLElement | null | undefined} */ (document.activeElement?.closest('tr')?.querySelector('.select input'))?.click();
}

/** @param {number} step */
function moveTab(step) {
  const tabs = shown('main .tabs a');
  tabs[tabs.findIndex(tab => tab.hasAttribute('aria-current')) + step]?.click();
}

/** @param {string} label */
function turnPage(label) {
  shown('main .pager a').find(link => link.textContent === label)?.click();
}

/** @type {[string, string, () => void][]} a name, the usual keys, and what they do */
const SHORTCUTS = [
  ['Search', '/', focusSearch],
  ['Filter the list', 'f', () => shown('main .filters input')[0]?.focus()],
  ['Next row', 'j', () => moveRow(1)], ['Previous row', 'k', () => moveRow(-1)], ['Select the row', 'x', selectRow],
  ['Next page', 'n', () => turnPage('Next')], ['Previous page', 'p', () => turnPage('Previous')],
  ['Next tab', ']', () => moveTab(1)], ['Previous tab', '[', () => moveTab(-1)],
  ['Up one level', 'u', () => shown('main .crumbs a').pop()?.click()],
  ...NAVIGATION.flatMap(entry => typeof entry === 'string' ? []
    : [/** @type {[string, string, () => void]} */ ([entry[0], `g ${entry[4]}`, () => navigate(url(entry[1]))])]),
];

/** @returns {Dict<string>} */
function changedKeys() {
  try {
    return { ...JSON.parse(localStorage.getItem(CHANGED_KEY) ?? '{}') };
  } catch (error) {
    return {};
  }
}

function shortcuts() {
  const changed = changedKeys();
  return SHORTCUTS.map(([name, keys, run]) => ({ name, keys: String(changed[name] ?? keys), run }));
}

/** @param {Dict<string>} changed */
function storeKeys(changed) {
  localStorage.setItem(CHANGED_KEY, JSON.stringify(changed));
  redraw();
}

/** A shortcut cannot be reached if another one has the same keys, or begins it. */
function clashes() {
  const all = shortcuts().filter(one => one.keys);
  return all.flatMap((one, at) => all.filter((other, where) => other.keys === one.keys ? where < at
    : one.keys.startsWith(`${other.keys} `)).map(other => `"${one.name}" is hidden by "${other.name}". `));
}

export function showShortcuts() {
  /** @param {string} name */
  const change = name => (/** @type {Event} */ event) =>
    storeKeys({ ...changedKeys(), [name]: [...valueOf(event).replace(/\s/g, '')].slice(0, 2).join(' ') });
  openDialog('Keyboard shortcuts', () => h('div.form',
    h('p.muted', 'Type one or two keys to change a shortcut, or clear it to turn it off. ', h('kbd', 'Ctrl+`'),
      ' moves to the dock.'),
    h('div.shortcuts', shortcuts().map(({ name, keys }) =>
      h('label', h('input', { value: keys, maxlength: 3, spellcheck: 'false', oninput: change(name) }), h('span', name)))),
    clashes().length > 0 && notice('warn', clashes()),
    h('div.actions', closeButton('Close', true), button('Restore the defaults', () => storeKeys({})))));
}

export function listenForShortcuts() {
  let previous = '';
  addEventListener('keydown', event => {
    const isTyping = event.target instanceof Element &&
      event.target.closest('input:not([type=checkbox]), textarea, select, dialog, [contenteditable=true]');
    // AltGr, which some layouts need for brackets, is reported as Ctrl and Alt.
    const isCommand = (event.ctrlKey || event.metaKey || event.altKey) && !event.getModifierState('AltGraph');
    if (isTyping || isCommand || event.defaultPrevented || event.key === 'Shift') return;
    const all = shortcuts();
    const found = all.find(one => one.keys === `${previous} ${event.key}`) ?? all.find(one => one.keys === event.key);
    previous = found ? '' : event.key;
    if (found) found.run();
    else if (event.key === '?') showShortcuts();
    else return;
    event.preventDefault();
  });
}
