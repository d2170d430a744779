import assert from 'node:assert/strict';
import { test } from 'node:test';
import cassandra from 'cassandra-driver';
import { cluster, connect, makeKeyspace, waitUntil } from './cluster.mjs';

async function setSyncDelay(node, seconds) {
  const answer = await fetch(`${node.admin}/lab/disk`, {
    method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ seconds }),
  });
  assert.equal(answer.status, 200, await answer.text());
}

async function readiness(node) {
  return (await fetch(`${node.admin}/readyz`)).text();
}

test('statements that are not idempotent go to another node if one has a slow disk', async () => {
  const client = await connect({ policies: { loadBalancing: new cassandra.policies.loadBalancing.RoundRobinPolicy() } });
  const keyspace = await makeKeyspace(client);
  await client.execute(`CREATE TABLE ${keyspace}.t (id int PRIMARY KEY, n list<int>)`);
  const sick = cluster.nodes[2];

  await setSyncDelay(sick, 10);
  try {
    await waitUntil(async () => (await readiness(sick)).includes('slow disk'), 'the node does not notice its slow disk', 60);
    for (let i = 0; i < 6; i++) {
      await client.execute(`UPDATE ${keyspace}.t SET n = n + [${i}] WHERE id = 1`);
    }
  } finally {
    await setSyncDelay(sick, 0);
    await waitUntil(async () => (await readiness(sick)).startsWith('ready'), 'the node does not recover', 60);
  }

  assert.equal((await client.execute(`SELECT n FROM ${keyspace}.t WHERE id = 1`)).first().n.length, 6);
});
