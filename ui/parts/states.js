// Placeholders for content that is loading, empty, forbidden or unreachable.
import { ApiError } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { url } from '../lib/location.js';
import { isSignedIn } from '../lib/session.js';
import { PENDING, refresh, remember } from '../lib/store.js';
import { button, linkButton } from './basics.js';
import { icon } from './icons.js';

/** @param {string} title @param {Child} advice @param {Child} [action] @param {import('./icons.js').IconName} picture */
export function emptyState(title, advice, action, picture = 'empty') {
  return h(`div.state.state-${picture}`, icon(picture), h('h2', title), h('p', advice), action);
}

export function loading() {
  return h('div.state.loading', { role: 'status' }, 'Loading…');
}

/** @param {string} [needed] the capability that is missing */
export function forbidden(needed) {
  const advice = isSignedIn()
    ? `Ask an administrator for a policy${needed ? ` with "${needed}"` : ' that allows it'}, or sign in with another token.`
    : 'Sign in with a token that allows it.';
  return emptyState('You are not allowed to see this', advice, linkButton('Sign in', url('/settings/tokens')), 'lock');
}

/** @param {ApiError} error */
function failure(error) {
  if (error.status === 403) return forbidden();
  if (error.status === 404)
    return emptyState('Not found', `It may have been deleted or garbage collected. Agent error: ${error.message}`,
      linkButton('Go to the overview', url('/')));
  const advice = error.status === 0 ? 'Check that the agent runs and that you can reach it.' : error.message;
  return emptyState('This could not be loaded', advice, button('Try again', refresh), 'warning');
}

/**
 * Draws content that calls need(). While a changed filter is loading, the earlier content stays.
 * @param {string} key unique within the page @param {() => Child} content @returns {Child}
 */
export function guard(key, content) {
  const last = remember(`guard ${key}`, () => ({ drawn: /** @type {Child} */ (loading()) }));
  try {
    last.drawn = content();
  } catch (error) {
    if (error instanceof ApiError) last.drawn = failure(error);
    else if (error !== PENDING) throw error;
  }
  return last.drawn;
}
