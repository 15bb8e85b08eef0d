// The state of a log view. One loop decides what to read next from what the user is looking at or searching for.
import { visible } from '../../lib/live.js';
import { LEVELS, shownOf } from '../../lib/logs/format.js';
import { LogSearch } from '../../lib/logs/search.js';
import { LogWindow } from '../../lib/logs/window.js';
import { redraw } from '../../lib/store.js';
import { Scroller } from './scroller.js';

/**
 * @typedef {import('../../lib/logs/reader.js').Line} Line
 * @typedef {{search: string, isRegex: boolean, hasContext: boolean, level: string, isRaw: boolean}} Options
 */

const PAGE_BYTES = 128 << 10;
const SCAN_BYTES = 1 << 20;
/** A search that has read this much without a match asks before it goes on. */
const MAX_FRUITLESS_BYTES = 64 << 20;
/** A followed log that is still ahead after this many reads is opened at its end again. */
const MAX_READS_BEHIND = 8;
const MIN_POLL_MS = 700;
const POLL_MS_PER_REQUEST = 350;

export class LogView {
  constructor() {
    this.window = new LogWindow();
    this.scroller = new Scroller(() => !this.isPaused && this.window.isAtEnd(), () => this.wake());
    /** @type {Options} */
    this.options = { search: '', isRegex: false, hasContext: false, level: '', isRaw: false };
    /** @type {LogSearch | undefined} */
    this.search = undefined;
    /** @type {{from?: Line[], rows: Line[], matches: Line[]}} */
    this.cache = { rows: [], matches: [] };
    /**
     * The match that the user has jumped to.
     * @type {Line | undefined}
     */
    this.current = undefined;
    /** -1 or 1 while lines are read to find the previous or the next match. */
    this.seeking = 0;
    this.message = '';
    /** The filter for which the window has dropped lines. */
    this.thinnedFor = '';
    /**
     * The line to return to if a change of the filter makes the window read its lines again.
     * @type {Line | undefined}
     */
    this.place = undefined;
    /**
     * What the user has asked for, which comes before any other reading.
     * @type {(() => Promise<void>) | undefined}
     */
    this.command = () => this.openEnd();
    this.isPaused = this.isStopped = false;
    /** Lines from this order on have arrived since the view stopped following. */
    this.seen = Infinity;
    this.fruitlessBytes = this.readsBehind = this.pollAt = 0;
    this.wake = () => {};
  }

  isFiltered() {
    return Boolean(this.options.level || (this.search && !this.search.error && !this.options.hasContext));
  }

  filterKey() {
    return JSON.stringify([this.options, this.search?.error]);
  }

  /** The lines to show, and the matches among them. */
  shown() {
    const { lines } = this.window;
    if (this.cache.from === lines) return this.cache;
    const [search, least] = [this.search?.error ? undefined : this.search, LEVELS.indexOf(this.options.level)];
    const levels = new Map();
    const severe = least < 0 ? lines : lines.filter(line => {
      // An indented line, as in a stack trace, has the level of the line that it continues.
      const { level, raw } = shownOf(line);
      if (level >= 0 || !/^\s/.test(raw.text)) levels.set(line.source, level);
      return levels.get(line.source) >= least;
    });
    const matches = search ? severe.filter(line => search.rangesIn(line).length > 0) : [];
    this.cache = { from: lines, rows: search && !this.options.hasContext ? matches : severe, matches };
    return this.cache;
  }

  /** @param {Options} options */
  configure(options) {
    const before = this.options;
    if (JSON.stringify(options) === JSON.stringify(before)) return;
    this.options = options;
    if (options.search !== before.search || options.isRegex !== before.isRegex || options.isRaw !== before.isRaw) {
      this.search?.stop();
      this.search = options.search ? new LogSearch(options.search, options.isRegex, options.isRaw) : undefined;
    }
    this.place = this.current ?? (this.scroller.isFollowing ? undefined : this.scroller.topRow());
    if (options.search !== before.search) this.current = undefined;
    Object.assign(this, { seeking: 0, message: '', fruitlessBytes: 0 });
    this.cache.from = undefined;
    if (this.current && !this.window.isThinned()) this.jumpTo(this.current);
    this.scan().then(() => this.wake());
  }

