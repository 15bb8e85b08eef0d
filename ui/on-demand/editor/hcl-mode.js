// Highlights and indents HCL in CodeMirror.

/**
 * `open` has the unclosed brackets, quotes and "${", innermost last.
 * @typedef {{open: string[], heredoc: string, isInComment: boolean}} State
 */

const NAME = /^[A-Za-z_][\w-]*/;

/** @param {import('codemirror').StringStream} stream @param {State} state */
function inString(stream, state) {
  if (stream.match(/^[$%]\{/)) {
    state.open.push('${');
    return 'meta';
  }
  stream.match(/^(?:\\.?|\$\$\{|%%\{|[$%](?!\{)|[^"\\$%])*/);
  // A string ends with its line, so that one missing quote does not colour the rest of the file.
  if (stream.eat('"') || stream.eol()) state.open.pop();
  return 'string';
}

/** @param {import('codemirror').StringStream} stream @param {State} state */
function inComment(stream, state) {
  state.isInComment = !stream.match(/^.*?\*\//);
  if (state.isInComment) stream.skipToEnd();
  return 'comment';
}

/** @param {import('codemirror').StringStream} stream */
function nameStyle(stream) {
  if (/^(true|false|null)$/.test(stream.current())) return 'atom';
  if (stream.match(/^\s*=(?![=>])/, false)) return 'property';
  if (stream.match('(', false)) return 'builtin';
  return /^(for|in|if)$/.test(stream.current()) || stream.match(/^\s*["{]/, false) ? 'keyword' : null;
}

/** @param {import('codemirror').StringStream} stream @param {State} state */
function token(stream, state) {
  if (state.heredoc) {
    stream.skipToEnd();
    if (stream.string.trim() !== state.heredoc) return 'string';
    state.heredoc = '';
    return 'meta';
  }
  if (state.isInComment) return inComment(stream, state);
  if (state.open[state.open.length - 1] === '"') return inString(stream, state);
  if (stream.eatSpace()) return null;
  if (stream.match(/^(#|\/\/).*/)) return 'comment';
  if (stream.match('/*')) return inComment(stream, state);
  if (stream.match(/^<<-?[A-Za-z_][\w-]*$/)) {
    state.heredoc = stream.current().replace(/^<<-?/, '');
    return 'meta';
  }
  if (stream.match(/^\d+(\.\d+)?([eE][+-]?\d+)?/)) return 'number';
  if (stream.match(NAME)) return nameStyle(stream);
  const letter = stream.next() ?? '';
  if ('{[('.includes(letter) || (letter === '"' && !stream.eol())) state.open.push(letter);
  if ('}])'.includes(letter) && state.open.pop() === '${') return 'meta';
  return letter === '"' ? 'string' : null;
}

/** @param {typeof import('codemirror')} CodeMirror */
export function defineHclMode(CodeMirror) {
  CodeMirror.defineMode('hcl', () => /** @type {any} */ ({
    startState: () => ({ open: [], heredoc: '', isInComment: false }),
    token,
    indent: (/** @type {State} */ state, /** @type {string} */ after) => state.heredoc || state.isInComment ? CodeMirror.Pass
      : 2 * Math.max(0, state.open.length - (/^[}\])]/.test(after) ? 1 : 0)),
    electricInput: /^\s*[}\])]$/,
    lineComment: '#',
  }));
}
