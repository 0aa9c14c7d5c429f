// The deletion of all keys below a prefix.
import { keyspace, parsed, textIn } from './api.js';
import { busy, change, DONE, NOT_DONE, tellFailure } from './change.js';
import { count, el, question, tell } from './dom.js';
import { names } from './entries.js';
import { MAY_BE_FINAL } from './history.js';
import { visible } from './text.js';

/**
 * Counts the keys that begin with a prefix, which is not empty, and deletes them once this is confirmed. The deletion
 * of a range takes no condition, so the keys are read again just before it. `again` shows the list anew.
 */
export async function deleteAll(prefix, status, again) {
  try {
    const seen = await survey(prefix, status);
    if (!await confirmed(prefix, seen, status, '')) return;
    const now = await survey(prefix, status);
    // The second question is the last: some folders never stop changing.
    if ((now.keys !== seen.keys || now.revisions !== seen.revisions) && !await confirmed(prefix, now, status,
      'Nothing was deleted yet: somebody has changed these keys since they were counted. If you confirm again, '
      + 'further changes are deleted too.')) return;
  } catch (refused) {
    tellFailure('Delete all', { outcome: NOT_DONE, refused });
    return;
  }
  if (!status.isConnected) return;
  const result = await change('Deleting…', `/v1/kv?${new URLSearchParams({ prefix })}`, { method: 'DELETE' });
  again();
  if (result.outcome === DONE) tell(`Deleted ${count(parsed(textIn(result.response))?.deleted ?? 0, 'key')}.`);
  else tellFailure('Delete all', result, 'Press Show to see which keys are left.');
}

/** The number of `keys`, the sum of their `revisions`, which any write changes, and whether some were `omitted`. */
const survey = (prefix, status) => busy('Counting the keys…', async () => {
  const found = { keys: 0, revisions: 0n, omitted: false };
  for await (const { items, omitted } of names(prefix, status)) {
    found.keys += items.length;
    found.revisions += items.reduce((sum, item) => sum + BigInt(item.revision), 0n);
    found.omitted ||= omitted;
  }
  return found;
});

async function confirmed(prefix, found, status, warning) {
  if (!status.isConnected) return false;
  if (!found.keys && !found.omitted) {
    tell(`No key begins with ${prefix}.`, 'plain');
    return false;
  }
  const keys = count(found.keys, 'key') + (found.omitted ? ' and those that HTTP cannot list' : '');
  return question(`Delete ${keys}?`, [
    el('p', { className: 'failed', hidden: !warning }, warning),
    el('p', {}, `This deletes every key${keyspace ? ` of the keyspace ${keyspace}` : ''} that begins with`),
    el('p', { className: 'key' }, visible(prefix)), el('p', {}, MAY_BE_FINAL),
  ], [[false, 'Keep them'], [true, `Delete ${keys}`, 'danger']]);
}
