// Live charts of the last ten minutes. Agents keep no history, so a chart starts when its page is opened.
import { h } from '../lib/dom.js';
import { remember } from '../lib/store.js';

export const SAMPLE_MS = 2000;
const WINDOW_MS = 600000;
/** A longer time without samples, as in a hidden tab, is drawn as a gap. */
const LONGEST_GAP_MS = 5 * SAMPLE_MS;

/** @typedef {{time: number, value: number}} Point */

/** @param {Point[]} points @returns {Point[][]} */
function splitAtGaps(points) {
  /** @type {Point[][]} */
  const runs = [];
  points.forEach((point, at) => {
    if (at === 0 || point.time - points[at - 1].time > LONGEST_GAP_MS) runs.push([]);
    runs[runs.length - 1].push(point);
  });
  return runs;
}

/** @param {Point[]} points @param {number} now @param {number} top */
function curves(points, now, top) {
  const x = (/** @type {Point} */ point) => (100 - 100 * (now - point.time) / WINDOW_MS).toFixed(2);
  // A run of one point is drawn as a dot, which needs a line of no length.
  const runs = splitAtGaps(points).map(run => ({ from: x(run[0]), line: (run.length === 1 ? [...run, ...run] : run)
    .map(point => `${x(point)} ${(99 - 98 * point.value / top).toFixed(2)}`).join('L') }));
  return [h('path.area', { d: runs.map(({ from, line }) => `M${from} 100L${line}V100z`).join('') }),
    h('path.line', { d: runs.map(({ line }) => `M${line}`).join('') })];
}

/**
 * The scale ends at `max`, or else at `limit`. It only grows if usage exceeds that, as CPU time may.
 * @param {{key: string, title: string, sample: object | undefined, value: number | undefined, limit: number, max?: number,
 *          format: (value: number) => string}} series a point is added for each new `sample`
 */
export function chart({ key, title, sample, value, limit, max = 0, format }) {
  const history = remember(`chart ${key} ${title}`, () => ({ last: {}, now: Date.now(), points: /** @type {Point[]} */ ([]) }));
  if (sample && sample !== history.last && value !== undefined) {
    const time = Date.now();
    Object.assign(history, { last: sample, now: time,
      points: [...history.points.filter(point => point.time >= time - WINDOW_MS), { time, value }] });
  }
  const { points, now } = history;
  const ceiling = Math.max(limit, max, 1);
  const top = ceiling * Math.ceil(Math.max(ceiling, ...points.map(point => point.value)) / ceiling);
  const text = value === undefined ? 'no data' : format(value);
  const limits = ` of ${format(limit)}${max > limit ? ` reserved, ${format(max)} at most` : ''}`;
  return h('figure.chart', { class: value !== undefined && value > 0.9 * ceiling && 'high' },
    h('figcaption', h('span', title), h('span', h('strong', text), value !== undefined && limits)),
    h('div.value-axis', { 'aria-hidden': 'true' }, h('span', format(top)), h('span', '0')),
    h('div.plot',
      h('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none', role: 'img', 'aria-label': `${title}: ${text}${limits}` },
        h('path.grid', { d: 'M50 0V100M0 50H100' }), points.length > 0 && curves(points, now, top)),
      value !== undefined && h('div.gauge', { style: { height: `${100 * value / top}%` } }),
      limit > 0 && limit < top && h('div.reserved', { 'aria-hidden': 'true', class: limit > 0.7 * top && 'near-top',
        style: { bottom: `${100 * limit / top}%` } }, h('span', `${format(limit)} reserved`))),
    h('div.time-axis', { 'aria-hidden': 'true' }, [WINDOW_MS, WINDOW_MS / 2, 0].map(age =>
      h('span', new Date(now - age).toLocaleTimeString([], { hourCycle: 'h23' })))));
}
