// Line icons on a 24x24 grid. They are decorative, so a control with only an icon needs an aria-label.
import { h } from '../lib/dom.js';

const CIRCLE = 'M12 3a9 9 0 1 0 0 18a9 9 0 1 0 0-18';
const PATHS = {
  overview: 'M3 12h4l3-8 4 16 3-8h4',
  jobs: 'M4 8h16v11H4zM9 8V5h6v3M4 13h16',
  allocations: 'M12 3l8 4.5v9L12 21l-8-4.5v-9zM4 7.5l8 4.5 8-4.5M12 12v9',
  evaluations: 'M4 6l2 2 3-4M4 16l2 2 3-4M13 7h7M13 17h7',
  topology: 'M4 4h7v7H4zM15 4h5v7h-5zM4 15h4v5H4zM12 15h8v5h-8z',
  clients: 'M3 5h18v11H3zM8 20h8M12 16v4',
  pools: 'M12 4l9 5-9 5-9-5zM3 14l9 5 9-5',
  servers: 'M4 4h16v6H4zM4 14h16v6H4zM8 7h.01M8 17h.01',
  storage: 'M5 6c0-4 14-4 14 0s-14 4-14 0v12c0 4 14 4 14 0V6M5 12c0 4 14 4 14 0',
  variables: 'M9 4C4 4 9 12 4 12c5 0 0 8 5 8M15 4c5 0 0 8 5 8-5 0 0 8-5 8',
  access: 'M12 3l8 3v6c0 5-4 8-8 9-4-1-8-4-8-9V6z',
  search: 'M11 4a7 7 0 1 0 0 14a7 7 0 1 0 0-14M16 16l5 5',
  menu: 'M4 6h16M4 12h16M4 18h16',
  theme: 'M20 14A8.5 8.5 0 1 1 10 4a7 7 0 0 0 10 10',
  clock: `${CIRCLE}M12 7v5l3.5 2`,
  keyboard: 'M3 6h18v12H3zM7 10h.01M11 10h.01M15 10h2M7 14.5h10',
  user: 'M12 4a4 4 0 1 0 0 8a4 4 0 1 0 0-8M4 21c1-8 15-8 16 0',
  external: 'M14 4h6v6M20 4l-9 9M18 14v6H4V6h6',
  ok: `${CIRCLE}M8 12l3 3 5-6`,
  critical: `${CIRCLE}M12 7.5V13M12 16.5h.01`,
  warning: 'M12 4l10 16H2zM12 10v4M12 17h.01',
  lock: 'M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3',
  terminal: 'M5 7l5 5-5 5M13 17h6',
  log: 'M4 6h16M4 10h11M4 14h16M4 18h8',
  draft: 'M4 20l1-5L16 4l4 4L9 19zM14 6l4 4',
  close: 'M6 6l12 12M18 6L6 18',
  up: 'M6 15l6-6 6 6',
  down: 'M6 9l6 6 6-6',
  top: 'M5 4h14M12 20V9M7 13l5-5 5 5',
  bottom: 'M5 20h14M12 4v11M7 11l5 5 5-5',
  maximise: 'M14 4h6v6M20 4l-6 6M10 20H4v-6M4 20l6-6',
  restore: 'M20 10h-6V4M20 4l-6 6M4 14h6v6M4 20l6-6',
  empty: 'M3 13l3-8h12l3 8v6H3zM3 13h5l1 3h6l1-3h5',
  folder: 'M3 5h7l2 3h9v11H3z',
  file: 'M6 3h8l4 4v14H6zM14 3v4h4',
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export function icon(name) {
  return h('svg.icon', { viewBox: '0 0 24 24', 'aria-hidden': 'true' }, h('path', { d: PATHS[name] }));
}
