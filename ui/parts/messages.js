// Draws the servers' lists of errors and warnings. Their text nests lists by counts alone:
// "1 error occurred:\n\t* Task group a validation failed: 2 errors occurred:\n\t* b\n\t* c".
import { h } from '../lib/dom.js';

const HEADING = /^([^]*?)(?: validation failed| has warnings)?:? ?(\d+) (?:errors? occurred|warnings?):$/;

/**
 * Takes one entry and those below it from `entries`. Each message that is returned begins with its place.
 * @param {string[]} entries @returns {string[]}
 */
function takeMessages(entries) {
  const entry = entries.shift() ?? '';
  const [, place, count] = HEADING.exec(entry) ?? [];
  if (!count || entries.length === 0) return [entry];
  const messages = [];
  for (let left = Number(count); left > 0 && entries.length > 0; left--) messages.push(...takeMessages(entries));
  return messages.map(message => place ? `${place}: ${message}` : message);
}

/**
 * Any other text is returned as it is.
 * @param {string} text @returns {Child}
 */
export function messageList(text) {
  const entries = text.split(/\n\t?\* /).map(entry => entry.trim());
  if (entries.length === 1 || !HEADING.test(entries[0])) return text;
  const messages = [];
  while (entries.length > 0) messages.push(...takeMessages(entries));
  return messages.length === 1 ? messages[0] : h('ul', messages.map(message => h('li', message)));
}
