// The form for a value. It saves only over the version that the person has seen, and shows any other beside the edit.
import { busy, change, DONE, isBusy, NOT_DONE, tellFailure, UNKNOWN } from './change.js';
import { button, duration, el, question, sentence, tell } from './dom.js';
import { ttlMs } from './lines.js';
import { forField, visible } from './text.js';
import { contentOf, keyPath, pane, readVersion, sameBytes } from './version.js';

const TTL_MS_MIN = 1000;
/** A save is applied within this time before or after its last attempt has ended. */
const ARRIVAL_MS_MAX = 60_000;
const EMPTY = { bytes: new Uint8Array(), text: '', type: 'text/plain' };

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

const labeled = (text, field) => el('span', {}, el('label', { htmlFor: field.id }, text), field);

/** The fields of a version. What the person does not touch stays exactly as it was set. */
class Fields {
  #text = el('textarea', { id: 'text', rows: 14, spellcheck: false, autocomplete: 'off' });
  #type = el('input', { id: 'type', required: true, spellcheck: false, pattern: '[ -~]+',
    title: 'Only ASCII characters, such as text/plain' });
  #ttl = el('input', { id: 'ttl', placeholder: 'no end', spellcheck: false, autocomplete: 'off',
    oninput: () => { this.hasOwnTtl = true; } });
  #valuePlace = el('div');
  #others = el('div', { className: 'fields' }, labeled('Content-Type', this.#type),
    labeled('Time to live, such as 30s or 12h (empty: no end)', this.#ttl));
  #leaseNote = el('p', { className: 'soft' }, 'Saving keeps the lease, but changes the revision. A holder that fences '
    + 'its writes by that revision loses its lock or leadership.');
  #value;
  #field;
  #lifetime;
  hasOwnTtl = false;
  element = el('div', {}, this.#valuePlace, this.#leaseNote, this.#others);

  setValue({ bytes, text, type }) {
    this.#value = { bytes, text };
    this.#field = forField(text ?? '');
    this.#text.value = this.#field.text;
    const { mark } = this.#field;
    this.#valuePlace.replaceChildren(...text === null ? [contentOf({ bytes, text, type })]
      : [labeled('Value', this.#text), el('p', { className: 'soft', hidden: !mark },
        `The line ends of this value are mixed, and stay as they are. ${mark} marks a carriage return (CR).`)]);
  }

  setType({ type }) {
    this.#type.value = type;
  }

  /** What is left of a time to live goes on, exactly, unless the person has entered another one. */
  setLifetime({ lease = null, endsAt = 0 }) {
    this.#lifetime = { lease, endsAt: lease ? 0 : endsAt };
    if (!this.hasOwnTtl) this.#ttl.value = this.#lifetime.endsAt ? duration(endsAt - Date.now()) : '';
    this.#others.hidden = Boolean(lease);
    this.#leaseNote.hidden = !lease;
  }

  version() {
    const text = this.#field.restore(this.#text.value);
    return { ...this.#text.value === this.#field.text ? this.#value : { text, bytes: new TextEncoder().encode(text) },
      type: this.#type.value, ...this.#lifetime, ...(this.hasOwnTtl && { endsAt: 0, ttl: this.#ttl.value.trim() }) };
  }

  focus() {
    this.#text.focus();
  }
}

/**
 * A form for the key `key`, or for the one that is entered in the field `name`. `stored` is the version that was read,
 * or null; `draft` has the value and type to begin with. `done` gets the message and the tone for the end of the edit.
 */
