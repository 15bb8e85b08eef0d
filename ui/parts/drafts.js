// Keeps unsaved edits. A draft remembers the version that was opened, and is checked against it before it is saved.
// A changed draft outlives its page as a tab of the dock. Fields that hold no secrets also outlive a reload.
import { ApiError, get } from '../lib/api.js';
import { query } from '../lib/location.js';
import { areEqual, changedNames, merge } from '../lib/merge.js';
import { PENDING, peek, redraw, whileShown } from '../lib/store.js';
import { loadEditor } from './code-editor.js';
import { dockItem, removeDockItem } from './dock.js';

const STORAGE_PREFIX = 'nomadDraft ';

/** @typedef {import('../lib/merge.js').Fields} Fields */
/**
 * A version of the edited object. If the object does not exist, `index` is 0.
 * @typedef {{index: number, fields: Fields, stored?: any}} Version
 */
/**
 * What is edited.
 * @typedef {object} Subject
 * @property {string} id unique within a region
 * @property {(fields: Fields) => string} title of the dock's tab
 * @property {string} href of the editor
 * @property {string} noun "variable"
 * @property {[string, Query]} [source] the request that reads it; absent for a new object
 * @property {string} [indexField] "ModifyIndex" by default
 * @property {(stored: any) => Fields | Promise<Fields>} fieldsOf
 * @property {() => Fields | Promise<Fields>} [start] the fields to begin with, if they are not those that are stored
 * @property {(name: string) => string} label
 * @property {string[]} [texts] the fields that are compared and merged line by line
 * @property {(name: string) => boolean} [isSecret] such a field is never written to the browser's storage
 * @property {boolean} [hidesValues] a conflict shows the values only on request
 * @property {(opened: Version, theirs: Version) => boolean} [isHarmless] true if their change needs no review
 * @property {(draft: Draft, theirs: Version) => string} [whyNoMerge]
 * @property {(draft: Draft) => void} [validate] throws if the fields do not hold everything that was typed
 */

/** @type {Map<string, Draft>} */
const drafts = new Map();
let revisions = 0;

export class Draft {
  /** @param {string} key @param {Subject} subject @param {Version} opened @param {Fields} initial */
  constructor(key, subject, opened, initial) {
    this.key = key;
    this.subject = subject;
    this.opened = opened;
    this.initial = initial;
    this.fields = initial;
    /** @type {Version | undefined} somebody else's version, while the user decides about it */
    this.conflict = undefined;
    /** Changes when the fields are replaced other than by typing, so that the form is drawn anew. */
    this.revision = ++revisions;
    /** @type {Dict<any>} the editor's own state */
    this.view = {};
  }

  get isChanged() {
    return !areEqual(this.initial, this.fields);
  }

  /** @param {string} name */
  text(name) {
    return this.fields[name] ?? '';
  }

  /** @param {string} name @param {string | undefined} value undefined removes the field */
  set(name, value) {
    const fields = { ...this.fields, [name]: value ?? '' };
    if (value === undefined) delete fields[name];
    this.update(fields);
  }

  /** @param {Fields} fields */
  update(fields) {
    this.fields = fields;
    drafts.set(this.key, this);
    if (this.isChanged) keep(this);
    else release(this.key);
    redraw();
  }

  /**
   * Goes on from their version, which is from now on the one that was opened.
   * @param {Version} theirs @param {Fields} fields
   */
  rebase(theirs, fields) {
    // Only what the user has typed goes on counting as a change.
    const typed = changedNames(this.initial, this.fields);
    this.initial = { ...only(fields, name => !typed.includes(name)), ...only(theirs.fields, name => typed.includes(name)) };
    this.opened = theirs;
    this.conflict = undefined;
    this.replace(fields);
  }

  /**
   * Replaces the fields other than by typing.
   * @param {Fields} fields
   */
  replace(fields) {
    if (!areEqual(fields, this.fields)) this.revision = ++revisions;
    this.update(fields);
  }

  /** Ends the draft, because it was saved or discarded. An editor that is still shown opens the current version. */
  close() {
    discard(this.key);
  }

  /** Returns "changed" or "deleted" if that has happened since it was opened. It keeps asking while the page is shown. */
  fate() {
    const { source, indexField = 'ModifyIndex' } = this.subject;
    if (!source) return '';
    const { data, error } = peek(...source);
    if (error?.status === 404 && this.opened.index > 0) return 'deleted';
    return data?.[indexField] > this.opened.index ? 'changed' : '';
  }

  /** Reads the current version. Returns false, and shows the conflict, if saving would undo somebody's change. */
  async check() {
    const { subject, opened } = this;
    subject.validate?.(this);
    const theirs = await currentVersion(subject);
    if (theirs.index === opened.index) return true;
    if (theirs.index > 0 && (areEqual(opened.fields, theirs.fields) || subject.isHarmless?.(opened, theirs))) {
      const diff = subject.texts && (await loadEditor()).diffLines;
      const { fields, clashes } = merge(opened.fields, this.fields, theirs.fields, { texts: subject.texts, diff });
      if (clashes.length === 0) {
        this.rebase(theirs, fields);
        return true;
      }
    }
    this.conflict = theirs;
    redraw();
    return false;
  }

