// The layout around every page: navigation, top bar and connection status.
import { connection } from '../lib/api.js';
import { contains, h, valueOf } from '../lib/dom.js';
import { assetUrl, navigate, pagePath, query, url } from '../lib/location.js';
import { showsExactTimes, toggleExactTimes, toggleTheme } from '../lib/preferences.js';
import { capabilities, isSignedIn, ownToken, settings } from '../lib/session.js';
import { peek, redraw } from '../lib/store.js';
import { externalLink, notice } from './basics.js';
import { overlays } from './dialog.js';
import { dock } from './dock.js';
import { icon } from './icons.js';
import { showShortcuts } from './keyboard.js';
import { allowedNavigation } from './navigation.js';
import { searchBox } from './search.js';

let isMenuOpen = false;

export function closeMenu() {
  isMenuOpen = false;
}

function navigationLinks() {
  try {
    capabilities();
  } catch (error) {
    return [];  // the page shows the error
  }
  const section = `/${pagePath().split('/')[1] ?? ''}`;
  const allowed = allowedNavigation();
  return allowed.map((entry, at) => typeof entry === 'string'
    ? at < allowed.length - 1 && h('p', entry)
    : h('a', { href: url(entry[1]), 'aria-current': entry[1] === section && 'page' }, icon(entry[2]), entry[0]));
}

function sidebar() {
  const { Consul, Vault } = settings() ?? {};
  return h('nav.sidebar', { id: 'menu', 'aria-label': 'Main', class: isMenuOpen && 'open' },
    h('a.brand', { href: url('/') }, h('img', { src: assetUrl('icon.svg'), alt: '', width: 26, height: 26 }), 'Nomad'),
    h('div.sections', navigationLinks()),
    h('div.sections.last',
      Consul?.BaseUIURL && externalLink('Consul', Consul.BaseUIURL), Vault?.BaseUIURL && externalLink('Vault', Vault.BaseUIURL)));
}

function regionSwitch() {
  /** @type {string[]} */
  const regions = peek('/v1/regions', { region: undefined }, { everyMs: 60000 }).data ?? [];
  const current = query('region') || settings()?.Region;
  /** @param {Event} event */
  const onchange = event => navigate(url('/', { region: valueOf(event) }));
  return regions.length > 1 && h('select', { 'aria-label': 'Region', onchange },
    regions.map(name => h('option', { value: name, selected: name === current }, name)));
}

function topBar() {
  const { Label, ACLEnabled } = settings() ?? {};
  const name = ACLEnabled && (isSignedIn() ? ownToken()?.Name || 'Account' : 'Sign in');
  const toggleMenu = () => {
    isMenuOpen = !isMenuOpen;
    redraw();
  };
  return h('div.topbar',
    h('button.quiet.menu', { 'aria-label': 'Menu', 'aria-controls': 'menu', 'aria-expanded': String(isMenuOpen),
      onclick: toggleMenu },
      icon('menu')),
    searchBox(),
    Label?.Text && h('span.label', { style: { 'background-color': Label.BackgroundColor, color: Label.TextColor } }, Label.Text),
    regionSwitch(),
    h('button.quiet.roomy', { 'aria-label': 'Keyboard shortcuts', title: 'Keyboard shortcuts', onclick: showShortcuts },
      icon('keyboard')),
    h('button.quiet', { 'aria-label': 'Show exact times', title: 'Exact or relative times',
      'aria-pressed': String(showsExactTimes()), onclick: toggleExactTimes }, icon('clock')),
    h('button.quiet', { 'aria-label': 'Switch between light and dark', title: 'Light or dark', onclick: toggleTheme },
      icon('theme')),
    name && h('a.quiet', { href: url('/settings/tokens'), 'aria-label': name }, icon('user'), h('span.wide', name)));
}

function connectionNotice() {
  if (!connection.online)
    return notice('bad', h('strong', 'Disconnected. '),
      'This page may be out of date. Check that the agent runs and reaches its servers. The page reconnects by itself.');
  return !connection.hasLeader && notice('bad', h('strong', 'The servers have no leader. '),
    'This page may be out of date, and nothing can be changed. Check that a majority of servers run and reach each other.');
}

/** @param {Child} page */
export function shell(page) {
  return [
    h('a.skip', { href: '#main' }, 'Skip to the content'),
    sidebar(),
    h('div.column', h('header.top', topBar(), connectionNotice()),
      h('main', { id: 'main', tabindex: -1 },
        // A page that could not be drawn has only the heading of its message.
        contains(page, 'h2') && !contains(page, 'h1') && h('h1.hidden', 'Nomad'),
        h('div.stack', { key: location.pathname }, page))),
    dock(),
    overlays(),
  ];
}
