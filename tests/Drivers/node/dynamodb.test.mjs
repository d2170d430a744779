// Amazon's SDK and libraries that are built on it, unmodified, on DynamoDB's API.
import assert from 'node:assert/strict';
import { devNull } from 'node:os';
import { after, test } from 'node:test';
import { promisify } from 'node:util';

if (!process.env.COTERIE_CLUSTER) {
  throw new Error('There is no cluster to test with. Run: /usr/bin/python3 tests/Drivers/coterie_cluster.py node --test FILE');
}

// Before any SDK is loaded, so that none looks for an account.
Object.assign(process.env, { AWS_EC2_METADATA_DISABLED: 'true', AWS_CONFIG_FILE: devNull, AWS_SHARED_CREDENTIALS_FILE: devNull, AWS_SDK_JS_SUPPRESS_MAINTENANCE_MODE_MESSAGE: '1' });
const { ConditionalCheckFailedException, DynamoDB, waitUntilTableExists } = await import('@aws-sdk/client-dynamodb');
const { DynamoDBStreams } = await import('@aws-sdk/client-dynamodb-streams');
const { default: StreamReader } = await import('dynamodb-stream');
const { DynamoDBDocument, paginateQuery } = await import('@aws-sdk/lib-dynamodb');

const [{ dynamodb: endpoint }] = JSON.parse(process.env.COTERIE_CLUSTER).nodes;
assert.ok(endpoint, "the cluster does not serve DynamoDB's API");
const settings = { endpoint, region: 'us-east-1', credentials: { accessKeyId: 'dummy', secretAccessKey: 'dummy' } };
const client = new DynamoDB(settings);
const documents = DynamoDBDocument.from(new DynamoDB(settings));
after(() => [client, documents].forEach((one) => one.destroy()));

/** The key is the names and types of one or two attributes. */
async function createTable(TableName, key, more = {}) {
  await client.createTable({
    TableName,
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: Object.entries(key).map(([AttributeName, AttributeType]) => ({ AttributeName, AttributeType })),
    KeySchema: Object.keys(key).map((AttributeName, place) => ({ AttributeName, KeyType: place ? 'RANGE' : 'HASH' })),
    ...more,
  });
  await waitUntilTableExists({ client, maxWaitTime: 60 }, { TableName });
  return TableName;
}

test('client-dynamodb throws its own errors, with the item that failed the condition', async () => {
  const TableName = await createTable('Client', { id: 'B' });
  const Item = { id: { B: Uint8Array.of(0, 255) }, n: { N: '1.5' } };
  await client.putItem({ TableName, Item });
  await assert.rejects(client.putItem({ TableName, Item, ConditionExpression: 'attribute_not_exists(id)', ReturnValuesOnConditionCheckFailure: 'ALL_OLD' }), (error) => {
    assert.deepEqual(error.Item, Item);
    return error instanceof ConditionalCheckFailedException;
  });
  assert.ok(Math.abs((await client.describeTable({ TableName })).Table.CreationDateTime - Date.now()) < 600_000);
  await assert.rejects(client.describeTable({ TableName: 'Missing' }), { name: 'ResourceNotFoundException' });
});

test('lib-dynamodb writes batches, pages and runs transactions', async () => {
  const TableName = await createTable('Documents', { p: 'S', c: 'N' });
  const items = Array.from({ length: 12 }, (_, c) => ({ p: 'a', c, tags: new Set(['x']), nested: { list: [null, true] } }));
  await documents.batchWrite({ RequestItems: { [TableName]: items.map((Item) => ({ PutRequest: { Item } })) } });
  const pages = [];
  for await (const page of paginateQuery({ client: documents, pageSize: 5 }, { TableName, KeyConditionExpression: 'p = :p', ExpressionAttributeValues: { ':p': 'a' }, ConsistentRead: true })) {
    pages.push(page.Items);
  }
  assert.deepEqual(pages, [items.slice(0, 5), items.slice(5, 10), items.slice(10)]);

  const [from, to] = [{ p: 'a', c: 0 }, { p: 'b', c: 0 }];
  const move = () => documents.transactWrite({ TransactItems: [{ Delete: { TableName, Key: from, ConditionExpression: 'attribute_exists(p)' } }, { Put: { TableName, Item: to } }] });
  await move();
  await assert.rejects(move(), (error) => error.CancellationReasons.map(({ Code }) => Code).join() === 'ConditionalCheckFailed,None');
  const { Responses } = await documents.transactGet({ TransactItems: [from, to].map((Key) => ({ Get: { TableName, Key } })) });
  assert.deepEqual(Responses.map(({ Item }) => Item), [undefined, to]);
});

test('connect-dynamodb makes its table, keeps sessions and reaps the expired', async () => {
  const { default: session } = await import('express-session');
  const Store = (await import('connect-dynamodb')).default({ session });
  const store = new Store({ client, table: 'sessions' });
  const call = (method, ...parameters) => promisify(store[method]).call(store, ...parameters);
  const ann = { cookie: { maxAge: 3_600_000 }, user: 'ann' };
  await call('set', 'ann', ann);
  await call('set', 'old', { cookie: { maxAge: -60_000 } });
  await call('touch', 'ann', ann);
  assert.deepEqual(await call('get', 'ann'), ann);

  // It reaps what an eventually consistent scan shows.
  const deadline = Date.now() + 30_000;
  while ((await client.scan({ TableName: 'sessions', ConsistentRead: true })).Count !== 1) {
    assert.ok(Date.now() < deadline, 'the expired session is not reaped');
    await call('reap');
  }
  assert.deepEqual(await call('get', 'ann'), ann);
  await call('destroy', 'ann');
  assert.equal(await call('get', 'ann'), null);
});

