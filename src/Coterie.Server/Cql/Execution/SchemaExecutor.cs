using Coterie.Cluster.Metadata.View;
using Coterie.Cql.Plans;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Ring;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Feeds;

namespace Coterie.Server.Cql.Execution;

/// <summary>Executes USE, and the schema changes (CREATE, ALTER, DROP, TRUNCATE), which go through Paxos.</summary>
internal sealed class SchemaExecutor(CqlServices services)
{
    public async ValueTask ChangeAsync(ClientRequest request, SchemaPlan plan)
    {
        if (services.SystemTables.Keyspaces.ContainsKey(plan.Keyspace))
        {
            throw ClientErrorException.Invalid($"{plan.Keyspace} keyspace is not user-modifiable.");
        }

        await PrepareBreakAsync(plan.Change);
        var wanted = Owned(request, plan.Change) with { IgnoresAbsentNodes = plan.IgnoresAbsentNodes };
        var result = await services.Metadata.ChangeSchemaAsync(wanted, services.Stopping);
        ThrowIfRefused(result.Outcome, plan);
        if (plan.Change is AlterTable { StartsFeed: true } && result.Warning is { } unconfirmed)
        {
            throw new MetadataUnavailableException(
                $"The feed is on, but may miss writes through nodes that have not confirmed that. Repeat the statement until it succeeds. {unconfirmed}");
        }

        string?[] warnings = [plan.Warning, Shortage(result.Outcome.Metadata, plan.Change), result.Warning];
        request.Warnings = [.. warnings.OfType<string>()];
        Answer.Begin(request);
        if (plan.ChangeType is { } change && result.Outcome.Changed)
        {
            new SchemaChangeMessage(change, plan.Keyspace, plan.Type ?? plan.Table, plan.Type is not null).WriteResult(request.Response);
        }
        else
        {
            ResultMessages.WriteVoid(request.Response);
        }

        Answer.End(request, Opcode.Result);
    }

    public void Use(ClientRequest request, UsePlan plan)
    {
        if (!services.Metadata.Current.Keyspaces.ContainsKey(plan.Keyspace) && !services.SystemTables.Keyspaces.ContainsKey(plan.Keyspace))
        {
            throw ClientErrorException.Invalid($"Keyspace '{plan.Keyspace}' does not exist");
        }

        request.Session.Keyspace = plan.Keyspace;
        Answer.Begin(request);
        ResultMessages.WriteSetKeyspace(request.Response, plan.Keyspace);
        Answer.End(request, Opcode.Result);
    }

    /// <summary>If the change turns a feed on again, lets the earlier writes get their numbers before the break.</summary>
    private async Task PrepareBreakAsync(MetadataChange change)
    {
        var metadata = services.Metadata.Current;
        if (change is AlterTable { StartsFeed: true } alter
            && metadata.Table(alter.Keyspace, alter.Name)?.Feed is { Options.IsOn: false } feed)
        {
            await new PendingWrites(new FeedRows(services, metadata.Keyspaces[alter.Keyspace], feed)).DrainAsync();
        }
    }

    private static string? Shortage(ClusterMetadata metadata, MetadataChange change) =>
        change is AlterKeyspace { Replication: not null } alter && metadata.Keyspaces.TryGetValue(alter.Name, out var keyspace) ? LeavingRules.Warning(metadata, keyspace) : null;

    private static MetadataChange Owned(ClientRequest request, MetadataChange change) =>
        change is CreateKeyspace or CreateTable && request.Session.Login is { } login ? new MadeBy(change, login.Role) : change;

    private static void ThrowIfRefused(ChangeOutcome outcome, SchemaPlan plan)
    {
        switch (outcome.Refusal)
        {
            case ChangeRefusal.None:
                return;
            case ChangeRefusal.KeyspaceExists or ChangeRefusal.TableExists:
                throw new AlreadyExistsException(outcome.Message, plan.Keyspace, plan.Table ?? "");
            default:
                throw ClientErrorException.Invalid(outcome.Message);
        }
    }
}
