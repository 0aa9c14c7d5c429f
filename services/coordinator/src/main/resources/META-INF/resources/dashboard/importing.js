// The import of a file: first a preview, then writes on the condition that each key is still as the preview had it.
import { keyspace, parsed, pause, RETRY_MS, textIn } from './api.js';
import { busy, change, DONE, NOT_DONE, tellFailure } from './change.js';
import { button, count, el, question, sentence, table, tell } from './dom.js';
import { revisionsOf } from './entries.js';
import { itemsOf } from './lines.js';
import { pagedTable } from './paging.js';
import { preview, shortened, visible } from './text.js';

const FILE_BYTES_MAX = 16 << 20;
/** A browser reads no response before it has sent its whole request, and a store stops reading while responses wait. */
const REQUEST_CHARS = 64 << 10;
/** The import ends after this many requests in a row of which the rate limit has refused every line. */
const THROTTLED_MAX = 30;
const REASONS_SHOWN = 20;
const LINES_SHOWN = 10;

const code = text => el('code', {}, text);

const formats = prefix => [
  el('p', {}, 'The file has one key on each line, as ', code('ashlar export'), ' writes it:'),
  el('pre', { className: 'value' }, '{"key":"db/url","text":"postgres://db"}'),
  el('p', {}, 'For .env, .properties, folders, JSON arrays, and the exports of etcd and Consul, use ',
    code(`ashlar ${keyspace ? `-k ${keyspace} ` : ''}import FILE${prefix && ` --prefix ${prefix}`}`),
    '. YAML and nested JSON also need ', el('code', { className: 'whole' }, '--flatten'), '.'),
];

/** The button for an import below `folder`, and the field that it opens. `again` shows the list anew. */
export function importing(folder, status, again) {
  const file = el('input', { id: 'file', type: 'file', hidden: true });
  const below = el('input', { id: 'below', value: folder, autocomplete: 'off', spellcheck: false });
  file.onchange = () => {
    const [chosen] = file.files;
    file.value = '';
    tell('');
    importFile(chosen, below.value, status, again).catch(refused =>
      tellFailure('Import', { outcome: NOT_DONE, refused }));
  };
  const choose = async () => {
    if (await question('Import keys', [...formats(folder),
      el('label', { htmlFor: 'below' }, 'Put this in front of every key of the file'), below,
      el('p', {}, 'Nothing is written before you have seen what changes.'),
    ], [[false, 'Cancel'], [true, 'Choose a file…', 'main']])) file.click();
  };
  return [file, button('Import…', choose, { id: 'import' })];
}

async function importFile(file, prefix, status, again) {
  if (file.size > FILE_BYTES_MAX) {
    throw new Error(`the file ${file.name} has more than 16 MiB. The command 'ashlar import' takes larger files`);
  }
  const { items, wrong } = itemsOf(await file.arrayBuffer(), prefix);
  if (wrong.length) {
    await question(`Nothing was imported from ${file.name}`, [reasons(wrong), ...formats(prefix)], [['', 'Close']]);
    return;
  }
  const revisions = await busy('Comparing…', () => revisionsOf(items.map(item => item.key)));
  const planned = items.filter(item => item.op === 'put' || revisions.has(item.key))
    .map(item => ({ ...item, ...revisions.has(item.key) ? { revision: revisions.get(item.key) } : { absent: true } }));
  if (!planned.length) tell(`Nothing to do: the keys that ${file.name} deletes do not exist.`, 'plain');
  if (!planned.length || !status.isConnected || !await confirmed(file, prefix, planned)) return;
  const results = await busy('Importing…', () => write(planned, status));
  again();
  await report(file, planned, results);
}

const EFFECTS = ['deleted', 'replaced', 'created'];

const effectOf = item => (item.op === 'delete' ? 'deleted' : item.absent ? 'created' : 'replaced');

/** Such as "2 keys replaced, 1 key created". */
function effects(items) {
  const groups = Map.groupBy(items, effectOf);
  return EFFECTS.filter(effect => groups.has(effect))
    .map(effect => `${count(groups.get(effect).length, 'key')} ${effect}`).join(', ') || 'no key written';
}

