// What happened to stores, shards, keyspaces and locks, newest first, as it happens.
import { button, count, el, table } from './dom.js';
import { drawState, follow } from './fresh.js';
import { isAlarm, nameOf, readJournal, subjectOf } from './journal.js';
import { currentView } from './view.js';

const PAGE = 200;
const LOOK_EVERY_MS = 1000;

export function showEvents(part) {
  let shown = PAGE;
  const field = el('input', { id: 'search', autocomplete: 'off', spellcheck: false, oninput: () => {
    shown = PAGE;
    draw();
  } });
  const list = el('div', { id: 'events' });
  part.append(el('h2', {}, 'Events'), el('label', { htmlFor: 'search' }, 'Events that contain'), field, list);
  const matching = events => events.filter(event => [event.kind, nameOf(event), event.subject, event.reason]
    .join(' ').toLowerCase().includes(field.value.toLowerCase()));
  const more = () => {
    shown += PAGE;
    draw();
  };
  const none = () => !currentView()?.cluster_id ? 'The events are not known.'
    : field.value ? `No event contains ${field.value}` : 'There are no events.';
  const draw = () => drawState(list, journal, ({ events, older }) => {
    const found = matching(events);
    return [
      el('p', { className: 'soft' }, currentView()?.authoritative ? 'New events appear as they happen.'
        : 'No leading coordinator is known to respond, so new events may be missing.'),
      found.length ? table(['Time', 'Event', 'Where', 'Reason'], found.slice(0, shown).map(row))
        : el('p', {}, older ? 'searching…' : none()),
      el('div', { className: 'end', hidden: !found.length || (found.length <= shown && !older) },
        button('More', more, { id: 'more' }),
        el('p', { className: 'soft' }, `These are the newest ${count(Math.min(shown, found.length), 'event')}.`)),
    ];
  });
  const journal = follow(() => readJournal(events => matching(events).length > shown), LOOK_EVERY_MS,
    () => part.isConnected, draw);
  draw();
}

const row = event => [
  el('time', { title: new Date(event.at_ms).toISOString() }, new Date(event.at_ms).toLocaleString()),
  el('span', { className: isAlarm(event) ? 'state down' : '', title: event.kind }, nameOf(event)),
  el('span', { title: event.subject }, subjectOf(event)),
  event.reason,
];
