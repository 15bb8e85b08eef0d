// The signed-in user and their permissions. The servers enforce permissions; pages use them only to hide forbidden
// actions.
import { put, request, storeToken, token } from './api.js';
import { navigate, pagePath, query, url, urlWith } from './location.js';
import { forgetAll, need, peek } from './store.js';

const OIDC_KEY = 'nomadOidcLogin';
const SIGN_IN_PAGE = '/settings/tokens';
const SIGN_IN_URL = url(SIGN_IN_PAGE, { region: undefined });

/** The error of a sign-in that was started through the URL. */
export const signInFailure = { message: '' };

/** @returns {Settings | undefined} */
export function settings() {
  return peek('/v1/agent/ui').data ?? (peek('/v1/agent/ui').error &&
    peek('/v1/agent/ui', { anonymous: true }, { secret: '' }).data);
}

/**
 * The token that requests carry. It need not be the browser's, because a proxy such as `nomad ui` may add one.
 * @returns {Token | undefined}
 */
export function ownToken() {
  const own = settings()?.ACLEnabled ? peek('/v1/acl/token/self').data : undefined;
  return own?.AccessorID === 'anonymous' ? undefined : own;
}

export function isSignedIn() {
  return Boolean(token() || ownToken());
}

/**
 * Returns null if ACLs are disabled. Throws like need().
 * @returns {Capabilities | null}
 */
export function capabilities() {
  return need('/v1/agent/ui').ACLEnabled ? need('/v1/acl/capabilities') : null;
}

/** @param {string} capability @param {string} namespace "*" for any */
export function can(capability, namespace = '*') {
  const all = capabilities();
  if (!all || all.Management) return true;
  return Object.entries(all.Namespaces).some(([name, its]) => [name, '*'].includes(namespace) && its.includes(capability));
}

/** @param {'Node' | 'NodePool' | 'Agent' | 'Plugin' | 'Operator'} subject @param {string} capability */
export function canOn(subject, capability) {
  return capabilities()?.[subject].includes(capability) ?? true;
}

/** @param {string} capability @param {string} variable @param {string} namespace @returns {boolean} */
export function canOnVariable(capability, variable, namespace) {
  return isManager() || need('/v1/acl/capabilities', { variable, namespace }).Variable.includes(capability);
}

export function isManager() {
  return capabilities()?.Management ?? true;
}

/** @returns {string[]} */
export function namespaces() {
  return (peek('/v1/namespaces').data ?? []).map((/** @type {Named} */ one) => one.Name);
}

/**
 * Stores the token only if the servers accept it.
 * @param {string} secret
 */
export async function signIn(secret) {
  if (!/^[!-~]+$/.test(secret)) throw new Error('This is not a token. Enter its secret ID.');
  await request('/v1/acl/token/self', {}, { secret });
  storeToken(secret);
  signInFailure.message = '';
  forgetAll();
}

export function signOut() {
  storeToken('');
  signInFailure.message = '';
  forgetAll();
}

/**
 * Redirects to the identity provider.
 * @param {string} method
 */
export async function beginOidc(method) {
  const nonce = Array.from(crypto.getRandomValues(new Uint8Array(20)), byte => byte.toString(16).padStart(2, '0')).join('');
  const login = { AuthMethodName: method, ClientNonce: nonce, RedirectURI: location.origin + SIGN_IN_URL };
  const { AuthURL } = await put('/v1/acl/oidc/auth-url', {}, login);
  if (!/^https?:\/\//i.test(AuthURL)) throw new Error('The sign-in URL of the identity provider is not an HTTP or HTTPS URL.');
  const back = pagePath() === SIGN_IN_PAGE ? url('/') : location.pathname + location.search;
  sessionStorage.setItem(OIDC_KEY, JSON.stringify({ login, back }));
  location.assign(AuthURL);
}

async function completeOidc() {
  const begun = JSON.parse(sessionStorage.getItem(OIDC_KEY) ?? 'null');
  const answer = { State: query('state'), Code: query('code'), Iss: query('iss') };
  const refusal = query('error_description') || query('error');
  sessionStorage.removeItem(OIDC_KEY);
  navigate(SIGN_IN_URL, true);
  if (!begun) throw new Error('This sign-in was not started in this tab. Start it again.');
  if (refusal) throw new Error(`The identity provider refused the sign-in: ${refusal}`);
  storeToken((await put('/v1/acl/oidc/complete-auth', {}, { ...begun.login, ...answer })).SecretID);
  navigate(begun.back, true);
}

/** Finishes a sign-in by `nomad ui -authenticate` or by OIDC, and removes its secrets from the address bar. */
export async function signInFromUrl() {
  const oneTimeToken = query('ott');
  try {
    if (oneTimeToken) {
      navigate(urlWith({ ott: undefined }), true);
      storeToken((await put('/v1/acl/token/onetime/exchange', {}, { OneTimeSecretID: oneTimeToken })).Token.SecretID);
    } else if (pagePath() === SIGN_IN_PAGE && (query('code') || query('error'))) {
      await completeOidc();
    }
  } catch (error) {
    const { message } = /** @type {Error} */ (error);
    signInFailure.message = oneTimeToken
      ? `The one-time token was refused (${message}). Run "nomad ui -authenticate" again.` : message;
    navigate(SIGN_IN_URL, true);
  }
}
