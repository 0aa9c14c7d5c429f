// The list of keys: one level at a time, or those with a text in their name.
import { keysOf, keyspace } from './api.js';
import { deleteAll } from './deletion.js';
import { button, byId, el, go, table, tell } from './dom.js';
import { entries, fillValues, matches, shortName } from './entries.js';
import { deletedKeys } from './history.js';
import { importing } from './importing.js';

const SHOWN = 100;
/** What a key has that was written without a type. */
const BYTES = 'application/octet-stream';

export async function showKeys(part, prefix, wanted = '') {
  const field = (id, label, value) => el('span', {}, el('label', { htmlFor: id }, label),
    el('input', { id, value, autocomplete: 'off', spellcheck: false }));
  const form = el('form', { onsubmit: submitted => {
    submitted.preventDefault();
    const text = byId('search').value;
    go(`#/keys/${encodeURIComponent(byId('prefix').value)}${text && `?${encodeURIComponent(text)}`}`);
  } }, el('div', { className: 'fields' }, field('prefix', 'Keys that begin with', prefix),
    field('search', 'and have in their name', wanted)));
  const status = el('p', { className: 'soft', role: 'status' }, 'reading…');
  const list = el('div', { id: 'keys' });
  const done = (message, failed) => {
    if (part.isConnected) showKeys(part, prefix, wanted);
    tell(message, failed);
  };
  form.append(el('div', { className: 'buttons' }, el('button', {}, 'Show'),
    el('a', { className: 'button main', href: `#/new/${encodeURIComponent(prefix)}` }, 'New key'),
    ...importing(status, done),
    // Another prefix in the field is shown first: nobody deletes what is not on the page.
    button('Delete all…', () => (byId('prefix').value === prefix ? deleteAll(prefix, status, done) : form.requestSubmit()), { id: 'delete-all', className: 'danger', hidden: !prefix || !!wanted })));
  part.replaceChildren(levels(prefix), form, status, list, keyspace ? '' : deletedKeys(prefix, wanted));
  await more({ list, status, prefix, wanted, rows: [], source: wanted ? matches(prefix, wanted, status) : entries(prefix) });
}

/** Adds the next keys to a list. Those that a search finds are shown without values, since it reads names alone. */
async function more(view) {
  const { list, status, prefix, wanted, rows, source } = view;
  const before = rows.length;
  const shown = [];
  const values = new Map();
  try {
    let next = await source.next();
    for (; !next.done; next = await source.next()) {
      shown.push(next.value);
      if (shown.length === SHOWN) break;
    }
    for (const entry of shown) {
      if (entry.key) values.set(entry.key, el('span', { className: 'preview' }));
      const [name, ...rest] = row(prefix, entry);
      rows.push(wanted ? [name, ...rest] : [name, values.get(entry.key) ?? '', ...rest]);
    }
    const columns = wanted ? ['Key', 'Type', 'Revision'] : ['Key', 'Value', 'Type', 'Revision'];
    list.replaceChildren(rows.length ? table(columns, rows) : el('p', {}, nothing(prefix, wanted)));
    if (before) list.querySelectorAll('a')[before]?.focus();
    if (!next.done) list.append(button('More', pressed => {
      pressed.target.disabled = true;
      more(view);
    }, { id: 'more' }));
  } catch (refused) {
    list.replaceChildren(el('p', { className: 'failed' }, refused.message));
    return;
  } finally {
    status.textContent = '';
  }
  if (!wanted) {
    await fillValues(prefix, shown, values).catch(refused =>
      list.append(el('p', { className: 'failed' }, `Not all values could be read: ${refused.message}`)));
  }
}

function nothing(prefix, wanted) {
  if (wanted) return `No key${prefix && ` that begins with ${prefix}`} has ${wanted} in its name.`;
  return prefix ? `No key begins with ${prefix}` : 'There are no keys yet.';
}

function row(prefix, { level, key, content_type: type, revision }) {
  const name = level ?? key;
  const link = el('a', { href: `#/${level ? 'keys' : 'key'}/${encodeURIComponent(name)}`, className: level ? 'level' : '' },
    shortName(prefix, name));
  return level ? [link, '', ''] : [link, type === BYTES ? '' : type, `${revision}`];
}

/** Links to the levels above a key or prefix. */
export function levels(name) {
  const links = [el('a', { href: '#/keys/' }, keyspace ? `All keys of ${keyspace}` : 'All keys')];
  for (let slash = name.indexOf('/'), from = 0; slash >= 0; from = slash + 1, slash = name.indexOf('/', from)) {
    links.push(el('a', { href: `#/keys/${encodeURIComponent(name.slice(0, slash + 1))}` }, name.slice(from, slash + 1)));
  }
  if (keyspace) links.push(el('a', { href: keysOf(), className: 'leave' }, 'Leave this keyspace'));
  return el('nav', { className: 'levels', 'aria-label': 'Levels' }, ...links);
}
