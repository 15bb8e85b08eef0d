// Shows a line as a terminal would, when it moves the cursor to write over itself, as progress bars do.
import { parseAnsi } from '../ansi.js';

/* eslint-disable no-control-regex */
const GOES_BACK = /\r[^\r]|\x08|\x1b\[[01]?G/;
const COMMAND = /\r|\x08|\x1b\[(?:[01]?G|[02]?K)/g;
/* eslint-enable no-control-regex */

/** @param {string} command */
function letterOf(command) {
  if (command.endsWith('K')) return command.endsWith('2K') ? 'L' : 'K';
  return command === '\b' ? 'B' : 'R';
}

/**
 * Returns undefined for a line that never moves the cursor back.
 * @param {string} line @returns {import('../ansi.js').Styled | undefined}
 */
export function overwritten(line) {
  if (!GOES_BACK.test(line)) return undefined;
  // A line has no line breaks, so a line break and a letter can carry each command through the parser.
  const { text, spans } = parseAnsi(line.replace(COMMAND, command => `\n${letterOf(command)}`));
  /** @type {({letter: string, span?: import('../ansi.js').Span} | undefined)[]} */
  const cells = [];
  let [column, next] = [0, 0];
  for (const { 0: letter, index = 0 } of text.matchAll(/\n?[^]/gu)) {
    while (spans[next]?.end <= index) next++;
    if (letter === '\nR') column = 0;
    else if (letter === '\nB') column = Math.max(0, column - 1);
    else if (letter === '\nK') cells.splice(column);
    else if (letter === '\nL') cells.splice(0);
    else cells[column++] = { letter, span: spans[next]?.start <= index ? spans[next] : undefined };
  }
  /** @type {import('../ansi.js').Styled} */
  const styled = { text: '', spans: [] };
  for (const [at, { letter, span } = { letter: ' ', span: undefined }] of cells.entries()) {
    if (span && span !== cells[at - 1]?.span) styled.spans.push({ ...span, start: styled.text.length });
    styled.text += letter;
    if (span) styled.spans[styled.spans.length - 1].end = styled.text.length;
  }
  return styled;
}
