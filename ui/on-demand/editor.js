// CodeMirror with the modes for HCL and JSON, and the difference between two lists of lines.
import CodeMirror from 'codemirror/lib/codemirror.js';
import 'codemirror/addon/comment/comment.js';
import 'codemirror/addon/edit/matchbrackets.js';
import 'codemirror/addon/search/jump-to-line.js';
import 'codemirror/addon/search/search.js';
import 'codemirror/mode/javascript/javascript.js';
import 'codemirror/lib/codemirror.css';
import 'codemirror/addon/dialog/dialog.css';
import { diffArrays } from 'diff';
import { defineHclMode } from './editor/hcl-mode.js';

/** @typedef {import('../parts/code-editor.js').EditorProps} EditorProps */

defineHclMode(CodeMirror);
// The default keys would catch the Tab that avoidKeyboardTrap() passes on.
for (const key of ['Tab', 'Shift-Tab']) delete /** @type {any} */ (CodeMirror).keyMap.basic[key];

/** @type {import('../lib/merge.js').DiffLines} */
export const diffLines = (before, after) => diffArrays(before, after);

/** @param {string} text */
function modeOf(text) {
  return /^\s*\{/.test(text) ? 'application/json' : 'hcl';
}

/**
 * Tab indents only while the user is editing. It moves the focus after Escape, and when Tab has just led here.
 * @param {CodeMirror.Editor} editor
 */
function avoidKeyboardTrap(editor) {
  let isEditing = false;
  editor.on('mousedown', () => { isEditing = true; });
  editor.on('blur', () => { isEditing = false; });
  editor.on('keydown', (unused, event) => {
    if (event.key !== 'Tab' && event.key !== 'Shift') isEditing = event.key !== 'Escape';
  });
  const indent = (/** @type {string} */ command) => () =>
    isEditing && !editor.isReadOnly() ? editor.execCommand(command) : CodeMirror.Pass;
  editor.addKeyMap({ Tab: indent('indentMore'), 'Shift-Tab': indent('indentLess') });
}

/**
 * Returns the function that removes the marks.
 * @param {CodeMirror.Editor} editor @param {import('../parts/code-editor.js').TextError} error
 */
function markError(editor, error) {
  /** @param {number} number @param {number} column */
  const position = (number, column) => {
    const line = Math.max(0, Math.min(number - 1, editor.lastLine()));
    return { line, ch: [...editor.getLine(line)].slice(0, Math.max(0, column - 1)).join('').length };
  };
  const from = position(error.line, error.column);
  const isPoint = error.endLine === error.line && error.endColumn <= error.column;
  const to = position(error.endLine, isPoint ? error.column + 1 : error.endColumn);
  const note = Object.assign(document.createElement('div'), { className: 'error-note', textContent: error.message });
  const marks = [editor.markText(from, to, { className: 'error-text' }), editor.addLineWidget(from.line, note)];
  const line = editor.addLineClass(from.line, 'background', 'error-line');
  editor.focus();
  editor.setCursor(from);
  editor.scrollIntoView(from, 100);
  return () => {
    marks.forEach(mark => mark.clear());
    editor.removeLineClass(line, 'background', 'error-line');
  };
}

/**
 * Returns the function that brings the editor up to date.
 * @param {HTMLElement} parent @param {EditorProps} first
 */
export function createEditor(parent, first) {
  let props = { ...first, error: /** @type {EditorProps['error']} */ (undefined) };
  let clearError = () => {};
  const editor = CodeMirror(parent, /** @type {any} */ ({
    value: first.text, mode: modeOf(first.text), theme: 'nomad', readOnly: !first.onchange, screenReaderLabel: first.label,
    lineNumbers: true, lineWrapping: true, matchBrackets: true, tabSize: 2, inputStyle: 'textarea', viewportMargin: 50,
    extraKeys: { 'Ctrl-F': 'findPersistent', 'Cmd-F': 'findPersistent', 'Ctrl-/': 'toggleComment', 'Cmd-/': 'toggleComment' },
  }));
  // Whatever scrolls must be reachable by keyboard.
  editor.getScrollerElement().tabIndex = 0;
  avoidKeyboardTrap(editor);
  // The editor measures its text, which it cannot do before it is in the document or while it is hidden.
  new ResizeObserver(() => requestAnimationFrame(() => editor.refresh())).observe(parent);
  const currentText = () => editor.getValue(props.text.includes('\r\n') ? '\r\n' : '\n');
  editor.on('change', (unused, change) => {
    const text = currentText();
    if (editor.getOption('mode') !== modeOf(text)) editor.setOption('mode', modeOf(text));
    if (change.origin !== 'setValue') props.onchange?.(text);
  });
  return (/** @type {EditorProps} */ next) => {
    const before = props;
    props = { ...next, error: next.error };
    if (next.text !== before.text && next.text !== currentText()) editor.setValue(next.text);
    if (next.error === before.error) return;
    clearError();
    clearError = next.error ? markError(editor, next.error) : () => {};
  };
}
