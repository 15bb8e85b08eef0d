// Compares and merges two edits of the same version. An edited object is a flat map of named texts.

/** @typedef {Dict<string>} Fields */
/** @typedef {'mine' | 'theirs'} Side */
/**
 * Lines `from` up to `to` of the earlier text are replaced by `lines`.
 * @typedef {{from: number, to: number, lines: string[]}} Hunk
 */
/** @typedef {(before: string[], after: string[]) => {added?: boolean, removed?: boolean, value: string[]}[]} DiffLines */

/** @param {Fields} before @param {Fields} after */
export function changedNames(before, after) {
  return Object.keys({ ...before, ...after }).filter(name => before[name] !== after[name]);
}

/** @param {Fields} one @param {Fields} other */
export function areEqual(one, other) {
  return changedNames(one, other).length === 0;
}

/** @param {string[]} before @param {string[]} after @param {DiffLines} diff */
export function hunks(before, after, diff) {
  /** @type {Hunk[]} */
  const out = [];
  let at = 0;
  for (const { added, removed, value } of diff(before, after)) {
    if ((added || removed) && out[out.length - 1]?.to !== at) out.push({ from: at, to: at, lines: [] });
    const last = out[out.length - 1];
    if (added) last.lines = last.lines.concat(value);
    else at += value.length;
    if (removed) last.to = at;
  }
  return out;
}

/**
 * Returns the lines `from` up to `to` after the changes, which must lie among them.
 * @param {string[]} base @param {Hunk[]} changes @param {number} from @param {number} to
 */
function applied(base, changes, from, to) {
  const ends = [from, ...changes.map(one => one.to)];
  const changed = changes.flatMap((one, at) => base.slice(ends[at], one.from).concat(one.lines));
  return changed.concat(base.slice(ends[changes.length], to));
}

/**
 * Changes clash if they share a line, or if one inserts lines where the other begins or ends.
 * @param {string} opened @param {Record<Side, string>} texts @param {Side} winner @param {DiffLines} diff
 */
function mergeLines(opened, texts, winner, diff) {
  const base = opened.split('\n');
  /** @type {Side[]} */
  const sides = ['mine', 'theirs'];
  const all = sides.flatMap(side => hunks(base, texts[side].split('\n'), diff).map(hunk => ({ ...hunk, side })));
  /** @type {{from: number, to: number, members: typeof all}[]} */
  const groups = [];
  for (const hunk of all.sort((one, other) => one.from - other.from || one.to - other.to)) {
    const last = groups[groups.length - 1];
    const touches = last?.to === hunk.from &&
      (hunk.from === hunk.to || last.members.some(one => one.from === hunk.from && one.to === hunk.from));
    if (!last || (hunk.from >= last.to && !touches)) groups.push({ from: hunk.from, to: hunk.to, members: [hunk] });
    else Object.assign(last, { to: Math.max(last.to, hunk.to), members: [...last.members, hunk] });
  }
  let clashes = false;
  const merged = groups.map(({ from, to, members }) => {
    const linesOf = (/** @type {Side} */ side) => applied(base, members.filter(one => one.side === side), from, to);
    const isShared = members.some(one => one.side !== members[0].side);
    if (isShared && JSON.stringify(linesOf('mine')) !== JSON.stringify(linesOf('theirs'))) clashes = true;
    return { from, to, lines: linesOf(isShared ? winner : members[0].side) };
  });
  return { text: applied(base, merged, 0, base.length).join('\n'), clashes };
}

/**
 * Applies both sides' changes. `clashes` names the fields where they contradict each other. There, the side that
 * `winners` names wins, or else mine.
 * @param {Fields} opened @param {Fields} mine @param {Fields} theirs
 * @param {{texts?: string[], diff?: DiffLines, winners?: Dict<Side>}} options `texts` are merged line by line
 */
export function merge(opened, mine, theirs, { texts = [], diff, winners = {} }) {
  const fields = { ...mine };
  /** @type {string[]} */
  const clashes = [];
  for (const name of changedNames(opened, theirs)) {
    const winner = winners[name] ?? 'mine';
    const both = { mine: mine[name], theirs: theirs[name] };
    let result = { text: both[winner], clashes: true };
    if (both.mine === opened[name] || both.mine === both.theirs) result = { text: both.theirs, clashes: false };
    else if (diff && texts.includes(name) && both.mine && both.theirs)
      result = mergeLines(opened[name] ?? '', both, winner, diff);
    if (result.text === undefined) delete fields[name];
    else fields[name] = result.text;
    if (result.clashes) clashes.push(name);
  }
  return { fields, clashes };
}
