// The list of keys: one level at a time, or those with a text in their name.
import { keyspace, pageIn } from './api.js';
import { deleteAll } from './deletion.js';
import { button, byId, duration, el, go } from './dom.js';
import { entries, fillValues, matches, shortName } from './entries.js';
import { deletedKeys } from './history.js';
import { importing } from './importing.js';
import { pagedTable } from './paging.js';
import { offerPlaces } from './places.js';
import { visible } from './text.js';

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
  const status = el('p', { className: 'soft', role: 'status' });
  const list = el('div', { id: 'keys' });
  const omitted = el('p', { className: 'failed', hidden: true },
    'Some keys are left out, since HTTP cannot express them. Clients of etcd list them.');
  const again = () => part.isConnected && showKeys(part, prefix, wanted);
  // What is typed in the fields is shown first: nobody deletes what is not on the page.
  const deleteShown = () => (byId('prefix').value === prefix && !byId('search').value
    ? deleteAll(prefix, status, again) : form.requestSubmit());
  form.append(el('div', { className: 'buttons' }, el('button', {}, 'Show'),
    el('a', { className: 'button main', href: `#/new/${encodeURIComponent(prefix)}` }, 'New key'),
    ...importing(prefix, status, again),
    button('Delete all…', deleteShown, { id: 'delete-all', className: 'danger', hidden: !prefix || !!wanted })));
  part.replaceChildren(levels(prefix), form, status, list, omitted, deletedKeys(prefix, wanted));

  // The way back from a key leads to the same rows.
  const { rows = 0, scrolled } = history.state ?? {};
  history.replaceState(null, '');
  list.onclick = clicked => {
    if (clicked.target.href) history.replaceState({ rows: list.querySelectorAll('a').length, scrolled: scrollY }, '');
  };
  const values = new Map();
  const onOmitted = () => { omitted.hidden = false; };
  const fault = await pagedTable(list, {
    size: SHOWN,
    first: Math.max(SHOWN, rows),
    // A search reads names alone.
    source: () => (wanted ? matches(prefix, wanted, status, onOmitted) : entries(prefix, onOmitted)),
    columns: ['Key', ...(wanted ? [] : ['Value']), 'Type', 'Revision', 'Ends in'],
    row: entry => row(prefix, entry, wanted ? null : values),
    nothing: nothing(prefix, wanted),
    added: page => wanted || void fillValues(prefix, page, values).catch(refused =>
      list.append(el('p', { className: 'failed' }, `Not all values could be read: ${refused.message}`))),
  });
  if (scrolled && list.isConnected) scrollTo(0, scrolled);
  if (fault?.status === 403) await offerPlaces(list, 'keys', prefix);
}

function nothing(prefix, wanted) {
  if (wanted) return `No key${prefix && ` that begins with ${prefix}`} has ${wanted} in its name.`;
  return prefix ? `No key begins with ${visible(prefix)}` : 'There are no keys yet.';
}

/** `values` gets the cell for the value of a key; null for a row without one. */
function row(prefix, entry, values) {
  const { level, key, content_type: type, revision, expires_in_ms: leftMs } = entry;
  const link = el('a', { href: `#/${level ? 'keys' : 'key'}/${encodeURIComponent(level ?? key)}`,
    className: level ? 'level' : '' }, visible(shortName(prefix, level ?? key)));
  if (level) return [link, '', '', '', ''];
  values?.set(key, el('span', { className: 'preview' }));
  return [link, ...(values ? [values.get(key)] : []), type === BYTES ? '' : type, `${revision}`,
    'lease_expires_in_ms' in entry ? 'with its lease' : leftMs === undefined ? '' : duration(leftMs)];
}

/** Links to the levels above a key or prefix. */
export function levels(name) {
  const links = [el('a', { href: '#/keys/' }, keyspace ? `All keys of ${keyspace}` : 'All keys')];
  for (let slash = name.indexOf('/'), from = 0; slash >= 0; from = slash + 1, slash = name.indexOf('/', from)) {
    links.push(el('a', { href: `#/keys/${encodeURIComponent(name.slice(0, slash + 1))}` },
      visible(name.slice(from, slash + 1))));
  }
  if (keyspace) links.push(el('a', { href: pageIn('', '#/keys/'), className: 'leave' }, 'Leave this keyspace'));
  return el('nav', { className: 'levels', 'aria-label': 'Levels' }, ...links);
}
