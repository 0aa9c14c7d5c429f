// The operator's orders. Each is confirmed first, by a question that names its effect.
import { json } from './api.js';
import { count, el, question, tell } from './dom.js';

async function order(title, effects, action, danger, path, body) {
  const content = effects.map(effect => el('p', {}, effect));
  if (!await question(title, content, [[false, 'Cancel'], [true, action, danger ? 'danger' : 'main']])) return;
  try {
    const answer = await json(path, { method: 'POST', ...(body && { body: JSON.stringify(body),
      headers: { 'Content-Type': 'application/json' } }) });
    tell(answer.changed === false ? `${action}: already done, nothing changed.`
      : `${action}: ordered. The events show its progress.`);
  } catch (refused) {
    tell(`${action}: ${refused.message}`, true);
  }
}

const at = (store, verb) => `/v1/stores/${encodeURIComponent(store.name)}/${verb}`;

export const drain = store => order(`Drain ${store.name}?`, [
  `Other stores take over what it leads, which is ${count(store.leaders, 'shard')}.`,
  'It keeps its replicas, and leads nothing until it is undrained or restarted.',
], `Drain ${store.name}`, false, at(store, 'drain'));

export const undrain = store => order(`Undrain ${store.name}?`, [
  'It serves and leads as any other store again.',
  ...(store.state === 'decommissioning' ? ['Its decommission ends unfinished: what has moved away stays there.'] : []),
], `Undrain ${store.name}`, false, at(store, 'undrain'));

export const decommission = store => order(`Decommission ${store.name}?`, [
  `What it holds (${count(store.replicas, 'replica')}) is built on other stores and then deleted here. ${store.name} leaves the cluster permanently.`,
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
