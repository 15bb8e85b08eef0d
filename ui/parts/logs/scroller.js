// Scrolls through many lines of different heights, and draws only those near the visible ones.
//
// The position is a line and a distance from it, not a number of pixels. It is restored after each draw, so the text
// stands still when lines come and go above or below it.
import { h } from '../../lib/dom.js';
import { redraw } from '../../lib/store.js';

/** @typedef {import('../../lib/logs/reader.js').Line} Line */

/** The height of a line that is not wrapped, and of the heading above the first line, as in logs.css. */
const LINE_HEIGHT = 20;
const HEADING_HEIGHT = 32;
const OVERSCAN = 800;
/** Selected lines stay in the document when they are scrolled out of view, up to this many. */
const MAX_SELECTED_LINES = 5000;

/**
 * The first index below `count` for which `isPast` is true, or `count`.
 * @param {number} count @param {(index: number) => boolean} isPast
 */
export function firstIndex(count, isPast) {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isPast(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

export class Scroller {
  /** @param {() => boolean} mayFollow whether reaching the bottom starts to follow @param {() => void} onMove */
  constructor(mayFollow, onMove) {
    this.mayFollow = mayFollow;
    this.onMove = onMove;
    this.isFollowing = true;
    /** A mouse button is down, so a selection may be about to begin. */
    this.isHeld = false;
    this.anchor = { order: 0, distance: 0 };
    /** @type {Line[]} */
    this.rows = [];
    /** The top of each row, and the bottom of the last. */
    this.tops = Float64Array.of(HEADING_HEIGHT);
    /** @type {WeakMap<Line, number>} */
    this.heights = new WeakMap();
    this.layout = '';
    this.first = this.end = this.scrollTop = 0;
    this.viewHeight = innerHeight;
    /** The document does not show the position yet. */
    this.isPending = true;
    /** @type {Element | undefined} */
    this.box = undefined;
    this.observer = new ResizeObserver(redraw);
  }

  /** @param {number} order */
  indexOf(order) {
    return Math.min(this.rows.length - 1, firstIndex(this.rows.length, at => this.rows[at].order >= order));
  }

  /** @param {number} y */
  indexAt(y) {
    return Math.max(0, Math.min(this.rows.length - 1, firstIndex(this.rows.length, at => this.tops[at + 1] > y)));
  }

  /** @returns {Line | undefined} */
  topRow() {
    return this.rows[this.indexAt(this.scrollTop)];
  }

  /** @returns {Line | undefined} */
  bottomRow() {
    return this.rows[this.indexAt(this.scrollTop + this.viewHeight - 1)];
  }

  isNearTop() {
    return !this.isPending && this.scrollTop < OVERSCAN;
  }

  isNearBottom() {
    return !this.isPending && this.tops[this.rows.length] - this.scrollTop - this.viewHeight < OVERSCAN;
  }

  /** @param {number} order @param {number} distance from the top of the view to the top of that row */
  moveTo(order, distance = this.viewHeight / 3) {
    Object.assign(this, { anchor: { order, distance }, isFollowing: false, isPending: true });
    redraw();
  }

  follow() {
    if (this.selectedRows()) getSelection()?.removeAllRanges();
    Object.assign(this, { isFollowing: true, isPending: true });
    redraw();
  }

  /** The orders of the first and the last selected row. */
  selectedRows() {
    const selection = getSelection();
    if (!this.box || !selection || selection.isCollapsed) return undefined;
    const range = selection.getRangeAt(0);
    if (!range.intersectsNode(this.box)) return undefined;
    const rows = [...this.box.querySelectorAll('[data-order]')].filter(row => range.intersectsNode(row));
    return rows.length > 0 ? [rows[0], rows[rows.length - 1]].map(row => Number(row.getAttribute('data-order'))) : undefined;
  }

  /** Takes the position from the document, where the user may have changed it. */
  look() {
    const { box } = this;
    if (this.isPending || !box?.isConnected) return;
    const isAtBottom = box.scrollHeight - box.scrollTop - box.clientHeight < LINE_HEIGHT / 2;
    if (box.scrollTop !== this.scrollTop) {
      if (box.scrollTop < this.scrollTop && !isAtBottom) this.isFollowing = false;
      this.scrollTop = box.scrollTop;
      this.setAnchor();
    }
    if (isAtBottom && this.mayFollow()) this.isFollowing = true;
  }

  setAnchor() {
    const at = this.indexAt(this.scrollTop);
    if (this.rows[at]) this.anchor = { order: this.rows[at].order, distance: this.tops[at] - this.scrollTop };
  }

  measure() {
    this.tops = new Float64Array(this.rows.length + 1).fill(HEADING_HEIGHT, 0, 1);
    this.rows.forEach((row, at) => this.tops[at + 1] = this.tops[at] + (this.heights.get(row) ?? LINE_HEIGHT));
  }

  wantedTop() {
    const bottom = Math.max(0, this.tops[this.rows.length] - this.viewHeight);
    if (this.rows.length === 0 || (this.isFollowing && !this.isHeld)) return bottom;
    return Math.max(0, Math.min(bottom, this.tops[this.indexOf(this.anchor.order)] - this.anchor.distance));
  }

  isCovered() {
    return this.first <= this.indexAt(this.scrollTop - OVERSCAN / 2) &&
      (this.end > this.indexAt(this.scrollTop + this.viewHeight + OVERSCAN / 2) || this.rows.length === 0);
  }

  /**
   * Measures the rows that were drawn, and restores the position.
   * @param {Element} box
   */
  settle(box) {
    if (!box.isConnected || !this.isPending) return;
    if (box !== this.box) {
      this.observer.disconnect();
      this.observer.observe(box);
      this.box = box;
    }
    this.viewHeight = box.clientHeight;
    let hasChanged = false;
    box.querySelectorAll('[data-order]').forEach((element, at) => {
      const [row, { height }] = [this.rows[this.first + at], element.getBoundingClientRect()];
      if (!row || height === (this.heights.get(row) ?? LINE_HEIGHT)) return;
      this.heights.set(row, height);
      hasChanged = true;
    });
    if (hasChanged) this.measure();
    const top = this.wantedTop();
    if (Math.abs(box.scrollTop - top) >= 1) box.scrollTop = top;
    this.scrollTop = box.scrollTop;
    this.isPending = false;
    this.setAnchor();
    if (!this.isCovered()) redraw();
    this.onMove();
  }

  onScroll() {
    const wasFollowing = this.isFollowing;
    this.look();
    if (wasFollowing !== this.isFollowing || !this.isCovered()) redraw();
    this.onMove();
  }

  hold() {
    this.isHeld = true;
    const release = () => {
      this.isHeld = false;
      for (const name of ['pointerup', 'pointercancel', 'contextmenu']) removeEventListener(name, release);
      redraw();
    };
    for (const name of ['pointerup', 'pointercancel', 'contextmenu']) addEventListener(name, release);
  }

  /**
   * @param {Line[]} rows in order; another array whenever they change
   * @param {{heading: Child, layout: string, row: (line: Line) => Child, props: import('../../lib/dom.js').Props}} how
   *   `layout` changes when the heights of the rows do. Each row is one element, with its order as `data-order`.
   */
  draw(rows, { heading, layout, row, props }) {
    this.look();
    const selected = this.selectedRows();
    if (selected) this.isFollowing = false;
    const fullLayout = `${layout} ${this.box?.clientWidth}`;
    const isStale = rows !== this.rows || fullLayout !== this.layout;
    if (fullLayout !== this.layout) this.heights = new WeakMap();
    Object.assign(this, { rows, layout: fullLayout, isPending: true });
    if (isStale) this.measure();
    const top = this.wantedTop();
    this.first = this.indexAt(top - OVERSCAN);
    this.end = Math.min(rows.length, this.indexAt(top + this.viewHeight + OVERSCAN) + 1);
    if (selected && rows.length > 0) {
      const [first, end] = [Math.min(this.first, this.indexOf(selected[0])), Math.max(this.end, this.indexOf(selected[1]) + 1)];
      if (end - first <= MAX_SELECTED_LINES) Object.assign(this, { first, end });
    }
    const space = (/** @type {number} */ height) => h('div', { style: { height: `${height}px` } });
    return h('div.log', {
      ...props, onscroll: () => this.onScroll(), onpointerdown: () => this.hold(),
      updated: (/** @type {Element} */ box) => queueMicrotask(() => this.settle(box)),
    }, h('div.log-heading', heading), space(this.tops[this.first] - HEADING_HEIGHT),
    h('div.log-lines', rows.slice(this.first, this.end).map(row)), space(this.tops[rows.length] - this.tops[this.end]));
  }

  stop() {
    this.observer.disconnect();
  }
}
