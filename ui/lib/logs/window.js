// The part of one or more logs that is in memory, merged into one series of lines.
//
// The window is a list of pages. Each page knows where every log stood at its start and its end, so pages at either
// end can be dropped and read again. Only one of the asynchronous methods may run at a time.
import { LogReader, START } from './reader.js';
import { LogTimes } from './times.js';

/**
 * @typedef {import('./reader.js').Line} Line
 * @typedef {import('./reader.js').Mark} Mark
 * @typedef {import('./reader.js').Batch} Batch
 * @typedef {Map<string, Mark>} Marks
 * @typedef {{lines: Line[], from: Marks, to: Marks, isThinned?: boolean, removed?: number}} Page
 */

const LIMITS = { lines: 50000, bytes: 16 << 20 };
/** New lines are added to the last page until it has this many. */
const PAGE_LINES = 500;
/** What a page's marks count for against the limit of lines. */
const PAGE_COST = 10;
const MIN_READ_BYTES = 16 << 10;
const RETRY_MS = 10000;
const ENDED_POLL_MS = 30000;

/** One log of a window. */
class Log extends LogReader {
  /** @param {import('./reader.js').Source} source */
  constructor(source) {
    super(source);
    this.error = '';
    this.hasNewer = false;
    /** The log is no longer wanted, and is removed when its last lines have been read. */
    this.isRetired = false;
    this.quietMs = 0;
    this.dueAt = 0;
    /**
     * Lines that were read next to a mark, but belong to a later page by their time.
     * @type {Batch & {mark: Mark, isOlder: boolean} | undefined}
     */
    this.spare = undefined;
  }

  /** @param {Mark | undefined} mark @param {boolean} isOlder @param {number} size @returns {Promise<Batch | undefined>} */
  async read(mark, isOlder, size) {
    const { spare } = this;
    if (spare?.lines.length && spare.mark === mark && spare.isOlder === isOlder) return spare;
    try {
      const batch = await (mark && !isOlder ? this.newer(mark, size) : this.older(mark, size));
      this.error = '';
      return batch;
    } catch (error) {
      this.error = /** @type {Error} */ (error).message;
      this.dueAt = performance.now() + RETRY_MS;
      return undefined;
    }
  }
}

/**
 * Sorts the lines of several logs by time. Lines beyond the point to which all logs have been read are left out.
 * Lines of which no time is known come first, so that they are never taken for the newest.
 * @param {LogTimes} clock @param {{mark?: Mark, batch: Batch}[]} read @param {boolean} isOlder
 * @returns {Promise<{lines: Line[], taken: Line[][]}>}
 */
async function merge(clock, read, isOlder) {
  const batches = read.map(({ batch }) => batch.lines);
  if (batches.filter(lines => lines.length > 0).length < 2) return { lines: batches.flat(), taken: batches };
  const ends = read.filter(({ mark, batch }) => isOlder ? !mark : !batch.hasMore).flatMap(({ batch }) => batch.lines.slice(-1));
  const found = await clock.of(batches, ends);
  // An estimate only says how late a line can be, so it does not hold back the older lines of other logs.
  const edges = found.filter(({ isEstimate }, at) => read[at].batch.hasMore && !(isOlder && isEstimate))
    .map(({ times }) => times[isOlder ? 0 : times.length - 1]).filter(Number.isFinite);
  const [earliest, latest] = isOlder ? [Math.max(...edges), Infinity] : [-Infinity, Math.min(...edges)];
  const timed = batches.map((lines, at) => lines.map((line, index) => ({ line, time: found[at].times[index] }))
    .filter(({ time }) => time === -Infinity || (time >= earliest && time <= latest)));
  return {
    lines: timed.flat().sort((a, b) => a.time < b.time ? -1 : Number(a.time > b.time)).map(({ line }) => line),
    taken: timed.map(its => its.map(({ line }) => line)),
  };
}

export class LogWindow {
  constructor(limits = LIMITS) {
    this.limits = limits;
    this.times = new LogTimes();
    /** @type {Map<string, Log>} */
    this.logs = new Map();
    /** @type {Page[]} */
    this.pages = [];
    /**
     * The lines of all pages. The array is replaced whenever a line changes.
     * @type {Line[]}
     */
    this.lines = [];
    this.lowest = this.highest = 0;
    /** How many bytes have been added to the window, including those that were dropped since. */
    this.bytesRead = 0;
  }

