// The state of the cluster, and the orders that an operator gives.
import { pollJson } from './api.js';
import { button, el, table } from './dom.js';
import { current, follow } from './fresh.js';
import { readJournal } from './journal.js';
import { keyspaceProblems, readKeyspaces } from './keyspaces.js';
import { decommission, drain, finalize, hasSuccessor, mayLead, transfer, undrain } from './orders.js';
import { currentView, diskUse, drawView, intentOf, isHeard, rate, roleOf, showView, stateOf } from './view.js';

const LOOK_EVERY_MS = 3000;
const NEWEST = /nothing to do$/;

const isBackup = event => event.kind === 'backup_sent';

export function showCluster(part) {
  const followed = read => follow(read, LOOK_EVERY_MS, () => part.isConnected, drawView);
  const more = { journal: followed(() => readJournal(events => events.some(isBackup))),
    format: followed(readFormat), keyspaces: followed(readKeyspaces) };
  showView(part, (view, problems) => sections(view, problems, more));
}

/** What a finalize would do now, in the words of the coordinators. */
const readFormat = () => pollJson('/v1/finalize').then(response => response.state);

function formatOf({ value, fault }) {
  if (fault?.status === 403) return 'Only an administrator sees the data format.';
  if (fault) return `The data format is not known: ${fault.message}`;
  return !value ? 'reading…' : `This cluster has ${value}.${NEWEST.test(value) ? ''
    : ' An upgraded cluster keeps its format until it is finalized, so that the previous release can still run it.'}`;
}

function lastBackup({ value, fault }) {
  if (fault) return `The last backup is not known: ${fault.message}`;
  if (!value) return 'reading…';
  const backup = value.events.find(isBackup);
  if (!backup && !currentView()?.cluster_id) return 'The last backup is not known.';
  return backup ? `Last backup: ${new Date(backup.at_ms).toLocaleString()}, ${backup.reason}.`
    : el('span', { className: 'state down' }, 'No backup is recorded in the events.');
}

/** The problems that the coordinators' view leaves out. */
function otherProblems(view, keyspaces) {
  const stuck = view.stores.filter(store => isHeard(store) && store.leaders && intentOf(store) === 'drain'
    && !hasSuccessor(view, store));
  return [
    ...stuck.map(store => `${store.name} cannot be drained: no other store serves and is undrained`),
    ...(current(keyspaces) ? keyspaceProblems(keyspaces.value) : []),
    ...(keyspaces.fault && view.health === 'ok' ? [`the keyspaces cannot be read: ${keyspaces.fault.message}`] : []),
  ];
}

/** The period of continuous backup; an end that is two minutes old is marked, as in the alert AshlarArchiveOld. */
function archivePeriod({ archive }) {
  if (!archive?.enabled) return '';
  if (!archive.to_ms) {
    return el('span', { className: 'state down' }, 'The archiver has reported no recoverable period.');
  }
  const time = ms => new Date(ms).toLocaleString();
  const gaps = archive.gaps ? `, with ${archive.gaps} ${archive.gaps === 1 ? 'gap' : 'gaps'}` : '';
  const warnings = archive.warnings?.length ? ` Warnings: ${archive.warnings.join(', ').replaceAll('_', ' ')}.` : '';
  return el('span', { className: warnings || Date.now() - archive.to_ms >= 120_000 ? 'state down' : '' },
    `Continuous backup can recover from ${time(archive.from_ms)} to ${time(archive.to_ms)}${gaps}.${warnings}`);
}

function sections(view, problems, { journal, format, keyspaces }) {
  const stores = view.stores.filter(store => store.state !== 'lost' || store.replicas > 0);
  return [
    problems(otherProblems(view, keyspaces)),
    el('h2', {}, 'Stores'),
    table(['Store', 'State', 'Version', 'Disk use', 'Shards', 'Requests a second', 'Latency (p99)', 'Actions'],
      stores.map(store => storeRow(view, store))),
    el('h2', {}, 'Shards'),
    el('div', { className: 'wide' }, shardTable(view, stores)),
    legend(),
    el('h2', {}, 'Coordinators'),
    table(['Coordinator', 'State', 'Version', 'Address', 'Role'], view.coordinators.map(each =>
      [each.name, stateOf(each), each.version ?? '', each.http_address,
        each.phase === 'down' ? 'does not respond' : roleOf(view, each)])),
    el('h2', {}, 'Data format'),
    el('p', { id: 'format' }, formatOf(format)),
    button('Finalize…', finalize, { id: 'finalize', hidden: !current(format) || NEWEST.test(format.value) }),
    el('h2', {}, 'Backup'),
    el('p', { id: 'last-backup' }, lastBackup(journal)),
    el('p', { id: 'archive', hidden: !view.archive?.enabled }, archivePeriod(view)),
    el('p', {}, 'The command ', el('code', {}, 'ashlar backup FILE'), ' saves all keys while the cluster serves; ',
      el('code', {}, 'ashlar restore FILE'), ' brings them back.'),
    el('p', { className: 'soft' }, `Cluster ${view.cluster_id}, map ${view.map_epoch}, seen by ${view.source}`),
  ];
}