  /**
   * Calls `write` unless there is a conflict, and then ends the draft. Returns false if there is one.
   * @param {() => Promise<unknown>} write should pass `opened.index` if the API has a check-and-set
   */
  async save(write) {
    if (!await this.check()) return false;
    try {
      await write();
    } catch (error) {
      // Somebody may have written between the check and the write.
      if (error instanceof ApiError && error.status === 409 && !await this.check()) return false;
      throw error;
    }
    this.close();
    return true;
  }
}

/** @param {Subject} subject @returns {Promise<Version>} */
async function currentVersion({ source, fieldsOf, indexField = 'ModifyIndex' }) {
  const stored = source && await get(...source).catch(error => error.status === 404 ? undefined : Promise.reject(error));
  return stored ? { index: stored[indexField], fields: await fieldsOf(stored), stored } : { index: 0, fields: {} };
}

/** @param {string} key @param {{title: string, href: string}} tab */
function showInDock(key, { title, href }) {
  const item = { title, href, region: JSON.parse(key)[0], confirmClose: 'Your changes are not saved.' };
  dockItem(`draft ${key}`, { ...item, kind: 'draft', close: () => discard(key) });
}

/** @param {Fields} fields @param {(name: string) => boolean} isWanted */
function only(fields, isWanted) {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => isWanted(name)));
}

/** @param {Draft} draft */
function keep({ key, subject, opened, initial, fields }) {
  const tab = { title: subject.title(fields), href: subject.href };
  showInDock(key, tab);
  const [before, start, now] = [opened.fields, initial, fields].map(one => only(one, name => !subject.isSecret?.(name)));
  sessionStorage.removeItem(STORAGE_PREFIX + key);
  if (areEqual(start, now)) return;
  try {
    sessionStorage.setItem(STORAGE_PREFIX + key,
      JSON.stringify({ ...tab, index: opened.index, before, start, now }));
  } catch (error) {
    // The storage is full. The draft stays in memory, and the browser asks before it leaves the page.
  }
}

/** @param {string} key */
function release(key) {
  removeDockItem(`draft ${key}`);
  sessionStorage.removeItem(STORAGE_PREFIX + key);
}

/** @type {Map<string, number>} */
const endings = new Map();

/** @param {string} key */
function discard(key) {
  drafts.delete(key);
  release(key);
  endings.set(key, (endings.get(key) ?? 0) + 1);
  redraw();
}

function storedKeys() {
  return Object.keys(sessionStorage).filter(name => name.startsWith(STORAGE_PREFIX))
    .map(name => name.slice(STORAGE_PREFIX.length));
}

/** @param {string} key */
function storedDraft(key) {
  return JSON.parse(sessionStorage.getItem(STORAGE_PREFIX + key) ?? 'null');
}

function changedKeys() {
  return [...new Set([...storedKeys(), ...[...drafts.values()].filter(one => one.isChanged).map(one => one.key)])];
}

/** @param {string} id */
function keyOf(id) {
  return JSON.stringify([query('region'), id]);
}

/** @param {string} key @param {Subject} subject */
async function open(key, subject) {
  // A kept draft is read again too, so that a token that may not read the object does not see its draft.
  const current = await currentVersion(subject);
  const kept = drafts.get(key);
  if (kept?.isChanged) return kept;
  const saved = storedDraft(key);
  if (!saved && subject.source && current.index === 0) throw new ApiError(404, `${subject.noun} not found`);
  const draft = new Draft(key, subject, current, await subject.start?.() ?? current.fields);
  if (!saved) return draft;
  const secretsOf = (/** @type {Fields} */ fields) => only(fields, name => Boolean(subject.isSecret?.(name)));
  draft.opened = { ...current, index: saved.index, fields: { ...secretsOf(current.fields), ...saved.before } };
  draft.fields = { ...secretsOf(draft.initial), ...saved.now };
  draft.initial = { ...secretsOf(draft.initial), ...saved.start };
  return draft;
}

/**
 * Returns the subject's draft, which begins with the current version if there is none. Throws like need().
 * @param {Subject} subject
 */
export function needDraft(subject) {
  const key = keyOf(subject.id);
  const opening = whileShown(`draft ${key} ${endings.get(key)}`, () => {
    const state = {
      draft: /** @type {Draft | undefined} */ (undefined), error: PENDING, isLoading: false, isStopped: false,
      stop: () => {
        state.isStopped = true;
        if (drafts.get(key) === state.draft && !state.draft?.isChanged) drafts.delete(key);
      },
      refresh: async () => {
        if (state.draft || state.isLoading) return;
        state.isLoading = true;
        try {
          state.draft = await open(key, subject);
          if (!state.isStopped) drafts.set(key, state.draft);
        } catch (error) {
          state.error = /** @type {Error} */ (error);
        }
        state.isLoading = false;
        redraw();
      },
    };
    state.refresh();
    return state;
  });
  if (!opening.draft) throw opening.error;
  return opening.draft;
}

/** @param {string} id of a subject */
export function hasDraft(id) {
  return changedKeys().includes(keyOf(id));
}

export function draftCount() {
  return changedKeys().length;
}

export function discardAllDrafts() {
  changedKeys().forEach(discard);
}

queueMicrotask(() => storedKeys().forEach(key => showInDock(key, storedDraft(key))));
