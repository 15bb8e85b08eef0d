// Renders the page at the address of Nomad's user settings.
import { h } from '../lib/dom.js';
import { button, card, pageHeader } from '../parts/basics.js';
import { showShortcuts } from '../parts/keyboard.js';

export function settingsPage() {
  return h('div.stack.narrow', pageHeader({ title: 'Settings', about: 'They are kept in this browser.' }),
    card('', h('div.form',
      h('p', 'The buttons in the top bar change the theme and how times are shown. A log has its own settings.'),
      h('div.actions', button('Change the keyboard shortcuts', showShortcuts)))));
}
