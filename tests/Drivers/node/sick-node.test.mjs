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

async function checkBalancersAvoid(sick) {
  assert.equal((await fetch(sick.dynamodb)).status, 503);
  const listed = async () => (await fetch(`${cluster.nodes[0].dynamodb}/localnodes`)).json();
  await waitUntil(async () => !(await listed()).includes(sick.address), '/localnodes lists the sick node');

  const refusal = await fetch(sick.dynamodb, { method: 'POST', headers: { 'X-Amz-Target': 'DynamoDB_20120810.ListTables' }, body: '{}' });
  assert.deepEqual([refusal.status, refusal.headers.get('Connection')], [503, 'close']);
}

async function checkMetrics(sick) {
  const metrics = await (await fetch(`${sick.admin}/metrics`)).text();
  assert.match(metrics, /^coterie_sick\{cause="slow disk"\} 1$/m);
  assert.match(metrics, /^coterie_floors_ahead 0$/m);
}

test('a slow disk is reported, and balancers and statements that are not idempotent go to another node', async () => {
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
    await checkMetrics(sick);
    await checkBalancersAvoid(sick);
  } finally {
    await setSyncDelay(sick, 0);
    await waitUntil(async () => (await readiness(sick)).startsWith('ready'), 'the node does not recover', 60);
  }

  assert.equal((await client.execute(`SELECT n FROM ${keyspace}.t WHERE id = 1`)).first().n.length, 6);
});
