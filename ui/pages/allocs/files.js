// Renders the file browser for an allocation directory.
import { parseAnsi } from '../../lib/ansi.js';
import { path, request, saveFile, WITHOUT_TIMEOUT } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { bytes } from '../../lib/format.js';
import { allocUrl, escapePath } from '../../lib/location.js';
import { need } from '../../lib/store.js';
import { ago, button, card, code, link, notice } from '../../parts/basics.js';
import { act } from '../../parts/dialog.js';
import { icon } from '../../parts/icons.js';
import { emptyState } from '../../parts/states.js';
import { styledText } from '../../parts/styled-text.js';
import { table } from '../../parts/table.js';

const MOST_SHOWN_BYTES = 256 << 10;
const MOST_SHOWN_FILES = 1000;
const POLL = { everyMs: 3000 };

/** @param {Alloc} alloc @param {string[]} parts */
function fileUrl(alloc, parts) {
  return allocUrl(alloc.ID, escapePath(['fs', ...parts].join('/')));
}

/** @param {Alloc} alloc @param {string[]} parts */
function folderView(alloc, parts) {
  /** @type {AllocFile[]} */
  const files = need(path`/v1/client/fs/ls/${alloc.ID}`, { path: parts.join('/') || '/' }, POLL) ?? [];
  const sorted = [...files].sort((a, b) => Number(b.IsDir) - Number(a.IsDir) || a.Name.localeCompare(b.Name));
  return [
    table(sorted.slice(0, MOST_SHOWN_FILES), [
      ['Name', file => h('a.file', { href: fileUrl(alloc, [...parts, file.Name]) }, icon(file.IsDir ? 'folder' : 'file'),
        file.Name), 'main'],
      ['Size', file => file.IsDir ? '' : bytes(file.Size)],
      ['Changed', file => ago(file.ModTime), 'roomy'],
    ], emptyState('This folder is empty', 'Go up with the links above.')),
    files.length > MOST_SHOWN_FILES && h('p.muted.padded', `The first ${MOST_SHOWN_FILES} of ${files.length} are shown.`),
  ];
}

/** @type {WeakMap<ArrayBuffer, Child>} */
const drawn = new WeakMap();

/**
 * Text with terminal colours gets a terminal's dark background.
 * @param {ArrayBuffer} buffer @param {boolean} isCut
 */
function textView(buffer, isCut) {
  if (!drawn.has(buffer)) {
    const styled = parseAnsi(new TextDecoder().decode(buffer, { stream: isCut }));
    drawn.set(buffer, styled.spans.length > 0 ? h('pre.code.console', { tabindex: 0 }, styledText(styled)) : code(styled.text));
  }
  return drawn.get(buffer);
}

/**
 * Every file is shown as text, whatever its type.
 * @param {Alloc} alloc @param {string} name @param {AllocFile} file
 */
function fileView(alloc, name, file) {
  if (file.Size === 0) return emptyState('This file is empty', 'Content appears here when it is written.');
  const buffer = need(path`/v1/client/fs/readat/${alloc.ID}`, { path: name, offset: 0, limit: MOST_SHOWN_BYTES },
    { ...POLL, as: 'bytes' });
  if (new Uint8Array(buffer).includes(0))
    return emptyState('This file is not text', `Download it to see its ${bytes(file.Size)}.`);
  return [
    file.Size > MOST_SHOWN_BYTES && notice('warn', `The first ${bytes(MOST_SHOWN_BYTES)} of ${bytes(file.Size)} are shown.`),
    textView(buffer, file.Size > MOST_SHOWN_BYTES),
  ];
}

/** @param {Alloc} alloc @param {string} name */
export function filesTab(alloc, name) {
  const parts = name.split('/').filter(Boolean);
  /** @type {AllocFile} */
  const file = need(path`/v1/client/fs/stat/${alloc.ID}`, { path: name || '/' }, POLL);
  const download = () => act(async () =>
    saveFile(file.Name, [await (await request(path`/v1/client/fs/cat/${alloc.ID}`, { path: name }, WITHOUT_TIMEOUT)).blob()]));
  return card(
    h('span.crumbs', link('All files', fileUrl(alloc, [])),
      parts.map((part, at) => link(part, fileUrl(alloc, parts.slice(0, at + 1))))),
    file.IsDir ? folderView(alloc, parts) : fileView(alloc, name, file),
    !file.IsDir && button('Download', download, 'small'));
}
