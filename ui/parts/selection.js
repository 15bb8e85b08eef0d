// The selected rows of a list, and the actions on them. A selection survives updates, filters, sorting and paging.
import { h } from '../lib/dom.js';
import { redraw, remember } from '../lib/store.js';
import { button } from './basics.js';
import { act } from './dialog.js';

export const MOST_SELECTED = 1000;

/** @template T @typedef {[string, (rows: T[]) => unknown, string?]} RowAction a label, its handler, and the button's style */

/** @template T */
export class Selection {
  /** @param {string} name @param {(row: T) => string} keyOf @param {T[]} shown the rows of the current page */
  constructor(name, keyOf, shown) {
    this.state = remember(`selection ${name}`, () => ({ rows: /** @type {Map<string, T>} */ (new Map()), last: '' }));
    this.keyOf = keyOf;
    this.shown = shown;
    for (const row of shown) if (this.has(row)) this.state.rows.set(keyOf(row), row);
  }

  /** @param {T} row */
  has(row) {
    return this.state.rows.has(this.keyOf(row));
  }

  /** @param {T[]} rows @param {boolean} isSelected */
  set(rows, isSelected) {
    for (const row of rows) {
      if (isSelected) this.state.rows.set(this.keyOf(row), row);
      else this.state.rows.delete(this.keyOf(row));
    }
    redraw();
  }

  /**
   * With Shift, a click also applies to the rows since the one that was clicked before.
   * @param {T} row @param {string} label
   */
  checkbox(row, label) {
    const onclick = (/** @type {MouseEvent} */ event) => {
      const at = this.shown.indexOf(row);
      const last = event.shiftKey ? this.shown.findIndex(one => this.keyOf(one) === this.state.last) : -1;
      this.set(last < 0 ? [row] : this.shown.slice(Math.min(at, last), Math.max(at, last) + 1), !this.has(row));
      this.state.last = this.keyOf(row);
    };
    return h('input', { type: 'checkbox', 'aria-label': `Select ${label}`, checked: this.has(row), onclick });
  }

  pageCheckbox() {
    const count = this.shown.filter(row => this.has(row)).length;
    const isAll = count === this.shown.length;
    return h('input', { type: 'checkbox', 'aria-label': 'Select this page', checked: isAll, indeterminate: count > 0 && !isAll,
      onclick: () => this.set(this.shown, !isAll) });
  }

  /** @param {RowAction<T>[]} actions @param {number} total @param {() => Promise<T[]>} fetchAll */
  bar(actions, total, fetchAll) {
    const rows = [...this.state.rows.values()];
    const elsewhere = rows.length - this.shown.filter(row => this.has(row)).length;
    return rows.length > 0 && h('div.selection', { role: 'group', 'aria-label': 'Selected rows' },
      h('strong', `${rows.length} selected`), elsewhere > 0 && h('span.muted', `(${elsewhere} not on this page)`),
      actions.map(([label, run, style = '']) => button(label, () => run(rows), `small ${style}`)),
      total > this.shown.length && total <= MOST_SELECTED &&
        button(`Select all ${total}`, () => act(async () => this.set(await fetchAll(), true)), 'small'),
      button('Clear', () => this.set(rows, false), 'small'));
  }
}
