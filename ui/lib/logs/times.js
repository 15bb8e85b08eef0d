// Finds the times by which the lines of several logs are merged.
//
// Log files store no times, so they are taken from the start of the lines. A log without any gets the modification
// times of its files, because no line was written later than that.

/** @typedef {import('./reader.js').Line} Line */

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
/** The date of an access log ("31/Jan/2026:") or of Redis ("31 Jan 2026 "). */
const NAMED_DATE = new RegExp(`(\\d\\d)[/ -](${MONTHS.join('|')})[/ -](\\d{4})[: ]`);
const TIME = /(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d+))?(Z|[+-]\d\d:?\d\d| [+-][01]\d[034][05]\b)?/;
const ZONE_STEP_MS = 15 * 60000;
const MAX_ZONE_MS = 14 * 3600000;
/** How long after its time a line may reach its file. */
const MAX_DELAY_MS = 60000;
/** A program that crashes often flushes stdout after it has written its message to stderr. That message belongs last. */
const STDOUT_LEAD_MS = 1000;

/** @param {Line} line @returns {number} NaN if the line has no time. A time without a zone is read as UTC. */
function timeOf(line) {
  const start = line.text.slice(0, 120).replace(NAMED_DATE,
    (_, day, name, year) => `${year}-${String(MONTHS.indexOf(name) + 1).padStart(2, '0')}-${day} `);
  const [, year, month, day, clock, fraction = '0', zone = 'Z'] = TIME.exec(start) ?? [];
  return year ? Date.parse(`${year}-${month}-${day}T${clock}${zone.trim()}`) + 1000 * Number(`0.${fraction}`) : NaN;
}

/**
 * A line without a time gets that of its neighbour.
 * @param {Line[]} lines @returns {number[] | undefined} undefined if no line has a time
 */
function writtenTimes(lines) {
  const found = lines.map(timeOf);
  const first = found.find(one => one > 0);
  return first === undefined ? undefined : neverDecreasing(found, first);
}

/**
 * Sorting by such times keeps the order of a log.
 * @param {number[]} times @param {number} first
 */
function neverDecreasing(times, first) {
  let time = first;
  return times.map(one => time = one > time ? one : time);
}

export class LogTimes {
  constructor() {
    /**
     * How far the times in the lines are ahead of those of the files, because tasks may write local times.
     * @type {number | undefined}
     */
    this.zoneMs = undefined;
    /** @type {WeakMap<Line, number>} */
    this.modified = new WeakMap();
  }

  /**
   * The time of each line of each batch, or -Infinity where nothing is known.
   * @param {Line[][]} batches @param {Line[]} ends lines that are the last of their logs
   * @returns {Promise<{times: number[], isEstimate: boolean}[]>}
   */
  async of(batches, ends) {
    const written = batches.map(writtenTimes);
    if (this.zoneMs === undefined && batches.some((lines, at) => lines.length > 0 && !written[at]))
      await this.findZone(ends.find(line => timeOf(line) > 0));
    return Promise.all(batches.map(async (lines, at) =>
      ({ times: written[at] ?? await this.fileTimes(lines), isEstimate: !written[at] })));
  }

  /** @param {Line | undefined} line the last of its log, so that its time is that of its file */
  async findZone(line) {
    if (!line) return;
    const ahead = timeOf(line) - (await line.source.modifiedAt?.(line.start.file) ?? NaN);
    const zone = Math.round(ahead / ZONE_STEP_MS) * ZONE_STEP_MS;
    if (Math.abs(zone) <= MAX_ZONE_MS && Math.abs(ahead - zone) < MAX_DELAY_MS) this.zoneMs = zone;
  }

  /** @param {Line[]} lines */
  async fileTimes(lines) {
    /** @type {Map<number, number>} */
    const files = new Map();
    for (const line of lines.filter(one => !this.modified.has(one))) {
      const { source, start: { file } } = line;
      const time = files.get(file) ?? await source.modifiedAt?.(file) ?? -Infinity;
      files.set(file, time);
      this.modified.set(line, time - (source.isStderr ? 0 : STDOUT_LEAD_MS));
    }
    const times = lines.map(line => (this.modified.get(line) ?? -Infinity) + (this.zoneMs ?? 0));
    return times.includes(-Infinity) ? times.fill(-Infinity) : neverDecreasing(times, -Infinity);
  }
}
