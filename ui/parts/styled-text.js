// Renders text with styles and search matches as elements.
import { h } from '../lib/dom.js';

/** Text with more styles than this shows the rest without them, to limit the number of elements. */
const MAX_SPANS = 5000;

/**
 * @param {import('../lib/ansi.js').Styled} styled
 * @param {number[]} ranges the start and the end of each match @param {number} length how much of the text to show
 */
export function styledText({ text, spans }, ranges = [], length = text.length) {
  /** @type {Child[]} */
  const parts = [];
  for (let [at, span, range] = [0, 0, 0]; at < length;) {
    while (spans[span]?.end <= at) span++;
    while (ranges[range] <= at) range++;
    const next = span < MAX_SPANS ? spans[span] : undefined;
    const isStyled = next && next.start <= at;
    const end = Math.min(length, ranges[range] ?? length, (isStyled ? next.end : next?.start) ?? length);
    const part = text.slice(at, end);
    parts.push(range % 2 ? h('mark', part) : isStyled ? h('span', { class: next.class, style: next.style }, part) : part);
    at = end;
  }
  return parts;
}