const holds = (replica, store) => replica.store === `${store.name}.${store.disk_id}`;

function storeRow(view, store) {
  const led = view.shards.filter(shard =>
    shard.replicas.some(r => r.replica === shard.leader_replica && holds(r, store)));
  // Drain and Undrain share an id, so that the focus stays when one replaces the other.
  const order = (text, give, id, className = '') => button(`${text}…`, () => give(store, view),
    { id: `${id}-${store.name}`, className, 'aria-label': `${text} ${store.name}` });
  const intent = intentOf(store);
  const orders = store.state === 'lost' ? [] : [
    intent === 'serve' ? order('Drain', drain, 'Drain') : order('Undrain', undrain, 'Drain'),
    ...(intent === 'decommission' ? [] : [order('Decommission', decommission, 'Decommission', 'danger')])];
  return [
    el('span', { title: `disk ${store.disk_id}, incarnation ${store.incarnation}, ${store.http_address}` },
      el('strong', {}, store.name), store.zone ? el('span', { className: 'soft' }, ` ${store.zone}`) : ''),
    stateOf(store),
    store.version,
    diskUse(store),
    `holds ${store.replicas}${view.health === 'unknown' ? '' : `, leads ${led.length}`}`,
    isHeard(store) ? requests(store.load) : '',
    isHeard(store) && store.load?.p99_ms ? `${rate(store.load.p99_ms)} ms` : '',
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
  const head = el('tr', {}, el('th', { scope: 'col' }, 'Shard'),
    ...stores.map(s => el('th', { scope: 'col' }, s.name)));
  return el('table', { id: 'shards' }, el('thead', {}, head), el('tbody', {}, ...view.shards.map(shard =>
    el('tr', {}, el('th', { scope: 'row' }, `${shard.shard} `, shardState(view, shard)),
    ...stores.map(store => el('td', {}, replica(shard, store)))))));
}

function shardState(view, shard) {
  if (shard.leader_replica) return el('span', { className: 'soft' }, `revision ${shard.revision}`);
  return view.health === 'unknown' ? el('span', { className: 'soft' }, 'leader not known')
    : el('span', { className: 'state down' }, 'no leader');
}

function replica(shard, store) {
  const here = shard.replicas.find(each => holds(each, store));
  if (!here) return '';
  const where = `Shard ${shard.shard} on ${store.name}`;
  const sign = (text, className, means) =>
    el('span', { className: `sign ${className}`, title: `${where} ${means}` }, text);
  if (store.state === 'lost') return sign('!', 'gone', 'is away: the store is lost');
  if (store.phase === 'down') return sign('!', 'gone', 'is away: the store is down');
  if (store.phase === 'unknown') return sign('?', 'follows', 'has a state that is not known');
  if (here.replica === shard.leader_replica) return sign('L', 'leads', 'leads');
  if (here.kind === 'learner') return sign('l', 'learns', 'receives the log, and does not vote yet');
  if (!shard.leader_replica || !mayLead(store)) return sign('F', 'follows', 'follows, and cannot be made to lead now');
  const should = here.replica === shard.preferred_leader ? ' should' : '';
  return button('F', () => transfer(shard.shard, store.name), { className: `sign follows${should}`,
    id: `transfer-${shard.shard}-${store.name}`, title: `${where} follows. Make it lead…`,
    'aria-label': `${where} follows. Make it lead` });
}

function legend() {
  const entry = (sign, className, text) =>
    el('span', {}, el('span', { className: `sign ${className}` }, sign), ` ${text}`);
  return el('p', { className: 'legend' }, entry('L', 'leads', 'leads'),
    entry('F', 'follows', 'follows; press it to make it lead'),
    entry('l', 'learns', 'learns'), entry('!', 'gone', 'away'), entry('F', 'follows should', 'should lead'),
    entry('?', 'follows', 'not known'));
}
