// Sends requests to the agent's HTTP API, with the user's token and the current page's region.
import { simulated } from './format.js';
import { PREFIX, query, withQuery } from './location.js';

export const TOKEN_KEY = 'nomadTokenSecret';
export const READ_TIMEOUT_MS = 30000;

export class ApiError extends Error {
  /** @param {number} status 0 if no answer came @param {string} message */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** While the servers have no leader, reads are answered by any server. */
export const connection = { online: true, hasLeader: true };

export function token() {
  return localStorage.getItem(TOKEN_KEY) ?? '';
}

/** @param {string} secret empty to sign out */
export function storeToken(secret) {
  if (secret) localStorage.setItem(TOKEN_KEY, secret);
  else localStorage.removeItem(TOKEN_KEY);
}

/**
 * A template tag that escapes each value as one segment of a path.
 * @param {TemplateStringsArray} parts @param {string[]} values
 */
export function path(parts, ...values) {
  return String.raw(parts, ...values.map(encodeURIComponent));
}

/** @param {string} target @param {Query} parameters */
export function apiUrl(target, parameters = {}) {
  return withQuery(PREFIX + target, { region: query('region'), ...parameters });
}

/**
 * @typedef {{method?: string, body?: unknown, secret?: string, signal?: AbortSignal, accept?: number}} RequestOptions
 * `accept` is an error status whose body is treated as a normal response.
 */

/** @param {string} target @param {Query} parameters @param {RequestOptions} options */
export async function request(target, parameters = {}, options = {}) {
  const { method = 'GET', body, secret = token(), accept } = options;
  const isRead = method === 'GET';
  const stale = isRead && !connection.hasLeader ? true : undefined;
  const signal = options.signal ?? (isRead ? /** @type {any} */ (AbortSignal).timeout(READ_TIMEOUT_MS) : undefined);
  const response = await fetch(apiUrl(target, { stale, ...parameters }), {
    method, signal, cache: 'no-store', headers: secret ? { 'X-Nomad-Token': secret } : {},
    body: body === undefined ? undefined : JSON.stringify(body),
  }).catch(() => {
    throw new ApiError(0, 'The agent did not respond.');
  });
  simulated.time = Number(response.headers.get('X-Nomad-Simulated-Time'));
  if (response.ok || response.status === accept) return response;
  throw new ApiError(response.status, (await response.text()).trim() || `HTTP status ${response.status}`);
}

/** @param {string} target @param {Query} [parameters] @returns {Promise<any>} */
export async function get(target, parameters) {
  return (await request(target, parameters)).json();
}

/** @param {string} target @param {Query} [parameters] @param {unknown} [body] @returns {Promise<any>} */
export async function put(target, parameters, body) {
  const text = await (await request(target, parameters, { method: 'PUT', body })).text();
  return text ? JSON.parse(text) : null;
}

/** @param {string} target @param {Query} [parameters] */
export function remove(target, parameters) {
  return request(target, parameters, { method: 'DELETE' });
}

/**
 * Saves bytes as a file on the user's machine.
 * @param {string} name @param {BlobPart[]} parts
 */
export function saveFile(name, parts) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60000);
}

/** For downloads and streams, which may take any time. */
export const WITHOUT_TIMEOUT = { signal: new AbortController().signal };

/** @param {Uint8Array} bytes */
export function toBase64(bytes) {
  return btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));
}

/** @param {string} text */
export function fromBase64(text) {
  return Uint8Array.from(atob(text), letter => letter.charCodeAt(0));
}
