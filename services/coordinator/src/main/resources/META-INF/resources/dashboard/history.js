// The earlier values of a key, and the deleted keys below a prefix, as far as the cluster remembers them.
import { keyspace, readJson } from './api.js';
import { button, el } from './dom.js';
import { BREAK, pagedTable } from './paging.js';
import { bytesOf, preview, textOf, visible } from './text.js';
import { contentOf } from './version.js';

const CHANGES_SHOWN = 20;
/** The most that a store lists. */
const DELETIONS_A_PAGE = 100;
/** A search for deleted keys asks whether to go on after this many deletions. */
const SEARCHED_AT_ONCE = 2000;

export const MAY_BE_FINAL = keyspace
  ? 'This may be final. The history has deleted values only until the keyspace is compacted.'
  : 'This may be final. The history has deleted values for at most an hour, and less under many writes.';

/** A button that shows a table in its place, with the options of `pagedTable`. */
function section(id, title, note, options) {
  const place = el('section', { id }, button(title, () => {
    const heading = el('h3', { tabIndex: -1 }, title);
    const list = el('div');
    place.replaceChildren(heading, list, note);
    heading.focus();
    pagedTable(list, options);
  }));
  return place;
}

/** A time of 0 is not known. */
const time = ms => (ms ? el('time', { title: new Date(ms).toISOString() }, new Date(ms).toLocaleString()) : 'earlier');

/** The pages of a history, newest first. */
async function* pages(query) {
  for (let from = {}; ;) {
    const page = await readJson(`/v1/history?${new URLSearchParams({ ...query, ...from })}`);
    yield page;
    if (!page.more || !page.items.length) return;
    const { revision, key } = page.items.at(-1);
    // In a keyspace, the keys of one deletion share a revision.
    from = keyspace && key ? { to: revision, after: key } : { to: revision - 1 };
  }
}

/** The changes of a key. `edit` begins to edit an earlier value. */
export function historyOf(key, edit) {
  const note = el('p', { className: 'soft' });
  async function* source() {
    let last;
    for await (const page of pages({ key, previous: true, limit: CHANGES_SHOWN + 1 })) {
      note.textContent = page.since_ms ? `Changes since ${new Date(page.since_ms).toLocaleString()} are remembered.`
        : '';
      last = page.items.at(-1) ?? last;
      yield* page.items;
    }
    // The value that the oldest change replaced. The time of that put is not known.
    if (last?.previous) yield { ...last.previous, event: 'put' };
  }
  return section('history', 'History', note, { source, size: CHANGES_SHOWN, nothing: 'No change is remembered.',
    columns: ['Time', 'Revision', 'Value', ''], row: change => row(change, edit) });
}

function row({ at_ms: at, revision, event, value, content_type: type }, edit) {
  if (event !== 'put') return [time(at), `${revision}`, 'deleted', ''];
  const bytes = bytesOf(value);
  const version = { bytes, text: textOf(bytes), type: type || 'application/octet-stream' };
  const whole = el('details', {}, el('summary', { className: 'preview' }, preview(value)));
  whole.addEventListener('toggle', () => whole.append(contentOf(version)), { once: true });
  return [time(at), `${revision}`, whole, button(version.text === null ? 'Restore this' : 'Edit this',
    () => edit(version), { 'aria-label': `Edit the value of revision ${revision}` })];
}

/** The deletions of all shards below a prefix, newest first. */
async function* deletions(prefix) {
  let shards = 1;
  async function* ofShard(shard) {
    for await (const page of pages({ prefix, deleted: true, limit: DELETIONS_A_PAGE, shard })) {
      ({ shards } = page);
      yield* page.items;
    }
  }
  const heads = [];
  for (let shard = 0; shard < shards; shard++) {
    const rest = ofShard(shard);
    heads.push({ rest, next: await rest.next() });
  }
  for (;;) {
    const [newest] = heads.filter(head => !head.next.done).sort((a, b) => b.next.value.at_ms - a.next.value.at_ms);
    if (!newest) return;
    yield newest.next.value;
    newest.next = await newest.rest.next();
  }
}

/** The keys below a prefix that were deleted lately, and have a text in their names. */
export function deletedKeys(prefix, wanted) {
  async function* source() {
    const shown = new Set();
    let searched = 0;
    for await (const deletion of deletions(prefix)) {
      if (deletion.key.toLowerCase().includes(wanted.toLowerCase()) && !shown.has(deletion.key)) {
        shown.add(deletion.key);
        yield deletion;
      }
      if (++searched % SEARCHED_AT_ONCE === 0) yield BREAK;
    }
  }
  return section('deleted', 'Deleted keys',
    el('p', { className: 'soft' }, 'The history of a key shows which of its earlier values the cluster still has.'),
    { source, nothing: 'No deletion is remembered.', columns: ['Key', 'Deleted'],
      row: ({ key, at_ms: at }) => [el('a', { href: `#/key/${encodeURIComponent(key)}` }, visible(key)), time(at)] });
}
