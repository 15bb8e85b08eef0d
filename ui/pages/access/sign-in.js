// Renders the page for signing in with a token, a JWT or OIDC, and shows the current token.
import { request, token } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { counted } from '../../lib/format.js';
import { navigate, pagePath, url } from '../../lib/location.js';
import { beginOidc, ownToken, signIn, signInFailure, signOut } from '../../lib/session.js';
import { need, peek } from '../../lib/store.js';
import { ago, button, card, facts, notice, pageHeader, tags } from '../../parts/basics.js';
import { act, ask } from '../../parts/dialog.js';
import { discardAllDrafts, draftCount } from '../../parts/drafts.js';
import { checkbox, field, form, selectField } from '../../parts/forms.js';
import { emptyState } from '../../parts/states.js';

const JWT = /^[\w-]+\.[\w-]+\.[\w-]+$/;

/** @param {Token} own */
function account(own) {
  return card('', facts([
    ['Name', own.Name], ['Type', own.Type], ['Policies', own.Policies?.length ? tags(own.Policies) : ''],
    ['Roles', own.Roles?.length ? tags(own.Roles.map(role => role.Name)) : ''], ['Expires', ago(own.ExpirationTime) || 'never'],
    ['Accessor ID', h('code', own.AccessorID)],
  ]));
}

/**
 * Exchanges a JWT for a token, and returns its secret ID.
 * @param {string} LoginToken @param {string | undefined} AuthMethodName @returns {Promise<string>}
 */
async function logIn(LoginToken, AuthMethodName) {
  if (!AuthMethodName) throw new Error('This is a JWT, but the cluster has no auth method of type JWT.');
  const response = await request('/v1/acl/login', {}, { method: 'PUT', secret: '', body: { AuthMethodName, LoginToken } });
  return (await response.json()).SecretID;
}

function askSignOut() {
  if (draftCount() === 0) return signOut();
  return ask({
    title: 'Sign out?', submit: 'Sign out', done: 'You are signed out.',
    text: `You have ${counted(draftCount(), 'unsaved draft')}. Drafts stay in this browser tab for whoever signs in next.`,
    fields: checkbox('Discard my drafts', 'discard'),
    run: async values => {
      if (values.has('discard')) discardAllDrafts();
      signOut();
    },
  });
}

/** @param {string} title */
function signInForm(title) {
  /** @type {{Name: string, Type: string, Default: boolean}[]} */
  const methods = peek('/v1/acl/auth-methods', {}, { secret: '' }).data ?? [];
  const forJwt = methods.filter(method => method.Type === 'JWT');
  return card(title, form('sign in', [
    field(`Secret ID of a token${forJwt.length > 0 ? ', or a JWT' : ''}`, 'secret', { type: 'password', required: true },
      ['Or run ', h('code', 'nomad ui -authenticate'), ' in a terminal where NOMAD_TOKEN is set.']),
    forJwt.length > 1 && selectField('Auth method for a JWT', 'method', forJwt.map(({ Name }) => [Name, Name]),
      forJwt.find(method => method.Default)?.Name),
  ], {
    submit: 'Sign in',
    more: methods.filter(method => method.Type === 'OIDC').map(({ Name }) =>
      button(`Sign in with ${Name}`, () => act(() => beginOidc(Name)))),
    run: async values => {
      const secret = values.text('secret').trim();
      await signIn(JWT.test(secret) ? await logIn(secret, values.text('method') || forJwt[0]?.Name) : secret);
      if (pagePath().startsWith('/settings')) navigate(url('/'));
    },
  }));
}

export function signInPage() {
  const isRefused = peek('/v1/agent/ui').error?.status === 403;
  if (!isRefused && !need('/v1/agent/ui').ACLEnabled)
    return [pageHeader({ title: 'Sign in' }), emptyState('ACLs are off', 'This cluster needs no token.', false, 'lock')];
  const own = isRefused ? undefined : ownToken();
  return h('div.stack.narrow',
    pageHeader({ title: own ? 'Your token' : 'Sign in', actions: token() && button('Sign out', askSignOut) }),
    signInFailure.message && notice('bad', signInFailure.message),
    isRefused && notice('warn', 'Your token has expired or was deleted. Sign in again.'),
    own && !token() && h('p.muted', 'A proxy such as ', h('code', 'nomad ui'),
      ' adds this token to your requests. To sign out, stop the proxy.'),
    own && account(own),
    signInForm(own ? 'Use another token' : ''));
}