  /** @param {import('./reader.js').Source[]} sources */
  setSources(sources) {
    for (const log of this.logs.values()) log.isRetired = true;
    for (const source of sources) {
      const log = this.logs.get(source.key) ?? new Log(source);
      if (log.source.hasEnded !== source.hasEnded) log.dueAt = 0;
      Object.assign(log.source, source);
      log.isRetired = false;
      this.logs.set(source.key, log);
    }
  }

  errors() {
    return [...new Set([...this.logs.values()].filter(log => log.error).map(log => `${log.source.label}: ${log.error}`))];
  }

  hasOlder() {
    return [...this.pages[0]?.from ?? []].some(([key, mark]) => !mark.isFirst && this.logs.get(key)?.error === '');
  }

  /** Unlike hasOlder(), this also counts the logs that cannot be read now, and those that were removed. */
  isAtStart() {
    const from = this.pages[0]?.from ?? new Map();
    return [...from.values()].every(mark => mark.isFirst) && [...this.logs].every(([key, log]) => !log.error || from.has(key));
  }

  /** Whether lines are known to follow the window. Otherwise new lines are found by polling newer(). */
  hasNewer() {
    return [...this.logs.values()].some(log => log.hasNewer && !log.error);
  }

  /** Unlike hasNewer(), this also counts the logs that cannot be read now. */
  isAtEnd() {
    return ![...this.logs.values()].some(log => log.hasNewer);
  }

  isFull() {
    return this.lines.length + PAGE_COST * this.pages.length > this.limits.lines ||
      this.lines.reduce((sum, line) => sum + line.size, 0) > this.limits.bytes;
  }

  /** @param {number} size about how many bytes to read from all logs together */
  async openEnd(size) {
    const page = await this.read([...this.logs.values()], new Map(), true, size);
    for (const log of this.logs.values()) Object.assign(log, { hasNewer: false, quietMs: 0 });
    this.pages = [];
    this.add(page, false);
  }

  /** @param {Marks | undefined} marks undefined for the start of the logs @param {number} size */
  async openAt(marks, size) {
    const from = new Map([...this.logs.keys()].map(key => [key, marks?.get(key) ?? START]));
    const page = await this.read([...this.logs.values()], from, false, size);
    this.pages = [];
    this.add(page, false);
  }

  /** @param {number} size */
  async older(size) {
    const { from } = this.pages[0];
    const logs = [...this.logs.values()].filter(log => !log.error && from.has(log.source.key));
    this.add(await this.read(logs, from, true, size), true);
  }

  /**
   * Reads on in the logs that have more lines, and in those that are due. A quiet log is due less and less often.
   * @param {number} size @returns {Promise<number>} how many logs were asked
   */
  async newer(size) {
    const logs = [...this.logs.values()].filter(log => (log.hasNewer && !log.error) || log.dueAt <= performance.now());
    if (logs.length === 0) return 0;
    const page = await this.read(logs, this.pages[this.pages.length - 1].to, false, size);
    // A log that has joined has no marks in the earlier pages.
    for (const [key, mark] of page.from)
      for (const { from, to } of this.pages) if (!to.has(key)) [from, to].forEach(marks => marks.set(key, mark));
    this.add(page, false);
    // The marks of a removed log stay, so that it goes on where it stopped if it comes back.
    for (const log of logs)
      if (log.isRetired && (log.error || (!log.hasNewer && log.quietMs > 0))) this.logs.delete(log.source.key);
    return logs.length;
  }

  /** Makes all logs due. */
  wake() {
    for (const log of this.logs.values()) log.dueAt = 0;
  }

