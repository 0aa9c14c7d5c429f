// The view of the cluster, asked for every second, and the words for the state of a process.
import { pollJson } from './api.js';
import { byId, el, size } from './dom.js';
import { current, drawState, follow } from './fresh.js';

const LOOK_EVERY_MS = 1000;
/** The page that shows the view: its element, how it is drawn, and whether it needs the timeline. */
let page = null;

const cluster = follow(look, LOOK_EVERY_MS, () => true, () => {
  drawHealth();
  drawView();
});

/** The view of the cluster; undefined unless it is current. */
export const currentView = () => current(cluster);

async function look() {
  const view = { problems: [], warnings: [], stores: [], shards: [], coordinators: [],
    // A coordinator of another version may leave out what this page knows.
    ...await pollJson(page?.timeline && page.part.isConnected ? '/v1/cluster?timeline=true' : '/v1/cluster') };
  // Only the leading coordinator hears from the stores.
  return view.authoritative ? view : { ...view, health: 'unknown' };
}

/** The word for the health that the page may claim. */
function health() {
  const view = currentView();
  return !view ? 'unknown' : view.summary?.progressing ? 'progressing' : view.health;
}

function drawHealth() {
  const { fault } = cluster;
  const needsLogin = fault?.status === 302 || !byId('expired').hidden;
  const word = !fault ? health() : needsLogin ? 'login?'
    : { 401: 'token?', 403: 'no access' }[fault.status] ?? (fault.status === undefined ? 'unknown' : 'no response');
  Object.assign(byId('health'), { textContent: word,
    className: `pill ${fault && word !== 'unknown' ? 'unavailable' : word}` });
}

export function drawView() {
  if (!page?.part.isConnected) return;
  drawState(page.part, cluster, view => {
    const tone = health();
    const summary = tone === 'unknown' ? 'It is not known whether the cluster serves.' : view.summary?.text ?? '';
    const problems = more => {
      const lines = [...view.problems, ...more, ...view.warnings];
      return el('ul', { className: `problems ${tone}`, hidden: !lines.length },
        ...lines.map(line => el('li', {}, line)));
    };
    return [el('p', { id: 'summary', className: tone, hidden: !summary }, summary),
      ...page.sections(cluster.fault ? withoutPhases(view) : view, problems)];
  });
}

/** An old view still tells which processes exist, but not how they are. */
function withoutPhases(view) {
  const unknown = process => ({ ...process, phase: 'unknown', phase_reason: '', leader: false });
  return { ...view, health: 'unknown', stores: view.stores.map(unknown), coordinators: view.coordinators.map(unknown),
    shards: view.shards.map(shard => ({ ...shard, leader_replica: 0 })) };
}

/**
 * Draws `sections(view, problems)` into `part` now and after every response, until another page is shown.
 * `problems(more)` makes the list of problems.
 */
export function showView(part, sections, { timeline = false } = {}) {
  page = { part, sections, timeline };
  drawView();
}

/** The class for the color of a process: a planned stop is no alarm. */
export const toneOf = process => (process.phase_reason === 'planned stop' ? 'stopped' : process.phase);

export const words = word => word.replaceAll('_', ' ');

/** Whether the figures of a store, such as its load, are those of a recent heartbeat. */
export const isHeard = store => store.last_seen_ms_ago >= 0 && !['down', 'unknown'].includes(store.phase);

/** The order that stands for a store: serve, drain or decommission. A store that stops also calls itself draining. */
export function intentOf({ intent, state, phase }) {
  if (intent) return intent;
  if (state === 'decommissioning') return 'decommission';
  return state === 'draining' && phase !== 'stopping' ? 'drain' : 'serve';
}

function ordered(store) {
  if (store.state === 'lost') return '';
  return { drain: store.leaders || store.phase === 'unknown' ? 'draining' : 'drained',
    decommission: store.replicas ? 'decommissioning' : 'decommissioned: it may be stopped' }[intentOf(store)];
}

/** The phase of a process, and behind it what an operator has ordered, and its alarms. */
export function stateOf(process) {
  return el('span', { title: process.phase_reason ?? '' },
    el('span', { className: `state ${toneOf(process)}` }, process.state === 'lost' ? 'lost' : words(process.phase)),
    ordered(process) ? el('span', { className: 'state draining' }, `, ${ordered(process)}`) : '',
    ...(process.alarms ?? []).map(alarm => el('span', { className: 'state down' }, ` ${alarm}`)));
}

/** The role of a coordinator: leader or follower; empty if it is down or not known. */
export function roleOf(view, { phase, leader }) {
  if (phase === 'down' || phase === 'unknown' || !view.authoritative) return '';
  return leader ? 'leader' : 'follower';
}

/** The disk use of a store, against its capacity if the coordinator reports that. */
export const diskUse = store => (store.last_seen_ms_ago < 0 ? ''
  : size(store.data_bytes) + (store.capacity_bytes ? ` of ${size(store.capacity_bytes)}` : ''));

export const rate = perSecond => (perSecond ?? 0).toLocaleString('en', { maximumFractionDigits: 1 });
