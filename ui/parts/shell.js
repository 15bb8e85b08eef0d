// The layout around every page: navigation, top bar and connection status.
import { connection, token } from '../lib/api.js';
import { h, valueOf } from '../lib/dom.js';
import { assetUrl, navigate, pagePath, query, url } from '../lib/location.js';
import { can, canOn, capabilities, isManager, settings } from '../lib/session.js';
import { peek, redraw } from '../lib/store.js';
import { externalLink, notice } from './basics.js';
import { overlays } from './dialog.js';
import { dock } from './dock.js';
import { icon } from './icons.js';
import { searchBox } from './search.js';

const THEME_KEY = 'nomadTheme';

/**
 * Each entry is a heading, or a link with its label, path, icon, visibility check, and the key that follows "g".
 * @type {(string | [string, string, import('./icons.js').IconName, () => boolean, string])[]}
 */
export const NAVIGATION = [
  ['Overview', '/', 'overview', () => true, 'o'],
  ['Jobs', '/jobs', 'jobs', () => can('list-jobs') || can('read-job'), 'j'],
  ['Allocations', '/allocations', 'allocations', () => can('read-job'), 'a'],
  ['Evaluations', '/evaluations', 'evaluations', () => can('read-job'), 'e'],
  ['Variables', '/variables', 'variables', () => true, 'v'],
  ['Storage', '/storage', 'storage', () => can('host-volume-read') || can('csi-list-volume'), 'r'],
  'Cluster',
  ['Topology', '/topology', 'topology', () => canOn('Node', 'read'), 't'],
  ['Clients', '/clients', 'clients', () => canOn('Node', 'read'), 'c'],
  ['Node pools', '/node-pools', 'pools', () => canOn('NodePool', 'read'), 'p'],
  ['Servers', '/servers', 'servers', () => canOn('Node', 'read'), 's'],
  ['Administration', '/administration', 'access', isManager, 'm'],
];

let isMenuOpen = false;

export function closeMenu() {
  isMenuOpen = false;
}

/** Uses the system theme until the user chooses one. */
export function applyTheme() {
  const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  document.documentElement.dataset.theme = localStorage.getItem(THEME_KEY) ?? system;
}

function toggleTheme() {
  localStorage.setItem(THEME_KEY, document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark');
  applyTheme();
}

function navigationLinks() {
  try {
    capabilities();
  } catch (error) {
    return [];  // the page shows the error
  }
  const section = `/${pagePath().split('/')[1] ?? ''}`;
  const allowed = NAVIGATION.filter(entry => typeof entry === 'string' || entry[3]());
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
  const name = ACLEnabled && (token() ? peek('/v1/acl/token/self').data?.Name || 'Account' : 'Sign in');
  const toggleMenu = () => {
    isMenuOpen = !isMenuOpen;
    redraw();
  };
  return h('header.topbar',
    h('button.quiet.menu', { 'aria-label': 'Menu', 'aria-controls': 'menu', 'aria-expanded': String(isMenuOpen),
      onclick: toggleMenu },
      icon('menu')),
    searchBox(),
    Label?.Text && h('span.label', { style: { 'background-color': Label.BackgroundColor, color: Label.TextColor } }, Label.Text),
    regionSwitch(),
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
    h('div.column', topBar(),
      h('main', { id: 'main', tabindex: -1 }, connectionNotice(), h('div.stack', { key: location.pathname }, page))),
    dock(),
    overlays(),
  ];
}
