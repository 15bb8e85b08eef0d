// Parses JSON that a user has typed. Browsers name no place for some errors, and quote text that may be secret.

// eslint-disable-next-line no-control-regex
const STRING = /"(?:[^"\\\x00-\x1f]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"/;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/;
const TOKEN = new RegExp(`${STRING.source}|${NUMBER.source}|true|false|null|[{}[\\],:]`, 'y');

/**
 * Throws an error with the line and column of the first mistake. A repeated key is one, because it would lose a value.
 * @param {string} text
 */
function check(text) {
  let at = 0;
  let token = '';
  const advance = () => {
    at += token.length;
    while (/[ \t\r\n]/.test(text[at] ?? '')) at++;
    TOKEN.lastIndex = at;
    token = TOKEN.exec(text)?.[0] ?? '';
  };
  const fail = (/** @type {string} */ problem) => {
    const lines = text.slice(0, at).split('\n');
    throw new Error(`Invalid JSON at line ${lines.length}, column ${[...lines[lines.length - 1]].length + 1}: ${problem}.`);
  };
  const take = (/** @type {string} */ wanted) => token === wanted && (advance(), true);
  const key = (/** @type {Set<string>} */ seen) => {
    if (!token.startsWith('"')) fail('expected a key in double quotes');
    if (seen.has(token)) fail(`the key ${token} is repeated`);
    seen.add(token);
    advance();
    if (!take(':')) fail('expected ":"');
  };
  const value = () => {
    const end = take('{') ? '}' : take('[') ? ']' : '';
    if (!end && text[at] === '"' && !token) fail('the string is not closed, or has an invalid escape');
    if (!end) return /^[^,:\]}]/.test(token) ? advance() : fail('expected a value');
    if (take(end)) return undefined;
    const seen = new Set();
    do {
      if (end === '}') key(seen);
      value();
    } while (take(','));
    return take(end) || fail(`expected "," or "${end}"`);
  };
  advance();
  value();
  if (at < text.length) fail('expected the end of the text');
}

/** @param {string} text @returns {any} */
export function parseJson(text) {
  check(text);
  return JSON.parse(text);
}
