// One key: its value, and how it is created, changed and deleted. Every change names the revision that the person has seen.
import { ask, keyspace, path } from './api.js';
import { button, duration, el, question, size, tell } from './dom.js';
import { historyOf } from './history.js';
import { levels } from './keys.js';
import { forField, textOf } from './text.js';

const KEYS = '/v1/kv/';
const BYTES_SHOWN = 512;
const BYTES_A_LINE = 16;
const TTL_MS_MIN = 1000;
const LOOK_EVERY_MS = 3000;

/**
 * A key as it is stored now; null when there is none. Its `text` is null unless it can be shown and edited as text. `endsAt` is
 * the end of its time to live by the clock of this browser, 0 without one. `lease` is the ID of its lease, or null.
 */
async function read(key) {
  try {
    const answer = await ask(path(KEYS, key));
    const leftMs = answer.headers.get('Ashlar-Expires-In-Ms');
    const endsAt = leftMs === null ? 0 : Date.now() + Number(leftMs);
    const bytes = new Uint8Array(await answer.arrayBuffer());
    // A proxy that compresses marks an ETag as weak, which no condition would match.
    return { bytes, text: textOf(bytes), endsAt, lease: answer.headers.get('Ashlar-Lease'),
      etag: answer.headers.get('ETag').replace(/^W\//, ''),
      type: answer.headers.get('Content-Type') ?? '', shard: answer.headers.get('Ashlar-Shard') };
  } catch (refused) {
    if (refused.status === 404) return null;
    throw refused;
  }
}

export async function showKey(part, key) {
  const again = message => showKey(part, key).then(() => tell(message ?? ''));
  let below;
  try {
    const value = await read(key);
    const shown = el('div');
    const edit = draft => shown.replaceChildren(...(value ? [about(value)] : []), editor(key, value, again, again, draft));
    shown.append(...(value ? [about(value), ...stored(key, value, edit, again)]
      : [el('p', {}, 'There is no such key.'), el('a', { className: 'button', href: `#/new/${encodeURIComponent(key)}` }, 'Create it')]),
    keyspace ? '' : historyOf(key, (text, type) => edit({ text, type })));
    below = [shown];
  } catch (refused) {
    below = [el('p', { className: 'failed' }, refused.message)];
  }
  part.replaceChildren(levels(key), el('h2', { className: 'key' }, key), ...below);
}

function stored(key, value, edit, again) {
  const changed = el('p', { className: 'failed', role: 'status', hidden: true }, 'Somebody has changed this key since you read it.');
  tellChange(key, value, changed);
  return [changed, content(value), el('div', { className: 'buttons' },
    ...(value.text === null ? [] : [button('Edit', () => edit(value), { className: 'main', id: 'edit' })]),
    button('Read again', () => again()),
    button('Delete…', () => remove(key, value, again), { className: 'danger', id: 'delete' }))];
}

/** Shows `changed` once the stored key is no longer the one that the page shows. */
async function tellChange(key, value, changed) {
  for (;;) {
    await new Promise(done => setTimeout(done, LOOK_EVERY_MS));
    if (!changed.isConnected || !changed.hidden) return;
    if (document.hidden) continue;
    try {
      const answer = await ask(path(KEYS, key), { method: 'HEAD' });
      changed.hidden = answer.headers.get('ETag').replace(/^W\//, '') === value.etag;
    } catch (refused) {
      if (refused.status !== 404) continue;
      changed.textContent = 'This key is gone: somebody has deleted it, or its time to live has ended.';
      changed.hidden = false;
    }
  }
}

const about = value => el('p', { className: 'soft' },
  `${value.type}, ${size(value.bytes.length)}, revision ${value.etag.replaceAll('"', '')} of shard ${value.shard}`,
  lifetime(value));

function lifetime(value) {
  if (value.lease) return `. Attached to the lease ${value.lease}, and ends with it.`;
  return value.endsAt ? `. Ends in ${duration(value.endsAt - Date.now())}.` : '';
}

/** A value for the eye: text as text, anything else as its first bytes. */
function content(value) {
  if (!value) return el('p', {}, 'Nothing: the key was deleted.');
  if (value.text !== null) return el('pre', { className: 'value', tabIndex: 0 }, value.text);
  const more = value.bytes.length > BYTES_SHOWN ? `, of which these are the first ${BYTES_SHOWN}` : '';
  return el('div', {}, el('p', {}, `This is not text, but ${size(value.bytes.length)} of ${value.type}${more}. The command `,
    el('code', {}, 'ashlar put KEY @FILE'), ' replaces it.'), el('pre', { className: 'value bytes', tabIndex: 0 }, dump(value.bytes)));
}

function dump(bytes) {
  const lines = [];
  for (let at = 0; at < Math.min(bytes.length, BYTES_SHOWN); at += BYTES_A_LINE) {
    const line = [...bytes.subarray(at, at + BYTES_A_LINE)];
    lines.push(`${at.toString(16).padStart(4, '0')}  ${line.map(b => b.toString(16).padStart(2, '0')).join(' ').padEnd(3 * BYTES_A_LINE)} ${
      line.map(b => (b > 31 && b < 127 ? String.fromCharCode(b) : '.')).join('')}`);
  }
  return lines.join('\n');
}

export function showNewKey(part, prefix) {
  const name = el('input', { id: 'name', value: prefix, required: true, autocomplete: 'off', spellcheck: false });
  const open = () => { location.hash = `#/key/${encodeURIComponent(name.value)}`; };
  part.append(levels(prefix), el('h2', {}, 'New key'), el('label', { htmlFor: 'name' }, 'Key'), name,
    editor(() => name.value, null, open, () => history.back()));
  name.focus();
}

let unsaved = false;
const keepTab = leaving => leaving.preventDefault();

/** Whether the page shows a form with text that is not saved. */
export const hasUnsaved = () => unsaved;

/** Sets it. The browser asks before it closes or reloads the tab, and is told so only while it has to. */
export function setUnsaved(now) {
  unsaved = now;
  if (now) addEventListener('beforeunload', keepTab);
  else removeEventListener('beforeunload', keepTab);
}

/**
 * A form for a value. `key` is a text, or a function that tells it; `value` is what was read, null for a new key; `draft` has the
 * text and type to begin with.
 */
function editor(key, value, done, cancel = done, draft = value) {
  const before = forField(draft?.text ?? '');
  const text = el('textarea', { id: 'text', value: before.text, rows: 14, spellcheck: false, autocomplete: 'off' });
  const type = el('input', { id: 'type', value: draft?.type ?? 'text/plain', required: true, spellcheck: false });
  // What is left of a time to live goes on, exactly, unless the person enters another one.
  let keepsTime = Boolean(value?.endsAt) && !value.lease;
  const ttl = el('input', { id: 'ttl', value: keepsTime ? duration(value.endsAt - Date.now()) : '', placeholder: 'no end',
    spellcheck: false, autocomplete: 'off', oninput: () => { keepsTime = false; } });
  // What the person has seen; after a conflict also what somebody else wrote.
  let seen = { etag: value?.etag, lease: value?.lease };
  const leave = next => {
    setUnsaved(false);
    next();
  };
  const save = async submitted => {
    submitted.preventDefault();
    const leftMs = keepsTime ? value.endsAt - Date.now() : 0;
    if (keepsTime && leftMs <= 0) {
      tell('Nothing was saved: the time to live of this key has ended. Enter a new one, or empty the field, and save again.', true);
      return;
    }
    const mine = { text: before.restore(text.value), type: type.value,
      ttl: keepsTime ? `${Math.max(TTL_MS_MIN, Math.round(leftMs))}ms` : ttl.value.trim() };
    const name = typeof key === 'function' ? key() : key;
    try {
      const { saved, ...stored } = await write(name, mine, seen);
      if (saved) leave(() => done(saved));
      else seen = stored;
    } catch (refused) {
      tell(refused.message, true);
    }
  };
  const form = el('form', { onsubmit: save, className: 'editor' },
    el('label', { htmlFor: 'text' }, 'Value'), text,
    el('p', { className: 'soft', hidden: !before.mark },
      `The line ends of this value are mixed, and stay as they are. ${before.mark} marks a carriage return (CR).`),
    el('p', { className: 'soft', hidden: !value?.lease },
      'Saving keeps the lease, but changes the revision. A holder that fences its writes by that revision loses its lock or leadership.'),
    el('div', { className: 'fields' },
      el('span', { hidden: Boolean(value?.lease) }, el('label', { htmlFor: 'type' }, 'Content-Type'), type),
      el('span', { hidden: Boolean(keyspace || value?.lease) && !keepsTime },
        el('label', { htmlFor: 'ttl' }, 'Time to live, such as 30s or 12h (empty: no end)'), ttl)),
    el('div', { className: 'buttons' }, el('button', { className: 'main', id: 'save' }, 'Save'), button('Cancel', () => leave(cancel))));
  form.oninput = () => setUnsaved(true);
  tell('');
  setUnsaved(draft !== value);
  text.onkeydown = pressed => { if (pressed.key === 'Enter' && (pressed.ctrlKey || pressed.metaKey)) form.requestSubmit(); };
  if (draft) queueMicrotask(() => text.focus());
  return form;
}

/**
 * Writes a key unless it has changed since the revision `etag`, or is there when that is undefined. Then a person decides.
 * Resolves to what was `saved`; without it the person goes on editing, and has seen the revision `etag` with its `lease`.
 * The put names the lease of the revision that it replaces, since a put without one makes the key permanent.
 */
async function write(key, mine, { etag, lease }) {
  for (;;) {
    const condition = etag ? { 'If-Match': etag } : { 'If-None-Match': '*' };
    try {
      const ttl = mine.ttl ? `?ttl=${encodeURIComponent(mine.ttl)}` : '';
      const query = lease ? `?lease=${encodeURIComponent(lease)}` : ttl;
      await ask(path(KEYS, key) + query, { method: 'PUT', body: mine.text, headers: { 'Content-Type': mine.type, ...condition } });
      return { saved: 'Saved.' };
    } catch (refused) {
      if (refused.status !== 412) throw refused;
    }
    const stored = await read(key);
    const choice = await question(etag || !stored ? 'Somebody else wrote this key' : 'This key exists already', both('Yours', { text: mine.text }, 'Stored now', stored), [
      ['edit', 'Keep editing'], ['take', 'Keep what is stored'], ['replace', 'Replace it with yours', 'danger']]);
    if (choice === 'take') return { saved: 'Yours was not saved.' };
    etag = stored?.etag;
    // A key that has ended with its lease must not return as a permanent one.
    if (stored) lease = stored.lease;
    if (choice === 'edit') return { etag, lease };
  }
}

async function remove(key, seen, done) {
  let title = 'Delete this key?';
  let shown = [el('p', { className: 'key' }, key),
    el('p', {}, keyspace ? `It is in the keyspace ${keyspace}. The dashboard cannot undo this.`
      : 'This may be final. The history has the value for at most an hour, and a compaction or many writes end that sooner.')];
  try {
    for (;;) {
      if (!await question(title, shown, [[false, 'Keep it'], [true, 'Delete it', 'danger']])) return;
      try {
        await ask(path(KEYS, key), { method: 'DELETE', headers: { 'If-Match': seen.etag } });
        done('Deleted.');
        return;
      } catch (refused) {
        if (refused.status !== 412 && refused.status !== 404) throw refused;
      }
      const stored = await read(key);
      if (!stored) {
        done('Somebody else has deleted it.');
        return;
      }
      title = 'Somebody else wrote this key. Delete it anyway?';
      shown = both('When you read it', seen, 'Stored now', stored);
      seen = stored;
    }
  } catch (refused) {
    tell(refused.message, true);
  }
}

const both = (oneTitle, one, otherTitle, other) => [el('div', { className: 'both' },
  el('section', {}, el('h3', {}, oneTitle), content(one)), el('section', {}, el('h3', {}, otherTitle), content(other)))];
