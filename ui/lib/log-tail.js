// Follows task logs. It polls the end of each log instead of holding a stream open, because a browser allows only six
// connections to a host and a merged view has many logs.
import { ApiError, fromBase64, path, request } from './api.js';
import { plainText } from './format.js';
import { sleep, visible } from './live.js';
import { redraw } from './store.js';

/**
 * @typedef {{alloc: string, task: string, type: string, label: string}} LogSource
 * @typedef {{source: LogSource, text: string}} LogLine
 */

const SMALLEST_WINDOW = 1024;
const LARGEST_WINDOW = 4 << 20;
const MOST_LINES = 100000;

/** @param {LogSource} source @param {number} size */
async function lastFrames(source, size) {
  const parameters = { task: source.task, type: source.type, origin: 'end', offset: size };
  const text = await (await request(path`/v1/client/fs/logs/${source.alloc}`, parameters)).text();
  /** @type {{Data?: string, File: string, Offset: number}[]} */
  const frames = JSON.parse(`[${text.replace(/\}\s*\{/g, '},{')}]`);
  return frames.filter(frame => frame.Data).map(frame => {
    const data = fromBase64(frame.Data ?? '');
    return { file: Number(frame.File.split('.').pop()), start: frame.Offset - data.length, data };
  });
}

/** One log, and how far it has been read. */
class Cursor {
  /** @param {LogSource} source @param {number} history the size of the first read in bytes */
  constructor(source, history) {
    this.source = source;
    this.size = history;
    this.file = -1;
    this.offset = 0;
    this.decoder = new TextDecoder();
    /**
     * The last line, while it is incomplete.
     * @type {LogLine | undefined}
     */
    this.open = undefined;
    this.error = '';
  }

  /** @returns {Promise<LogLine[]>} the new lines */
  async read() {
    const frames = await lastFrames(this.source, this.size);
    const [first] = frames;
    const isFull = frames.reduce((sum, frame) => sum + frame.data.length, 0) >= this.size;
    const hasGap = isFull && (first.file > this.file || (first.file === this.file && first.start > this.offset));
    const isFirstRead = this.file < 0;
    if (hasGap && !isFirstRead && this.size < LARGEST_WINDOW) {
      this.size *= 16;
      return this.read();
    }
    let text = '';
    for (const { file, start, data } of frames) {
      const seen = file < this.file ? data.length : file === this.file ? Math.max(0, this.offset - start) : 0;
      if (seen >= data.length) continue;
      text += this.decoder.decode(data.subarray(seen), { stream: true });
      [this.file, this.offset] = [file, start + data.length];
    }
    this.file = Math.max(this.file, 0);
    this.size = Math.min(LARGEST_WINDOW, SMALLEST_WINDOW + (isFirstRead ? 0 : 2 * text.length));
    if (!hasGap) return this.split(text);
    this.open = undefined;
    const notice = isFirstRead ? '' : '[Lines were skipped here. Download the log to see them.]\n';
    return this.split(notice + text.slice(text.indexOf('\n') + 1));
  }

  /** @param {string} text */
  split(text) {
    const lines = [];
    for (const part of text.match(/[^\n]*\n|[^\n]+/g) ?? []) {
      const line = this.open ?? { source: this.source, text: '' };
      if (!this.open) lines.push(line);
      line.text = plainText(line.text + part.replace('\n', ''));
      this.open = part.endsWith('\n') ? undefined : line;
    }
    return lines;
  }
}

/**
 * Log files store no timestamps. Lines that start with a timestamp are sorted by it.
 * @param {LogLine[][]} logs
 */
function interleave(logs) {
  const timed = logs.flatMap(lines => {
    let time = '';
    return lines.map(line => {
      time = /\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d[.\d]*/.exec(line.text.slice(0, 60))?.[0].replace(/\D/g, '') ?? time;
      return { line, time };
    });
  });
  return timed.sort((a, b) => a.time < b.time ? -1 : Number(a.time > b.time)).map(({ line }) => line);
}

export class LogTail {
  /** @param {number} history */
  constructor(history) {
    this.history = history;
    /** @type {Map<string, Cursor>} */
    this.cursors = new Map();
    /** @type {LogLine[]} */
    this.lines = [];
    this.hasLoaded = false;
    this.isPaused = false;
    this.isStopped = false;
    queueMicrotask(() => this.run());
  }

  /**
   * Lines from removed sources are kept.
   * @param {LogSource[]} sources
   */
  follow(sources) {
    this.cursors = new Map(sources.map(source => {
      const key = `${source.alloc}/${source.task}/${source.type}`;
      return [key, this.cursors.get(key) ?? new Cursor(source, this.history)];
    }));
  }

  errors() {
    return [...new Set([...this.cursors.values()].filter(one => one.error).map(one => `${one.source.label}: ${one.error}`))];
  }

  async run() {
    while (!this.isStopped) {
      await visible();
      if (!this.isPaused) await this.poll();
      await sleep(400 + 50 * this.cursors.size);
    }
  }

  async poll() {
    const logs = await Promise.all([...this.cursors.values()].map(async cursor => {
      try {
        const lines = await cursor.read();
        cursor.error = '';
        return lines;
      } catch (error) {
        // A task that has not started has no log yet.
        cursor.error = error instanceof ApiError && error.status === 404 ? '' : /** @type {Error} */ (error).message;
        return [];
      }
    }));
    this.lines = this.lines.concat(interleave(logs)).slice(-MOST_LINES);
    this.hasLoaded = true;
    redraw();
  }

  stop() {
    this.isStopped = true;
  }
}
