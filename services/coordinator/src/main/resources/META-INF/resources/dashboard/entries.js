// Reads the keys below a prefix: by levels, by a text in their names, and the beginnings of their values.
import { readJson } from './api.js';
import { count } from './dom.js';
import { BREAK } from './paging.js';
import { preview } from './text.js';

const NAMES_A_LEVEL_PAGE = 500;
const NAMES_A_PAGE = 10_000;
const VALUES_CHARS_MAX = 16 << 20;

/** A search asks whether to go on after this many pages. */
const PAGES_SEARCHED_AT_ONCE = 100;

const list = query => readJson(`/v1/kv?${new URLSearchParams(query)}`);

/** The query for the next page. A person may ask for it after a compaction has ended the snapshot of the first. */
const after = page => ({ cursor: page.cursor, ...(page.snapshot && { snapshot: false }) });

/** A key without the levels that its prefix names. */
export const shortName = (prefix, key) => key.slice(prefix.lastIndexOf('/') + 1) || key;

/**
 * The keys and levels right below a prefix, in order: what comes behind the next '/' is one level. Jumps over the rest
 * of a level that is longer than a page.
 */
export async function* entries(prefix, onOmitted) {
  let last = '';
  for (let from = { prefix }; ;) {
    const page = await list({ keys_only: true, limit: NAMES_A_LEVEL_PAGE, ...from });
    if (page.omitted) onOmitted();
    for (const item of page.items) {
      const slash = item.key.indexOf('/', prefix.length);
      const level = slash < 0 ? '' : item.key.slice(0, slash + 1);
      if (!level) yield item;
      else if (level !== last) yield { level };
      last = level;
    }
    if (!page.cursor) return;
    // '0' is the character behind '/'.
    from = last ? { prefix, from: `${last.slice(0, -1)}0` } : { prefix, ...after(page) };
  }
}

/** The pages with the names of all keys below a prefix. `status` shows the progress; reading ends when it is gone. */
export async function* names(prefix, status) {
  let read = 0;
  for (let from = {}; from && status.isConnected;) {
    status.textContent = `reading names… ${read ? `${count(read, 'key')} so far` : ''}`;
    const page = await list({ prefix, keys_only: true, limit: NAMES_A_PAGE, ...from })
      .finally(() => { status.textContent = ''; });
    read += page.items.length;
    yield page;
    from = page.cursor && after(page);
  }
}

/** The keys below a prefix that have a text in their short name, in order. Upper and lower case are the same. */
export async function* matches(prefix, text, status, onOmitted) {
  const wanted = text.toLowerCase();
  let pages = 0;
  for await (const page of names(prefix, status)) {
    if (page.omitted) onOmitted();
    yield* page.items.filter(item => shortName(prefix, item.key).toLowerCase().includes(wanted));
    if (page.cursor && ++pages % PAGES_SEARCHED_AT_ONCE === 0) yield BREAK;
  }
}

/** A text that JavaScript sorts as the stores sort the key: in UTF-8, surrogates come after all other characters. */
const inByteOrder = key => key.replace(/[\ud800-\uffff]/g,
  char => String.fromCharCode(char.charCodeAt(0) + (char < '\ue000' ? 0x2000 : -0x800)));

/** The revisions of those of the keys that exist, by key. Jumps over the other keys between them. */
export async function revisionsOf(keys) {
  const sorted = keys.map(key => ({ key, order: inByteOrder(key) })).sort((a, b) => (a.order < b.order ? -1 : 1));
  const last = [...sorted.at(-1).key];
  // A token may be for no more than this prefix.
  const differsAt = [...sorted[0].key].findIndex((char, i) => char !== last[i]);
  const prefix = differsAt < 0 ? sorted[0].key : last.slice(0, differsAt).join('');
  const revisions = new Map();
  for (let at = 0; at < sorted.length;) {
    const { items, cursor } = await list({ prefix, from: sorted[at].key, keys_only: true, limit: NAMES_A_LEVEL_PAGE });
    const listed = new Map(items.map(item => [item.key, item.revision]));
    const end = inByteOrder(items.at(-1)?.key ?? sorted[at].key);
    for (; at < sorted.length && (!cursor || sorted[at].order <= end); at++) {
      if (listed.has(sorted[at].key)) revisions.set(sorted[at].key, listed.get(sorted[at].key));
    }
  }
  return revisions;
}

/**
 * Fills cells (by their keys) with the beginnings of the values. Neighbours are read together, but only up to the next
 * level: the values below a level are not read. A page that large values have cut short is followed by another, until
 * VALUES_CHARS_MAX were read: the cells behind that stay empty.
 */
export async function fillValues(prefix, shown, cells) {
  for (let at = 0, read = 0; at < shown.length && read < VALUES_CHARS_MAX;) {
    if (shown[at].level) {
      at++;
      continue;
    }
    const level = shown.findIndex((entry, i) => i > at && entry.level);
    const page = await list({ prefix, from: shown[at].key, limit: (level < 0 ? shown.length : level) - at });
    const known = page.items.filter(item => cells.has(item.key));
    if (!cells.get(shown[at].key).isConnected) return;
    read += page.items.reduce((sum, item) => sum + item.value.length, 0);
    for (const item of known) cells.get(item.key).textContent = preview(item.value);
    // Others may have added or deleted keys since the names were read.
    at += Math.max(1, known.length);
  }
}
