// The locks that are held, as they are now.
import { ask, json, path } from './api.js';
import { button, duration, el, go, question, redraw, table, tell } from './dom.js';

const SHOWN = 1000;
const LOOK_EVERY_MS = 2000;

export async function showLocks(part, prefix) {
  const field = el('input', { id: 'lock', value: prefix, autocomplete: 'off', spellcheck: false });
  const form = el('form', { onsubmit: submitted => {
    submitted.preventDefault();
    go(`#/locks/${encodeURIComponent(field.value)}`);
  } }, el('label', { htmlFor: 'lock' }, 'Locks that begin with'), el('div', { className: 'line' }, field, el('button', {}, 'Show')));
  const list = el('div', { id: 'locks' }, el('p', { className: 'soft' }, 'reading…'));
  part.append(el('h2', {}, 'Locks'), form, list,
    el('p', { className: 'soft' }, 'A running holder renews its lock before it expires. It sends its fencing token with its writes, so that ',
      'they are refused once it has lost the lock.'));
  while (part.isConnected) {
    try {
      if (!document.hidden) redraw(list, ...await held(prefix));
    } catch (refused) {
      redraw(list, el('p', { className: 'failed' }, refused.message));
      if (refused.status === 401 || refused.status === 403) return;
    }
    await new Promise(done => setTimeout(done, LOOK_EVERY_MS));
  }
}

async function held(prefix) {
  const { items, more } = await json(`/v1/locks?${new URLSearchParams({ prefix, limit: SHOWN })}`);
  return [
    items.length ? table(['Lock', 'Owner', 'Fencing token', 'Ends in', ''], items.map(row))
      : el('p', {}, prefix ? `No lock that begins with ${prefix} is held.` : 'No lock is held.'),
    el('p', { hidden: !more }, `These are the first ${SHOWN}. To see others, enter how their names begin.`),
  ];
}

const row = lock => [el('span', { className: 'key' }, lock.name), lock.owner, `${lock.fencing_token}`, duration(lock.expires_in_ms),
  button('Release…', () => release(lock), { id: `release-${lock.name}`, className: 'danger', 'aria-label': `Release ${lock.name}` })];

async function release(lock) {
  if (!await question(`Release the lock ${lock.name}?`, [
    el('p', {}, `${lock.owner} holds it, and may keep working as if it still did. Others can take the lock at once. `
      + 'A command that runs under it by “ashlar lock” is ended.'),
    el('p', {}, 'Writes with its fencing token are refused from then on; others are not.'),
  ], [[false, 'Keep it'], [true, 'Release it', 'danger']])) return;
  try {
    await ask(`${path('/v1/locks/', lock.name)}?${new URLSearchParams({ owner: lock.owner })}`, { method: 'DELETE' });
    tell(`${lock.name} is free.`);
  } catch (refused) {
    tell(refused.status === 404 ? `${lock.name} was free already.` : refused.message, true);
  }
}
