// Formats numbers, sizes and times for display.

/** The time of a cluster that `nomad-sim serve` simulates, in Unix milliseconds. It is 0 for a real cluster. */
export const simulated = { time: 0 };

/** @param {number} count @param {string} noun */
export function counted(count, noun) {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

/** @param {number} count */
export function bytes(count) {
  const unit = Math.min(4, Math.floor(Math.log2(Math.max(1, count)) / 10));
  const scaled = count / 1024 ** unit;
  return `${Number(scaled.toFixed(scaled < 10 ? 1 : 0))} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][unit]}`;
}

/** @param {number} count */
export function mebibytes(count) {
  return bytes(count * 2 ** 20);
}

/** @param {number} count */
export function megahertz(count) {
  if (count >= 1e6) return `${Number((count / 1e6).toFixed(1))} THz`;
  return count < 1000 ? `${Math.round(count)} MHz` : `${Number((count / 1000).toFixed(1))} GHz`;
}

/**
 * Accepts both time formats of the API: Unix nanoseconds and RFC 3339.
 * @param {number | string} time
 */
export function toDate(time) {
  return new Date(typeof time === 'number' ? time / 1e6 : time);
}

/**
 * Formats a relative time, such as "3m ago" or "in 2h".
 * @param {Date} date
 */
export function relative(date) {
  const seconds = ((simulated.time || Date.now()) - date.getTime()) / 1000;
  const size = Math.abs(seconds);
  if (size < 5) return 'just now';
  const [divisor, unit] = size < 60 ? [1, 's'] : size < 3600 ? [60, 'm'] : size < 86400 ? [3600, 'h'] : [86400, 'd'];
  const text = `${Math.floor(size / divisor)}${unit}`;
  return seconds > 0 ? `${text} ago` : `in ${text}`;
}

/**
 * Rounds the durations in a message: "24.527196949s" becomes "25s", and "1m59.96s" becomes "2m0s".
 * @param {string} text
 */
export function roundDurations(text) {
  return text.replace(/\b(?:(\d+)h)?(?:(\d+)m)?(\d+\.\d{2,})(ms|s)\b/g, (_, hours = 0, minutes = 0, rest, unit) => {
    if (unit === 'ms') return `${Math.round(rest)}ms`;
    const exact = 3600 * hours + 60 * minutes + Number(rest);
    if (exact < 10) return `${Number(exact.toFixed(1))}s`;
    const all = Math.round(exact);
    return `${all >= 3600 ? `${Math.floor(all / 3600)}h` : ''}${all >= 60 ? `${Math.floor(all / 60) % 60}m` : ''}${all % 60}s`;
  });
}

/** @param {string} id */
export function shortId(id) {
  return id.slice(0, 8);
}

/**
 * Removes terminal escape sequences.
 * @param {string} text
 */
export function plainText(text) {
  // eslint-disable-next-line no-control-regex
  return text.replace(/\x1b\[[0-9;?]*[ -/]*[@-~]|\r/g, '');
}

/** @type {Map<string, number>} */
const colors = new Map();

/**
 * Returns a stable colour for a name. The eight colours are assigned in turn, so that neighbours differ.
 * @param {string} name
 */
export function colorOf(name) {
  if (!colors.has(name)) colors.set(name, colors.size % 8);
  return `var(--series-${colors.get(name)})`;
}

/**
 * A filter expression that is true if all given parts are.
 * @param {(string | false)[]} parts
 */
export function allOf(...parts) {
  return parts.filter(Boolean).join(' and ');
}

/**
 * A filter expression, or "" for an empty value.
 * @param {string} field @param {string} value
 */
export function equals(field, value) {
  return value && `${field} == ${JSON.stringify(value)}`;
}

/**
 * A filter expression for a case-insensitive substring match, or "" for an empty value.
 * @param {string} field @param {string} value
 */
export function contains(field, value) {
  // Filters cannot escape quotes, so all punctuation is written as hex escapes.
  const pattern = value.replace(/[ -/:-@[-`{-~]/g, letter => `\\x${letter.charCodeAt(0).toString(16)}`);
  return value && `${field} matches \`(?i)${pattern}\``;
}
