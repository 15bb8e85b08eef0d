// The editor for HCL and JSON. CodeMirror is loaded when a page first shows one.
import { ApiError } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { loadOnDemand } from '../lib/on-demand.js';
import { PENDING, redraw, whileShown } from '../lib/store.js';

/**
 * A place in a text, counted from 1, and what is wrong there. Columns count code points.
 * @typedef {{line: number, column: number, endLine: number, endColumn: number, message: string}} TextError
 */
/**
 * @typedef {object} EditorProps
 * @property {string} label
 * @property {string} text
 * @property {(text: string) => void} [onchange] without it, the text cannot be changed
 * @property {TextError} [error]
 */

/** @type {typeof import('../on-demand/editor.js') | undefined} */
let library;
/** @type {WeakMap<Element, (props: EditorProps) => void>} */
const editors = new WeakMap();

/** @returns {Promise<typeof import('../on-demand/editor.js')>} */
export function loadEditor() {
  return loadOnDemand('editor');
}

/** Throws like need() until the library is there. */
export function needEditor() {
  if (library) return library;
  throw whileShown('editor', () => {
    const state = {
      error: PENDING,
      stop: () => {},
      refresh: () => loadEditor().then(loaded => { library = loaded; },
        error => { state.error = new ApiError(0, error.message); }).then(redraw),
    };
    state.refresh();
    return state;
  }).error;
}

/**
 * Finds the place that a parser names: "input.hcl:3,5-9: ..." or "line 3, column 5: ...".
 * @param {string} message @returns {TextError | undefined}
 */
export function errorPlace(message) {
  const match = /\.hcl:(\d+),(\d+)-(?:(\d+),)?(\d+): (.*)/s.exec(message) ?? /line (\d+), column (\d+)()(): (.*)/s.exec(message);
  if (!match) return undefined;
  const [line, column, endLine, endColumn] = match.slice(1, 5).map(Number);
  return { line, column, endLine: endLine || line, endColumn: endColumn || column, message: match[5].trim() };
}

/**
 * @param {string} label @param {string} text
 * @param {{key?: string, isShort?: boolean, onchange?: (text: string) => void, error?: TextError}} options
 */
export function codeEditor(label, text, { key = label, isShort, onchange, error } = {}) {
  const { createEditor } = needEditor();
  const props = { label, text, onchange, error };
  const updated = (/** @type {HTMLElement} */ element) => {
    if (!editors.has(element)) editors.set(element, createEditor(element, props));
    editors.get(element)?.(props);
  };
  const editor = h('div.editor', { key, opaque: true, updated, class: isShort && 'short' });
  if (!onchange) return editor;
  return h('div.field', { key }, h('span', label), editor,
    !isShort && h('small.roomy', h('kbd', 'Ctrl+F'), ' finds, ', h('kbd', 'Alt+G'), ' goes to a line, ', h('kbd', 'Esc'),
      ' and then ', h('kbd', 'Tab'), ' leaves the editor.'));
}
