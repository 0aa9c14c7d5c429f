// The keyspaces and prefixes that the token of this tab may read.
import { keyspace, pageIn, readJson } from './api.js';
import { el } from './dom.js';

const SHOWN = 20;

/** Each place is a keyspace `name`, null for /v1/kv, and a `prefix`. None if the cluster does not tell them. */
async function places() {
  const { keyspaces } = await readJson('/v1/keyspaces').catch(() => ({ keyspaces: [] }));
  return keyspaces.flatMap(({ name, prefixes = [''] }) =>
    prefixes.map(prefix => ({ name: name === 'default' ? null : name, prefix })));
}

const addressOf = (page, { name, prefix }) => pageIn(name, `#/${page}/${encodeURIComponent(prefix)}`);

/** Opens the keys of a token for one keyspace or prefix, unless the person has chosen a page meanwhile. */
export async function openOwnPlace() {
  const [only, other] = await places();
  if (only && !other && (only.name || only.prefix) && !location.hash) location.replace(addressOf('keys', only));
}

/**
 * Adds links to what the token may read, after `page` (keys or locks) was forbidden for `prefix`. A person who has
 * asked for no prefix is taken to the token's only place.
 */
export async function offerPlaces(shown, page, prefix) {
  const list = el('div', { className: 'places' });
  shown.append(list);
  const others = (await places()).filter(place => place.name !== keyspace || place.prefix !== prefix);
  const here = others.filter(place => place.name === keyspace);
  const [only, other] = keyspace || here.length ? here : others;
  if (!list.isConnected || !others.length) return;
  if (only && !other && !prefix && only.prefix + (only.name ?? '')) {
    location.replace(addressOf(page, only));
    return;
  }
  const link = place => el('li', {}, el('a', { href: addressOf(page, place) },
    `${place.prefix || `all ${page}`}${place.name ? ` in the keyspace ${place.name}` : ''}`));
  list.append(el('p', {}, 'This token may read:'), el('ul', {}, ...others.slice(0, SHOWN).map(link)),
    el('p', { hidden: others.length <= SHOWN }, el('a', { href: '#/keyspaces' }, 'More keyspaces')));
}
