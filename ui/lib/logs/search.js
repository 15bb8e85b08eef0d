// Searches log lines as they are shown, ignoring case. A regular expression can take for ever, so it runs in a worker.
import { assetUrl } from '../location.js';
import { styledOf } from './format.js';
import { rangesOf } from './ranges.js';

/** @typedef {import('./reader.js').Line} Line */

const BATCH_LINES = 2000;
const BATCH_TIMEOUT_MS = 3000;

export class LogSearch {
  /** @param {string} text @param {boolean} isRegex @param {boolean} isRaw */
  constructor(text, isRegex, isRaw) {
    this.isRegex = isRegex;
    this.isRaw = isRaw;
    this.error = '';
    this.isStopped = false;
    this.queue = Promise.resolve();
    /** @type {Worker | undefined} */
    this.worker = undefined;
    this.cancel = () => {};
    this.pattern = /$^/g;
    try {
      this.pattern = new RegExp(isRegex ? text : text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'gi');
    } catch (error) {
      this.error = `This is not a valid regular expression: ${/** @type {Error} */ (error).message.split(': ').pop()}.`;
    }
  }

  /**
   * The matches in a line that scan() has seen.
   * @param {Line} line
   */
  rangesIn({ found }) {
    return found?.by === this && !this.error ? found.ranges : [];
  }

  /**
   * Searches the lines that have not been searched yet. A failure is left in `error`.
   * @param {Line[]} lines
   */
  scan(lines) {
    this.queue = this.queue.then(async () => {
      const fresh = lines.filter(line => line.found?.by !== this);
      while (fresh.length > 0 && !this.error && !this.isStopped) {
        const batch = fresh.splice(-BATCH_LINES);
        const [sizes, texts] = [batch.map(line => line.size), batch.map(line => styledOf(line, this.isRaw).text)];
        /** @type {number[][]} */
        const found = this.isRegex ? await this.inWorker(texts) : texts.map(text => rangesOf(this.pattern, text));
        for (const [at, line] of batch.entries())
          if (!this.isStopped && line.size === sizes[at]) line.found = { by: this, ranges: found[at] };
        if (fresh.length > 0) await new Promise(done => setTimeout(done));
      }
    }).catch(error => {
      this.error = error.message;
      this.worker?.terminate();
    });
    return this.queue;
  }

  /** @param {string[]} texts */
  async inWorker(texts) {
    if (!this.worker) {
      this.worker = new Worker(assetUrl('log-search.js'), { type: 'module' });
      await this.answer(this.worker, 20 * BATCH_TIMEOUT_MS, 'The search could not be started.');
    }
    this.worker.postMessage({ pattern: this.pattern, texts });
    return this.answer(this.worker, BATCH_TIMEOUT_MS,
      'This regular expression takes too long. Avoid nested repetition such as (a+)+.');
  }

  /** @param {Worker} worker @param {number} timeoutMs @param {string} whenLate @returns {Promise<any>} */
  answer(worker, timeoutMs, whenLate) {
    let timer = 0;
    return new Promise((resolve, reject) => {
      timer = setTimeout(() => reject(new Error(whenLate)), timeoutMs);
      worker.onmessage = event => resolve(event.data);
      worker.onerror = event => {
        event.preventDefault();
        reject(new Error(`The search failed: ${event.message ?? 'its script could not be loaded'}.`));
      };
      this.cancel = () => reject(new Error('The search was cancelled.'));
    }).finally(() => clearTimeout(timer));
  }

  stop() {
    this.isStopped = true;
    this.cancel();
    this.worker?.terminate();
  }
}
