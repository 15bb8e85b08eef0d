// Takes files from the user's machine: a job file, and the files that it reads with file().
import { toBase64 } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { redraw } from '../../lib/store.js';
import { badge, notice } from '../../parts/basics.js';
import { act } from '../../parts/dialog.js';

const LARGEST_FILE = 2 << 20;
const READS_FILES = /\b(file(base64|exists|set)?|templatefile|abspath|pathexpand)\(/;
const NAMED_FILE = /\bfile(?:base64|exists)?\(\s*"([^"$\\]+)"\s*\)/g;

/** @param {string} label @param {string} name for a screen reader @param {(bytes: Uint8Array) => void} take */
export function uploadButton(label, name, take) {
  const onchange = (/** @type {any} */ { target }) => act(async () => {
    const [file] = target.files;
    target.value = '';
    if (file?.size > LARGEST_FILE) throw new Error(`${file.name} is larger than 2 MiB.`);
    if (file) take(new Uint8Array(await file.arrayBuffer()));
    redraw();
  });
  return h('label.button.small.upload', label, h('input.hidden', { type: 'file', 'aria-label': name, onchange }));
}

/**
 * Windows writes UTF-16, which a byte-order mark announces.
 * @param {Uint8Array} bytes
 */
export function decodeText(bytes) {
  const mark = bytes[0] << 8 | bytes[1];
  const encoding = mark === 0xfffe ? 'utf-16le' : mark === 0xfeff ? 'utf-16be' : 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    throw new Error('The file is not text in UTF-8 or UTF-16.');
  }
}

/**
 * Paths that the job computes are known only after the parser has asked for them.
 * @param {import('../../parts/drafts.js').Draft} draft
 */
export function neededFiles(draft) {
  const source = draft.text('source').replace(/^\s*(#|\/\/).*/gm, '');
  if (!READS_FILES.test(source)) return undefined;
  /** @type {Map<string, string>} */
  const files = draft.view.files = draft.view.files ?? new Map();
  const names = new Set([...Array.from(source.matchAll(NAMED_FILE), match => match[1]), ...draft.view.missingFiles ?? []]);
  const isComplete = names.size > 0 && [...names].every(name => files.has(name));
  return notice(isComplete ? 'good' : 'warn', 'This job file reads other files, which the servers do not store. ',
    draft.opened.stored ? 'Supply them, or switch to JSON, which has their content.' : 'Supply them before you plan.',
    h('ul.needed-files', [...names].map(name => h('li', { key: name }, h('code', name),
      files.has(name) ? badge('supplied', 'good') : badge('missing', 'warn'),
      uploadButton('Choose a file', `Choose a file for ${name}`, bytes => {
        files.set(name, toBase64(bytes));
        draft.view.error = undefined;
      })))));
}
