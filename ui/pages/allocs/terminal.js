// Starts terminals in a task, and shows them in the dock. A URL alone never starts a command.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { shortId } from '../../lib/format.js';
import { allocUrl, query } from '../../lib/location.js';
import { loadOnDemand } from '../../lib/on-demand.js';
import { redraw } from '../../lib/store.js';
import { Terminal } from '../../lib/terminal.js';
import { button, card, link } from '../../parts/basics.js';
import { act, toast } from '../../parts/dialog.js';
import { dockItem, fillWindowWithDock, showDockItem } from '../../parts/dock.js';
import { checkbox, field, form, selectField } from '../../parts/forms.js';
import { emptyState } from '../../parts/states.js';
import { table } from '../../parts/table.js';

/**
 * @typedef {{alloc: string, name: string, region: string, task: string, command: string, hasReader: boolean}} Launch
 * @typedef {{id: string, launch: Launch, terminal: Terminal}} Session
 */

/** A new window gets a copy of the session storage, which no link from outside can fill. */
const LAUNCH_KEY = 'nomadTerminalLaunch';
/** The keys that phone keyboards lack. */
const TOUCH_KEYS = [['Esc', '\x1b'], ['Tab', '\t'], ['Ctrl+C', '\x03'], ['Ctrl+D', '\x04'], ['Up', '\x1b[A'], ['Down', '\x1b[B']];

/** @type {Set<Session>} */
const sessions = new Set();
let opened = 0;
let last = { command: '/bin/sh', hasReader: false };

/**
 * Splits a command line into words, with quotes as in a shell.
 * @param {string} line
 */
function words(line) {
  const word = /(?:"[^"]*"|'[^']*'|[^\s"'])+/g;
  if (line.replace(word, '').trim()) throw new Error('The command has a quote that is not closed.');
  if (!line.trim()) throw new Error('Enter a command, such as /bin/sh.');
  return (line.match(word) ?? []).map(one => one.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'));
}

/** @param {Launch} launch */
function pageOf({ alloc, region, task }) {
  return allocUrl(alloc, 'exec', { region, task });
}

/** @param {Launch} launch */
function openWindow(launch) {
  sessionStorage.setItem(LAUNCH_KEY, JSON.stringify(launch));
  const child = window.open(pageOf(launch), '_blank', 'popup,width=1000,height=640');
  sessionStorage.removeItem(LAUNCH_KEY);
  if (!child) toast('The browser has blocked the new window. Allow pop-up windows for this site.', 'bad');
}

/** @param {Session} session */
function terminalPanel({ launch, terminal }) {
  /** @param {string[]} key */
  const touchKey = ([label, text]) => button(label, () => {
    terminal.type(text);
    terminal.focus();
  }, 'small touch-only');
  return [
    h('div.terminal-bar',
      h('span.muted', h('code', launch.command), ` in ${launch.task} of `,
        link(shortId(launch.alloc), allocUrl(launch.alloc, '', { region: launch.region }))),
      h('strong', { role: 'status' }, terminal.summary),
      terminal.summary ? button('Reconnect', () => terminal.reconnect(), 'small primary')
        : [h('span.muted.wide', 'Shift+Tab leaves the terminal.'), TOUCH_KEYS.map(touchKey)],
      button('Another in a new window', () => openWindow(launch), 'small roomy')),
    h('div.terminal-box', { opaque: true, mount: (/** @type {Element} */ box) => terminal.attach(box) }),
  ];
}

/** @param {Launch} launch */
async function connect(launch) {
  const { alloc, name, region, task, command, hasReader } = launch;
  const parameters = { region, task, tty: true, command: JSON.stringify(words(command)) };
  const Emulator = (await loadOnDemand('xterm')).Terminal;
  const terminal = new Terminal(Emulator, path`/v1/client/allocation/${alloc}/exec`, parameters, hasReader, redraw);
  const session = { id: `terminal ${++opened}`, launch, terminal };
  sessions.add(session);
  dockItem(session.id, {
    title: `${opened}: ${task} in ${name}`, kind: 'terminal', href: pageOf(launch),
    draw: () => terminalPanel(session), focus: () => terminal.focus(),
    confirmClose: () => terminal.summary ? '' : `${command} is still running in ${task}. Closing the terminal ends it.`,
    close: () => {
      sessions.delete(session);
      terminal.stop();
    },
  });
}

/** Starts the terminal that this window was opened for. */
function takeLaunch() {
  const launch = sessionStorage.getItem(LAUNCH_KEY);
  if (!launch) return;
  sessionStorage.removeItem(LAUNCH_KEY);
  act(() => connect(JSON.parse(launch)).then(fillWindowWithDock));
}

/** @param {Alloc} alloc @param {string[]} tasks @param {string} chosenTask */
function connectForm(alloc, tasks, chosenTask) {
  let start = connect;
  const inWindow = async (/** @type {Launch} */ launch) => {
    words(launch.command);
    openWindow(launch);
  };
  return form('terminal', [
    h('div.columns', selectField('Task', 'task', tasks.map(name => [name, name]), chosenTask),
      field('Command', 'command', { initial: last.command, required: true, autocapitalize: 'off' })),
    checkbox('Support screen readers', 'reader', last.hasReader),
  ], {
    submit: 'Connect',
    more: h('button.button', { onclick: () => start = inWindow }, 'Connect in a new window'),
    run: values => {
      last = { command: values.text('command'), hasReader: values.has('reader') };
      return start({ ...last, alloc: alloc.ID, name: alloc.Name, region: query('region'), task: values.text('task') });
    },
  });
}

/** @param {Alloc} alloc @param {string} chosenTask */
export function terminalTab(alloc, chosenTask) {
  takeLaunch();
  const running = Object.entries(alloc.TaskStates ?? {}).filter(([, task]) => task.State === 'running').map(([name]) => name);
  const its = [...sessions].filter(session => session.launch.alloc === alloc.ID);
  return [
    running.length > 0 ? card('Run a command in a task', connectForm(alloc, running, chosenTask))
      : card('', emptyState('No task is running', 'A terminal needs a running task. Logs and files are still available.')),
    its.length > 0 && card('Terminals in the dock', table(its, [
      ['Command', ({ launch }) => h('code', launch.command), 'main'], ['Task', ({ launch }) => launch.task],
      ['State', ({ terminal }) => terminal.summary || 'Running'],
      ['', ({ id }) => button('Show', () => showDockItem(id), 'small'), 'end'],
    ], undefined, { key: session => session.id })),
  ];
}