export function editor({ key, name, stored, draft = stored, done, cancel = done }) {
  const fields = new Fields();
  fields.setValue(draft ?? EMPTY);
  fields.setType(draft ?? EMPTY);
  fields.setLifetime(stored ?? {});
  /** The version that a save replaces. */
  let seen = stored;
  /** What was sent with an unknown outcome, each with the time `dueAt` at which that version would end. */
  let doubtful = [];
  const conflict = el('section', { id: 'conflict', hidden: true, tabIndex: -1, role: 'alert' });
  const saveButton = el('button', { className: 'main', id: 'save' }, 'Save');
  const keyName = () => key ?? name.value;
  const leave = (next, ...message) => {
    if (form.isConnected) setUnsaved(false);
    next(...message);
  };

  async function save() {
    if (!await isMeant(keyName(), fields.version(), seen) || isBusy()) return;
    await busy('Saving…', write).catch(refused => tellUnsaved({ outcome: NOT_DONE, refused }));
    if (!conflict.hidden) conflict.focus();
  }

  async function write() {
    if (seen && fields.version().endsAt) {
      // A renewal moves the end without a new revision.
      const now = await readVersion(keyName());
      if (now?.etag !== seen.etag) return onConflict(now);
      fields.setLifetime(now);
    }
    const mine = fields.version();
    const result = await change('Saving…', keyPath(keyName()) + lifetimeQuery(mine), {
      method: 'PUT', body: mine.bytes, once: Boolean(mine.lease),
      headers: { 'Content-Type': mine.type, ...seen ? { 'If-Match': seen.etag } : { 'If-None-Match': '*' } } });
    if (result.outcome === DONE) return leave(done, 'Saved.');
    if (result.outcome === UNKNOWN) doubtful.push({ ...mine, dueAt: mine.endsAt || Date.now() + ttlMs(mine.ttl) });
    else if (result.refused.status === 412) return onConflict(await readVersion(keyName()));
    else if (result.refused.code === 'lease_not_found') return onLeaseEnded();
    return tellUnsaved(result);
  }

  function onLeaseEnded() {
    fields.setLifetime({});
    drawYours();
    tellUnsaved({ outcome: NOT_DONE, refused: new Error('the lease of this key has ended. If you save again, the key '
      + 'has no lease, and no end unless you enter one') });
  }

  function tellUnsaved(result) {
    if (result.outcome === NOT_DONE && doubtful.length) {
      const reason = sentence(result.refused.message);
      tell(`Save: the outcome of your earlier save is still unknown. This attempt was not done. ${reason}`, 'unknown');
    } else {
      tellFailure('Save', result, 'Your text is still here. Save again to find out: nothing is written twice.');
    }
  }

  function onConflict(now) {
    const mine = fields.version();
    const isStored = sent => now && sameBytes(sent, now) && (sent.lease ? sent.lease === now.lease
      : sent.type === now.type && Boolean(sent.ttl || sent.endsAt) === Boolean(now.endsAt)
        && (!sent.dueAt || Math.abs(now.endsAt - sent.dueAt) < ARRIVAL_MS_MAX));
    if (doubtful.some(sent => isStored(sent) && sent.ttl === mine.ttl) && isStored(mine)) {
      leave(done, 'Saved.');
      return;
    }
    if (now && seen) {
      // A field that was changed, sent and changed back is still the person's own.
      const edits = [mine, ...doubtful];
      if (edits.every(edit => sameBytes(edit, seen))) fields.setValue(now);
      if (edits.every(edit => edit.type === seen.type)) fields.setType(now);
    }
    // A key that has ended with its lease or its time to live must not return as a permanent one.
    if (now) fields.setLifetime(seen ? now : { lease: now.lease });
    const title = doubtful.some(isStored) ? 'Your earlier save has arrived'
      : !now ? 'This key is gone' : seen ? 'Somebody else wrote this key' : 'This key exists already';
    conflict.replaceChildren(el('h3', {}, title),
      el('p', {}, 'Yours is not saved. You can go on editing it below.',
        now && seen ? ' The fields that you did not change now have what is stored.' : ''),
      el('div', { className: 'both' }, pane('Yours', fields.version()), pane('Stored now', now)),
      el('div', { className: 'buttons' },
        button(now ? 'Keep what is stored' : 'Discard yours',
          () => leave(done, now ? 'The stored version stays.' : '', 'plain')),
        button(now ? 'Replace it with yours' : 'Create it again', () => form.reportValidity() && save(),
          { className: 'danger' })));
    seen = now;
    doubtful = [];
    setUnsaved(form.isConnected || unsaved);
    showConflict(true);
    if (!form.isConnected) tell(`Save: not done. ${title}.`, 'failed');
  }

  function drawYours() {
    if (!conflict.hidden) conflict.querySelector('.both').firstChild.replaceWith(pane('Yours', fields.version()));
  }

  function showConflict(isShown) {
    conflict.hidden = !isShown;
    saveButton.hidden = isShown;
  }

  const form = el('form', { className: 'editor' }, name ? labeled('Key', name) : '', conflict, fields.element,
    el('p', { className: 'soft', hidden: !draft || Boolean(stored) },
      'The history does not tell whether this key had a time to live or a lease. It has no end unless you enter one.'),
    el('div', { className: 'buttons' }, saveButton, button('Cancel', () => leave(cancel))));
  form.onsubmit = submitted => {
    submitted.preventDefault();
    if (conflict.hidden) save();
    else conflict.focus();
  };
  form.oninput = typed => {
    setUnsaved(true);
    if (typed.target === name) {
      // Nothing has been seen of the key with the new name.
      seen = null;
      doubtful = [];
      fields.setLifetime({});
      showConflict(false);
    }
    drawYours();
  };
  form.onkeydown = pressed => {
    if (pressed.key !== 'Enter') return;
    if (pressed.ctrlKey || pressed.metaKey) form.requestSubmit();
    else if (pressed.target === name) fields.focus();
    else return;
    pressed.preventDefault();
  };
  tell('');
  setUnsaved(draft !== stored);
  queueMicrotask(() => (name ?? fields).focus());
  return form;
}

/** A put names the lease or the time that is left, since a put without either makes the key permanent. */
function lifetimeQuery({ lease, endsAt, ttl }) {
  if (lease) return `?lease=${encodeURIComponent(lease)}`;
  if (!endsAt) return ttl ? `?ttl=${encodeURIComponent(ttl)}` : '';
  if (endsAt <= Date.now()) {
    throw new Error('the time to live of this key has ended. Enter a new one, or empty the field, and save again');
  }
  return `?ttl=${Math.max(TTL_MS_MIN, Math.round(endsAt - Date.now()))}ms`;
}

/** Asks about a likely mistake. Resolves to whether the person wants to save. */
async function isMeant(key, mine, seen) {
  const doubts = [];
  if (!seen && key.endsWith('/')) doubts.push(`The name ${key} ends with a slash, like a folder. Folders need no key.`);
  if (!seen && visible(key) !== key) doubts.push(`The name has a character that is hard to see: ${visible(key)}`);
  if (/^application\/([^;]+\+)?json\s*(;|$)/i.test(mine.type) && mine.text !== null) {
    try {
      JSON.parse(mine.text);
    } catch (broken) {
      doubts.push(`The value is not the JSON that its Content-Type announces: ${broken.message}`);
    }
  }
  return !doubts.length || question('Save it as it is?', doubts.map(doubt => el('p', {}, doubt)),
    [[false, 'Keep editing'], [true, 'Save anyway', 'danger']]);
}
