// Makes a log line readable, and finds its level. JSON and logfmt become "time LEVEL message key=value".
import { parseAnsi, printable } from '../ansi.js';
import { overwritten } from './overwrite.js';

/**
 * `level` is an index of LEVELS, or -1. `readable` is only there for JSON, logfmt and lines that write over themselves.
 * @typedef {import('../ansi.js').Styled} Styled
 * @typedef {{raw: Styled, readable?: Styled, level: number}} Shown
 */

export const LEVELS = ['trace', 'debug', 'info', 'warn', 'error'];
const LEVEL_NAMES = [/^(trace|trc)$/i, /^(debug|dbg)$/i, /^(info|inf|information|notice)$/i, /^(warn|wrn|warning)$/i,
  /^(error|err|fatal|ftl|panic|crit|critical|severe|alert|emerg|emergency)$/i];
const LEVEL_IN_TEXT = new RegExp(
  '\\b(TRACE|DEBUG|DBG|INFO|INF|NOTICE|WARN|WARNING|WRN|ERROR|ERR|FATAL|PANIC|CRITICAL|SEVERE)\\b|' +
  '(?:^|\\[)([Dd]ebug|[Ii]nfo|notice|[Ww]arn|[Ww]arning|[Ee]rror|[Ff]atal|panic|crit|emerg)[:\\]]');
/** klog and glog begin a line with the level's letter, the month and the day. */
const KLOG = /^([IWEF])\d{4} \d\d:\d\d:\d\d/;
/** @type {Dict<string>} */
const KLOG_LEVELS = { I: 'info', W: 'warn', E: 'error', F: 'fatal' };
const KEYS = {
  time: /^@?(time|timestamp|ts|t)$/i,
  level: /^@?(level|lvl|severity|levelname|log\.level)$/i,
  message: /^@?(msg|message)$/i,
};

/** @param {string} name a word, or a number as Bunyan and Pino write it */
function levelOf(name) {
  return /^[1-6]0$/.test(name) ? Math.min(4, Number(name) / 10 - 1) : LEVEL_NAMES.findIndex(names => names.test(name));
}

/** @param {string} text a line that has no fields */
function levelInText(text) {
  const [letter, word] = [KLOG.exec(text), LEVEL_IN_TEXT.exec(text.slice(0, 100))];
  return levelOf(letter ? KLOG_LEVELS[letter[1]] : word?.[1] ?? word?.[2] ?? '');
}

/** @param {string} value */
function unquoted(value) {
  try {
    return value.startsWith('"') ? String(JSON.parse(value)) : value;
  } catch (error) {
    return value.slice(1, -1);
  }
}

/**
 * The values are taken from the text, because parsing would round long numbers such as IDs.
 * @param {string} text @returns {[string, string][] | undefined}
 */
function jsonFields(text) {
  if (!text.startsWith('{') || !text.endsWith('}')) return undefined;
  try {
    JSON.parse(text);
  } catch (error) {
    return undefined;
  }
  /** @type {[string, string][]} */
  const fields = [];
  let [depth, start, key] = [0, 1, ''];
  for (const { 0: token, index = 0 } of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]:,]/g)) {
    if (depth === 1 && ':,}'.includes(token)) {
      const part = text.slice(start, index).trim();
      if (token === ':') key = unquoted(part);
      else if (part) fields.push([key, part]);
      start = index + 1;
    }
    depth += Number('{['.includes(token)) - Number('}]'.includes(token));
  }
  return fields.length > 0 ? fields : undefined;
}

/** @param {string} text @returns {[string, string][] | undefined} */
function logfmtFields(text) {
  const pair = /([\w.@/-]+)=("[^"\\]*(?:\\.[^"\\]*)*"|[^\s"]*)(?: +|$)/y;
  /** @type {[string, string][]} */
  const fields = [];
  while (pair.lastIndex < text.length) {
    const match = pair.exec(text);
    if (!match) return undefined;
    fields.push([match[1], match[2]]);
  }
  return fields.length > 1 ? fields : undefined;
}

/** @param {string} value a time, possibly in Unix seconds or milliseconds */
function timeText(value) {
  if (!/^\d{10}(\d{3}|\.\d+)?$/.test(value)) return value;
  return new Date(Number(value) < 1e10 ? 1000 * Number(value) : Number(value)).toISOString();
}

/** @param {[string, string][]} fields */
function readableOf(fields) {
  const [time, name, message] = [KEYS.time, KEYS.level, KEYS.message].map(keys => {
    const at = fields.findIndex(([key]) => keys.test(key));
    return at < 0 ? '' : unquoted(fields.splice(at, 1)[0][1]);
  });
  const level = levelOf(name);
  /** @type {Styled} */
  const readable = { text: '', spans: [] };
  /** @param {string} text @param {string} [style] */
  const add = (text, style, gap = ' ') => {
    if (!text) return;
    const start = readable.text.length && readable.text.length + gap.length;
    readable.text += (start ? gap : '') + printable(text);
    if (style) readable.spans.push({ start, end: readable.text.length, class: style });
  };
  add(timeText(time), 'log-key');
  add(name && (/^\d+$/.test(name) ? LEVELS[level] ?? name : name).toUpperCase().padEnd(5), `log-${LEVELS[level] ?? 'key'}`);
  add(parseAnsi(message.trimEnd()).text, 'log-message');
  for (const [key, value] of fields) {
    add(`${key}=`, 'log-key');
    // Quotes stay where they show the end of a value. Line breaks, as in a stack trace, are shown as such.
    const plain = unquoted(value);
    add(/^[^\s"]+$|\n/.test(plain) ? plain : value, undefined, '');
  }
  return { readable, level };
}

/** @param {import('./reader.js').Line} line @returns {Shown} */
export function shownOf(line) {
  if (line.shown) return line.shown;
  const final = overwritten(line.text);
  // The parser would take a carriage return before an escape sequence for the end of the line, and drop it.
  const raw = parseAnsi(final ? line.text.replace(/\r(?=[^\r])/g, '\\r') : line.text);
  const text = (final ?? raw).text.trim();
  const fields = jsonFields(text) ?? logfmtFields(text);
  line.shown = { raw, ...fields ? readableOf(fields) : { readable: final, level: levelInText(text) } };
  return line.shown;
}

/** @param {import('./reader.js').Line} line @param {boolean} isRaw */
export function styledOf(line, isRaw) {
  const { raw, readable } = shownOf(line);
  return isRaw ? raw : readable ?? raw;
}
