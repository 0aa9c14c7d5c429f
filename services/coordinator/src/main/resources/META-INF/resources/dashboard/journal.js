// The coordinators' events, as far as this tab has read them, and the words for their kinds.
import { pollJson, token } from './api.js';
import { currentView, words } from './view.js';

const PAGE = 1000;
/** The coordinators keep no more. */
const KEPT = 10_000;

/** `events` are oldest first: all that `token` may see with an id above `from`, of the cluster `clusterId`. */
let known = null;

const after = id => pollJson(`/v1/events?after=${id}&limit=${PAGE}`);

const lastId = journal => journal.events.at(-1)?.id ?? journal.from;

/**
 * Reads the new events, and older ones until `isEnough(events)`. Resolves to the `events`, newest first, and whether
 * the coordinators have `older` ones.
 */
export async function readJournal(isEnough) {
  const clusterId = currentView()?.cluster_id || known?.clusterId;
  if (!known || known.clusterId !== clusterId || known.token !== token.get()) {
    const { newest } = await pollJson('/v1/events?limit=1');
    known = { clusterId, token: token.get(), events: [], from: Math.max(0, newest - PAGE) };
  }
  // The page that was shown before may still be reading.
  const journal = known;
  let page;
  do {
    page = await after(lastId(journal));
    journal.events.push(...page.events.filter(event => event.id > lastId(journal)));
  } while (page.events.length === PAGE);
  const oldest = Math.max(0, page.newest - KEPT);
  while (journal.from > oldest && !isEnough(journal.events)) {
    const from = Math.max(oldest, journal.from - PAGE);
    const { events } = await after(from);
    journal.events.unshift(...events.filter(event => event.id <= journal.from));
    journal.from = Math.min(journal.from, from);
  }
  journal.events = journal.events.slice(-KEPT);
  return { events: journal.events.toReversed(), older: journal.from > oldest };
}

/** Kinds whose own words mislead. */
const NAMES = {
  operator_started: 'change started',
  operator_stepped: 'change continues',
  operator_done: 'change finished',
  operator_failed: 'change failed',
  store_serving: 'store undrained',
  leader_preferred: 'store chosen that should lead',
  shard_leader_lost: 'shard has no leader',
  shard_serves: 'shard serves again',
  lock_forced: 'lock released by force',
};

export const nameOf = event => NAMES[event.kind] ?? words(event.kind);

export const isCrash = event => event.kind.endsWith('_crashed');

export const isAlarm = event => isCrash(event) || ['shard_leader_lost', 'cluster_unobserved'].includes(event.kind);

/** The subject without the id of a disk. */
export const subjectOf = event => event.subject.replace(/\.[0-9a-f]{16}$/, '');
