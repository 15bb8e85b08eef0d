// Streams an agent's log.
import { request } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { query } from '../../lib/location.js';
import { redraw, whileShown } from '../../lib/store.js';
import { notice } from '../../parts/basics.js';
import { filters, selectFilter } from '../../parts/table.js';
import { logBox } from '../allocs/logs.js';

const MOST_CHARACTERS = 200000;

/** @param {Query} parameters */
function follow(parameters) {
  const abort = new AbortController();
  const log = { text: '', error: '', stop: () => abort.abort() };
  const read = async () => {
    const { body } = await request('/v1/agent/monitor', { ...parameters, plain: true }, { signal: abort.signal });
    const reader = /** @type {ReadableStream} */ (body).pipeThrough(new TextDecoderStream()).getReader();
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      log.text = (log.text + part.value).slice(-MOST_CHARACTERS);
      redraw();
    }
    throw new Error('The agent closed the stream.');
  };
  read().catch(error => {
    log.error = error.message;
    redraw();
  });
  return log;
}

/** @param {Query} agent `node_id` or `server_id` */
export function monitorTab(agent) {
  const parameters = { ...agent, log_level: query('level') || 'info' };
  const log = whileShown(`monitor ${JSON.stringify(parameters)}`, () => follow(parameters));
  return [
    filters(selectFilter('Level', 'level', [['', 'info'], 'trace', 'debug', 'warn', 'error'])),
    log.error && notice('bad', `The log has stopped. ${log.error} Reload the page to try again.`),
    logBox(log.text ? h('div', log.text) : h('p', 'Lines appear here as the agent writes them.')),
  ];
}
