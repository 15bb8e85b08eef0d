// Live charts of the last two minutes. Agents keep no history, so a chart starts when its page is opened.
import { h } from '../lib/dom.js';
import { remember } from '../lib/store.js';

export const SAMPLE_MS = 2000;
const SAMPLES = 60;

/**
 * @param {{key: string, title: string, sample: object | undefined, value: number | undefined, limit: number,
 *          format: (value: number) => string}} series a point is added for each new `sample`
 */
export function chart({ key, title, sample, value, limit, format }) {
  const history = remember(`chart ${key} ${title}`, () => ({ last: {}, values: /** @type {number[]} */ ([]) }));
  if (sample && sample !== history.last && value !== undefined) {
    history.last = sample;
    history.values = [...history.values.slice(1 - SAMPLES), value];
  }
  const { values } = history;
  // If the values are far below the limit, scale to the values so that the line is not flat.
  const peak = Math.max(...values, limit / 128, 1);
  const top = peak > limit ? peak : limit / 2 ** Math.max(0, Math.floor(Math.log2(limit / peak)) - 1);
  // Spread the points over the whole width, even while there are only a few.
  const points = (values.length === 1 ? [...values, ...values] : values)
    .map((one, at, all) => `${(100 * at / (all.length - 1)).toFixed(2)} ${(39 - 38 * one / top).toFixed(2)}`).join('L');
  const text = value === undefined ? 'no data' : format(value);
  return h('figure.chart', { class: value !== undefined && value > 0.9 * limit && 'high' },
    h('figcaption', h('span', title), h('span', h('strong', text), value !== undefined && ` of ${format(limit)}`)),
    points && h('small', { 'aria-hidden': 'true' }, format(top)),
    h('svg', { viewBox: '0 0 100 40', preserveAspectRatio: 'none', role: 'img', 'aria-label': `${title}: ${text}` },
      points && [h('path.area', { d: `M0 40L${points}V40z` }), h('path.line', { d: `M${points}` })]));
}
