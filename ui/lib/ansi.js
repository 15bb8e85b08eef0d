// Turns text with terminal escape sequences into plain text and a list of styles. The colours suit a dark background.

/**
 * @typedef {{start: number, end: number, class?: string, style?: Dict<string>}} Span
 * @typedef {{text: string, spans: Span[]}} Styled the spans are in order and do not overlap
 * @typedef {{color?: number[], background?: number[], isBold?: boolean, isItalic?: boolean, isUnderlined?: boolean,
 *            isInverse?: boolean}} Pen
 */

/* eslint-disable no-control-regex */
const SEQUENCE = /\x1b(?:\[([0-?]*)[ -/]*([@-~])|\][^\x07\x1b\n]*(?:\x07|\x1b\\)|[ -/]*[0-Z\\^-~])/g;
const CONTROL = /[\x00-\x08\x0b-\x1f\x7f]/g;
/* eslint-enable no-control-regex */

const PALETTE = [0x8b95a5, 0xff7b72, 0x56d364, 0xe3b341, 0x79b8ff, 0xd2a8ff, 0x56d4dd, 0xdbe1ea,
  0x9ba5b5, 0xffa198, 0x7ee787, 0xf8e3a1, 0xa5d6ff, 0xe2c5ff, 0xb3f0ff, 0xffffff];
/** The relative luminance that has a contrast of 4.5 to 1 on the console's background. */
const MIN_LUMINANCE = 0.23;

/** @type {Dict<Pen>} */
const SWITCHES = {
  1: { isBold: true }, 3: { isItalic: true }, 4: { isUnderlined: true }, 7: { isInverse: true }, 22: { isBold: false },
  23: { isItalic: false }, 24: { isUnderlined: false }, 27: { isInverse: false }, 39: { color: undefined },
  49: { background: undefined },
};

/** @param {number} index one of xterm's 256 colours */
function indexed(index) {
  if (index < 16) return [16, 8, 0].map(shift => PALETTE[index] >> shift & 255);
  if (index >= 232) return Array(3).fill(8 + 10 * (index - 232));
  return [36, 6, 1].map(unit => Math.floor((index - 16) / unit) % 6).map(level => level && 55 + 40 * level);
}

/** @param {number[]} color */
function luminance(color) {
  return [0.2126, 0.7152, 0.0722].reduce((sum, weight, at) => sum + weight * ((color[at] / 255 + 0.055) / 1.055) ** 2.4, 0);
}

/** @param {Pen} before @param {string} parameters of a "select graphic rendition" sequence */
function select(before, parameters) {
  let pen = { ...before };
  const codes = parameters.replace(/8:2::/g, '8:2:').split(/[;:]/, 64).map(code => Math.min(255, Number(code) || 0));
  while (codes.length > 0) {
    const code = codes.shift() ?? 0;
    const layer = [3, 9].includes(Math.floor(code / 10)) ? 'color' : 'background';
    if (code === 0) pen = {};
    else if (code in SWITCHES) Object.assign(pen, SWITCHES[code]);
    else if (code === 38 || code === 48)
      pen[layer] = codes.shift() === 5 ? indexed(codes.shift() ?? 0) : [0, 1, 2].map(() => codes.shift() ?? 0);
    else if (code >= 30 && code <= 47) pen[layer] = indexed(code % 10);
    else if (code >= 90 && code <= 107 && code % 10 < 8) pen[layer] = indexed(8 + code % 10);
  }
  return pen;
}

/**
 * Text stays readable whatever colours were asked for: dark ones are lightened, and on a background it is black or white.
 * @param {Pen} pen
 */
function styleOf(pen) {
  /** @type {Dict<string>} */
  const style = {};
  const background = pen.isInverse ? pen.color ?? indexed(7) : pen.background;
  let { color } = pen;
  while (color && luminance(color) < MIN_LUMINANCE) color = color.map(part => Math.round(part + (255 - part) / 8));
  if (background) color = Array(3).fill(luminance(background) > 0.18 ? 0 : 255);
  if (color) style.color = `rgb(${color})`;
  if (background) style['background-color'] = `rgb(${background})`;
  if (pen.isBold) style['font-weight'] = '700';
  if (pen.isItalic) style['font-style'] = 'italic';
  if (pen.isUnderlined) style['text-decoration'] = 'underline';
  return Object.keys(style).length > 0 ? style : undefined;
}

/**
 * Control characters other than tabs and line breaks are shown as escapes, such as \x00.
 * @param {string} text
 */
export function printable(text) {
  return text.replace(/\r{1,2}(?=\n|$)/g, '')
    .replace(CONTROL, letter => letter === '\r' ? '\\r' : `\\x${letter.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

/**
 * Sequences that do not select a style are removed.
 * @param {string} input @returns {Styled}
 */
export function parseAnsi(input) {
  /** @type {Styled} */
  const styled = { text: '', spans: [] };
  /** @type {Pen} */
  let pen = {};
  let at = 0;
  /** @param {number} to */
  const take = to => {
    const start = styled.text.length;
    styled.text += printable(input.slice(at, to));
    const style = at > 0 && styled.text.length > start && styleOf(pen);
    if (style) styled.spans.push({ start, end: styled.text.length, style });
  };
  for (const match of input.matchAll(SEQUENCE)) {
    take(match.index ?? 0);
    at = (match.index ?? 0) + match[0].length;
    if (match[2] === 'm') pen = select(pen, match[1]);
  }
  take(input.length);
  return styled;
}
