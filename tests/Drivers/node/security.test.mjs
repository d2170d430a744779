// Passwords, access keys, TLS and client certificates, against a node of its own that asks for all of them.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import cassandra from 'cassandra-driver';
import { connect, makeKeyspace, waitUntil } from './cluster.mjs';

const program = process.env.COTERIE_COMMAND || fileURLToPath(new URL('../../../coterie', import.meta.url));
const directory = mkdtempSync(join(tmpdir(), 'coterie-drivers-'));
const data = join(directory, 'data');
const random = (count) => 1 + Math.floor(Math.random() * count);
const address = `127.${random(254)}.${random(254)}.${random(254)}`;
const root = { username: 'root', password: 'a secret' };

let node;
let authority;
let ann;

const coterie = (args, input = '') => execFileSync(program, args, { cwd: directory, input, timeout: 60_000 });
const file = (name) => readFileSync(join(directory, name));
// Without heartbeats: the driver goes on with them, and does not let the process end, when a node closes a connection that it refuses.
const connectAs = (credentials, sslOptions) => connect({ contactPoints: [address], credentials, sslOptions, pooling: { heartBeatInterval: 0 } });

before(async () => {
  coterie(['cert', 'authority']);
  coterie(['cert', 'node', address]);
  coterie(['cert', 'user', 'ann']);
  coterie(['access-key', 'key-file', 'key-file']);
  authority = { ca: file('authority.pem'), rejectUnauthorized: true };
  ann = { ...authority, cert: file('ann.pem'), key: file('ann.key') };
  writeFileSync(join(directory, 'coterie.json'), JSON.stringify({
    ClusterName: 'secured', DataDirectory: data, Datacenter: 'dc1', InitialNodes: [`${address}:7000`], Storage: { NodesOnMachine: 4 },
    Cql: { Address: `${address}:9042`, Tls: 'Required', ClientCertificates: true }, Peer: { Address: `${address}:7000` }, Admin: { Address: `${address}:9180` },
    Authentication: { Enabled: true }, DynamoDb: { Address: `${address}:8000`, KeyFile: join(directory, 'key-file') },
    Tls: { Certificate: join(directory, `${address}.pem`), Key: join(directory, `${address}.key`), Authorities: join(directory, 'authority.pem') },
  }));
  node = spawn(program, ['start', '--config', join(directory, 'coterie.json')], { stdio: ['ignore', 2, 'inherit'] });
  await waitUntil(() => fetch(`http://${address}:9180/readyz`).then((answer) => answer.ok, () => false), 'the secured node does not serve', 90);
  coterie(['role', 'create', root.username, '--data', data], `${root.password}\n`);
});

after(async () => {
  if (node?.exitCode === null && node.signalCode === null) {
    node.kill();
    await once(node, 'exit');
  }
  rmSync(directory, { recursive: true, force: true });
});

test('who shows a password and a certificate reads what it wrote', async () => {
  const client = await connectAs(root, ann);
  const table = `${await makeKeyspace(client, 1)}.t`;
  await client.execute(`CREATE TABLE ${table} (id int PRIMARY KEY, v text)`);
  await client.execute(`INSERT INTO ${table} (id, v) VALUES (1, 'mine')`);
  assert.equal((await client.execute(`SELECT v FROM ${table} WHERE id = 1`)).first().v, 'mine');
});

const { AuthenticationError, ResponseError } = cassandra.errors;

async function refused(credentials, sslOptions, kind, reason) {
  await assert.rejects(connectAs(credentials, sslOptions), (error) => {
    assert.ok(error instanceof cassandra.errors.NoHostAvailableError, `${error}`);
    const inner = error.innerErrors[`${address}:9042`];
    assert.ok(inner instanceof kind, `${inner}`);
    assert.match(inner.message, reason);
    return true;
  });
}

test('a wrong password is refused', () => refused({ ...root, password: 'wrong' }, ann, AuthenticationError, /incorrect/));

test('no password is refused', () => refused(undefined, ann, AuthenticationError, /requires authentication/));

for (const [name, sslOptions, reason] of [
  ['no certificate of the client', () => authority, /requires a user certificate: no certificate was presented/],
  ['no TLS', () => undefined, /requires TLS/],
]) {
  test(`${name} is refused, and the driver is told why`, () => refused(root, sslOptions(), ResponseError, reason));
}

test('a role may do what was granted to it, and nothing else', async () => {
  const client = await connectAs(root, ann);
  const keyspace = await makeKeyspace(client, 1);
  await client.execute(`CREATE TABLE ${keyspace}.t (id int PRIMARY KEY)`);
  await client.execute("CREATE ROLE app WITH PASSWORD = 'of app' AND LOGIN = true");
  await client.execute(`GRANT SELECT ON KEYSPACE ${keyspace} TO app`);
  const app = await connectAs({ username: 'app', password: 'of app' }, ann);
  assert.equal((await app.execute(`SELECT id FROM ${keyspace}.t`)).rowLength, 0);
  await assert.rejects(app.execute(`INSERT INTO ${keyspace}.t (id) VALUES (1)`), { code: cassandra.types.responseErrorCodes.unauthorized });
});

test('client-dynamodb signs with an access key over HTTPS, and a wrong secret is refused', async (context) => {
  // Before the SDK is loaded, so that it looks for no account.
  Object.assign(process.env, { AWS_EC2_METADATA_DISABLED: 'true', AWS_CONFIG_FILE: devNull, AWS_SHARED_CREDENTIALS_FILE: devNull });
  const { DynamoDB } = await import('@aws-sdk/client-dynamodb');
  const [, accessKeyId, , secret] = coterie(['access-key', 'create', root.username, '--data', data]).toString().split(/[=\n]/);
  const [client, stranger] = [secret, 'another'].map((secretAccessKey) => new DynamoDB({
    endpoint: `https://${address}:8000`, region: 'us-east-1', credentials: { accessKeyId, secretAccessKey }, requestHandler: { httpsAgent: authority },
  }));
  context.after(() => [client, stranger].forEach((one) => one.destroy()));

  const [TableName, Key] = ['Signed', { id: { S: 'größe' } }];
  await client.createTable({ TableName, BillingMode: 'PAY_PER_REQUEST', AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }], KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }] });
  await client.putItem({ TableName, Item: Key });
  assert.deepEqual((await client.getItem({ TableName, Key, ConsistentRead: true })).Item, Key);
  await assert.rejects(stranger.getItem({ TableName, Key }), { name: 'InvalidSignatureException' });
});
