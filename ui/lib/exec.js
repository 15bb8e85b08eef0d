// Runs a command inside a task over a WebSocket.
import { apiUrl, fromBase64, toBase64, token } from './api.js';

/**
 * @param {string} target @param {Query} parameters
 * @param {(text: string) => void} onOutput
 * @param {(summary: string) => void} onEnd called once, with a message describing how the session ended
 */
export function openSession(target, parameters, onOutput, onEnd) {
  const socket = new WebSocket(location.origin.replace('http', 'ws') + apiUrl(target, { ...parameters, ws_handshake: true }));
  const decoders = { stdout: new TextDecoder(), stderr: new TextDecoder() };
  /** @type {unknown[]} */
  const waiting = [{ version: 1, auth_token: token() }];
  /** @param {unknown} message */
  const send = message => {
    if (socket.readyState === WebSocket.CONNECTING) waiting.push(message);
    else if (socket.readyState === WebSocket.OPEN) socket.send(JSON.stringify(message));
  };
  const keepAlive = setInterval(() => send({}), 10000);
  let summary = '';
  socket.onopen = () => waiting.forEach(send);
  socket.onmessage = event => {
    const message = JSON.parse(event.data);
    for (const [name, decoder] of Object.entries(decoders))
      if (message[name]?.data) onOutput(decoder.decode(fromBase64(message[name].data), { stream: true }));
    if (message.exited) summary = `The command exited with code ${message.result?.exit_code ?? 0}.`;
  };
  socket.onclose = event => {
    clearInterval(keepAlive);
    onEnd(summary || (event.reason ? `The session ended: ${event.reason}` : 'The connection was closed.'));
  };
  return {
    /** @param {string} text */
    write: text => send({ stdin: { data: toBase64(new TextEncoder().encode(text)) } }),
    /** @param {number} width @param {number} height */
    resize: (width, height) => send({ tty_size: { width, height } }),
    stop: () => socket.close(),
  };
}
