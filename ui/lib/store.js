// Caches the current page's data. A page calls need() or peek() while rendering. The store fetches the data, renders
// the page again, and keeps refreshing the data while the page uses it.
import { ApiError, apiUrl, READ_TIMEOUT_MS, request } from './api.js';

/** Thrown by need() until the first response arrives. */
export const PENDING = new Error('pending');

/**
 * @typedef {import('./api.js').RequestOptions & {everyMs?: number, once?: boolean, as?: 'text' | 'bytes'}} ReadOptions
 * `everyMs`: polling interval for data outside the servers' state, which triggers no updates. `once`: never refresh.
 */

class Read {
  /** @param {string} target @param {Query} parameters @param {ReadOptions} options */
  constructor(target, parameters, options) {
    this.abort = new AbortController();
    this.fetch = () => request(target, parameters, { ...options, signal: this.abort.signal });
    this.options = options;
    /** @type {any} */
    this.data = undefined;
    /** @type {ApiError | undefined} */
    this.error = undefined;
    this.nextToken = '';
    /** @type {number | undefined} the number of rows on all pages of a sorted list */
    this.total = undefined;
    this.isLoading = false;
    this.isOutdated = false;
    this.timer = options.everyMs && setInterval(() => document.hidden || this.isLoading || this.load(), options.everyMs);
    this.load();
  }

  async load() {
    this.isOutdated = this.isLoading;
    if (this.isLoading) return;
    this.isLoading = true;
    this.abort = new AbortController();
    const timeout = setTimeout(() => this.abort.abort(), READ_TIMEOUT_MS);
    try {
      const response = await this.fetch();
      const { as } = this.options;
      this.data = await (as === 'text' ? response.text() : as === 'bytes' ? response.arrayBuffer() : response.json());
      this.nextToken = fromHeader(response.headers.get('X-Nomad-NextToken') ?? '');
      this.total = response.headers.has('X-Nomad-Total') ? Number(response.headers.get('X-Nomad-Total')) : undefined;
      this.error = undefined;
    } catch (error) {
      this.error = error instanceof ApiError ? error : new ApiError(0, 'The response was truncated.');
      // Discard the cached data on 403 and 404. After any other error, the page keeps showing the last response.
      if (this.error.status === 403 || this.error.status === 404) this.data = undefined;
    }
    clearTimeout(timeout);
    this.isLoading = false;
    redraw();
    if (this.isOutdated) await this.load();
  }

  refresh() {
    return !this.options.everyMs && (!this.options.once || this.error?.status === 0) && this.load();
  }

  stop() {
    clearInterval(this.timer);
    this.isOutdated = false;
    // Give a request that is no longer needed 300 ms to finish, because aborting it closes its connection. After that,
    // abort it to free one of the browser's six connections.
    setTimeout(() => this.isLoading && this.abort.abort(), 300);
  }
}

/**
 * Browsers read headers as Latin-1, and the agent writes UTF-8.
 * @param {string} text
 */
function fromHeader(text) {
  return new TextDecoder().decode(Uint8Array.from(text, letter => letter.charCodeAt(0)));
}

/** @type {Map<string, {stop: () => void, refresh?: () => unknown}>} */
const running = new Map();
/** @type {Set<string>} */
const used = new Set();
/** @type {Map<string, any>} */
const remembered = new Map();
let draw = () => {};
let isScheduled = false;

/**
 * Starts a resource when a page first uses it, and stops it after a render that does not use it. If it has a
 * method `refresh`, that is called whenever the page's data is refreshed.
 * @template {{stop: () => void}} T @param {string} key @param {() => T} start @returns {T}
 */
export function whileShown(key, start) {
  used.add(key);
  if (!running.has(key)) running.set(key, start());
  return /** @type {T} */ (running.get(key));
}

/**
 * State that lasts until the path changes.
 * @template T @param {string} key @param {() => T} initial @returns {T}
 */
export function remember(key, initial) {
  if (!remembered.has(key)) remembered.set(key, initial());
  return remembered.get(key);
}

export function forgetPage() {
  remembered.clear();
}

/** Drops all cached responses, because they were fetched with another token. */
export function forgetAll() {
  for (const one of running.values()) one.stop();
  running.clear();
  forgetPage();
  redraw();
}

/**
 * Returns the current state of a request without throwing.
 * @param {string} target @param {Query} parameters @param {ReadOptions} options
 */
export function peek(target, parameters = {}, options = {}) {
  // The options belong to the key, or a read with `once` could inherit one that is refreshed.
  const key = apiUrl(target, parameters) + JSON.stringify(options);
  return whileShown(key, () => new Read(target, parameters, options));
}

/**
 * Returns the response to a request. Throws PENDING or an ApiError, which guard() turns into a message.
 * @param {string} target @param {Query} [parameters] @param {ReadOptions} [options] @returns {any}
 */
export function need(target, parameters, options) {
  const read = peek(target, parameters, options);
  if (read.data === undefined) throw read.error ?? PENDING;
  return read.data;
}

/** Refreshes all data that depends on the servers' state. */
export async function refresh() {
  const loads = [];
  for (const one of running.values()) loads.push(one.refresh?.());
  // One slow response must not delay the next refresh of all others.
  await Promise.race([Promise.all(loads), new Promise(done => setTimeout(done, 2000))]);
}

export function redraw() {
  if (isScheduled) return;
  isScheduled = true;
  requestAnimationFrame(drawNow);
}

export function drawNow() {
  isScheduled = false;
  used.clear();
  draw();
  for (const [key, one] of running) {
    if (used.has(key)) continue;
    one.stop();
    running.delete(key);
  }
}

/** @param {() => void} drawPage */
export function onDraw(drawPage) {
  draw = drawPage;
}
