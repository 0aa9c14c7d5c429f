// The page of one key: its value, and how it is created and deleted.
import { keyspace, poll } from './api.js';
import { change, DONE, NOT_DONE, tellFailure } from './change.js';
import { button, el, go, question, redraw, sentence, tell } from './dom.js';
import { editor } from './editor.js';
import { ageOf, follow } from './fresh.js';
import { historyOf, MAY_BE_FINAL } from './history.js';
import { levels } from './keys.js';
import { visible } from './text.js';
import { about, contentOf, keyPath, pane, readVersion } from './version.js';

const LOOK_EVERY_MS = 1000;

export async function showKey(part, key) {
  const again = (message = '', tone) => {
    if (part.isConnected) showKey(part, key);
    tell(message, tone);
  };
  const shown = el('div', {}, el('p', { className: 'soft', role: 'status' }, 'reading…'));
  part.replaceChildren(levels(key), el('h2', { className: 'key' }, visible(key)), shown);
  let stored;
  try {
    stored = await readVersion(key);
  } catch (refused) {
    shown.replaceChildren(el('p', { className: 'failed' }, sentence(refused.message)),
      button('Read again', () => again()));
    return;
  }
  const edit = draft => shown.replaceChildren(stored ? about(stored, 'When you read it: ') : '',
    editor({ key, stored, draft, done: again }));
  const create = el('a', { className: 'button', href: `#/new/${encodeURIComponent(key)}` }, 'Create it');
  const actions = !stored ? [create] : [
    button('Edit', () => edit(stored), { className: 'main', id: 'edit' }),
    button('Delete…', () => remove(key, stored, again), { className: 'danger', id: 'delete' })];
  shown.replaceChildren(freshness(key, stored), stored ? contentOf(stored) : el('p', {}, 'There is no such key.'),
    el('p', { className: 'soft', hidden: stored?.text !== null }, 'The command ',
      el('code', {}, `ashlar ${keyspace ? `-k ${keyspace} ` : ''}put KEY @FILE`), ' replaces it.'),
    el('div', { className: 'buttons' }, ...actions, button('Read again', () => again())), historyOf(key, edit));
}

/** The fields of the version that is shown, and whether it is still the stored one. */
function freshness(key, shown) {
  const place = el('div', {}, shown ? about(shown) : '');
  let news = '';
  async function look() {
    try {
      const { status, headers } = await poll(keyPath(key), shown ? { 'If-None-Match': shown.etag } : {});
      const leftMs = headers.get('Ashlar-Expires-In-Ms');
      if (status !== 304) news = 'Somebody has changed this key since you read it.';
      else if (leftMs !== null) shown.endsAt = Date.now() + Number(leftMs);
    } catch (refused) {
      if (refused.code !== 'not_found') throw refused;
      if (shown) news = 'This key is gone: somebody has deleted it, or its time to live has ended.';
    }
    if (news) redraw(place, shown ? about(shown) : el('p'), el('p', { className: 'failed', role: 'status' }, news));
  }
  const looks = follow(look, LOOK_EVERY_MS, () => place.isConnected && !place.querySelector('[role=status]'),
    state => redraw(place, shown ? about(shown) : el('p', { hidden: true }), ageOf(state)));
  looks.at = Date.now();
  return place;
}

export function showNewKey(part, prefix) {
  const name = el('input', { id: 'name', value: prefix, required: true, autocomplete: 'off', spellcheck: false });
  const done = (message, tone) =>
    (part.isConnected ? go(`#/key/${encodeURIComponent(name.value)}`, message, tone) : tell(message, tone));
  part.append(levels(prefix), el('h2', {}, 'New key'),
    editor({ name, stored: null, done, cancel: () => history.back() }));
}

async function remove(key, seen, done) {
  let title = 'Delete this key?';
  const name = el('p', { className: 'key' }, visible(key));
  let shown = [name, el('p', {}, keyspace ? `It is in the keyspace ${keyspace}. ` : '', MAY_BE_FINAL)];
  while (await question(title, shown, [[false, 'Keep it'], [true, 'Delete it', 'danger']])) {
    const result = await change('Deleting…', keyPath(key), { method: 'DELETE', headers: { 'If-Match': seen.etag } });
    if (result.outcome === DONE) return done('Deleted.');
    if (result.outcome !== NOT_DONE || ![404, 412].includes(result.refused.status)) {
      return tellFailure('Delete', result, 'Read the key again to find out.');
    }
    let now;
    try {
      now = await readVersion(key);
    } catch {
      return tellFailure('Delete', result);
    }
    if (!now) return done('The key was gone already.', 'plain');
    title = 'Somebody else wrote this key. Delete it anyway?';
    shown = [name, el('div', { className: 'both' }, pane('When you read it', seen), pane('Stored now', now))];
    seen = now;
  }
  return undefined;
}
