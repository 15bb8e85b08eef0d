// What the user has chosen in this browser: the theme, and how times are shown.
import { redraw } from './store.js';

const THEME_KEY = 'nomadTheme';
const TIMES_KEY = 'nomadTimes';

/** Uses the system theme until the user chooses one. */
export function applyPreferences() {
  const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  document.documentElement.dataset.theme = localStorage.getItem(THEME_KEY) ?? system;
  document.documentElement.dataset.times = localStorage.getItem(TIMES_KEY) ?? 'relative';
  redraw();
}

export function toggleTheme() {
  localStorage.setItem(THEME_KEY, document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark');
  applyPreferences();
}

export function showsExactTimes() {
  return document.documentElement.dataset.times === 'exact';
}

export function toggleExactTimes() {
  localStorage.setItem(TIMES_KEY, showsExactTimes() ? 'relative' : 'exact');
  applyPreferences();
}
