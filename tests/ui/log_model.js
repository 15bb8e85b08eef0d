// Checks ui/lib/logs against logs in memory that grow and rotate between any two requests. log_cases.py bundles it.
import { shownOf } from '../../ui/lib/logs/format.js';
import { LogWindow } from '../../ui/lib/logs/window.js';

const encoder = new TextEncoder();

function check(condition, message) {
  if (!condition) throw new Error(message);
}

/** Answers like /v1/client/fs/logs. Files end at a fixed size, so within lines and characters. */
class RotatingLog {
  constructor(key, world, fileSize, maxFiles) {
    Object.assign(this, { key, label: key, world, fileSize, maxFiles, written: [], pending: new Uint8Array(), requests: 0 });
    this.files = [{ file: 0, buffer: new Uint8Array(fileSize), size: 0 }];
    this.frames = this.frames.bind(this);
  }

  /** The end of the last line may be held back until the next call. */
  write(count, holdsBack) {
    const { random } = this.world;
    const texts = Array.from({ length: count }, (none, at) => {
      const padding = random(1000) === 0 ? random(16000) : random(12);
      return `${new Date(this.world.time++).toISOString()} #${this.written.length + at} ${'é€😀'.repeat(padding)}.`;
    });
    texts.forEach(text => this.written.push(text));
    const all = encoder.encode(texts.map(text => `${text}\n`).join(''));
    const length = all.length - (holdsBack && count > 0 ? random(12) : 0);
    this.append(this.pending);
    this.append(all.subarray(0, length));
    this.pending = all.subarray(length);
  }

  append(bytes) {
    for (let rest = bytes; rest.length > 0;) {
      const last = this.files[this.files.length - 1];
      const part = rest.subarray(0, this.fileSize - last.size);
      last.buffer.set(part, last.size);
      last.size += part.length;
      rest = rest.subarray(part.length);
      if (last.size === this.fileSize) this.files.push({ file: last.file + 1, buffer: new Uint8Array(this.fileSize), size: 0 });
      if (this.files.length > this.maxFiles) this.files.shift();
    }
  }

  async* frames(origin, distance) {
    this.requests++;
    if (this.world.growth) this.write(this.world.random(this.world.growth), true);
    let skip = origin === 'start' ? distance : Math.max(0, this.files.reduce((sum, one) => sum + one.size, 0) - distance);
    for (const { file, buffer, size } of [...this.files]) {
      for (let offset = skip; offset < size; offset += 65536)
        yield { file, offset, data: buffer.slice(offset, Math.min(size, offset + 65536)) };
      skip = Math.max(0, skip - size);
    }
  }
}

/** The window has consecutive lines of the log, each as it was written. Returns their numbers. */
function checkLines(window, log) {
  const numbers = [];
  let [previous, rest] = [-1, undefined];
  for (const line of window.lines.filter(one => one.source === log)) {
    if (line.text.includes('deleted by log rotation')) {
      check(log.files[0].file > line.start.file, 'a gap is shown, but nothing was deleted');
      [previous, rest] = [-1, undefined];
      continue;
    }
    // A line that is unfinished or cut may end before its number. Its text is compared below all the same.
    const expected = previous >= 0 && (line.isCut || line.end.open) ? previous + 1 : undefined;
    const number = rest === undefined ? /Z #(\d+) /.exec(line.text)?.[1] ?? expected : undefined;
    if (number !== undefined && !line.start.isFirst) {
      check(previous < 0 || Number(number) === previous + 1, `line ${number} follows line ${previous}`);
      previous = Number(number);
      numbers.push(previous);
      rest = log.written[previous];
    }
    // The window and the oldest file may begin within a line.
    if (rest === undefined) {
      check(previous < 0, `"${line.text.slice(0, 50)}" follows line ${previous}`);
      continue;
    }
    check(rest.startsWith(line.text), `line ${previous} has another text`);
    rest = rest.slice(line.text.length);
    check(!rest || line.isCut || line.end.open, `line ${previous} is incomplete`);
    if (!line.isCut) rest = undefined;
  }
  return numbers;
}

