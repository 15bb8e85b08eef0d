// Renders evaluations and their results.
import { path } from '../../lib/api.js';
import { shortId } from '../../lib/format.js';
import { query, url } from '../../lib/location.js';
import { need } from '../../lib/store.js';
import { ago, badge, card, evalLink, facts, jobLink, nodeLink, pageHeader } from '../../parts/basics.js';
import { placementFailures } from '../../parts/diff.js';
import { expressionFilter, filters, listedNamespace, namespaceFilter, selectFilter } from '../../parts/filters.js';
import { emptyState } from '../../parts/states.js';
import { list } from '../../parts/table.js';
import { allocList } from '../allocs/list.js';

/** @param {Query} parameters */
export function evaluationList(parameters) {
  /** @type {import('../../parts/table.js').Column<Evaluation>[]} */
  const columns = [
    ['ID', one => evalLink(one.ID)],
    !parameters.job && ['Job', one => jobLink(one.JobID, one.Namespace), '', 'JobID'],
    ['Status', one => [badge(one.Status), one.FailedTGAllocs && badge('unplaced')], '', 'Status'],
    ['Triggered by', one => one.TriggeredBy, 'roomy', 'TriggeredBy'],
    ['Priority', one => one.Priority, 'wide', '-Priority'],
    ['Created', one => ago(one.CreateTime), parameters.job ? '' : 'roomy', '-CreateIndex'],
  ];
  return list('/v1/evaluations', parameters, columns, {
    empty: emptyState('No evaluations', 'No evaluation matches, or all were garbage collected.'),
    sort: '-CreateIndex', first: ['Status == "blocked" or Status == "failed"'],
  });
}

/** @type {Page} */
export function evaluationPage({ id }) {
  /** @type {Evaluation} */
  const one = need(path`/v1/evaluation/${id}`);
  return [
    pageHeader({
      title: `Evaluation ${shortId(id)}`, parents: [['Evaluations', url('/evaluations')]], status: badge(one.Status),
      about: one.StatusDescription,
    }),
    placementFailures(one.FailedTGAllocs),
    card('', facts([
      ['Job', jobLink(one.JobID, one.Namespace)], ['Triggered by', one.TriggeredBy], ['Priority', one.Priority],
      ['Created', ago(one.CreateTime)], ['Node', one.NodeID && nodeLink(one.NodeID)],
      ['Previous', one.PreviousEval && evalLink(one.PreviousEval)], ['Next', one.NextEval && evalLink(one.NextEval)],
      ['Blocked evaluation', one.BlockedEval && evalLink(one.BlockedEval)],
    ])),
    card('Placed allocations', allocList(path`/v1/evaluation/${id}/allocations`, {}, 'job')),
  ];
}

export function evaluationsPage() {
  if (query('currentEval')) return evaluationPage({ id: query('currentEval') });
  return [
    pageHeader({ title: 'Evaluations', about: 'Scheduler runs for each job. Blocked and failed ones come first.' }),
    filters(namespaceFilter(),
      selectFilter('Status', 'status', [['', 'Any status'], 'blocked', 'pending', 'complete', 'failed', 'canceled']),
      expressionFilter('TriggeredBy == "node-update"', 'JobID == "shop"', 'Type == "batch"')),
    card('', evaluationList({ namespace: listedNamespace(), status: query('status') })),
  ];
}
