// Streams an agent's log.
import { shortId } from '../../lib/format.js';
import { query } from '../../lib/location.js';
import { AgentLog } from '../../lib/logs/sources.js';
import { redraw } from '../../lib/store.js';
import { notice } from '../../parts/basics.js';
import { logPanel } from '../../parts/logs/panel.js';
import { filters, selectFilter } from '../../parts/filters.js';

/** @param {{node_id?: string, server_id?: string}} agent */
export function monitorTab(agent) {
  const parameters = { ...agent, region: query('region'), log_level: query('level') || 'info' };
  const name = agent.server_id ?? `client-${shortId(agent.node_id ?? '')}`;
  return [
    filters(selectFilter('Level', 'level',
      [['', 'Record from info'], ...['trace', 'debug', 'warn', 'error'].map(level =>
        /** @type {[string, string]} */ ([level, `Record from ${level}`]))])),
    logPanel([parameters], `Log of ${name}`, view => {
      const log = new AgentLog(parameters, () => view.window.wake(), redraw);
      return {
        sources: () => [log.source], fileName: name, whenEmpty: 'Lines appear here as the agent writes them.',
        notices: () => log.error && notice('warn', `The log is interrupted, and will go on by itself. ${log.error}`),
        stop: () => log.stop(),
      };
    }),
  ];
}
