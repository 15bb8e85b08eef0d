// The dock: a panel at the bottom of the window whose tabs (terminals, logs and drafts) survive navigation.
import { token } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { counted } from '../lib/format.js';
import { query } from '../lib/location.js';
import { redraw } from '../lib/store.js';
import { ask, toast } from './dialog.js';
import { icon } from './icons.js';
import { guard } from './states.js';

/**
 * @typedef {object} DockItem
 * @property {string} title
 * @property {'terminal' | 'log' | 'draft'} kind
 * @property {string} [href] the page that the item belongs to. Without `draw`, the tab is a link to it.
 * @property {(isShown: boolean) => Child} [draw] the content. Its elements stay while another tab is shown.
 * @property {() => void} [close] called when the dock closes the item, but not by removeDockItem()
 * @property {string | (() => string)} [confirmClose] the question to ask before closing. While it is not empty, the
 *   browser also asks before the user leaves the UI.
 * @property {() => void} [focus] called when the user selects the tab
 */

/** @typedef {DockItem & {id: string, secret: string, region: string}} Entry */

const HEIGHT_KEY = 'nomadDockHeight';
const BAR_HEIGHT = 38;
const TOP_BAR_HEIGHT = 56;
const MIN_HEIGHT = 140;
const RESIZE_STEP = 40;

/** @type {Map<string, Entry>} */
const entries = new Map();
const state = { current: '', isCollapsed: false, isMaximised: false, fillsWindow: false,
  height: Number(localStorage.getItem(HEIGHT_KEY)) || 340 };
/** The layout for which the tabs were last scrolled. The user may scroll them until it changes. */
let revealed = '';

/**
 * Adds an item or updates it. A new item with `draw` is shown at once. This may be called while a page is drawn.
 * @param {string} id @param {DockItem} item
 */
export function dockItem(id, item) {
  const before = entries.get(id);
  entries.set(id, { secret: token(), region: query('region'), ...before, ...item, id });
  if (!before && item.draw) showDockItem(id);
  if (before?.title !== item.title || before?.href !== item.href) redraw();
}

/** @param {string} id */
export function removeDockItem(id) {
  if (!entries.delete(id)) return;
  if (state.current === id) state.current = [...entries.values()].filter(one => one.draw).pop()?.id ?? '';
  if (!state.current) state.isMaximised = state.fillsWindow = false;
  redraw();
}

/**
 * Selects an item and expands the dock. Returns false if there is no such item.
 * @param {string} id
 */
export function showDockItem(id) {
  if (!entries.get(id)?.draw) return false;
  change({ current: id, isCollapsed: false });
  revealed = '';
  afterDraw(() => entries.get(id)?.focus?.());
  return true;
}

/** Hides the page until the user navigates. This is for a window that was opened for one item. */
export function fillWindowWithDock() {
  change({ fillsWindow: true, isCollapsed: false });
}

/** How much of the window's height is left for the page. */
export function heightAboveDock() {
  return innerHeight - (parseFloat(document.documentElement.style.getPropertyValue('--dock-height')) || 0);
}

/** @param {() => unknown} run */
function afterDraw(run) {
  requestAnimationFrame(() => setTimeout(run));
}

/** @param {Partial<typeof state>} changes */
function change(changes) {
  Object.assign(state, changes);
  redraw();
}

/** @param {Entry} entry */
function questionOf({ confirmClose }) {
  return (typeof confirmClose === 'function' ? confirmClose() : confirmClose) ?? '';
}

/** @param {Entry} entry */
function close(entry) {
  removeDockItem(entry.id);
  entry.close?.();
}

/** @param {Entry} entry */
function askToClose(entry) {
  const run = async () => {
    close(entries.get(entry.id) ?? entry);
    afterDraw(() => focusBar() || document.getElementById('main')?.focus({ preventScroll: true }));
  };
  const text = questionOf(entry);
  if (!text) return run();
  const [verb, done] = entry.kind === 'draft' ? ['Discard', 'The draft was discarded.'] : ['Close', 'The tab was closed.'];
  return ask({ title: `${verb} ${entry.title}?`, text, submit: verb, done, isDestructive: true, run });
}

/** Terminals and logs have the permissions of the token that opened them, so they end with it. Drafts stay. */
function closeItemsOfOtherTokens() {
  const ended = [...entries.values()].filter(one => one.draw && one.secret !== token());
  ended.forEach(close);
  if (ended.length > 0) toast(`Closed ${counted(ended.length, 'tab')} of the dock, because the token has changed.`, 'warn');
}

function focusBar() {
  /** @type {HTMLElement | null} */
  const button = document.querySelector('.dock-tab[aria-current]') ?? document.querySelector('.dock-tab');
  button?.focus();
  return Boolean(button);
}

function maxHeight() {
  return Math.max(MIN_HEIGHT, innerHeight - TOP_BAR_HEIGHT - BAR_HEIGHT);
}

function bodyHeight() {
  if (state.fillsWindow) return innerHeight - BAR_HEIGHT;
  return state.isMaximised ? maxHeight() : Math.min(state.height, maxHeight());
}

/** @param {number} wanted */
function resize(wanted) {
  change({ height: Math.round(Math.max(MIN_HEIGHT, Math.min(wanted, maxHeight()))), isMaximised: false });
  localStorage.setItem(HEIGHT_KEY, String(state.height));
}

