// The state of the cluster, and the orders that an operator gives.
import { json } from './api.js';
import { button, el, table } from './dom.js';
import { drain, decommission, finalize, transfer, undrain } from './orders.js';
import { diskUse, rate, showView, stateOf } from './view.js';

/** What a finalize would do now, in the words of the coordinators; empty when this person may not ask. */
let format = '';
/** The event of the last backup: null when there is none, undefined before the first search. */
let backup;
let searchedTo = 0;
const EVENTS_A_PAGE = 1000;
const EVENTS_KEPT = 10_000;
const NEWEST = /nothing to do$/;

export function showCluster(part) {
  showView(part, sections);
  askFormat();
  findBackup().catch(() => {});
}

/** Searches the events that are new since the last search, from the newest page to the oldest. */
async function findBackup() {
  const { newest } = await json('/v1/events?limit=1');
  const oldest = Math.max(searchedTo, newest - EVENTS_KEPT);
  let found;
  for (let end = newest; end > oldest && !found; end -= EVENTS_A_PAGE) {
    const { events } = await json(`/v1/events?after=${Math.max(oldest, end - EVENTS_A_PAGE)}&limit=${EVENTS_A_PAGE}`);
    found = events.findLast(event => event.kind === 'backup_sent');
  }
  backup = found ?? backup ?? null;
  searchedTo = newest;
}

function lastBackup() {
  if (backup === undefined) return '';
  return backup ? `Last backup: ${new Date(backup.at_ms).toLocaleString()}, ${backup.reason}.`
    : el('span', { className: 'state down' }, 'No backup is recorded in the events.');
}

/** The period of continuous backup; an end that is two minutes old is marked, as in the alert AshlarArchiveOld. */
function archivePeriod({ archive }) {
  if (!archive?.enabled) return '';
  if (!archive.to_ms) return el('span', { className: 'state down' }, 'The archiver has reported no recoverable period.');
  const time = ms => new Date(ms).toLocaleString();
  const gaps = archive.gaps ? `, with ${archive.gaps} ${archive.gaps === 1 ? 'gap' : 'gaps'}` : '';
  const warnings = archive.warnings?.length ? ` Warnings: ${archive.warnings.join(', ').replaceAll('_', ' ')}.` : '';
  return el('span', { className: warnings || Date.now() - archive.to_ms >= 120_000 ? 'state down' : '' },
    `Continuous backup can recover from ${time(archive.from_ms)} to ${time(archive.to_ms)}${gaps}.${warnings}`);
}

async function askFormat() {
  format = await json('/v1/finalize').then(answer => answer.state, () => '');
}

function sections(view, problems) {
  const stores = view.stores.filter(store => store.state !== 'lost' || store.replicas > 0);
  return [
    problems,
    el('h2', {}, 'Stores'),
    table(['Store', 'State', 'Version', 'Disk use', 'Shards', 'Requests a second', 'Latency (p99)', 'Actions'],
      stores.map(store => storeRow(view, store))),
    el('h2', {}, 'Shards'),
    el('div', { className: 'wide' }, shardTable(view, stores)),
    legend(),
    el('h2', {}, 'Coordinators'),
    table(['Coordinator', 'State', 'Version', 'Address', 'Role'], view.coordinators.map(each =>
      [each.name, stateOf(each), each.version ?? '', each.http_address,
        each.leader ? 'leads' : each.phase === 'down' ? 'does not respond' : 'follows'])),
    el('h2', {}, 'Data format'),
    el('p', {}, format ? `This cluster has ${format}. ` : '', NEWEST.test(format) ? ''
      : 'An upgraded cluster keeps its format until it is finalized, so that the previous release can still run it.'),
    button('Finalize…', () => finalize().then(askFormat), { id: 'finalize', hidden: NEWEST.test(format) }),
    el('h2', {}, 'Backup'),
    el('p', { id: 'last-backup' }, lastBackup()),
    el('p', { id: 'archive', hidden: !view.archive?.enabled }, archivePeriod(view)),
    el('p', {}, 'The command ', el('code', {}, 'ashlar backup FILE'), ' saves all keys while the cluster serves; ',
      el('code', {}, 'ashlar restore FILE'), ' brings them back.'),
    el('p', { className: 'soft' }, `Cluster ${view.cluster_id}, map ${view.map_epoch}, seen by ${view.source}`),
  ];
}

