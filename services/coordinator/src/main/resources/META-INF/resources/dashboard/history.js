// The earlier values of a key, as far as the cluster remembers them.
import { json } from './api.js';
import { button, el, table } from './dom.js';
import { bytesOf, preview, textOf } from './text.js';

/** A button that shows the changes of a key in its place. `edit` begins to edit a text, given with its type. */
export function historyOf(key, edit) {
  const place = el('section', { id: 'history' }, button('History', async () => {
    const heading = el('h3', { tabIndex: -1 }, 'History');
    place.replaceChildren(heading, el('p', { className: 'soft', role: 'status' }, 'reading…'));
    heading.focus();
    try {
      const { items, more, since_ms: since } = await changesOf(key);
      place.lastChild.replaceWith(
        items.length ? table(['Time', 'Revision', 'Value', ''], withReplaced(items).map(change => row(change, edit))) : '',
        el('p', { className: 'soft' }, more ? `These are the latest ${items.length} changes.`
          : since ? `Changes since ${new Date(since).toLocaleString()} are remembered.` : 'No change is remembered.'));
    } catch (refused) {
      place.lastChild.replaceWith(el('p', { className: 'failed' }, refused.message));
    }
  }));
  return place;
}

/** A button that shows, in its place, the keys below a prefix that were deleted lately and have a text in their names. */
export function deletedKeys(prefix, wanted) {
  const place = el('section', { id: 'deleted' }, button('Deleted keys', async () => {
    const heading = el('h3', { tabIndex: -1 }, 'Deleted keys');
    place.replaceChildren(heading, el('p', { className: 'soft', role: 'status' }, 'reading…'));
    heading.focus();
    try {
      const found = new Map();
      for (let shard = 0, shards = 1; shard < shards; shard++) {
        const part = await json(`/v1/history?${new URLSearchParams({ prefix, deleted: true, limit: 100, shard })}`);
        ({ shards } = part);
        for (const { key, at_ms: at } of part.items) {
          if (key.toLowerCase().includes(wanted.toLowerCase())) found.set(key, Math.max(at, found.get(key) ?? 0));
        }
      }
      const rows = [...found].sort((one, other) => other[1] - one[1]).map(([key, at]) =>
        [el('a', { href: `#/key/${encodeURIComponent(key)}` }, key), new Date(at).toLocaleString()]);
      place.lastChild.replaceWith(rows.length ? table(['Key', 'Deleted'], rows) : el('p', {}, 'No deletion is remembered.'),
        el('p', { className: 'soft' }, 'The history of a key shows which of its earlier values the cluster still has.'));
    } catch (refused) {
      place.lastChild.replaceWith(el('p', { className: 'failed' }, refused.message));
    }
  }));
  return place;
}

function changesOf(key) {
  return json(`/v1/history?${new URLSearchParams({ key, previous: true })}`);
}

/** The changes, followed by the value that the oldest of them replaced. The time of that put is not known. */
function withReplaced(changes) {
  const { previous } = changes.at(-1);
  return previous ? [...changes, { ...previous, event: 'put' }] : changes;
}

function row(change, edit) {
  const put = change.event === 'put';
  const text = put ? textOf(bytesOf(change.value)) : null;
  return [
    change.at_ms ? el('time', { title: new Date(change.at_ms).toISOString() }, new Date(change.at_ms).toLocaleString()) : 'earlier',
    `${change.revision}`,
    put ? el('span', { className: 'preview' }, preview(change.value)) : 'deleted',
    text === null ? '' : button('Edit this', () => edit(text, change.content_type), { 'aria-label': `Edit the value of revision ${change.revision}` }),
  ];
}