function confirmed(file, prefix, planned) {
  const list = el('div', { className: 'scrolled' });
  pagedTable(list, { columns: ['Key', 'Will be', 'Value'],
    source: () => EFFECTS.flatMap(effect => planned.filter(item => effectOf(item) === effect)).values(),
    row: item => [visible(item.key),
      el('span', { className: item.absent ? '' : 'state down' }, effectOf(item), item.ttl ? ` for ${item.ttl}` : ''),
      el('span', { className: 'preview' }, item.value ? preview(item.value) : shortened(item.text ?? ''))] });
  const isDoubled = prefix && planned.every(item => item.key.startsWith(prefix + prefix));
  return question(`Import ${file.name}${prefix && ` below ${prefix}`}${keyspace ? ` in ${keyspace}` : ''}?`, [
    el('p', {}, `The result will be: ${effects(planned)}.`),
    el('p', { className: 'failed', hidden: !isDoubled }, `The keys of the file begin with ${prefix} already. To keep `
      + 'their names, cancel, and import again with nothing in front.'),
    list,
  ], [[false, 'Cancel'], [true, 'Import', planned.every(item => item.absent) ? 'main' : 'danger']]);
}

/**
 * Resolves to the `status` and `detail` of each item that was sent. The condition of an item lets it apply only once,
 * so the batches need no idempotency key. The import stops at the first request that fails as a whole.
 */
async function write(planned, status) {
  const results = new Map();
  let waiting = planned;
  for (let throttled = 0; waiting.length && throttled < THROTTLED_MAX;) {
    status.textContent = `importing… ${results.size.toLocaleString('en')} of ${count(planned.length, 'key')}`;
    let body = '';
    let taken = 0;
    while (taken < waiting.length && body.length < REQUEST_CHARS) body += `${JSON.stringify(waiting[taken++])}\n`;
    const { outcome, response, refused } = await change('Importing…', '/v1/batch',
      { method: 'POST', body, once: true, headers: { 'Content-Type': 'application/x-ndjson' } });
    const lines = outcome === DONE ? textIn(response).split('\n').map(parsed) : [];
    const ofAll = outcome === NOT_DONE ? { status: refused.status, detail: refused.message }
      : { status: 504, detail: refused?.message ?? 'the response ended early' };
    const later = [];
    waiting.slice(0, taken).forEach((item, i) => {
      const result = lines[i] ?? ofAll;
      if (result.status === 429) later.push(item);
      else results.set(item, result);
    });
    if (outcome !== DONE && !later.length) break;
    waiting = [...later, ...waiting.slice(taken)];
    throttled = later.length === taken ? throttled + 1 : 0;
    if (later.length) await pause(RETRY_MS);
  }
  return results;
}

async function report(file, planned, results) {
  const verdict = item => {
    const { status, detail } = results.get(item) ?? { status: 503, detail: 'the import had stopped' };
    if (status < 300) return { group: 'done' };
    if (status === 500 || status === 504) return { group: 'unknown', why: `The outcome is unknown: ${detail}` };
    return { group: 'failed', why: `Not done. ${status === 412 || status === 404
      ? 'Somebody has changed the key since the preview.' : sentence(detail)}` };
  };
  const { done = [], failed = [], unknown = [] } = Object.groupBy(planned, item => verdict(item).group);
  const text = `Import of ${file.name}: ${[(done.length || !unknown.length) && effects(done),
    failed.length && `${count(failed.length, 'key')} not done`,
    unknown.length && `the outcome of ${count(unknown.length, 'key')} is unknown`].filter(Boolean).join('; ')}.`;
  tell(text, unknown.length ? 'unknown' : failed.length ? 'failed' : 'done');
  if (done.length === planned.length) return;
  const list = el('div', { className: 'scrolled' });
  pagedTable(list, { columns: ['Key', 'Reason'], source: () => [...unknown, ...failed].values(),
    row: item => [visible(item.key), verdict(item).why] });
  await question(text, [list], [['', 'Close']]);
}

/** A table that has each reason once, with the first lines that it is true of. */
function reasons(wrong) {
  const byReason = [...Map.groupBy(wrong, ([, , reason]) => reason)];
  const rows = byReason.slice(0, REASONS_SHOWN).map(([reason, all]) => [
    all.slice(0, LINES_SHOWN).map(([line]) => line).join(', ') + (all.length > LINES_SHOWN ? ` … (${all.length})` : ''),
    all[0][1], reason]);
  return el('div', {}, table(['Line', 'Key', 'Reason'], rows),
    el('p', { hidden: byReason.length <= REASONS_SHOWN }, `These are the first ${REASONS_SHOWN} reasons.`));
}
