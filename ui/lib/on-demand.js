// Loads the large libraries when a page first needs them. Each file in ui/on-demand is a bundle of its own.
import { assetUrl } from './location.js';

/** @type {Map<string, Promise<any>>} */
const modules = new Map();
let failures = 0;

/** @param {string} href @returns {Promise<unknown>} */
function loadStyles(href) {
  return new Promise((onload, onerror) =>
    document.head.prepend(Object.assign(document.createElement('link'), { rel: 'stylesheet', href, onload, onerror })));
}

/**
 * Returns the module once its script and its styles have arrived. After a failure, the next call tries again.
 * @param {string} name of a file in ui/on-demand, without ".js" @returns {Promise<any>}
 */
export function loadOnDemand(name) {
  // Browsers remember that a module failed, so each new attempt needs another URL.
  const script = assetUrl(`${name}.js`) + (failures > 0 ? `?attempt=${failures}` : '');
  const loading = modules.get(name) ?? Promise.all([import(script), loadStyles(assetUrl(`${name}.css`))]).then(
    ([module]) => module,
    () => {
      modules.delete(name);
      ++failures;
      throw new Error('A part of the UI could not be loaded. Check that the agent runs, and try again.');
    });
  modules.set(name, loading);
  return loading;
}