async function play(seed) {
  let state = seed * 7919;
  const random = limit => (state = state * 48271 % 2147483647) % limit;
  const world = { random, time: 1.7e12, growth: 0 };
  const logs = Array.from({ length: 1 + random(3) }, (none, at) =>
    new RotatingLog(`log${at}`, world, [50000, 300000, 1 << 20][random(3)], 2 + random(9)));
  for (let round = random(60); round > 0; round--) logs[random(logs.length)].write(random(300), true);
  const limits = { lines: 2000, bytes: 1 << 20 };
  const window = new LogWindow(limits);
  window.setSources(logs);
  const seen = logs.map(() => new Set());
  const after = async (work, focus) => {
    await work;
    logs.forEach((log, at) => checkLines(window, log).forEach(number => seen[at].add(number)));
    window.trim(focus, undefined);
    check(window.errors().length === 0, String(window.errors()));
    check(!window.isFull() || window.pages.length <= 2, 'the window is above its limit');
    check(new Set(window.lines.map(line => line.key)).size === window.lines.length, 'a line is there twice');
    check(window.lines.every((line, at) => at === 0 || line.order > window.lines[at - 1].order), 'the orders do not increase');
  };
  const newer = () => (window.wake(), after(window.newer(32768), Infinity));
  const older = () => after(window.older(32768), -Infinity);
  world.growth = [0, 3, 60][random(3)];
  await after(window.openEnd(32768), Infinity);
  for (let step = 0; step < 25; step++) {
    const action = random(12);
    if (action === 0) await after(window.openEnd(32768), Infinity);
    else if (action === 1) await after(window.openAt(window.lines[random(window.lines.length + 1)]?.marks, 32768), -Infinity);
    else if (action === 2) logs[random(logs.length)].write(random(1500), true);
    else await (action < 7 ? older() : newer());
  }
  // When the logs stand still, a walk in either direction passes every line that their files have.
  world.growth = 0;
  logs.forEach(log => log.write(1, false));
  for (const isOlder of [true, false]) {
    seen.forEach(numbers => numbers.clear());
    await after(isOlder ? window.openEnd(32768) : window.openAt(undefined, 32768), 0);
    for (let steps = 0; isOlder ? window.hasOlder() : window.hasNewer(); steps++) {
      check(steps < 3000, 'the walk does not end');
      await (isOlder ? older() : newer());
    }
    for (const [at, log] of logs.entries()) {
      const text = await new Blob(log.files.map(one => one.buffer.subarray(0, one.size))).text();
      for (const [, number] of text.matchAll(/\n\S+Z #(\d+) /g))
        check(seen[at].has(Number(number)), `line ${number} of ${log.key} is missed going ${isOlder ? 'up' : 'down'}`);
    }
  }
}

/** Returns the failures of some seeds. */
export async function failures(first, count) {
  const found = [];
  for (let seed = first; seed < first + count; seed++)
    await play(seed).catch(error => found.push(`seed ${seed}: ${error.message}`));
  return found;
}

/** Whether a chatty log and a sparse one are in the order of their times after they were read upwards. */
export async function mergesByTime() {
  const world = { random: () => 1, time: 1.7e12, growth: 0 };
  const logs = ['chatty', 'sparse'].map(key => new RotatingLog(key, world, 1 << 20, 9));
  for (let round = 0; round < 600; round++) logs.forEach((log, at) => log.write(at === 0 ? 10 : 1, false));
  const window = new LogWindow();
  window.setSources(logs);
  await window.openEnd(32768);
  while (window.hasOlder()) await window.older(32768);
  return window.lines.length === 6600 && window.lines.every((line, at) => at === 0 || line.text > window.lines[at - 1].text);
}

/** How many lines follow a log without times that was last written 5,000 lines ago, when read upwards and downwards. */
export async function linesAfterUntimed() {
  const world = { random: () => 1, time: 1.7e12, growth: 0 };
  const [timed, untimed] = ['timed', 'untimed'].map(key => new RotatingLog(key, world, 1 << 20, 9));
  timed.write(1000, false);
  const modified = world.time - 1;
  untimed.append(encoder.encode('a line without a time\n'.repeat(9000)));
  Object.assign(untimed, { isStderr: true, modifiedAt: async () => modified });
  timed.write(5000, false);
  return Promise.all([true, false].map(async isOlder => {
    const window = new LogWindow();
    window.setSources([timed, untimed]);
    await (isOlder ? window.openEnd(32768) : window.openAt(undefined, 32768));
    while (isOlder ? window.hasOlder() : window.hasNewer()) await (isOlder ? window.older(32768) : window.newer(32768));
    check(window.lines.length === 15000, 'lines are missing');
    return [...window.lines].reverse().findIndex(line => line.source === untimed);
  }));
}

/** How many lines a log of ten has after it has left the window and come back, as in a job that keeps crashing. */
export async function linesAfterReturn() {
  const log = new RotatingLog('log', { random: () => 1, time: 1.7e12, growth: 0 }, 1 << 20, 2);
  log.write(10, false);
  const window = new LogWindow();
  window.setSources([log]);
  await window.openEnd(32768);
  for (const sources of [[], [log]]) {
    window.setSources(sources);
    window.wake();
    await window.newer(32768);
  }
  return window.lines.length;
}

/** The text and the level that a line is shown with. */
export function shown(text) {
  const { raw, readable, level } = shownOf({ text });
  return [(readable ?? raw).text, level];
}
