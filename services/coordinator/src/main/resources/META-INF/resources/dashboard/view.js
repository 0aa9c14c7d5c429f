// The view of the cluster, asked for every second, and the words for the state of a process.
import { json } from './api.js';
import { byId, el, redraw, size } from './dom.js';

const LOOK_EVERY_MS = 1000;
/** The page that shows the view: its element, how it is drawn, and whether it needs the timeline. */
let page = null;
let seen = null;
/** When the last response came, if the request after it failed. */
let staleSince = null;
/** Why the last request was refused, if the reason is the caller's login. */
let denial = '';

/** Asks for the view as long as the page is open and waits for no token, and shows its health in the title. */
export async function watchCluster() {
  for (;;) {
    if (!document.hidden && byId('login').hidden) await look();
    await new Promise(done => setTimeout(done, LOOK_EVERY_MS));
  }
}

async function look() {
  const health = byId('health');
  try {
    const view = await json(page?.timeline && page.part.isConnected ? '/v1/cluster?timeline=true' : '/v1/cluster');
    // A coordinator of another version may leave out what this page knows.
    seen = { problems: [], warnings: [], stores: [], shards: [], coordinators: [], ...view, at: new Date() };
    staleSince = null;
    denial = '';
    const word = seen.summary?.progressing ? 'progressing' : seen.health;
    health.textContent = word;
    health.className = `pill ${word}`;
  } catch (refused) {
    staleSince = seen?.at;
    const needsLogin = refused.status === 302 || !byId('expired').hidden;
    denial = refused.status === 403 ? `No access: ${refused.message}` : needsLogin ? `Not logged in: ${refused.message}` : '';
    health.textContent = needsLogin ? 'login?' : { 401: 'token?', 403: 'no access' }[refused.status] ?? 'no response';
    health.className = 'pill unavailable';
  }
  draw();
}

function draw() {
  if (!page?.part.isConnected) return;
  if (denial) {
    page.part.classList.remove('stale');
    redraw(page.part, el('p', { className: 'failed' }, denial));
  }
  if (denial || !seen) return;
  const stale = staleSince ? [`The coordinator does not respond. This is the state at ${staleSince.toLocaleTimeString()}.`] : [];
  const problems = [...stale, ...seen.problems, ...seen.warnings];
  page.part.classList.toggle('stale', stale.length > 0);
  const tone = !staleSince && seen.summary?.progressing ? 'progressing' : seen.health;
  redraw(page.part, el('p', { id: 'summary', className: tone, hidden: !seen.summary?.text }, seen.summary?.text ?? ''),
    ...page.sections(seen,
      el('ul', { className: `problems ${tone}`, hidden: !problems.length }, ...problems.map(problem => el('li', {}, problem)))));
}

/** Draws `sections(view, problems)` into `part` now and after every response, until another page is shown. */
export function showView(part, sections, { timeline = false } = {}) {
  page = { part, sections, timeline };
  draw();
  if (timeline && byId('login').hidden) look();
}

/** The class for the color of a process: a planned stop is no alarm. */
export const toneOf = process => (process.phase_reason === 'planned stop' ? 'stopped' : process.phase);

export const words = word => word.replaceAll('_', ' ');

/** The phase of a process, and behind it what an operator has ordered, and its alarms. */
export function stateOf(process) {
  const phase = process.phase;
  // A store also reports itself as draining while it stops.
  const drains = process.state === 'draining' && phase !== 'stopping' && phase !== 'down';
  const ordered = drains ? (process.leaders ? 'draining' : 'drained') : process.state === 'decommissioning' ? process.state : '';
  return el('span', { title: process.phase_reason ?? '' },
    el('span', { className: `state ${toneOf(process)}` }, process.state === 'lost' ? 'lost' : words(phase)),
    ordered ? el('span', { className: 'state draining' }, `, ${ordered}`) : '',
    ...(process.alarms ?? []).map(alarm => el('span', { className: 'state down' }, ` ${alarm}`)));
}

/** The disk use of a store, against its capacity if the coordinator reports that. */
export const diskUse = store => (store.last_seen_ms_ago < 0 ? ''
  : size(store.data_bytes) + (store.capacity_bytes ? ` of ${size(store.capacity_bytes)}` : ''));

export const rate = perSecond => (perSecond ?? 0).toLocaleString('en', { maximumFractionDigits: 1 });
