// The live view: version, role and state of every process, the timeline, and the newest events of processes.
import { el, table } from './dom.js';
import { isAlarm, nameOf, subjectOf } from './journal.js';
import { timelineChart } from './timeline.js';
import { diskUse, isHeard, rate, roleOf, showView, stateOf, toneOf } from './view.js';

const EVENTS_SHOWN = 12;
/** The classes v0, v1, … of the style sheet. */
const VERSION_COLORS = 4;
/** Versions in the order in which this page saw them, so that each keeps its color. */
const versions = [];

function versionClass(version) {
  if (!versions.includes(version)) versions.push(version);
  return `v${versions.indexOf(version) % VERSION_COLORS}`;
}

export function showLive(part) {
  showView(part, sections, { timeline: true });
}

function sections(view, problems) {
  const timeline = { samples: [], changes: [], events: [], ...view.timeline };
  timeline.changes.forEach(change => versionClass(change.version));
  const names = [...new Set([...view.stores, ...view.coordinators].map(process => process.name))];
  return [
    group('Stores', view.stores, store => [storeRole(store), figures(store)]),
    group('Coordinators', view.coordinators, coordinator => [roleOf(view, coordinator)]),
    el('h2', {}, 'Timeline'),
    timeline.samples.length ? timelineChart(timeline, names, versionClass, view.health !== 'unknown')
      : el('p', { className: 'soft' }, view.authoritative ? 'reading…'
        : 'No timeline: it comes from the leading coordinator.'),
    // Below the timeline, which would otherwise move with every problem.
    problems([]),
    el('h2', {}, 'Starts, stops and outages'),
    timeline.events.length ? table(['Time', 'Where', 'Event', 'Reason'],
      timeline.events.slice(-EVENTS_SHOWN).toReversed().map(eventRow))
      : el('p', { className: 'soft' }, timeline.samples.length ? 'None in the last 15 minutes.' : 'Not known.'),
    el('p', { className: 'soft', hidden: timeline.events.length <= EVENTS_SHOWN },
      `These are the newest ${EVENTS_SHOWN}. `,
      el('a', { href: '#/events' }, 'All events')),
  ];
}

function group(title, processes, details) {
  const present = processes.filter(process => process.state !== 'lost');
  const serving = present.filter(process => ['serving', 'waiting_to_stop'].includes(process.phase)).length;
  const unknown = present.filter(process => process.phase === 'unknown').length;
  const known = unknown ? `${unknown} of ${present.length} not known` : `${serving} of ${present.length} serving`;
  const byVersion = [...new Set(present.map(process => process.version).filter(Boolean))]
    .map(version => `${present.filter(process => process.version === version).length} on ${version}`);
  return el('div', {},
    el('h2', {}, title, el('span', { className: 'soft' }, [known, ...byVersion].join(' · '))),
    el('div', { className: 'processes' }, ...processes.map(process => card(process, details))));
}

function card(process, details) {
  const [role, load = ''] = ['down', 'unknown'].includes(process.phase) ? [] : details(process);
  return el('article', { className: `process ${toneOf(process)}` },
    el('h3', {}, process.name, process.version
      ? el('span', { className: `version ${versionClass(process.version)}` }, process.version) : ''),
    el('p', {}, stateOf(process), role ? el('span', { className: 'soft' }, ` · ${role}`) : ''),
    el('p', { className: 'soft' }, process.phase_reason || load),
    process.disk_id ? disk(process) : '');
}

const disk = store => el('p', { className: 'soft disk' }, diskUse(store) && `Disk ${diskUse(store)}`,
  store.capacity_bytes ? el('meter', { value: store.data_bytes / store.capacity_bytes, high: .8,
    'aria-label': 'Disk use' }) : '');

function storeRole(store) {
  if (!store.leaders) return store.replicas ? 'follower' : 'spare';
  return store.replicas === 1 ? 'leader' : `leads ${store.leaders} of ${store.replicas}`;
}

function figures(store) {
  const { load, lag_entries: lag } = store;
  if (!load || !isHeard(store)) return '';
  return [`${rate(load.reads_per_s + load.writes_per_s)} requests/s`,
    load.failed_per_s && `${rate(load.failed_per_s)} failed/s`,
    load.p99_ms && `p99 ${rate(load.p99_ms)} ms`,
    lag && `${rate(lag)} ${lag === 1 ? 'entry' : 'entries'} behind`].filter(Boolean).join(' · ');
}

const eventRow = event => [
  el('time', {}, new Date(event.at_ms).toLocaleTimeString()),
  subjectOf(event),
  el('span', { className: isAlarm(event) ? 'state down' : '' }, nameOf(event).replace(/^(store|coordinator) /, '')),
  event.reason,
];