function resizeHandle() {
  /** @param {KeyboardEvent} event */
  const onkeydown = event => {
    /** @type {Dict<number>} */
    const heights = { ArrowUp: bodyHeight() + RESIZE_STEP, ArrowDown: bodyHeight() - RESIZE_STEP, Home: 0, End: Infinity };
    if (!(event.key in heights)) return;
    event.preventDefault();
    resize(heights[event.key]);
  };
  const handle = (/** @type {Event} */ event) => /** @type {Element} */ (event.target);
  return h('div.dock-handle', {
    role: 'separator', tabindex: 0, 'aria-label': 'Height of the dock', 'aria-orientation': 'horizontal',
    'aria-valuemin': MIN_HEIGHT, 'aria-valuemax': maxHeight(), 'aria-valuenow': bodyHeight(), onkeydown,
    onpointerdown: (/** @type {PointerEvent} */ event) => handle(event).setPointerCapture(event.pointerId),
    onpointermove: (/** @type {PointerEvent} */ event) => handle(event).hasPointerCapture(event.pointerId) &&
      resize(innerHeight - event.clientY - BAR_HEIGHT),
  });
}

/** @param {Entry} entry @param {boolean} isOpen */
function tab(entry, isOpen) {
  const { id, title, kind, href, draw, region } = entry;
  const label = [icon(kind), h('span', title), region !== query('region') && h('span.tag', region || 'local region')];
  const isCurrent = draw ? isOpen && id === state.current : href === location.pathname + location.search;
  const props = { title, 'aria-current': isCurrent && 'true' };
  return h('li', { key: id, class: isCurrent && 'current' },
    draw ? h('button.dock-tab', { ...props, type: 'button', onclick: () => showDockItem(id) }, label)
      : h('a.dock-tab', { ...props, href }, label),
    iconButton(`${kind === 'draft' ? 'Discard' : 'Close'} ${title}`, 'close', () => askToClose(entry)));
}

/**
 * Scrolls to the tab of the open panel, or else to that of the page.
 * @param {Element} list
 */
function revealCurrentTab(list) {
  const item = (list.querySelector('button[aria-current]') ?? list.querySelector('[aria-current]'))?.parentElement;
  const layout = String([item?.offsetLeft, item?.offsetWidth, list.clientWidth]);
  if (item && layout !== revealed)
    list.scrollLeft = Math.min(item.offsetLeft, Math.max(list.scrollLeft, item.offsetLeft + item.offsetWidth - list.clientWidth));
  revealed = layout;
}

/** @param {string} label @param {import('./icons.js').IconName} picture @param {() => unknown} onclick */
export function iconButton(label, picture, onclick) {
  return h('button.quiet', { type: 'button', 'aria-label': label, title: label, onclick }, icon(picture));
}

/** @param {boolean} isOpen */
function sizeButtons(isOpen) {
  const isFull = isOpen && state.isMaximised;
  return [
    iconButton(isFull ? 'Restore the dock' : 'Maximise the dock', isFull ? 'restore' : 'maximise',
      () => change({ isMaximised: !isFull, isCollapsed: false })),
    iconButton(isOpen ? 'Collapse the dock' : 'Expand the dock', isOpen ? 'down' : 'up', () => change({ isCollapsed: isOpen })),
  ];
}

/** @param {Entry} entry @param {boolean} isShown */
function panel({ id, title, draw }, isShown) {
  return draw && h('div.dock-panel', { key: id, role: 'group', 'aria-label': title, class: isShown && 'shown' },
    guard(`dock ${id}`, () => draw(isShown)));
}

export function dock() {
  closeItemsOfOtherTokens();
  const all = [...entries.values()];
  const isOpen = Boolean(state.current) && (!state.isCollapsed || state.fillsWindow);
  document.documentElement.classList.toggle('dock-only', state.fillsWindow);
  const height = all.length === 0 ? 0 : BAR_HEIGHT + (isOpen ? bodyHeight() : 0);
  // Pages leave this much room at their end. A maximised dock covers the page, which keeps its layout.
  document.documentElement.style.setProperty('--dock-height', `${isOpen && state.isMaximised ? BAR_HEIGHT : height}px`);
  const updated = (/** @type {Element} */ list) => queueMicrotask(() => revealCurrentTab(list));
  return all.length > 0 && h('aside.dock', { key: 'dock', 'aria-label': 'Dock', style: { height: `${height}px` } },
    isOpen && !state.fillsWindow && resizeHandle(),
    h('div.dock-bar', h('ul', { updated }, all.map(entry => tab(entry, isOpen))),
      state.current && !state.fillsWindow && sizeButtons(isOpen)),
    h('div.dock-body', { style: { height: `${bodyHeight()}px` } },
      all.filter(entry => entry.draw).map(entry => panel(entry, isOpen && entry.id === state.current))));
}

/** Ctrl+` moves the focus between the page and the dock, also from inside a terminal. */
addEventListener('keydown', event => {
  if (!event.ctrlKey || event.code !== 'Backquote' || entries.size === 0) return;
  event.preventDefault();
  event.stopPropagation();
  if (!document.activeElement?.closest('.dock')) {
    if (!showDockItem(state.current)) focusBar();
    return;
  }
  change({ isCollapsed: true });
  document.getElementById('main')?.focus({ preventScroll: true });
}, true);

addEventListener('beforeunload', event => {
  if (![...entries.values()].some(questionOf)) return;
  event.preventDefault();
  event.returnValue = 'unsaved';
});

let pathname = location.pathname;
// A maximised dock would hide the page that the user has asked for.
addEventListener('navigated', () => {
  if (pathname !== location.pathname) change({ isMaximised: false, fillsWindow: false });
  pathname = location.pathname;
});
addEventListener('resize', () => entries.size > 0 && redraw());
