// Draws thousands of things as small blocks. All blocks that look alike are one SVG path, so the number of elements does
// not grow. Each section has one real link, which moves to the block under the pointer or the keyboard's cursor.
import { h } from '../lib/dom.js';
import { navigate } from '../lib/location.js';
import { drawNow, redraw, remember } from '../lib/store.js';

/**
 * `tone` is a CSS class. `mark` repeats the tone's meaning without colour. `level` fills the block partly, in percent.
 * @typedef {{tone: string, mark?: keyof typeof MARKS, isRound?: boolean, isFaded?: boolean, level?: number}} Look
 * @typedef {{id: string, look: Look}} Block
 * @typedef {{section: string, id: string, at: number}} Cursor
 */
/** @template {Block} T @typedef {{name: string, blocks: T[]}} Section */
/**
 * `pitch` is the distance between blocks in pixels. `describe` returns a name and its details. `chosen` is an ID.
 * @template {Block} T
 * @typedef {{columns: number, pitch: number, describe: (block: T) => string[], href: (block: T) => string,
 *            chosen?: string}} View
 */

/** Lines through points of a 10 by 10 square, as x, y, x, y... */
const MARKS = {
  cross: [[3, 3, 7, 7], [7, 3, 3, 7]], slash: [[7, 3, 3, 7]], dash: [[3, 5, 7, 5]], dot: [[4.8, 5, 5.2, 5]],
  bang: [[5, 2.5, 5, 5.3], [5, 7.4, 5, 7.5]], tick: [[2.8, 5.2, 4.4, 6.8, 7.2, 3.4]], arrow: [[4, 3, 6.5, 5, 4, 7]],
};
const SMALLEST_WITH_MARK = 6;

/** @param {number} pitch */
function sizeOf(pitch) {
  return pitch - (pitch >= 20 ? 3 : pitch >= 9 ? 2 : 1);
}

/** @param {Block[]} blocks @param {number} columns @param {number} pitch */
function shapes(blocks, columns, pitch) {
  const size = sizeOf(pitch);
  /** @type {Map<string, string>} */
  const paths = new Map();
  const add = (/** @type {string} */ classes, /** @type {string} */ d) => paths.set(classes, (paths.get(classes) ?? '') + d);
  blocks.forEach(({ look: { tone, mark, isRound, isFaded, level } }, at) => {
    const [x, y, r] = [at % columns * pitch, Math.floor(at / columns) * pitch, size / 2];
    const faded = isFaded ? ' faded' : '';
    add(`${level === undefined ? `fill ${tone}` : 'track'}${faded}`, isRound
      ? `M${x} ${y + r}a${r} ${r} 0 1 0 ${size} 0a${r} ${r} 0 1 0 -${size} 0` : `M${x} ${y}h${size}v${size}h-${size}z`);
    if (level)
      add(`fill ${tone}${faded}`, `M${x} ${y + size}h${size}v-${Math.ceil(size * Math.min(level, 100) / 100)}h-${size}z`);
    for (const line of mark && size >= SMALLEST_WITH_MARK ? MARKS[mark] : [])
      add(`mark${faded}`, `M${line.map((value, axis) => ((axis % 2 ? y : x) + value * size / 10).toFixed(1)).join(' ')}`);
  });
  const layer = (/** @type {string} */ classes) => ['t', 'f', 'm'].indexOf(classes[0]);
  return [...paths].sort(([a], [b]) => layer(a) - layer(b)).map(([classes, d]) => h('path', { key: classes, class: classes, d }));
}

/** @param {Block[]} blocks @param {number} columns @param {number} pitch */
function drawing(blocks, columns, pitch) {
  const [width, height] = [Math.min(columns, blocks.length) * pitch, Math.ceil(blocks.length / columns) * pitch];
  return h('svg.block-shapes', { width, height, 'aria-hidden': 'true', style: { '--pen': `${Math.max(1, pitch / 10)}px` } },
    shapes(blocks, columns, pitch));
}

/**
 * One block, as a symbol beside a text.
 * @param {Look} look
 */
export function swatch(look) {
  return drawing([{ id: '', look }], 1, 15);
}

/** @param {[Look, string][]} entries */
export function legend(entries) {
  return h('ul.legend', entries.map(([look, text]) => h('li', swatch(look), text)));
}