test('dynamodb-lock-client, on version 2 of the SDK, gives a lock to one of eight and counts fencing tokens', async () => {
  const { default: AWS } = await import('aws-sdk');
  const { FailClosed, FailOpen } = (await import('dynamodb-lock-client')).default;
  const common = { dynamodb: new AWS.DynamoDB.DocumentClient(settings), lockTable: await createTable('Locks', { id: 'S' }), partitionKey: 'id' };
  const acquire = (locks, id) => promisify(locks.acquireLock).call(locks, id);
  const release = (lock) => promisify(lock.release).call(lock);

  const closed = new FailClosed({ ...common, acquirePeriodMs: 1, retryCount: 0 });
  const tries = await Promise.allSettled(Array.from({ length: 8 }, () => acquire(closed, 'door')));
  assert.deepEqual(tries.filter(({ reason }) => reason).map(({ reason }) => reason.code), Array(7).fill('FailedToAcquireLock'));
  await release(tries.find(({ value }) => value).value);
  await release(await acquire(closed, 'door'));

  const open = new FailOpen({ ...common, leaseDurationMs: 1 });
  assert.deepEqual([(await acquire(open, 'gate')).fencingToken, (await acquire(open, 'gate')).fencingToken], [1, 2]);
});

test('dynamodb-toolbox puts, updates and queries entities', async () => {
  const { $add, $append, Entity, GetItemCommand, PutItemCommand, QueryCommand, Table, UpdateItemCommand, item, list, number, string } = await import('dynamodb-toolbox');
  const table = new Table({
    documentClient: documents, name: await createTable('Toolbox', { pk: 'S', sk: 'S' }), partitionKey: { name: 'pk', type: 'string' }, sortKey: { name: 'sk', type: 'string' },
  });
  const pet = new Entity({ name: 'Pet', table, schema: item({ owner: string().key().savedAs('pk'), name: string().key().savedAs('sk'), age: number(), tricks: list(string()) }) });
  for (const name of ['rex', 'rita', 'tom']) {
    await pet.build(PutItemCommand).item({ owner: 'ann', name, age: 1, tricks: [] }).options({ condition: { attr: 'name', exists: false } }).send();
  }
  await pet.build(UpdateItemCommand).item({ owner: 'ann', name: 'rex', age: $add(2), tricks: $append(['sit']) }).send();

  const { Item: rex } = await pet.build(GetItemCommand).key({ owner: 'ann', name: 'rex' }).options({ consistent: true, attributes: ['age', 'tricks'] }).send();
  assert.deepEqual(rex, { age: 3, tricks: ['sit'] });
  const { Items } = await table.build(QueryCommand).entities(pet).query({ partition: 'ann', range: { beginsWith: 'r' } })
    .options({ consistent: true, filters: { Pet: { attr: 'age', lt: 2 } } }).send();
  assert.deepEqual(Items.map(({ name }) => name), ['rita']);
});

test('rate-limiter-flexible makes its table and lets exactly its points through', async () => {
  const { RateLimiterDynamo } = (await import('rate-limiter-flexible')).default;
  const limiter = await new Promise((resolve, reject) => {
    const made = new RateLimiterDynamo({ storeClient: client, points: 10, duration: 600 }, (error) => (error ? reject(error) : resolve(made)));
  });
  await limiter.consume('ann');
  const tries = await Promise.allSettled(Array.from({ length: 29 }, () => limiter.consume('ann')));
  assert.equal(tries.filter(({ value }) => value).length, 9);
  assert.deepEqual(tries.map(({ value, reason }) => (value ?? reason).consumedPoints).sort((a, b) => a - b), Array.from({ length: 29 }, (_, n) => n + 2));
  assert.equal((await client.describeTimeToLive({ TableName: limiter.tableName })).TimeToLiveDescription.TimeToLiveStatus, 'ENABLED');
});

test('dynamodb-stream follows a stream through client-dynamodb-streams, until its shards are closed', async (t) => {
  const TableName = await createTable('Followed', { id: 'S' }, { StreamSpecification: { StreamEnabled: true, StreamViewType: 'NEW_AND_OLD_IMAGES' } });
  const streams = new DynamoDBStreams(settings);
  t.after(() => streams.destroy());
  const { Streams: [{ StreamArn }] } = await streams.listStreams({ TableName });
  const reader = new StreamReader(streams, StreamArn, (item) => item.v?.S);
  const seen = [];
  reader.on('insert record', (now) => seen.push(`insert ${now}`));
  reader.on('modify record', (now, old) => seen.push(`modify ${old} to ${now}`));
  reader.on('remove record', (old) => seen.push(`remove ${old}`));
  await reader.fetchStreamState();

  await documents.put({ TableName, Item: { id: 'cart', v: 'tea' } });
  await documents.put({ TableName, Item: { id: 'cart', v: 'coffee' } });
  await documents.delete({ TableName, Key: { id: 'cart' } });
  await client.updateTable({ TableName, StreamSpecification: { StreamEnabled: false } });
  for (const end = Date.now() + 120_000; Object.keys(reader.getShardState()).length > 0;) {
    assert.ok(Date.now() < end, 'the shards were not closed');
    await reader.fetchStreamRecords();
  }

  assert.deepEqual(seen, ['insert tea', 'modify tea to coffee', 'remove coffee']);
});
