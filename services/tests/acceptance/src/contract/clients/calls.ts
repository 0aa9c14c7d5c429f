// Uses the generated TypeScript client. calls.py and calls.go make the same calls.
import assert from 'node:assert/strict';
import { Configuration, KeysApi, KeyspacesApi, LeasesApi, LocksApi, ResponseError } from './index';

const prefix = 'generated/{typescript}/';
const key = `${prefix}a b/50%/ü`;
const value = Uint8Array.from({ length: 256 }, (_, i) => i);
const base64 = Buffer.from(value).toString('base64');
const body = new Blob([value]);
const status = (wanted: number) => (refused: ResponseError) => refused.response.status === wanted;

async function main() {
  const configuration = new Configuration({ basePath: process.env.ASHLAR_ENDPOINT, accessToken: process.env.ASHLAR_TOKEN });
  const keys = new KeysApi(configuration);

  const first = await keys.put({ key, body });
  assert.equal(first.key, key);
  assert.deepEqual(new Uint8Array(await (await keys.get({ key })).arrayBuffer()), value);

  const conditional = { key, body, ifMatch: `"${first.revision}"` };
  const second = await keys.put(conditional);
  await assert.rejects(keys.put(conditional), status(412));

  const done = await keys.transaction({ transaction: {
    _if: [{ key, revision: second.revision }, { key: `${prefix}b`, absent: true }],
    then: [{ op: 'put', key: `${prefix}b`, value: base64 }, { op: 'get', key }],
  } });
  assert.deepEqual([done.succeeded, done.results[1].value], [true, base64]);

  const batch = await keys.batch({ batch: { items: [{ op: 'put', key: `${prefix}c`, text: '{}', contentType: 'application/json' }] } });
  assert.equal(batch.failed, 0);
  assert.equal(await (await keys.get({ key: `${prefix}c` })).text(), '{}');

  const page = await keys.scan({ prefix, limit: 2 });
  assert.deepEqual(page.items.map(item => [item.key, item.value]), [[key, base64], [`${prefix}b`, base64]]);
  const last = await keys.scan({ prefix, limit: 2, cursor: page.cursor!, keysOnly: true });
  assert.deepEqual([last.items.map(item => item.key), last.cursor], [[`${prefix}c`], null]);
  assert.equal((await keys.history({ key, previous: true })).items[0].previous?.revision, first.revision);

  const locks = new LocksApi(configuration);
  assert.ok((await locks.lock({ name: key, lockRequest: { owner: 'one', ttl: '1h' } })).acquired);
  await assert.rejects(locks.lock({ name: key, lockRequest: { owner: 'two' } }), status(409));
  await locks.unlock({ name: key, owner: 'one' });

  const name = process.env.ASHLAR_KEYSPACE!;
  const leases = new LeasesApi(configuration);
  const { id } = await leases.grantLease({ name, leaseRequest: { ttl: '1h' } });
  await new KeyspacesApi(configuration).putInKeyspace({ name, key, body, lease: id });
  await leases.renewLease({ name, id });
  assert.deepEqual((await leases.getLease({ name, id, keys: true })).keys, [key]);
  await leases.revokeLease({ name, id });
}

main();