  async scan() {
    if (!this.search) return;
    await this.search.scan(this.window.lines);
    this.cache.from = undefined;
    redraw();
  }

  /** @param {() => Promise<void>} command */
  order(command) {
    Object.assign(this, { command, current: undefined, place: undefined, seeking: 0, message: '', fruitlessBytes: 0 });
    this.wake();
  }

  /** @param {import('../../lib/logs/window.js').Marks | undefined} marks */
  async openAt(marks) {
    await this.window.openAt(marks, PAGE_BYTES);
    this.seen = Infinity;
  }

  async openEnd() {
    await this.window.openEnd(PAGE_BYTES);
    this.scroller.follow();
  }

  noteSeenLines() {
    if (this.window.hasNewer()) this.seen = Infinity;
    else if (this.scroller.isFollowing || this.seen === Infinity) this.seen = this.window.highest;
  }

  toStart() {
    this.order(async () => {
      if (this.window.hasOlder()) await this.openAt(undefined);
      this.scroller.moveTo(-Infinity, Infinity);
    });
  }

  toEnd() {
    this.isPaused = false;
    if (!this.window.hasNewer()) this.scroller.follow();
    this.order(async () => {
      if (this.window.hasNewer()) await this.openEnd();
    });
  }

  pause() {
    this.isPaused = true;
    this.scroller.isFollowing = false;
    redraw();
  }

  /** @param {Line} line */
  jumpTo(line) {
    Object.assign(this, { current: line, isPaused: true, seeking: 0, message: '' });
    this.scroller.moveTo(line.order);
  }

  /**
   * Reads the lines around one that is no longer in the window, or whose neighbours are not.
   * @param {Line} old
   */
  async reopenAt(old) {
    const find = () => this.window.lines.find(line => line.key === old.key);
    await this.openAt(old.marks);
    while (!find() && this.window.hasNewer() && !this.window.isFull()) await this.window.newer(SCAN_BYTES);
    await this.scan();
    const line = find();
    if (line && old === this.current) this.jumpTo(line);
    else this.scroller.moveTo(line?.order ?? -Infinity, 0);
    if (!line) this.message = 'That line has been deleted by log rotation.';
  }

  /**
   * Jumps to the previous (-1) or the next (1) match, and reads as much of the log as that takes. 0 stops that.
   * @param {number} direction
   */
  seek(direction) {
    Object.assign(this, { seeking: direction, message: '', fruitlessBytes: 0 });
    this.scan().then(() => this.wake());
  }

  async continueSeeking() {
    const isOlder = this.seeking < 0;
    const edge = isOlder ? this.scroller.bottomRow() : this.scroller.topRow();
    const from = this.current?.order ?? (edge ? edge.order - this.seeking : -this.seeking * Infinity);
    const origin = this.current ?? this.scroller.topRow();
    while (this.seeking && !this.isStopped) {
      await this.scan();
      const beyond = this.shown().matches.filter(line => isOlder ? line.order < from : line.order > from);
      if (!this.seeking || this.seeking < 0 !== isOlder) return;
      if (beyond.length > 0) return this.jumpTo(beyond[isOlder ? beyond.length - 1 : 0]);
      if (!this.search || this.search.error || !(isOlder ? this.window.hasOlder() : this.window.hasNewer())) break;
      this.pause();
      await this.read(isOlder, SCAN_BYTES, this.seeking * Infinity);
    }
    if (!this.seeking) return;
    this.seeking = 0;
    const isUnread = this.window.errors().length > 0 && !(isOlder && this.window.isAtStart());
    if (origin && !this.window.lines.includes(origin)) await this.reopenAt(origin);
    if (this.search?.error) this.message = '';
    else if (isUnread) this.message = `${isOlder ? 'Older' : 'Newer'} lines cannot be searched now.`;
    else this.message = `There is no ${isOlder ? 'earlier' : 'later'} match.`;
  }

