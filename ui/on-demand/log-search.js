// A worker that runs a user's regular expression over log lines. The page ends it if the expression takes too long.
import { rangesOf } from '../lib/logs/ranges.js';

addEventListener('message', ({ data: { pattern, texts } }) =>
  postMessage(texts.map((/** @type {string} */ text) => rangesOf(pattern, text))));
postMessage('ready');
