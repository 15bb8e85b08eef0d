// Renders an interactive terminal for a task. Opening a URL does not start a command; the user must connect explicitly.
// xterm.js is loaded when a session starts. Versions 3 (Debian 12) and 5 (Debian 13) are supported.
import { path } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { openSession } from '../../lib/exec.js';
import { loadOnDemand } from '../../lib/on-demand.js';
import { redraw, remember, whileShown } from '../../lib/store.js';
import { button, card } from '../../parts/basics.js';
import { checkbox, field, form, selectField } from '../../parts/forms.js';
import { emptyState } from '../../parts/states.js';

const SCROLLBAR_WIDTH = 16;

/**
 * Splits a command line into words, with quotes as in a shell.
 * @param {string} line
 */
function words(line) {
  return (line.match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? []).map(word => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'));
}

class TerminalSession {
  /** @param {any} Emulator @param {string} target @param {Query} parameters @param {boolean} screenReaderMode */
  constructor(Emulator, target, parameters, screenReaderMode) {
    const fontFamily = getComputedStyle(document.body).getPropertyValue('--mono');
    this.terminal = new Emulator({ rendererType: 'dom', fontFamily, fontSize: 13, scrollback: 5000, screenReaderMode });
    this.summary = '';
    this.isStopped = false;
    this.session = openSession(target, parameters, text => this.isStopped || this.terminal.write(text), summary => {
      this.summary = summary;
      redraw();
    });
    this.observer = new ResizeObserver(([{ contentRect }]) => this.fit(contentRect));
  }

  /** @param {Element} box */
  attach(box) {
    this.terminal.open(box);
    if (this.terminal.onData) this.terminal.onData(this.session.write);
    else this.terminal.on('data', this.session.write);
    // The shell receives Tab, so Shift+Tab moves the focus out of the terminal.
    this.terminal.attachCustomKeyEventHandler((/** @type {KeyboardEvent} */ event) => !(event.key === 'Tab' && event.shiftKey));
    this.terminal.focus();
    this.observer.observe(box);
  }

  /** @param {DOMRectReadOnly} box */
  fit(box) {
    const { dimensions } = this.terminal._core._renderService ?? this.terminal._core.renderer;
    const cell = dimensions.css?.cell ?? { width: dimensions.actualCellWidth, height: dimensions.actualCellHeight };
    if (!cell.width || !box.width) return;
    const columns = Math.floor((box.width - SCROLLBAR_WIDTH) / cell.width);
    const rows = Math.floor(box.height / cell.height);
    this.terminal.resize(columns, rows);
    this.session.resize(columns, rows);
  }

  stop() {
    this.isStopped = true;
    this.observer.disconnect();
    this.session.stop();
    this.terminal.dispose();
  }
}

/** @param {Alloc} alloc @param {string} chosenTask */
export function terminalTab(alloc, chosenTask) {
  const state = remember('terminal', () => ({ title: '', session: /** @type {TerminalSession | undefined} */ (undefined) }));
  const { session } = state;
  if (session && !session.isStopped) {
    whileShown('terminal', () => session);
    const close = () => {
      state.session = undefined;
      redraw();
    };
    return card(state.title, [
      h('div.terminal-box', { key: 'terminal', opaque: true, mount: (/** @type {Element} */ box) => session.attach(box) }),
      h('p.muted.padded', { role: 'status' }, session.summary || 'Shift+Tab moves the focus out of the terminal.'),
    ], button(session.summary ? 'New session' : 'Disconnect', close, 'small'));
  }
  const running = Object.entries(alloc.TaskStates ?? {}).filter(([, task]) => task.State === 'running').map(([name]) => name);
  if (running.length === 0)
    return card('', emptyState('No task is running', 'A terminal needs a running task. Logs and files are still available.'));
  return card('Run a command in a task', form('terminal', [
    h('div.columns', selectField('Task', 'task', running.map(name => [name, name]), chosenTask),
      field('Command', 'command', { initial: '/bin/sh', required: true })),
    checkbox('Support screen readers', 'reader'),
  ], {
    submit: 'Connect',
    run: async values => {
      const page = location.pathname;
      const Emulator = (await loadOnDemand('xterm')).Terminal;
      const parameters = { task: values.text('task'), tty: true, command: JSON.stringify(words(values.text('command'))) };
      state.title = `${values.text('command')} in ${parameters.task}`;
      if (location.pathname !== page) return;
      state.session = new TerminalSession(Emulator, path`/v1/client/allocation/${alloc.ID}/exec`, parameters,
        values.has('reader'));
    },
  }));
}