  /**
   * Reads the page before or after `marks`. A log without a mark is read from its end.
   * @param {Log[]} logs @param {Marks} marks @param {boolean} isOlder @param {number} size @returns {Promise<Page>}
   */
  async read(logs, marks, isOlder, size) {
    const each = Math.max(MIN_READ_BYTES, Math.floor(size / logs.length));
    const answers = await Promise.all(logs.map(async log => {
      const mark = marks.get(log.source.key);
      const batch = await log.read(mark, isOlder, each);
      return batch ? [{ log, mark, batch: mark || isOlder ? batch : { ...batch, hasMore: false } }] : [];
    }));
    const read = answers.flat();
    const { lines, taken } = await merge(this.times, read, isOlder);
    const page = { lines, from: new Map(marks), to: new Map(marks) };
    for (const [at, { log, mark, batch }] of read.entries()) {
      const [all, its] = [batch.lines, taken[at]];
      const near = mark ?? (isOlder ? all[all.length - 1]?.end : all[0]?.start) ?? START;
      const far = (isOlder ? its[0]?.start : its[its.length - 1]?.end) ?? (isOlder && all.length === 0 ? START : near);
      page.from.set(log.source.key, isOlder ? far : near);
      page.to.set(log.source.key, isOlder ? near : far);
      const rest = isOlder ? all.slice(0, all.length - its.length) : all.slice(its.length);
      // More may have been written by the time that spare lines are used.
      log.spare = { lines: rest, hasMore: batch.hasMore || !isOlder, mark: far, isOlder };
      if (!isOlder) this.schedule(log, batch, rest.length > 0);
    }
    return page;
  }

  /** @param {Log} log @param {Batch & {hasGrown?: boolean}} batch @param {boolean} hasSpare */
  schedule(log, { lines, hasMore, hasGrown }, hasSpare) {
    const longest = log.source.hasEnded ? ENDED_POLL_MS : Math.max(2000, 750 * this.logs.size);
    log.hasNewer = hasMore || hasSpare;
    log.quietMs = lines.length > 0 || hasGrown ? 0 : Math.min(longest, Math.max(500, 2 * log.quietMs));
    log.dueAt = performance.now() + log.quietMs;
    if (hasGrown) this.lines = [...this.lines];
  }

  /** @param {Page} page @param {boolean} isOlder */
  add(page, isOlder) {
    const last = this.pages[this.pages.length - 1];
    const joins = !isOlder && last && !last.isThinned && (last.lines.length < PAGE_LINES || page.lines.length === 0);
    const first = isOlder ? this.lowest -= page.lines.length : (this.highest += page.lines.length) - page.lines.length;
    for (const [at, line] of page.lines.entries()) {
      line.order = first + at;
      line.marks = joins ? last.from : page.from;
      this.bytesRead += line.size;
    }
    if (joins) Object.assign(last, { lines: last.lines.concat(page.lines), to: page.to });
    else this.pages.splice(isOlder ? 0 : this.pages.length, 0, page);
    if (page.lines.length > 0 || !joins) this.lines = this.pages.flatMap(one => one.lines);
  }

  /**
   * Frees memory far from the line that is being read. With a filter, the lines that it hides go first, so that the
   * matches of a whole log fit. Such a window must be opened again when the filter changes.
   * @param {number} order of the line that is being read @param {((line: Line) => boolean) | undefined} filter
   */
  trim(order, filter) {
    while (this.isFull() && this.pages.length > 2) {
      const whole = filter ? this.pages.slice(0, -1).filter(page => !page.isThinned) : [];
      const dropsFirst = order - this.lines[0]?.order > this.lines[this.lines.length - 1]?.order - order;
      if (filter && whole.length > 0) {
        const page = whole[dropsFirst ? 0 : whole.length - 1];
        const lines = page.lines.filter(line => line.end.open || filter(line));
        Object.assign(page, { isThinned: true, removed: page.lines.length - lines.length, lines });
      } else if (dropsFirst) {
        this.pages.shift();
      } else {
        this.pages.pop();
        for (const log of this.logs.values()) log.hasNewer = true;
      }
      this.lines = this.pages.flatMap(page => page.lines);
    }
  }

  /** How many lines the window covers, including those that trim() has removed for a filter. */
  lineCount() {
    return this.pages.reduce((sum, page) => sum + page.lines.length + (page.removed ?? 0), 0);
  }

  isThinned() {
    return this.pages.some(page => page.isThinned);
  }
}
