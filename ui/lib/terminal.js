// Connects a terminal emulator to a command in a task. xterm.js 3 (Debian 12) and 5 (Debian 13) are supported.
import { openSession } from './exec.js';

const SCROLLBAR_WIDTH = 16;

/** @type {Dict<string>} */
const EDITS = { insertLineBreak: '\r', insertParagraph: '\r', deleteContentBackward: '\x7f' };

export class Terminal {
  /**
   * @param {any} Emulator @param {string} target @param {Query} parameters @param {boolean} screenReaderMode
   * @param {() => void} onChange called when a command starts or ends
   */
  constructor(Emulator, target, parameters, screenReaderMode, onChange) {
    const fontFamily = getComputedStyle(document.body).getPropertyValue('--mono');
    this.emulator = new Emulator({ rendererType: 'dom', fontFamily, fontSize: 13, scrollback: 5000, screenReaderMode });
    this.target = target;
    this.parameters = parameters;
    this.onChange = onChange;
    /** How the command ended, or "" while it runs. */
    this.summary = '';
    this.isStopped = false;
    /** @type {'up' | 'down' | 'sent'} "sent" if the emulator has handled the key that is down */
    this.key = 'up';
    /** The emulator can be opened only once, so it has an element of its own, which can be moved. */
    this.element = Object.assign(document.createElement('div'), { className: 'terminal-screen' });
    this.observer = new ResizeObserver(() => this.fit());
    this.session = this.connect();
  }

  connect() {
    return openSession(this.target, this.parameters, text => this.isStopped || this.emulator.write(text), summary => {
      this.summary = summary;
      this.onChange();
    });
  }

  /** Runs the command again, below the earlier output. */
  reconnect() {
    this.summary = '';
    // Leave the alternate screen, and the key and mouse modes that the last command may have set.
    this.emulator.write('\x1b[?47;1;1000;1002;1003;1006;2004l\x1b[?25h\x1b[m\r\n');
    this.session = this.connect();
    this.fit();
    this.focus();
    this.onChange();
  }

  /** @param {Element} box */
  attach(box) {
    box.append(this.element);
    if (this.emulator.element || this.isStopped) return;
    this.emulator.open(this.element);
    /** @param {string} text */
    const onData = text => {
      if (this.key === 'down') this.key = 'sent';
      this.session.write(text);
    };
    if (this.emulator.onData) this.emulator.onData(onData);
    else this.emulator.on('data', onData);
    // The shell receives Tab, so Shift+Tab moves the focus out of the terminal.
    this.emulator.attachCustomKeyEventHandler((/** @type {KeyboardEvent} */ event) => !(event.key === 'Tab' && event.shiftKey));
    this.element.addEventListener('keydown', () => this.key = 'down', true);
    for (const name of ['keyup', 'blur']) this.element.addEventListener(name, () => this.key = 'up', true);
    this.element.addEventListener('beforeinput', event => this.takeInput(event), true);
    this.observer.observe(this.element);
    this.focus();
  }

  /**
   * Sends text that arrives without a key that the emulator knows, as from phone keyboards and dictation. The emulator
   * itself handles composed and pasted text.
   * @param {InputEvent} event
   */
  takeInput(event) {
    const text = event.inputType === 'insertText' ? event.data : EDITS[event.inputType];
    if (!text || this.key === 'sent' || event.isComposing || !event.cancelable) return;
    event.preventDefault();
    this.type(text.replace(/\r?\n/g, '\r'));
  }

  /** @param {string} text */
  type(text) {
    this.session.write(text);
    this.emulator.scrollToBottom();
  }

  focus() {
    if (this.emulator.element && !this.isStopped) this.emulator.focus();
  }

  fit() {
    const { dimensions } = this.emulator._core._renderService ?? this.emulator._core.renderer;
    const cell = dimensions.css?.cell ?? { width: dimensions.actualCellWidth, height: dimensions.actualCellHeight };
    if (!cell.width || !this.element.clientWidth) return;
    const columns = Math.max(2, Math.floor((this.element.clientWidth - SCROLLBAR_WIDTH) / cell.width));
    const rows = Math.max(1, Math.floor(this.element.clientHeight / cell.height));
    this.emulator.resize(columns, rows);
    this.session.resize(columns, rows);
  }

  stop() {
    this.isStopped = true;
    this.observer.disconnect();
    this.session.stop();
    this.emulator.dispose();
  }
}
