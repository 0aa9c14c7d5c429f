// The locks that are held, as they are now.
import { keyspace, pageIn, path, pollJson } from './api.js';
import { change, DONE, NOT_DONE, tellFailure } from './change.js';
import { button, duration, el, go, question, table, tell } from './dom.js';
import { drawState, follow } from './fresh.js';
import { offerPlaces } from './places.js';
import { visible } from './text.js';

/** The most that a store lists. */
const SHOWN = 1000;
const LOOK_EVERY_MS = 1000;

export function showLocks(part, prefix) {
  const field = el('input', { id: 'lock', value: prefix, autocomplete: 'off', spellcheck: false });
  const form = el('form', { onsubmit: submitted => {
    submitted.preventDefault();
    go(`#/locks/${encodeURIComponent(field.value)}`);
  } }, el('label', { htmlFor: 'lock' }, 'Locks that begin with'),
  el('div', { className: 'line' }, field, el('button', {}, 'Show')));
  const list = el('div', { id: 'locks' });
  part.append(el('h2', {}, keyspace ? `Locks of ${keyspace}` : 'Locks'), form, list,
    el('p', { className: 'soft' }, 'A running holder renews its lock before it expires. ',
      'It sends its fencing token with its writes, so that they are refused once it has lost the lock.'),
    keyspace ? el('p', {}, el('a', { href: pageIn('', '#/locks/') }, 'Leave this keyspace'))
      : el('p', { className: 'soft' }, 'Each of the ', el('a', { href: '#/keyspaces' }, 'keyspaces'),
        ' has its own locks.'));
  const isForbidden = () => locks.fault?.status === 403;
  const draw = () => {
    drawState(list, locks, page => held(page, prefix));
    if (isForbidden()) offerPlaces(list, 'locks', prefix);
  };
  const locks = follow(() => pollJson(`/v1/locks?${new URLSearchParams({ prefix, limit: SHOWN })}`), LOOK_EVERY_MS,
    () => part.isConnected && !list.querySelector('.places'), draw);
  draw();
}

function held({ items, more }, prefix) {
  const where = keyspace ? `in ${keyspace}` : 'outside the keyspaces';
  return [
    items.length ? table(['Lock', 'Owner', 'Fencing token', 'Ends in', ''], items.map(row))
      : el('p', {}, prefix ? `No lock that begins with ${prefix} is held ${where}.` : `No lock is held ${where}.`),
    el('p', { hidden: !more }, `These are the first ${SHOWN}. To see others, enter how their names begin.`),
  ];
}

const row = lock => [el('span', { className: 'key' }, visible(lock.name)), lock.owner, `${lock.fencing_token}`,
  duration(lock.expires_in_ms),
  button('Release…', () => release(lock).catch(refused => tell(refused.message, 'failed')),
    { id: `release-${lock.name}`, className: 'danger', 'aria-label': `Release ${lock.name}` })];

async function release({ name, owner, fencing_token: fence }) {
  if (!await question(`Release the lock ${visible(name)}?`, [
    el('p', {}, `${owner} holds it, and may keep working as if it still did. Others can take the lock at once. `
      + 'A command that runs under it by “ashlar lock” is ended.'),
    el('p', {}, `Writes with its fencing token ${fence} are refused from then on; others are not.`),
  ], [[false, 'Keep it'], [true, 'Release it', 'danger']])) return;
  const result = await change('Releasing…', `${path('/v1/locks/', name)}?${new URLSearchParams({ owner })}`, {
    method: 'DELETE', once: true,
    headers: { 'Ashlar-Fencing': `UTF-8''${encodeURIComponent(name)}=${fence}`, 'Ashlar-Force': 'true' } });
  if (result.outcome === DONE) tell(`Released: ${owner} no longer holds ${name}.`);
  else if (result.outcome === NOT_DONE && ['fenced', 'not_found', 'locked'].includes(result.refused.code)) {
    tell(`Release: not done. The hold of ${name} with the token ${fence} had ended already.`, 'failed');
  } else tellFailure('Release', result, 'The list shows who holds the lock.');
}
