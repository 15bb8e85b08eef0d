// A log view with its controls. It starts on a page, with its search in the URL, and can be moved to the dock.
import { saveFile } from '../../lib/api.js';
import { h, valueOf } from '../../lib/dom.js';
import { query, setQuery } from '../../lib/location.js';
import { LEVELS } from '../../lib/logs/format.js';
import { redraw, whileShown } from '../../lib/store.js';
import { button, card, link, notice } from '../basics.js';
import { act, toast } from '../dialog.js';
import { dockItem, heightAboveDock, iconButton, showDockItem } from '../dock.js';
import { emptyState } from '../states.js';
import { logLines } from './lines.js';
import { LogView } from './view.js';

/**
 * Where a panel's lines come from. It must not depend on the URL, because it may outlive the page.
 * @typedef {object} Feed
 * @property {() => import('../../lib/logs/sources.js').Source[]} sources called at each draw
 * @property {string} fileName for downloads
 * @property {string} whenEmpty
 * @property {() => Child} [notices]
 * @property {() => void} [stop] closes the connection of a feed that holds one
 *
 * @typedef {import('./view.js').Options} Options
 */

const WRAP_KEY = 'nomadLogsWrap';
const RAW_KEY = 'nomadLogsRaw';
/** The gap below a panel on a page, as in logs.css. */
const BOTTOM_GAP = 12;
const TYPING_PAUSE_MS = 150;
/** Each takes one of the six connections that a browser allows to a host. */
const MAX_DOCKED_STREAMS = 2;

/** @type {Map<string, Panel>} */
const docked = new Map();

/** @returns {Options} */
function optionsOfPage() {
  return { search: query('search'), isRegex: query('regex') === 'true', hasContext: query('context') === 'true',
    level: LEVELS.includes(query('severity')) ? query('severity') : '', isRaw: localStorage.getItem(RAW_KEY) === 'true' };
}

/** @param {string} label @param {boolean} checked @param {(checked: boolean) => void} change @param {string} [title] */
function toggle(label, checked, change, title) {
  const onchange = (/** @type {Event} */ event) => change(/** @type {HTMLInputElement} */ (event.target).checked);
  return h('label.checkbox', { title }, h('input', { type: 'checkbox', checked, onchange }), label);
}

/** @param {string} key @param {boolean} value */
function setPreference(key, value) {
  localStorage.setItem(key, String(value));
  redraw();
}

class Panel {
  /** @param {string} id @param {string} title @param {(view: LogView) => Feed} openFeed */
  constructor(id, title, openFeed) {
    this.id = id;
    this.title = title;
    this.view = new LogView();
    this.feed = openFeed(this.view);
    /** @type {import('../../lib/logs/sources.js').Source[]} */
    this.sources = [];
    /** The page that a docked panel came from, or "". */
    this.href = '';
    this.hasLabels = false;
    this.typingTimer = 0;
    /** The layout for which fit() has last scrolled the page. */
    this.fitted = '';
    queueMicrotask(() => this.view.run());
  }

  /** @param {Partial<Options>} changes */
  change(changes) {
    const options = { ...this.view.options, ...changes };
    this.view.configure(options);
    if (this.href) return redraw();
    return setQuery({ search: options.search, regex: options.isRegex || undefined, context: options.hasContext || undefined,
      severity: options.level });
  }

  /** Downloads the whole logs, including the lines that are not loaded. One that cannot be read leaves a note. */
  async download() {
    const { sources } = this;
    const parts = [];
    for (const source of sources) {
      if (sources.length > 1) parts.push(`==> ${source.label} ${source.isStderr ? 'stderr' : 'stdout'} <==\n`);
      parts.push(...await source.download().catch(error => {
        if (sources.length === 1) throw error;
        toast(`The log of ${source.label} is missing from the file: ${error.message}`, 'warn');
        return [`[This log could not be read: ${error.message}]\n`];
      }));
    }
    saveFile(`${this.feed.fileName}.log`, parts);
  }

  /** @returns {void} */
  moveToDock() {
    if (this.feed.stop && [...docked.values()].filter(one => one.feed.stop).length >= MAX_DOCKED_STREAMS)
      return toast(`The dock can hold the logs of ${MAX_DOCKED_STREAMS} agents. Close one of them first.`, 'warn');
    this.href = location.pathname + location.search;
    docked.set(this.id, this);
    const close = () => {
      docked.delete(this.id);
      this.href = '';
      this.stop();
    };
    return dockItem(this.id, { title: this.title, kind: 'log', href: this.href, draw: () => this.draw(), close,
      focus: () => /** @type {HTMLElement | undefined} */ (this.view.scroller.box)?.focus() });
  }

