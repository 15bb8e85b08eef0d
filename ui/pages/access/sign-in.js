// Renders the page for signing in with a token or OIDC, and shows the current token.
import { token } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { navigate, pagePath, url } from '../../lib/location.js';
import { beginOidc, signIn, signInFailure, signOut } from '../../lib/session.js';
import { need, peek } from '../../lib/store.js';
import { ago, button, card, facts, notice, pageHeader, tags } from '../../parts/basics.js';
import { act } from '../../parts/dialog.js';
import { field, form } from '../../parts/forms.js';
import { emptyState } from '../../parts/states.js';

/** @param {Token} own */
function account(own) {
  return card('', facts([
    ['Name', own.Name], ['Type', own.Type], ['Policies', own.Policies?.length ? tags(own.Policies) : ''],
    ['Roles', own.Roles?.length ? tags(own.Roles.map(role => role.Name)) : ''], ['Expires', ago(own.ExpirationTime) || 'never'],
    ['Accessor ID', h('code', own.AccessorID)],
  ]));
}

/** @param {string} title */
function signInForm(title) {
  /** @type {{Name: string, Type: string}[]} */
  const methods = peek('/v1/acl/auth-methods', {}, { secret: '' }).data ?? [];
  return card(title, form('sign in', field('Secret ID of a token', 'secret', { type: 'password', required: true },
    ['Or run ', h('code', 'nomad ui -authenticate'), ' in a terminal where NOMAD_TOKEN is set.']), {
    submit: 'Sign in',
    more: methods.filter(method => method.Type === 'OIDC').map(({ Name }) =>
      button(`Sign in with ${Name}`, () => act(() => beginOidc(Name)))),
    run: async values => {
      await signIn(values.text('secret').trim());
      if (pagePath().startsWith('/settings')) navigate(url('/'));
    },
  }));
}

export function signInPage() {
  const isRefused = peek('/v1/agent/ui').error?.status === 403;
  if (!isRefused && !need('/v1/agent/ui').ACLEnabled)
    return [pageHeader({ title: 'Sign in' }), emptyState('ACLs are off', 'This cluster needs no token.', false, 'lock')];
  const own = token() && !isRefused ? peek('/v1/acl/token/self').data : undefined;
  return h('div.stack.narrow',
    pageHeader({ title: own ? 'Your token' : 'Sign in', actions: token() && button('Sign out', signOut) }),
    signInFailure.message && notice('bad', signInFailure.message),
    isRefused && notice('warn', 'Your token has expired or was deleted. Sign in again.'),
    own && account(own),
    signInForm(own ? 'Use another token' : ''));
}
