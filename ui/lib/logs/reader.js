// Reads the lines before or after a position in one log.
//
// A log is a series of numbered files, of which the oldest are deleted. The API addresses it by the distance from its
// start or its end, and both move. A position is therefore a file and an offset, and the reader searches for its
// address, beginning where it last saw that file.

/**
 * @typedef {'start' | 'end'} Origin
 * @typedef {{file: number, offset: number, data: Uint8Array}} Frame
 * @typedef {{key: string, label: string, isStderr?: boolean, hasEnded?: boolean,
 *            frames: (origin: Origin, distance: number) => AsyncIterable<Frame>,
 *            modifiedAt?: (file: number) => Promise<number | undefined>}} Source
 *   `modifiedAt` gives a time after which nothing was written to a file, if one is known. It does not fail.
 *
 * @typedef {object} Mark a position between two lines
 * @property {number} file
 * @property {number} offset
 * @property {boolean} [isFirst] nothing comes before it
 * @property {Line} [open] the unfinished line that ends here. The mark moves when that line grows.
 *
 * @typedef {object} Line
 * @property {Source} source
 * @property {string} key
 * @property {string} text
 * @property {number} size in bytes
 * @property {Mark} start
 * @property {Mark} end
 * @property {boolean} isCut the line is too long, and the next one continues it
 * @property {number} order increases along the lines of a window
 * @property {Map<string, Mark>} [marks] where each log stood at the start of this line's page
 * @property {import('./format.js').Shown} [shown]
 * @property {{by: unknown, ranges: number[]}} [found]
 *
 * @typedef {{lines: Line[], hasMore: boolean}} Batch
 */

export const MAX_LINE_BYTES = 64 << 10;
/** Up to this many unwanted bytes are read, instead of sending another request. */
const MAX_SKIPPED_BYTES = 512 << 10;
const MAX_ATTEMPTS = 30;
const NEWLINE = 10;

/** @type {Mark} */
export const START = { file: -1, offset: 0, isFirst: true };

const decoder = new TextDecoder();

/**
 * How many lines a read of this size may return, because very short lines take far more memory than their bytes.
 * @param {number} size
 */
function maxLines(size) {
  return Math.max(1000, size >> 5);
}

/** Consecutive bytes of a log. */
class Block {
  /** @param {Frame[]} frames @param {boolean} isFirst @param {boolean} isLast */
  constructor(frames, isFirst, isLast) {
    this.frames = frames;
    this.isFirst = isFirst || (frames[0]?.file === 0 && frames[0].offset === 0);
    this.isLast = isLast;
    this.bytes = new Uint8Array(frames.reduce((sum, frame) => sum + frame.data.length, 0));
    frames.reduce((at, frame) => (this.bytes.set(frame.data, at), at + frame.data.length), 0);
  }

  /** @param {number} index @returns {Mark} */
  markAt(index) {
    let [at, rest] = [0, index];
    while (at < this.frames.length - 1 && rest >= this.frames[at].data.length) rest -= this.frames[at++].data.length;
    return { file: this.frames[at].file, offset: this.frames[at].offset + rest, isFirst: this.isFirst && index === 0 };
  }

  /** @param {Mark} mark */
  indexOf(mark) {
    return this.frames.reduce((sum, frame) => sum + bytesBefore(frame, mark), 0);
  }

  /**
   * Moves an index forward to the start of a UTF-8 character.
   * @param {number} index
   */
  aligned(index) {
    let at = index;
    while (at < index + 3 && (this.bytes[at] & 0xc0) === 0x80) at++;
    return at;
  }

