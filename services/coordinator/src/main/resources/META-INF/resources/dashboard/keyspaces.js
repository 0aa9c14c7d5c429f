// The keyspaces, with their sizes, their load and their limits.
import { pageIn, pollJson } from './api.js';
import { button, count, el, size, table } from './dom.js';
import { drawState, follow } from './fresh.js';
import { currentView, isHeard, rate } from './view.js';

const LOOK_EVERY_MS = 1000;
const PAGE = 200;
const NAMES_IN_A_PROBLEM = 20;

const quotaUsed = keyspace => (keyspace.quota_bytes ? keyspace.bytes / keyspace.quota_bytes : 0);

/** The figure by which each order sorts, largest first. The list arrives in the order of its names. */
const ORDERS = {
  'Name': () => 0,
  'Requests': keyspace => keyspace.requests,
  'Refused requests': keyspace => keyspace.refused,
  'Size': keyspace => keyspace.bytes,
  'Share of the quota': quotaUsed,
  'Apply time': keyspace => keyspace.apply_ms ?? 0,
};

export const readKeyspaces = () => pollJson('/v1/keyspaces');

export function showKeyspaces(part) {
  let shown = PAGE;
  const code = text => el('code', {}, text);
  const field = el('input', { id: 'search', autocomplete: 'off', spellcheck: false, oninput: () => draw() });
  const order = el('select', { id: 'order', onchange: () => draw() },
    ...Object.keys(ORDERS).map(name => el('option', {}, name)));
  const list = el('div', { id: 'keyspaces' });
  part.append(el('h2', {}, 'Keyspaces'),
    el('p', {}, 'Each keyspace has the keys and locks of one team or program. Clients of etcd choose it by the first ',
      'part of the host name: ', code('http://team-a.ashlar.svc:2379'), ' is the keyspace team-a.'),
    el('div', { className: 'fields' },
      el('span', {}, el('label', { htmlFor: 'search' }, 'Keyspaces whose names contain'), field),
      el('span', {}, el('label', { htmlFor: 'order' }, 'Sort by'), order)),
    list,
    el('p', { className: 'soft' }, 'Requests are those of the last seconds at all stores, without those to /v1/kv. ',
      'Each store reports its 50 busiest keyspaces.'),
    el('p', { className: 'soft' }, 'Add one, or change its limits: ',
      code('ashlar keyspace create team-a --quota 128MiB --rate 500'), '. A declared keyspace takes its limits from ',
      'git, which undoes that command: ', code('make keyspace OVERLAY=FOLDER NAME=team-a QUOTA=128MiB RATE=500'),
      ', then commit and push.'));
  const more = () => {
    shown += PAGE;
    draw();
  };
  const draw = () => drawState(list, keyspaces, response => {
    const { measured, isKnown, missing } = withLoad(response.keyspaces);
    const figure = ORDERS[order.value];
    const found = measured.filter(keyspace => keyspace.name.includes(field.value.trim().toLowerCase()))
      .toSorted((one, other) => figure(other) - figure(one));
    const problems = keyspaceProblems(response);
    return [
      el('ul', { className: 'problems', hidden: !problems.length }, ...problems.map(problem => el('li', {}, problem))),
      el('p', { className: 'soft', hidden: !isKnown || !missing.length },
        `The requests at ${missing.join(', ')} are not known, and not counted.`),
      found.length ? table(['Keyspace', 'Size', 'Quota', 'Requests a second', 'Refused a second', 'Rate limit',
        'Retention', 'Apply time, last minute', 'State'], found.slice(0, shown).map(each => row(each, isKnown)))
        : el('p', {}, field.value ? `No keyspace has ${field.value} in its name.` : 'This token is for no keyspace.'),
      el('div', { className: 'end', hidden: found.length <= shown }, button('More', more, { id: 'more' }),
        el('p', { className: 'soft' }, `These are the first ${shown} of ${count(found.length, 'keyspace')}.`)),
    ];
  });
  const keyspaces = follow(readKeyspaces, LOOK_EVERY_MS, () => part.isConnected, draw);
  draw();
}

/**
 * Adds the `requests` and the `refused` ones of all stores to each keyspace. `missing` names stores without figures.
 */
function withLoad(keyspaces) {
  const stores = currentView()?.stores.filter(store => store.state !== 'lost') ?? [];
  const reporting = stores.filter(store => isHeard(store) && store.load?.keyspaces);
  const loads = Map.groupBy(reporting.flatMap(store => store.load.keyspaces), load => load.number);
  const sum = (keyspace, field) => (loads.get(keyspace.number) ?? []).reduce((all, load) => all + load[field], 0);
  return {
    measured: keyspaces.map(each => ({ ...each, requests: sum(each, 'requests_per_s'),
      refused: sum(each, 'refused_per_s') })),
    isKnown: reporting.length > 0,
    missing: stores.filter(store => !reporting.includes(store)).map(store => store.name),
  };
}

/** The lines for all problems in a response of /v1/keyspaces. */
export function keyspaceProblems({ keyspaces, problems = [], keys_closed: isClosed }) {
  const { measured } = withLoad(keyspaces);
  const line = (what, concerns, advice) => {
    const names = measured.filter(concerns).map(keyspace => keyspace.name);
    const rest = names.length > NAMES_IN_A_PROBLEM ? ` and ${names.length - NAMES_IN_A_PROBLEM} more` : '';
    return names.length ? [`${what}: ${names.slice(0, NAMES_IN_A_PROBLEM).join(', ')}${rest}. ${advice}`] : [];
  };
  return [
    ...(isClosed ? ['A restore or a migration has closed the keys of /v1/kv.'] : []),
    ...line('Keyspaces that are full, or nearly', keyspace => keyspace.full,
      'At its quota, a keyspace refuses puts until keys are deleted and compacted, or the quota is raised.'),
    ...line('Keyspaces that refuse requests', keyspace => keyspace.refused > 0,
      'Their clients are beyond the rate limit, or beyond their share of a store.'),
    ...line('Keyspaces that are closed', keyspace => keyspace.state && keyspace.state !== 'ready',
      'They open when their restore or migration is finished.'),
    ...problems,
  ];
}

const alarm = (isAlarm, text) => el('span', { className: isAlarm ? 'state down' : '' }, text);

const row = (keyspace, isLoadKnown) => [
  el('a', { className: 'key', href: pageIn(keyspace.name, '#/keys/') }, keyspace.name),
  size(keyspace.bytes),
  keyspace.quota_bytes
    ? alarm(keyspace.full, `${size(keyspace.quota_bytes)}, ${Math.floor(100 * quotaUsed(keyspace))} % used`) : 'none',
  isLoadKnown ? `${rate(keyspace.requests)}${keyspace.name === 'default' ? ', without /v1/kv' : ''}` : 'unknown',
  isLoadKnown ? alarm(keyspace.refused > 0, rate(keyspace.refused)) : 'unknown',
  keyspace.requests_per_s ? `${rate(keyspace.requests_per_s)} at each store` : 'none',
  keyspace.retention === '0' ? 'all history' : keyspace.retention ?? '',
  keyspace.apply_ms ? `${rate(keyspace.apply_ms)} ms` : '',
  [keyspace.state, keyspace.declared && 'declared'].filter(Boolean).join(', '),
];
