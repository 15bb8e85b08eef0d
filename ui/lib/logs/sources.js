// The logs that can be read: those of tasks, and the stream of an agent.
import { ApiError, get, path, request, WITHOUT_TIMEOUT } from '../api.js';
import { sleep } from '../live.js';

/** @typedef {import('./reader.js').Source & {download: () => Promise<BlobPart[]>}} Source */

/** Browsers allow six connections to a host, and pages need some too. */
const MAX_REQUESTS = 3;
const SILENCE_TIMEOUT_MS = 20000;
const RECONNECT_MS = 3000;
const AGENT_FILE_BYTES = 256 << 10;
const AGENT_FILES = 32;

let requests = 0;
/** @type {((value?: unknown) => void)[]} */
const waiting = [];

async function takeTurn() {
  if (requests < MAX_REQUESTS) requests++;
  else await new Promise(done => waiting.push(done));
}

function endTurn() {
  const next = waiting.shift();
  if (next) next();
  else requests--;
}

/** @param {string} json one frame of the API */
function decodeFrame(json) {
  const { Data = '', File = '', Offset = 0 } = JSON.parse(json);
  const text = atob(Data);
  const data = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) data[at] = text.charCodeAt(at);
  return { file: Number(File.split('.').pop()), offset: Offset - data.length, data };
}

/**
 * The API sends everything up to the end of the log, so the request is aborted when the caller has enough.
 * @param {string} target @param {Query} parameters
 */
async function* taskFrames(target, parameters) {
  await takeTurn();
  const abort = new AbortController();
  const watch = () => setTimeout(() => abort.abort(), SILENCE_TIMEOUT_MS);
  let timer = watch();
  let isComplete = false;
  try {
    const { body } = await request(target, parameters, { signal: abort.signal });
    const reader = /** @type {ReadableStream} */ (body).pipeThrough(new TextDecoderStream()).getReader();
    const frame = /\s*\{(?:[^"{}]|"[^"\\]*(?:\\.[^"\\]*)*")*\}/y;
    let text = '';
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      clearTimeout(timer);
      timer = watch();
      text += part.value;
      for (let found; (frame.lastIndex = 0, found = frame.exec(text));) {
        text = text.slice(found[0].length);
        const decoded = decodeFrame(found[0]);
        if (decoded.data.length > 0) yield decoded;
      }
    }
    isComplete = true;
  } catch (error) {
    if (!(error instanceof ApiError)) throw new Error('The response was cut off.');
    // A task that has not started has no log yet.
    if (error.status !== 404 || !/log entry|alloc\/logs/.test(error.message)) throw error;
  } finally {
    clearTimeout(timer);
    if (!isComplete) abort.abort();
    endTurn();
  }
}

/** @param {string} alloc @param {Query} parameters */
async function modificationTime(alloc, parameters) {
  await takeTurn();
  const file = await get(path`/v1/client/fs/stat/${alloc}`, parameters).catch(() => undefined);
  endTurn();
  return Date.parse(file?.ModTime) || undefined;
}

/**
 * A task's log is polled, because a merged view has more logs than a browser has connections.
 * @param {{alloc: string, task: string, type: string, region: string, label: string, hasEnded: boolean,
 *          endedAt?: number, canReadFiles: boolean}} log
 * @returns {Source}
 */
export function taskLog({ alloc, task, type, region, label, hasEnded, endedAt, canReadFiles }) {
  const target = path`/v1/client/fs/logs/${alloc}`;
  return {
    key: `${alloc}/${task}/${type}`, label, hasEnded, isStderr: type === 'stderr',
    frames: (origin, offset) => taskFrames(target, { region, task, type, origin, offset }),
    modifiedAt: async file =>
      (canReadFiles && await modificationTime(alloc, { region, path: `alloc/logs/${task}.${type}.${file}` })) || endedAt,
    download: async () =>
      [await (await request(target, { region, task, type, origin: 'start', offset: 0, plain: true }, WITHOUT_TIMEOUT)).blob()],
  };
}

/** An agent sends its log as it writes it. The last 8 MiB are kept here, in numbered files like those of a task. */
export class AgentLog {
  /** @param {Query} parameters @param {() => void} onData @param {() => void} onChange called when `error` changes */
  constructor(parameters, onData, onChange) {
    this.onData = onData;
    this.onChange = onChange;
    this.abort = new AbortController();
    this.error = '';
    /** @type {import('./reader.js').Frame[]} */
    this.files = [{ file: 0, offset: 0, data: new Uint8Array(AGENT_FILE_BYTES).subarray(0, 0) }];
    /** @type {Source} */
    this.source = { key: 'agent', label: 'agent', frames: (origin, distance) => this.frames(origin, distance),
      download: async () => this.files.map(one => one.data) };
    this.follow(parameters);
  }

  /** @param {Query} parameters */
  async follow(parameters) {
    while (!this.abort.signal.aborted) {
      try {
        const { body } = await request('/v1/agent/monitor', { ...parameters, plain: true }, { signal: this.abort.signal });
        if (this.error) this.append(new TextEncoder().encode('\x1b[33m[Connected again. Lines may be missing here.]\n'));
        this.error = '';
        this.onChange();
        const reader = /** @type {ReadableStream} */ (body).getReader();
        for (let part = await reader.read(); !part.done; part = await reader.read()) this.append(part.value);
        this.error = 'The agent closed the stream.';
      } catch (error) {
        this.error = error instanceof ApiError ? error.message : 'The connection was lost.';
      }
      this.onChange();
      await sleep(RECONNECT_MS);
    }
  }

  /** @param {Uint8Array} bytes */
  append(bytes) {
    for (let rest = bytes; rest.length > 0;) {
      const last = this.files[this.files.length - 1];
      const part = rest.subarray(0, AGENT_FILE_BYTES - last.data.length);
      last.data = new Uint8Array(last.data.buffer, 0, last.data.length + part.length);
      last.data.set(part, last.data.length - part.length);
      rest = rest.subarray(part.length);
      if (rest.length === 0) break;
      const next = { file: last.file + 1, offset: 0, data: new Uint8Array(AGENT_FILE_BYTES).subarray(0, 0) };
      this.files = [...this.files, next].slice(-AGENT_FILES);
    }
    this.onData();
  }

  /** @param {import('./reader.js').Origin} origin @param {number} distance */
  async* frames(origin, distance) {
    const files = this.files.map(one => ({ ...one }));
    let skip = origin === 'start' ? distance : Math.max(0, files.reduce((sum, one) => sum + one.data.length, 0) - distance);
    for (const { file, data } of files) {
      if (skip < data.length) yield { file, offset: skip, data: data.subarray(skip) };
      skip = Math.max(0, skip - data.length);
    }
  }

  stop() {
    this.abort.abort();
  }
}
