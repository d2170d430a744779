using System.Buffers;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Model.Types;
using Coterie.Protocol;
using Coterie.Tools.Copy;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Query;
using Coterie.WebConsole.Repair;
using Coterie.WebConsole.Schema;
using Reply = Coterie.WebConsole.Repair.RepairReply<Coterie.WebConsole.Cluster.KeyPlace>;

namespace Coterie.WebConsole.Cluster;

/// <summary>
/// Hashes a partition key as a driver does, and asks the first node that replies for the token's replicas. It reads no rows, so it also
/// works while those replicas are down.
/// </summary>
internal sealed class KeyLocator(ConsoleCluster cluster, ClusterSchema schema, ClusterQueries queries, Visitor visitor, TimeProvider time)
    : IKeyLocator
{
    public const int ValueLengthMax = 1_000;

    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(5);

    public async Task<RepairReply<IReadOnlyList<SchemaColumn>>> ColumnsAsync(TableName table, CancellationToken cancellationToken) =>
        await schema.TableAsync(table.Keyspace, table.Table, cancellationToken) switch
        {
            { Problem: { } problem } => new(null, problem, 503),
            { Found: null } => new(null, $"There is no table {table}.", 404),
            { Found: { Cql: null, DynamoDbName: null } } =>
                new(null, $"{table} is a system table. It is not on the ring: each node has its own.", 400),
            { Found: var found } => new([.. found.Columns.Where(static column => column.Kind == "partition_key")], null),
        };

    public async Task<Reply> LocateAsync(TableName table, IReadOnlyList<string> key, CancellationToken cancellationToken)
    {
        var found = await ColumnsAsync(table, cancellationToken);
        if (found.Answer is not { } columns)
        {
            return Reply.Refused(found.Problem!, found.Status);
        }

        if (key.Count != columns.Count || key.Any(static value => value.Length is 0 or > ValueLengthMax))
        {
            var names = ClusterText.List([.. columns.Select(static column => column.Name)]);
            return Reply.Refused($"The partition key of {table} needs a value for {names}, of 1 to {ValueLengthMax} characters.", 400);
        }

        foreach (var node in cluster.Nodes)
        {
            using var late = new CancellationTokenSource(NodeTimeout, time);
            using var maxWait = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
            try
            {
                return new Reply(await AskAsync(node, table, columns, key, maxWait.Token), null);
            }
            catch (Exception e) when (e is FormatException or CqlErrorException)
            {
                return Reply.Refused(e.Message, 400);
            }
            catch (AdminRefusedException e) when (e.Status != 503)
            {
                return Reply.Refused(e.Reason, e.Status);
            }
            catch (Exception e) when (e is IOException || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                // This node is unreachable, so try the next node.
            }
        }

        return Reply.Refused("No node answers.", 503);
    }

    private static Token TokenOf(IReadOnlyList<SchemaColumn> columns, IReadOnlyList<CqlColumn> markers, IReadOnlyList<string> key)
    {
        if (key is [var only])
        {
            return Partitioner.TokenOf(Encode(columns[0], markers[0].Type, only));
        }

        var composite = new ArrayBufferWriter<byte>();
        for (var i = 0; i < key.Count; i++)
        {
            CompositeKey.WritePart(composite, Encode(columns[i], markers[i].Type, key[i]));
        }

        return Partitioner.TokenOf(composite.WrittenSpan);
    }

    /// <exception cref="FormatException">The text is not a value of the column's type.</exception>
    private static ReadOnlySpan<byte> Encode(SchemaColumn column, WireType type, string text)
    {
        var value = new ArrayBufferWriter<byte>();
        try
        {
            if (LiteralReader.IsFor(type))
            {
                LiteralReader.Encode(type, Encoding.UTF8.GetBytes(text), value);
            }
            else
            {
                ScalarText.Encode(type, Encoding.UTF8.GetBytes(text), new ValueFormat(), value);
            }

            // A node sorts the elements of sets and maps before it hashes them.
            return CqlTypeParser.Parse(column.Type).Normalize(value.WrittenSpan);
        }
        catch (MalformedDataException)
        {
            // The schema only names a user-defined type, so such a value is hashed as it was typed.
            return value.WrittenSpan;
        }
        catch (FormatException e)
        {
            throw new FormatException($"{column.Name}: {e.Message}", e);
        }
    }

    private async Task<KeyPlace> AskAsync(
        ConsoleNode node, TableName table, IReadOnlyList<SchemaColumn> columns, IReadOnlyList<string> key,
        CancellationToken cancellationToken)
    {
        // Preparing a statement gives the columns' types, including the fields of user-defined ones.
        await using var connection = await queries.ConnectAsync(node.Cql.Address, cancellationToken);
        var conditions = string.Join(" AND ", columns.Select(static column => $"{CqlText.Name(column.Name)} = ?"));
        var statement = $"SELECT * FROM {CqlText.Name(table.Keyspace, table.Table)} WHERE {conditions}";
        var token = TokenOf(columns, await connection.MarkersAsync(statement, cancellationToken), key).ToString();

        using var admin = new AdminClient(NodeTimeout, visitor.Credentials);
        var path = $"/api/replicas?keyspace={Uri.EscapeDataString(table.Keyspace)}&token={token}";
        var replicas = (await admin.GetAsync(node.Admin, path, AdminJson.Default.RingReport, cancellationToken)).Nodes
            .Select(replica => new KeyReplica(
                replica.Id, cluster.NameOf(replica.CqlAddress, replica.ShortName), replica.Datacenter, replica.Rack, replica.Up));
        return new KeyPlace(table.ToString(), key, token, [.. replicas]);
    }
}
