// Finds the matches of a pattern in a line. Both the page and the search worker use it.

const MAX_MATCHES_IN_A_LINE = 200;

/**
 * Returns the start and the end of each match, one after the other.
 * @param {RegExp} pattern with the flag "g" @param {string} text
 */
export function rangesOf(pattern, text) {
  const ranges = [];
  pattern.lastIndex = 0;
  for (let match; ranges.length < 2 * MAX_MATCHES_IN_A_LINE && (match = pattern.exec(text));) {
    if (match[0] || ranges.length === 0) ranges.push(match.index, pattern.lastIndex);
    if (!match[0]) pattern.lastIndex++;
  }
  return ranges;
}
