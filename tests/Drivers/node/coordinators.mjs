// Prints how many nodes coordinate the queries of one client, and keeps the client open until its input ends.
import cassandra from 'cassandra-driver';

const client = new cassandra.Client({
  contactPoints: [process.argv[2]],
  localDataCenter: 'dc1',
  socketOptions: { connectTimeout: 30_000, readTimeout: 30_000 },
});
const used = new Set();
for (let i = 0; i < 200; i++) {
  used.add((await client.execute('SELECT host_id FROM system.local')).first().host_id.toString());
}

console.log(`${used.size}`);
process.stdin.resume().on('end', () => client.shutdown());
