// The deletion of all keys below a prefix.
import { json, keyspace } from './api.js';
import { count, el, question, tell } from './dom.js';
import { names } from './entries.js';

/** Counts the keys that begin with a prefix, which is not empty, and deletes them once this is confirmed. */
export async function deleteAll(prefix, status, done) {
  try {
    let found = 0;
    for await (const items of names(prefix, status)) found += items.length;
    if (!status.isConnected) return;
    status.textContent = '';
    const keys = count(found, 'key');
    if (!found) tell(`No key begins with ${prefix}.`);
    else if (await question(`Delete ${keys}?`, [
      el('p', {}, 'This deletes every key that begins with'), el('p', { className: 'key' }, prefix),
      el('p', {}, keyspace ? `in the keyspace ${keyspace}. The dashboard cannot undo this.`
        : 'This may be final. The history has the values for at most an hour, and a compaction or many writes end that sooner.'),
    ], [[false, 'Keep them'], [true, `Delete ${keys}`, 'danger']])) {
      status.textContent = 'deleting…';
      done(`Deleted ${count(await remove(prefix, found, status), 'key')}.`);
    }
  } catch (refused) {
    status.textContent = '';
    tell(refused.message, true);
  }
}

/** Resolves to the number of deleted keys. The deletion of very many keys goes on after the wait for its response has ended. */
async function remove(prefix, found, status) {
  for (let late = false; ; late = true) {
    try {
      const { deleted } = await json(`/v1/kv?${new URLSearchParams({ prefix })}`, { method: 'DELETE' });
      return late ? found : deleted;
    } catch (refused) {
      if (refused.status !== 504) throw refused;
    }
    let left = 0;
    for await (const items of names(prefix, status)) left += items.length;
    status.textContent = `deleting… ${count(left, 'key')} left`;
  }
}
