// The frame of the page: which part is shown (by the address behind #), and the login.
import { token } from './api.js';
import { showCluster } from './cluster.js';
import { byId, el, question, tell } from './dom.js';
import { hasUnsaved, setUnsaved } from './editor.js';
import { showEvents } from './events.js';
import { showKeys } from './keys.js';
import { showKeyspaces } from './keyspaces.js';
import { showLive } from './live.js';
import { showLocks } from './locks.js';
import { openOwnPlace } from './places.js';
import { showKey, showNewKey } from './value.js';

const PAGES = { cluster: showCluster, live: showLive, keys: showKeys, key: showKey, new: showNewKey, locks: showLocks,
  keyspaces: showKeyspaces, events: showEvents };
const MENU = { key: 'keys', new: 'keys' };

/**
 * Shows the part that the address names. What the part before it still receives goes to elements that are shown no
 * more.
 */
function show() {
  const [, name, rest] = /^#\/(\w+)\/?(.*)$/s.exec(location.hash) ?? [null, 'cluster', ''];
  const known = Object.hasOwn(PAGES, name) ? name : 'cluster';
  for (const link of document.querySelectorAll('nav a')) {
    if (link.hash.split('/')[1] === (MENU[known] ?? known)) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  }
  const part = el('div');
  byId('main').replaceChildren(part);
  tell('');
  // A key or prefix; behind a '?' the text that is searched for.
  let names = [''];
  try {
    names = rest.split('?').map(decodeURIComponent);
  } catch {
    tell('The address of this page has a % that is not a valid escape.', 'failed');
  }
  PAGES[known](part, ...names);
  if (!location.hash) openOwnPlace();
}

function showToken() {
  byId('forget').hidden = !token.get();
}

byId('login').onsubmit = submitted => {
  submitted.preventDefault();
  const entered = byId('token').value.trim();
  if (!/^[!-~]+$/.test(entered)) {
    byId('refused').textContent = 'This is no token: it has a space, or a character that is invisible or not ASCII.';
    return;
  }
  token.set(entered);
  byId('refused').textContent = '';
  tell('');
  byId('token').value = '';
  byId('login').hidden = true;
  showToken();
  if (!hasUnsaved()) show();
};
byId('forget').onclick = () => { token.set(''); location.reload(); };
addEventListener('token-needed', needed => {
  byId('login').hidden = false;
  if (!hasUnsaved()) byId('token').focus();
  showToken();
  if (needed.detail.reason) byId('refused').textContent = needed.detail.reason;
});
addEventListener('waiting', ({ detail: tasks }) => { byId('waiting').hidden = !tasks; });
addEventListener('session', ({ detail: { expired } }) => {
  const isBack = !expired && !byId('expired').hidden;
  byId('expired').hidden = !expired;
  if (isBack && !hasUnsaved()) show();
});

let shown = location.hash;
addEventListener('hashchange', async () => {
  byId('question').close();
  if (hasUnsaved()) {
    const next = location.hash;
    // The address of the editor again, while the person decides.
    history.replaceState(null, '', shown);
    if (!await question('Leave without saving?', [el('p', {}, 'Your changes are not saved.')],
      [[false, 'Keep editing'], [true, 'Leave', 'danger']])) return;
    history.replaceState(null, '', next);
    setUnsaved(false);
  }
  shown = location.hash;
  byId('main').focus({ preventScroll: true });
  scrollTo(0, 0);
  show();
});

showToken();
show();
