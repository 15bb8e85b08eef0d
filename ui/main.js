// Starts the UI: completes any sign-in from the URL's parameters, renders the page for the current path, and keeps the
// page up to date.
import { TOKEN_KEY } from './lib/api.js';
import { render } from './lib/dom.js';
import { followChanges } from './lib/live.js';
import { interceptLinks } from './lib/location.js';
import { applyPreferences } from './lib/preferences.js';
import { capabilities, isSignedIn, signInFromUrl } from './lib/session.js';
import { drawNow, forgetAll, forgetPage, onDraw, peek } from './lib/store.js';
import { signInPage } from './pages/access/sign-in.js';
import { closeDialog } from './parts/dialog.js';
import { listenForShortcuts } from './parts/keyboard.js';
import { closeMenu, shell } from './parts/shell.js';
import { guard } from './parts/states.js';
import { currentPage } from './routes.js';

function mustSignIn() {
  if (peek('/v1/agent/ui').error?.status === 403) return true;
  const allowed = capabilities();
  return allowed && !isSignedIn() && Object.keys(allowed.Namespaces).length + allowed.Node.length === 0;
}

async function start() {
  applyPreferences();
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', applyPreferences);
  await signInFromUrl();
  const root = /** @type {HTMLElement} */ (document.getElementById('app'));
  onDraw(() => render(root, shell(guard('page', () => mustSignIn() ? signInPage() : currentPage()))));
  let pathname = location.pathname;
  addEventListener('navigated', () => {
    const isNewPage = pathname !== location.pathname;
    pathname = location.pathname;
    closeMenu();
    if (!isNewPage) return drawNow();
    closeDialog();
    forgetPage();
    drawNow();
    scrollTo(0, 0);
    return document.getElementById('main')?.focus({ preventScroll: true });
  });
  // Another tab has changed a preference, or has signed in or out.
  addEventListener('storage', event => event.key && event.key !== TOKEN_KEY ? applyPreferences() : forgetAll());
  interceptLinks();
  listenForShortcuts();
  drawNow();
  followChanges();
}

start();