  /** @param {Source} source @param {number} from @param {number} to @param {number} limit */
  lines(source, from, to, limit = Infinity) {
    /** @type {Line[]} */
    const lines = [];
    for (let at = from; at < to && lines.length < limit;) {
      const length = this.bytes.subarray(at, Math.min(to, at + MAX_LINE_BYTES)).indexOf(NEWLINE);
      const next = length >= 0 ? at + length + 1 : Math.min(to, this.aligned(at + MAX_LINE_BYTES));
      const isOpen = length < 0 && next === this.bytes.length;
      const bytes = this.bytes.subarray(at, length >= 0 ? next - 1 : next);
      // An unfinished line may end within a character, which is left out until the rest arrives.
      const text = isOpen ? new TextDecoder().decode(bytes, { stream: true }) : decoder.decode(bytes);
      const start = this.markAt(at);
      const line = { source, key: `${source.key}/${start.file}/${start.offset}`, text, size: next - at, start,
        end: this.markAt(next), isCut: length < 0 && !isOpen, order: 0 };
      if (isOpen) line.end.open = line;
      lines.push(line);
      at = next;
    }
    return lines;
  }

  /**
   * The index of the first whole line among the last lines before `to`. Returns -1 if there is none.
   * @param {number} to @param {number} limit of lines
   */
  firstLine(to, limit) {
    let start = -1;
    for (let count = 0, at = to; count < limit; count++) {
      at = at < 2 ? 0 : this.bytes.lastIndexOf(NEWLINE, at - 2) + 1;
      if (at === 0) return this.isFirst ? 0 : start;
      start = at;
    }
    return start;
  }
}

/** @param {Frame} frame @param {Mark} mark */
function bytesBefore({ file, offset, data }, mark) {
  return file < mark.file ? data.length : file > mark.file ? 0 : Math.max(0, Math.min(data.length, mark.offset - offset));
}

/** @param {Frame} frame @param {Mark} mark */
function reaches({ file, offset, data }, mark) {
  return file > mark.file || (file === mark.file && offset + data.length >= mark.offset);
}

export class LogReader {
  /** @param {Source} source */
  constructor(source) {
    this.source = source;
    /**
     * The last known address of each file's first byte. Addresses from the end are negative.
     * @type {Map<number, {origin: Origin, address: number}>}
     */
    this.files = new Map();
  }

  /** @param {Origin} origin @param {number} address @param {(frame: Frame) => boolean} isEnough */
  async fetch(origin, address, isEnough) {
    const frames = [];
    let [size, isLast] = [0, true];
    for await (const frame of this.source.frames(origin, Math.abs(address))) {
      frames.push(frame);
      size += frame.data.length;
      isLast = !isEnough(frame);
      if (!isLast) break;
    }
    let at = isLast ? -size : address;
    for (const frame of frames) {
      this.files.set(frame.file, { origin: isLast ? 'end' : origin, address: at - frame.offset });
      at += frame.data.length;
    }
    return new Block(frames, origin === 'start' ? address === 0 : isLast && size < -address, isLast);
  }

