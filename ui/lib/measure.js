// Tells a page how much room an element has, for pictures that choose their layout from it.
import { redraw, whileShown } from './store.js';

/** Used until the element has been drawn once. */
const ASSUMED_WIDTH = 300;

class Room {
  constructor() {
    this.width = ASSUMED_WIDTH;
    /** The distance from the top of the document. */
    this.top = 0;
    /** @type {Element | undefined} */
    this.element = undefined;
    this.observer = new ResizeObserver(() => this.measure());
    // The element moves when something above it changes its height.
    this.observer.observe(document.body);
    /** Pass this as the element's `updated`. */
    this.watch = (/** @type {Element} */ element) => {
      if (element === this.element) return;
      if (this.element) this.observer.unobserve(this.element);
      this.element = element;
      this.observer.observe(element);
      this.measure();
    };
  }

  measure() {
    if (!this.element?.isConnected) return;
    const box = this.element.getBoundingClientRect();
    const [width, top] = [Math.floor(box.width), Math.round(box.top + scrollY)];
    if (width === this.width && Math.abs(top - this.top) < 2) return;
    Object.assign(this, { width, top });
    redraw();
  }

  stop() {
    this.observer.disconnect();
  }
}

/** @param {string} key unique within the page */
export function room(key) {
  return whileShown(`room ${key}`, () => new Room());
}
