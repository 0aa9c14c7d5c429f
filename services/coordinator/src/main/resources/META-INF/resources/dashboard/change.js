// The one way in which the page changes something, and the words for the three outcomes.
import { awaited, pause, RETRY_MS, send } from './api.js';
import { byId, sentence, tell } from './dom.js';

export const DONE = 'done';
export const NOT_DONE = 'not done';
export const UNKNOWN = 'unknown';

/** A store responds to a write within 10 s. */
const DEADLINE_MS = 12_000;
/** A repeatable change gives up its first attempt early, since the coordinator passes the next to another store. */
const DEADLINES_MS = [5000, DEADLINE_MS, DEADLINE_MS];
/** A store remembers an idempotency key for a minute. No attempt begins later than this, as after a laptop's sleep. */
const REPEAT_WITHIN_MS = 30_000;

export const isBusy = () => byId('main').firstChild.inert;

/** Runs a task while the page takes no input, so that nothing is sent twice and no typing is lost. May be nested. */
export async function busy(doing, task) {
  const part = byId('main').firstChild;
  if (part.inert) return task();
  const focused = document.activeElement;
  part.inert = true;
  tell(doing, 'busy');
  try {
    return await task();
  } finally {
    part.inert = false;
    if (byId('told').className === 'busy') tell('');
    if (part.isConnected && document.activeElement === document.body) (byId(focused.id) ?? focused).focus();
  }
}

const idempotencyKey = () =>
  [...crypto.getRandomValues(new Uint8Array(16))].map(byte => byte.toString(16).padStart(2, '0')).join('');

/** Of the failures from 500 up, only Ashlar's own 503 and 507 say that nothing was written. */
const leavesDoubt = ({ status, code }) => status === 0 || (status >= 500 && !(code && [503, 507].includes(status)));

/**
 * Sends a change. Its condition on what the person has seen is in `headers` or `body`. Resolves to the `outcome`, with
 * the `response` if that is DONE, and the `refused` otherwise.
 *
 * A change has an idempotency key, and is sent again while its outcome is unknown. `once` is for the calls that take no
 * such key.
 */
export const change = (doing, path, options) => busy(doing, () => awaited(() => attempts(path, options)));

async function attempts(path, { once = false, headers = {}, ...request }) {
  const sent = once ? headers : { ...headers, 'Idempotency-Key': idempotencyKey() };
  const beganAt = Date.now();
  let doubt;
  for (const deadlineMs of once ? [DEADLINE_MS] : DEADLINES_MS) {
    if (doubt) await pause(RETRY_MS);
    if (Date.now() - beganAt > REPEAT_WITHIN_MS) break;
    try {
      return { outcome: DONE, response: await send(path, deadlineMs, { ...request, headers: sent }) };
    } catch (refused) {
      // After an attempt that may have been applied, only the store's verdict on the condition ends the doubt.
      const isVerdict = refused.code && [404, 412].includes(refused.status);
      if (isVerdict || !(doubt || leavesDoubt(refused))) return { outcome: NOT_DONE, refused };
      doubt ??= refused;
    }
  }
  return { outcome: UNKNOWN, refused: doubt };
}

/** Tells that a change was not done, or that its outcome is unknown; `check` says how to find that out. */
export function tellFailure(action, { outcome, refused }, check) {
  if (outcome === NOT_DONE) tell(`${action}: not done. ${sentence(refused.message)}`, 'failed');
  else tell(`${action}: the outcome is unknown, and it may still happen (${refused.message}). ${check}`, 'unknown');
}
