// Says why a job or its update waits: for other jobs, for its parent's limit, or in a queue.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { peek } from '../../lib/store.js';
import { ago, badge, card, facts, jobLink } from '../../parts/basics.js';
import { table } from '../../parts/table.js';

/**
 * @typedef {{Stage: string, Description: string, Position: number, Waiting: number, IsUpdate: boolean, Since: string,
 *            Deadline: string | null, Dependencies: {Name: string, Status: string, Met: boolean, Description: string}[] | null
 *          }} Gate
 */

/** @param {Job} job */
export function waitingCard({ ID, Namespace: namespace }) {
  /** @type {Gate | null | undefined} */
  const gate = peek(path`/v1/job/${ID}/gate`, { namespace }).data;
  if (!gate) return false;
  const waits = gate.Stage !== 'failed';
  return card(`${gate.IsUpdate ? 'An update' : 'This job'} ${waits ? 'is waiting' : 'could not start'}`, [
    h('p.description', gate.Description.replace(/^./, letter => letter.toUpperCase())),
    facts([
      ['Place in line', gate.Position > 0 && `${gate.Position} of ${gate.Waiting}`], ['Since', ago(gate.Since)],
      ['Gives up', waits && ago(gate.Deadline)],
    ]),
    table(gate.Dependencies ?? [], [
      ['Depends on', one => jobLink(one.Name, namespace)], ['Condition', one => h('code', one.Status), 'roomy'],
      ['Status', one => one.Met ? badge('met', 'good') : badge('not met', waits ? 'busy' : 'bad')],
      ['Detail', one => one.Description, 'main'],
    ]),
  ]);
}