  searchControls() {
    const { view } = this;
    /** @param {Event} event */
    const oninput = event => {
      clearTimeout(this.typingTimer);
      this.typingTimer = setTimeout(() => this.change({ search: valueOf(event) }), TYPING_PAUSE_MS);
    };
    /** @param {KeyboardEvent} event */
    const onkeydown = event => {
      if (event.key !== 'Enter') return;
      clearTimeout(this.typingTimer);
      this.change({ search: valueOf(event) });
      if (view.search) view.seek(event.shiftKey ? 1 : -1);
    };
    return h('div.log-search',
      h('input', { type: 'search', 'aria-label': 'Search the log', placeholder: 'Search the log', value: view.options.search,
        'aria-invalid': Boolean(view.search?.error) && 'true', spellcheck: 'false', autocapitalize: 'off', oninput, onkeydown }),
      toggle('Regex', view.options.isRegex, isRegex => this.change({ isRegex }), 'Search with a regular expression'),
      view.search && [
        iconButton('Previous match', 'up', () => view.seek(-1)), iconButton('Next match', 'down', () => view.seek(1)),
        toggle('Only matches', !view.options.hasContext, only => this.change({ hasContext: !only })),
      ]);
  }

  /** @param {boolean} wraps */
  controls(wraps) {
    const { view } = this;
    const onchange = (/** @type {Event} */ event) => this.change({ level: valueOf(event) });
    return h('div.log-controls', this.searchControls(),
      h('select', { 'aria-label': 'Lowest level', onchange }, ['', ...LEVELS.slice(1)].map(value =>
        h('option', { key: value, value, selected: value === view.options.level },
          !value ? 'All levels' : value === 'error' ? 'error only' : `${value} and above`))),
      toggle('Wrap', wraps, value => setPreference(WRAP_KEY, value)),
      toggle('Raw', view.options.isRaw, value => setPreference(RAW_KEY, value), 'Show the lines as they were written'),
      h('div.log-buttons',
        iconButton('Go to the beginning', 'top', () => view.toStart()), iconButton('Go to the end', 'bottom', () => view.toEnd()),
        view.scroller.isFollowing ? button('Pause', () => view.pause(), 'small') : button('Follow', () => view.toEnd(), 'small'),
        button('Download', () => act(() => this.download()), 'small'),
        this.href ? link('Open its page', this.href) : button('Move to the dock', () => this.moveToDock(), 'small')));
  }

  /**
   * On a page, the panel ends above the dock. If that leaves too little room, the page is scrolled to the panel's end.
   * @param {HTMLElement} element
   */
  fit(element) {
    if (this.href || !element.isConnected) return;
    const top = Math.round(element.getBoundingClientRect().top + scrollY);
    element.style.setProperty('--log-top', `${top}px`);
    const layout = String([top, element.offsetHeight, heightAboveDock()]);
    if (layout === this.fitted) return;
    this.fitted = layout;
    scrollBy(0, Math.max(0, element.getBoundingClientRect().bottom + BOTTOM_GAP - heightAboveDock()));
  }

  draw() {
    const { view, feed } = this;
    this.sources = feed.sources();
    view.window.setSources(this.sources);
    this.hasLabels = this.hasLabels || new Set(this.sources.map(source => source.label)).size > 1;
    view.configure(this.href ? { ...view.options, isRaw: optionsOfPage().isRaw } : optionsOfPage());
    const wraps = localStorage.getItem(WRAP_KEY) !== 'false';
    const errors = view.window.errors();
    const lines = logLines(view, { wraps, hasLabels: this.hasLabels, whenEmpty: feed.whenEmpty, showContext: line => {
      view.current = line;
      this.change({ hasContext: true, level: '' });
      /** @type {HTMLElement | undefined} */ (view.scroller.box)?.focus();
    } });
    const updated = (/** @type {HTMLElement} */ element) => queueMicrotask(() => this.fit(element));
    // Notices come last, so that the lines do not move when one appears.
    return h('div.log-panel', { key: this.id, updated }, this.controls(wraps), lines,
      view.search?.error && notice('bad', view.search.error), feed.notices?.(),
      errors.length > 0 && notice('warn', `Some logs cannot be read now. ${errors.join('; ')}`));
  }

  /** A page stops its panel when it is left, unless the panel has moved to the dock. */
  stop() {
    clearTimeout(this.typingTimer);
    if (this.href) return;
    this.view.stop();
    this.feed.stop?.();
  }
}

/**
 * @param {unknown[]} identity everything that decides which logs are shown
 * @param {string} title for the dock @param {(view: LogView) => Feed} openFeed may call need()
 */
export function logPanel(identity, title, openFeed) {
  const id = `log ${JSON.stringify([query('region'), ...identity])}`;
  if (!docked.has(id)) return whileShown(id, () => new Panel(id, title, openFeed)).draw();
  return card('', emptyState('This log is in the dock', 'It goes on there while you look at other pages.',
    button('Show the log', () => showDockItem(id)), 'log'));
}
