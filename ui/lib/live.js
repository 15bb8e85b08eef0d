// Keeps the page up to date with one blocking query, because a browser allows only six connections to a host.
import { ApiError, connection, request } from './api.js';
import { redraw, refresh } from './store.js';

const SHORTEST_PAUSE_MS = 400;
const RETRY_MS = 2000;

/** @param {number} ms */
export function sleep(ms) {
  return new Promise(done => setTimeout(done, ms));
}

/** A hidden tab sends no requests. */
export async function visible() {
  while (document.hidden) await new Promise(done => document.addEventListener('visibilitychange', done, { once: true }));
}

export async function followChanges() {
  let index = 0;
  for (let isFirst = true; ; isFirst = false) {
    await visible();
    // A terminal's own window shows no page, and must leave the browser's connections to the others.
    while (document.documentElement.classList.contains('dock-only')) await sleep(RETRY_MS);
    try {
      // The wait is short because some statuses change over time without a new index.
      const response = await request('/v1/status/index', { index, wait: '5s', stale: true });
      index = (await response.json()).Index;
      connection.online = true;
      connection.hasLeader = response.headers.get('X-Nomad-KnownLeader') !== 'false';
    } catch (error) {
      connection.online = error instanceof ApiError && error.status > 0 && error.status < 500;
      index = 0;
      redraw();
      await sleep(RETRY_MS);
    }
    const began = performance.now();
    if (connection.online && !isFirst) await refresh();
    // Pause for at least four times as long as the refresh took, so that a page spends at most a fifth of its time
    // refreshing.
    await sleep(Math.max(SHORTEST_PAUSE_MS, 4 * (performance.now() - began)));
  }
}
