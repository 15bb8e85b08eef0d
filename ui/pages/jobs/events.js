// A job's Events tab: the task events of its newest allocations in one list that can be searched.
import { h } from '../../lib/dom.js';
import { roundDurations } from '../../lib/format.js';
import { query } from '../../lib/location.js';
import { ago, allocLink, badge, card, nodeLink } from '../../parts/basics.js';
import { filters, searchFilter, selectFilter } from '../../parts/filters.js';
import { emptyState } from '../../parts/states.js';
import { table } from '../../parts/table.js';
import { eventTone } from '../allocs/tasks.js';
import { jobAllocs, MOST_ALLOCS } from './summary.js';

const MOST_EVENTS = 200;

/** @param {Alloc} alloc */
function eventsOf(alloc) {
  return Object.entries(alloc.TaskStates ?? {}).flatMap(([task, state]) => (state.Events ?? []).map((event, at) =>
    ({ ...event, ID: `${alloc.ID} ${task} ${at}`, alloc, task, text: roundDurations(event.DisplayMessage) })).reverse());
}

/** @param {ReturnType<typeof eventsOf>[number]} event */
function matches(event) {
  const { alloc, task, Type, text } = event;
  return (!query('events') || eventTone(event) === 'bad') &&
    [Type, text, task, alloc.ID, alloc.Name, alloc.NodeName].join(' ').toLowerCase().includes(query('search').toLowerCase());
}

/** @param {Job} job */
export function eventsTab(job) {
  const allocs = jobAllocs(job);
  const events = allocs.flatMap(eventsOf).filter(matches).sort((a, b) => b.Time - a.Time);
  return [
    filters(searchFilter('Search events'), selectFilter('Events', 'events', [['', 'All events'], ['failures', 'Failures']])),
    card('', table(events.slice(0, MOST_EVENTS), [
      ['Time', event => ago(event.Time)], ['Event', event => badge(event.Type, eventTone(event))],
      ['Message', event => event.text, 'main'], ['Task', event => `${event.alloc.TaskGroup} / ${event.task}`, 'roomy'],
      ['Allocation', event => allocLink(event.alloc.ID), 'roomy'], ['Version', event => event.alloc.JobVersion, 'wide'],
      ['Client', ({ alloc }) => nodeLink(alloc.NodeID, alloc.NodeName), 'wide'],
    ], emptyState('No events', allocs.length > 0 ? 'No event matches the filters.' : 'This job has no allocations.'))),
    events.length > MOST_EVENTS && h('p.muted', `These are the newest ${MOST_EVENTS} of ${events.length} events.`),
    allocs.length === MOST_ALLOCS && h('p.muted', `Only the newest ${MOST_ALLOCS} allocations are searched.`),
  ];
}