const holds = (replica, store) => replica.store === `${store.name}.${store.disk_id}`;

function storeRow(view, store) {
  const led = view.shards.filter(shard => shard.replicas.some(r => r.replica === shard.leader_replica && holds(r, store)));
  const order = (text, give, danger) =>
    button(`${text}…`, () => give(store), { id: `${text}-${store.name}`, className: danger ? 'danger' : '',
      'aria-label': `${text} ${store.name}` });
  const stops = store.phase === 'stopping' || store.phase === 'down';
  const orders = store.state === 'lost' || (stops && store.state === 'draining') ? []
    : store.state === 'draining' || store.state === 'decommissioning' ? [order('Undrain', undrain)] : [order('Drain', drain)];
  if (store.state !== 'lost' && store.state !== 'decommissioning') orders.push(order('Decommission', decommission, true));
  return [
    el('span', { title: `disk ${store.disk_id}, incarnation ${store.incarnation}, ${store.http_address}` },
      el('strong', {}, store.name), store.zone ? el('span', { className: 'soft' }, ` ${store.zone}`) : ''),
    stateOf(store),
    store.version,
    diskUse(store),
    `holds ${store.replicas}, leads ${led.length}`,
    store.phase === 'down' ? '' : requests(store.load),
    store.phase !== 'down' && store.load?.p99_ms ? `${store.load.p99_ms} ms` : '',
    el('span', { className: 'buttons' }, ...orders),
  ];
}

/** Requests a second, if the view has them. */
function requests(load) {
  if (!load) return '';
  return el('span', {}, `${rate(load.reads_per_s)} reads, ${rate(load.writes_per_s)} writes`,
    load.failed_per_s ? el('span', { className: 'state down' }, `, ${rate(load.failed_per_s)} failed`) : '');
}

function shardTable(view, stores) {
  const head = el('tr', {}, el('th', { scope: 'col' }, 'Shard'), ...stores.map(s => el('th', { scope: 'col' }, s.name)));
  return el('table', { id: 'shards' }, el('thead', {}, head), el('tbody', {}, ...view.shards.map(shard =>
    el('tr', {}, el('th', { scope: 'row' }, `${shard.shard} `, shard.leader_replica
      ? el('span', { className: 'soft' }, `revision ${shard.revision}`) : el('span', { className: 'state down' }, 'no leader')),
    ...stores.map(store => el('td', {}, replica(shard, store)))))));
}

function replica(shard, store) {
  const here = shard.replicas.find(each => holds(each, store));
  if (!here) return '';
  const where = `Shard ${shard.shard} on ${store.name}`;
  const sign = (text, className, means) => el('span', { className: `sign ${className}`, title: `${where} ${means}` }, text);
  if (store.phase === 'down') return sign('!', 'gone', `is away: the store is ${store.state === 'lost' ? 'lost' : 'down'}`);
  if (here.replica === shard.leader_replica) return sign('L', 'leads', 'leads');
  if (here.kind === 'learner') return sign('l', 'learns', 'receives the log, and does not vote yet');
  const should = here.replica === shard.preferred_leader ? ' should' : '';
  return button('F', () => transfer(shard.shard, store.name), { className: `sign follows${should}`,
    id: `transfer-${shard.shard}-${store.name}`, title: `${where} follows. Make it lead…`, 'aria-label': `${where} follows. Make it lead` });
}

function legend() {
  const entry = (sign, className, text) => el('span', {}, el('span', { className: `sign ${className}` }, sign), ` ${text}`);
  return el('p', { className: 'legend' }, entry('L', 'leads', 'leads'), entry('F', 'follows', 'follows; press it to make it lead'),
    entry('l', 'learns', 'learns'), entry('!', 'gone', 'away'), entry('F', 'follows should', 'should lead'));
}