/**
 * Returns the section and the position that a key leads to, or undefined for a key that does not move the cursor.
 * @param {string} key @param {number[]} lengths of all sections @param {number} section @param {number} at
 * @param {number} columns @returns {[number, number] | undefined}
 */
function step(key, lengths, section, at, columns) {
  const last = lengths[section] - 1;
  const lastRow = last - last % columns;
  /** @type {Dict<number>} */
  const targets = { ArrowLeft: at - 1, ArrowRight: at + 1, ArrowUp: at - columns, Home: 0, End: last, PageUp: -1,
    ArrowDown: at < lastRow ? Math.min(last, at + columns) : last + 1, PageDown: last + 1 };
  const to = targets[key];
  if (to === undefined) return undefined;
  if (to < 0) return section === 0 ? [section, at] : [section - 1, key === 'PageUp' ? 0 : lengths[section - 1] - 1];
  if (to > last) return section === lengths.length - 1 ? [section, at] : [section + 1, 0];
  return [section, to];
}

/** @param {number} at @param {{columns: number, pitch: number}} view */
function boxAt(at, { columns, pitch }) {
  const size = `${sizeOf(pitch)}px`;
  return { left: `${at % columns * pitch}px`, top: `${Math.floor(at / columns) * pitch}px`, width: size, height: size };
}

/** @param {MouseEvent} event @param {{columns: number, pitch: number}} view @returns {number} -1 beside the blocks */
function positionOf(event, { columns, pitch }) {
  const box = /** @type {Element} */ (event.currentTarget).getBoundingClientRect();
  const column = Math.floor((event.clientX - box.left) / pitch);
  return column < columns ? Math.floor((event.clientY - box.top) / pitch) * columns + column : -1;
}

/**
 * Returns one element for each section. Together they are one tab stop, and the arrow keys move through all of them.
 * @template {Block} T @param {string} key unique within the page @param {Section<T>[]} sections none is empty
 * @param {View<T>} view
 */
export function blockMaps(key, sections, view) {
  const cursor = remember(`blocks ${key}`, () => /** @type {Cursor} */ ({ section: '', id: '', at: 0 }));
  const current = Math.max(0, sections.findIndex(one => one.name === cursor.section));
  /** @param {number} number @param {number} at */
  const moveTo = (number, at) =>
    Object.assign(cursor, { section: sections[number].name, id: sections[number].blocks[at].id, at });
  return sections.map(({ name, blocks }, number) => {
    // The cursor stays on its block when blocks move, and at its position when its block is gone.
    const found = number === current ? blocks.findIndex(block => block.id === cursor.id) : 0;
    const at = found >= 0 ? found : Math.min(cursor.at, blocks.length - 1);
    const [title, ...details] = view.describe(blocks[at]);
    const chosen = view.chosen ? blocks.findIndex(block => block.id === view.chosen) : -1;
    /** @param {KeyboardEvent} event */
    const onkeydown = event => {
      const to = step(event.key, sections.map(one => one.blocks.length), number, at, view.columns);
      if (!to || event.altKey || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      moveTo(...to);
      drawNow();
      document.getElementById(`${key}-cursor-${to[0]}`)?.focus();
    };
    /** @param {PointerEvent} event */
    const onpointermove = event => {
      const to = positionOf(event, view);
      if (!blocks[to] || (to === at && number === current)) return;
      moveTo(number, to);
      redraw();
    };
    /**
     * A finger, or a fast mouse, clicks before the link has moved.
     * @param {MouseEvent} event
     */
    const onclick = event => {
      const to = positionOf(event, view);
      if (event.target instanceof HTMLAnchorElement || !blocks[to]) return;
      moveTo(number, to);
      navigate(view.href(blocks[to]));
    };
    const box = boxAt(at, view);
    return h('div.block-map', { key: name, role: 'group', 'aria-label': `${name}. The arrow keys move between the blocks.`,
      onpointermove, onclick },
    drawing(blocks, view.columns, view.pitch),
    chosen >= 0 && h('span.block-chosen', { style: boxAt(chosen, view) }),
    h('a.block-cursor', { id: `${key}-cursor-${number}`, href: view.href(blocks[at]), tabindex: number === current ? 0 : -1,
      'aria-label': [title, ...details].join(', '), style: box, onkeydown }),
    h('div.block-tip', { role: 'status', class: at % view.columns * view.pitch > 240 && 'leftward',
      style: { '--x': box.left, top: box.top } }, h('strong', title), details.map(line => h('div', line))));
  });
}
