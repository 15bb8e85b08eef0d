// Implements the keyboard shortcuts. Pressing "?" lists them.
import { h } from '../lib/dom.js';
import { navigate, url } from '../lib/location.js';
import { closeButton, openDialog } from './dialog.js';
import { focusSearch } from './search.js';
import { NAVIGATION } from './shell.js';

const PAGES = NAVIGATION.flatMap(entry => typeof entry === 'string' ? [] : [{ name: entry[0], page: entry[1], key: entry[4] }]);

function showShortcuts() {
  const rows = [['/', 'Search'], ...PAGES.map(({ name, key }) => [`g ${key}`, name])];
  openDialog('Keyboard shortcuts', () => h('div.form',
    h('dl.shortcuts', rows.map(([keys, name]) => h('div', h('dt', h('kbd', keys)), h('dd', name)))),
    h('div.actions', closeButton('Close'))));
}

export function listenForShortcuts() {
  let previous = '';
  addEventListener('keydown', event => {
    const isTyping = event.target instanceof Element && event.target.closest('input, textarea, select, dialog');
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
    const target = previous === 'g' && PAGES.find(({ key }) => key === event.key);
    previous = event.key;
    if (target) navigate(url(target.page));
    else if (event.key === '/') focusSearch();
    else if (event.key === '?') showShortcuts();
    else return;
    event.preventDefault();
  });
}
