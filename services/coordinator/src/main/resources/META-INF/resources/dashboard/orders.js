// The operator's orders. Each is confirmed first, by a question that names its effect.
import { parsed, textIn } from './api.js';
import { change, DONE, tellFailure } from './change.js';
import { count, el, question, tell } from './dom.js';
import { currentView, intentOf } from './view.js';

const decommissioned = () =>
  currentView()?.stores.filter(store => intentOf(store) === 'decommission').map(store => store.name);

/** An order names the state that is wanted, so it needs no idempotency key. */
async function order(title, effects, action, danger, path, body) {
  const content = effects.map(effect => el('p', {}, effect));
  const before = decommissioned();
  if (!await question(title, content, [[false, 'Cancel'], [true, action, danger ? 'danger' : 'main']])) return;
  const meanwhile = before && decommissioned()?.find(name => !before.includes(name));
  if (meanwhile) {
    tell(`${action}: not done. Somebody has decommissioned ${meanwhile} meanwhile. Check, and order it again.`, 'failed');
    return;
  }
  const result = await change(`${action}…`, path, { method: 'POST', once: true,
    ...(body && { body: JSON.stringify(body), headers: { 'Content-Type': 'application/json' } }) });
  if (result.outcome !== DONE) {
    tellFailure(action, result, 'The events show whether the order has arrived.');
    return;
  }
  const { changed, state } = parsed(textIn(result.response)) ?? {};
  if (changed === false) tell(`${action}: this was ordered before. The state is: ${state}.`, 'plain');
  else tell(`${action}: ordered. The events show its progress.`);
}

const at = (store, verb) => `/v1/stores/${encodeURIComponent(store.name)}/${verb}`;

export const mayLead = store => store.phase === 'serving' && intentOf(store) === 'serve';

/** Whether any other store could take over what a store leads. */
export const hasSuccessor = (view, store) =>
  view.stores.some(other => other !== store && other.replicas && mayLead(other));

export const drain = (store, view) => order(`Drain ${store.name}?`, [
  !hasSuccessor(view, store)
    ? 'No other store is known to serve and be undrained. Until one does, this store keeps what it leads.'
    : store.leaders ? `Other stores take over the ${count(store.leaders, 'shard')} that it leads.`
      : 'It leads no shard now.',
  'It keeps its replicas. Once drained, it leads nothing until it is undrained or restarted.',
], `Drain ${store.name}`, false, at(store, 'drain'));

export const undrain = store => order(`Undrain ${store.name}?`, [
  'It serves and leads as any other store again.',
  ...(intentOf(store) === 'decommission' ? ['Its decommission ends: what has moved away stays there.'] : []),
], `Undrain ${store.name}`, false, at(store, 'undrain'));

export const decommission = store => order(`Decommission ${store.name}?`, [
  `What it holds (${count(store.replicas, 'replica')}) is built on other stores and then deleted here. `
    + `${store.name} leaves the cluster permanently.`,
  'It is refused when too few stores would be left. Until it is done, Undrain ends it.',
], `Decommission ${store.name}`, true, at(store, 'decommission'));

export const transfer = (shard, to) => order(`Make ${to} lead shard ${shard}?`, [
  'Writes to this shard wait for a moment while its leader changes.',
  'When the load would become uneven, another shard goes back in exchange.',
], `Make ${to} lead shard ${shard}`, false, `/v1/shards/${shard}/transfer`, { to });

export const finalize = () => order('Begin with the newest data format?', [
  'All processes start to use the newest data format.',
  'Afterwards no process can go back to an older version. The order is refused while any process still runs one.',
], 'Finalize', true, '/v1/finalize');