  /**
   * Reads at least `before` bytes before a mark and `after` bytes after it, as far as the log has them.
   * @param {Mark} mark @param {number} before @param {number} after
   */
  async around(mark, before, after) {
    const lead = before + 1024 + (before >> 2);
    const known = this.files.get(mark.file) ?? { origin: 'start', address: -Infinity };
    let [origin, address] = [known.origin, known.address + mark.offset - lead];
    let [tooEarly, tooLate, step] = [-Infinity, Infinity, 16 << 10];
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++, step = Math.min(4 * step, 2 ** 40)) {
      address = origin === 'start' ? Math.max(0, address) : Math.min(-1, address);
      const isAtStart = origin === 'start' && address === 0;
      let [skipped, taken] = [0, 0];
      const block = await this.fetch(origin, address, frame => {
        skipped += bytesBefore(frame, mark);
        taken += frame.data.length - bytesBefore(frame, mark);
        if (!reaches(frame, mark)) return skipped > lead + MAX_SKIPPED_BYTES;
        return taken >= after || (skipped === 0 && !isAtStart);
      });
      const [first] = block.frames;
      const isEarly = !block.isLast && !reaches(block.frames[block.frames.length - 1], mark);
      const isCovered = skipped >= Math.max(1, before) || (block.isFirst && (block.isLast || taken >= after));
      if (isCovered && !isEarly) return block;
      if (origin === 'end' && (!first || first.offset === 0)) {
        // The address may lie before the start of the log, so it says nothing about where the files are.
        [origin, address, tooEarly, tooLate] = ['start', 0, -Infinity, Infinity];
        continue;
      }
      if (isEarly) tooEarly = address;
      else tooLate = address;
      // A log that grows makes addresses from its end too late again, so those allow for more growth each time.
      const growth = origin === 'end' ? Math.min(step, MAX_SKIPPED_BYTES / 2) : 0;
      if (first?.file === mark.file) address += mark.offset - first.offset - lead - growth;
      else if (Number.isFinite(tooLate - tooEarly) && tooLate - tooEarly > lead) address = Math.floor((tooEarly + tooLate) / 2);
      else address += isEarly ? skipped + step : -(first?.offset ?? 0) - lead - step;
    }
    throw new Error('The log changes faster than it can be read.');
  }

  /**
   * The last lines before a mark, or of the whole log.
   * @param {Mark | undefined} mark @param {number} size about how many bytes to read @returns {Promise<Batch>}
   */
  async older(mark, size) {
    if (mark?.isFirst) return { lines: [], hasMore: false };
    const open = mark?.open;
    if (open) {
      const { lines, hasMore } = await this.older({ ...open.start, open: undefined }, size);
      return { lines: [...lines, open], hasMore };
    }
    const block = await (mark ? this.around(mark, size, 0) : this.fetch('end', -size, () => false));
    const to = mark ? block.indexOf(mark) : block.bytes.length;
    const start = block.firstLine(to, maxLines(size));
    if (start < 0 && size < MAX_LINE_BYTES) return this.older(mark, MAX_LINE_BYTES);
    const lines = block.lines(this.source, start < 0 ? block.aligned(0) : start, to);
    // The mark is at the start of a line, so a line that reaches it without a line break is cut, and not unfinished.
    if (mark && lines.length > 0) lines[lines.length - 1].end.open = undefined;
    return { lines, hasMore: lines.length > 0 && !lines[0].start.isFirst };
  }

  /**
   * The first lines after a mark. If the mark ends an unfinished line, that line is updated and not returned.
   * @param {Mark} mark @param {number} size about how many bytes to read @returns {Promise<Batch & {hasGrown?: boolean}>}
   */
  async newer(mark, size) {
    const { open } = mark;
    const from = open?.start ?? mark;
    const block = await this.around(from, 0, size + (open?.size ?? 0));
    const [first, last] = [block.frames[0], block.frames[block.frames.length - 1]];
    if (!first) return { lines: [], hasMore: false };
    const isBefore = first.file < from.file || (first.file === from.file && first.offset <= from.offset);
    const isLost = from !== START && !(isBefore && reaches(last, mark));
    const index = isLost ? 0 : block.indexOf(from);
    const lines = block.lines(this.source, index, block.bytes.length, maxLines(size));
    const hasMore = !block.isLast || lines.length === maxLines(size);
    if (hasMore && lines.length > 1 && lines[lines.length - 1].end.open) lines.pop();
    if (isLost) return { lines: [this.gap(mark, lines[0].start), ...lines], hasMore };
    if (!open) return { lines, hasMore };
    const { text, size: grown, end, isCut } = lines[0];
    const hasGrown = grown > open.size;
    if (hasGrown) {
      Object.assign(open, { text, size: grown, isCut, shown: undefined, found: undefined });
      Object.assign(mark, end, { open: end.open && open });
    }
    return { lines: lines.slice(1), hasMore, hasGrown };
  }

  /** @param {Mark} start @param {Mark} end @returns {Line} */
  gap(start, end) {
    const text = '\x1b[33m[The lines that were here have been deleted by log rotation.]';
    return { source: this.source, key: `${this.source.key}/${start.file}/${start.offset}/gap`, text, size: 0, start, end,
      isCut: false, order: 0 };
  }
}
