// Reads and writes durations as the command line does, such as "1h30m". Days are accepted too.

/** @type {Dict<number>} */
const NANOSECONDS = { d: 86400e9, h: 3600e9, m: 60e9, s: 1e9, ms: 1e6, us: 1e3, µs: 1e3, ns: 1 };
const PART = /(\d+(?:\.\d*)?|\.\d+)\s*(ms|us|µs|ns|[dhms])\s*/g;

/**
 * Returns nanoseconds, or undefined if the text is not a duration.
 * @param {string} text
 */
export function parseDuration(text) {
  const parts = [...text.matchAll(PART)];
  if (parts.length === 0 || text.replace(PART, '').trim()) return undefined;
  return Math.round(parts.reduce((sum, [, number, unit]) => sum + Number(number) * NANOSECONDS[unit], 0));
}

/** @param {number} nanoseconds more than 0 */
export function durationText(nanoseconds) {
  const { h, m, s } = NANOSECONDS;
  return [[Math.floor(nanoseconds / h), 'h'], [Math.floor(nanoseconds % h / m), 'm'], [nanoseconds % m / s, 's']]
    .filter(([number]) => number).flat().join('');
}