  /** The order of the line that must stay in memory. */
  focus() {
    return this.scroller.isFollowing ? Infinity : this.scroller.topRow()?.order ?? Infinity;
  }

  /** @param {boolean} isOlder @param {number} size @param {number} [focus] */
  async read(isOlder, size, focus) {
    const [{ lines, bytesRead }, rows] = [this.window, this.shown().rows.length];
    const state = () => String([this.window.hasNewer(), this.window.errors()]);
    const before = state();
    const asked = await (isOlder ? this.window.older(size) : this.window.newer(size));
    if (lines === this.window.lines && before === state()) return asked;
    await this.scan();
    const kept = new Set(this.isFiltered() ? this.shown().rows : []);
    if (this.shown().rows.length > rows) this.fruitlessBytes = 0;
    else if (isOlder) this.fruitlessBytes += this.window.bytesRead - bytesRead;
    const { search } = this;
    /** @param {Line} line */
    const isKept = line => kept.has(line) || Boolean(search && line.found?.by !== search);
    if (!this.window.isThinned()) this.thinnedFor = this.filterKey();
    this.window.trim(focus ?? this.focus(), this.isFiltered() ? isKept : undefined);
    redraw();
    return asked;
  }

  isWaitingForConsent() {
    return this.fruitlessBytes > MAX_FRUITLESS_BYTES;
  }

  searchOn() {
    this.fruitlessBytes = 0;
    this.wake();
    redraw();
  }

  /** Does one piece of work. Returns false if there is none now. */
  async step() {
    const { command, scroller, window: logs } = this;
    const size = this.isFiltered() ? SCAN_BYTES : PAGE_BYTES;
    const isOutdated = logs.isThinned() && this.thinnedFor !== this.filterKey();
    if (command || isOutdated || this.seeking) {
      this.command = undefined;
      if (command) await command();
      else if (isOutdated) await (this.place ? this.reopenAt(this.place) : this.openEnd());
      else await this.continueSeeking();
      await this.scan();
      redraw();
      return true;
    }
    await this.search?.queue;
    // The position says nothing about lines that have not been drawn yet.
    const isDrawn = scroller.rows === this.shown().rows;
    if (logs.hasNewer() && (scroller.isFollowing || (isDrawn && scroller.isNearBottom()))) {
      this.readsBehind = scroller.isFollowing && !this.isFiltered() ? this.readsBehind + 1 : 0;
      if (this.readsBehind > MAX_READS_BEHIND) this.command = () => this.openEnd();
      else await this.read(false, scroller.isFollowing ? SCAN_BYTES : size);
      return true;
    }
    this.readsBehind = 0;
    if (isDrawn && scroller.isNearTop() && logs.hasOlder() && !this.isWaitingForConsent()) {
      await this.read(true, size);
      return true;
    }
    if (logs.hasNewer() || performance.now() < this.pollAt) return false;
    const asked = await this.read(false, PAGE_BYTES) ?? 0;
    this.pollAt = performance.now() + Math.max(MIN_POLL_MS, POLL_MS_PER_REQUEST * asked);
    return true;
  }

  /** Call this once, when the window has its sources. */
  async run() {
    while (!this.isStopped) {
      await visible();
      if (await this.step() || this.command || this.seeking) continue;
      await new Promise(done => {
        const timer = setTimeout(done, Math.max(MIN_POLL_MS / 4, this.pollAt - performance.now()));
        this.wake = () => done(clearTimeout(timer));
      });
    }
  }

  stop() {
    this.isStopped = true;
    this.search?.stop();
    this.scroller.stop();
  }
}
