using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Validates statements on counters: they can only be incremented or deleted, and clients cannot set their timestamps.</summary>
public static class CounterRules
{
    /// <exception cref="CqlInvalidException">The statement is not allowed on a counter table.</exception>
    internal static void Check(TableSchema table, ModificationStatement statement)
    {
        if (!table.IsCounter)
        {
            return;
        }

        var problem = statement is InsertStatement or InsertJsonStatement ? "INSERT statements are not allowed on counter tables, use UPDATE instead"
            : statement.Condition is not null ? "Conditional updates are not supported on counter tables"
            : statement.Using.Timestamp is not null ? "Cannot provide custom timestamp for counter updates"
            : statement.Using.TimeToLive is not null ? "Cannot provide custom TTL for counter updates"
            : null;
        if (problem is not null)
        {
            throw new CqlInvalidException(problem);
        }
    }

    /// <exception cref="CqlConfigurationException">The table would mix counter and non-counter columns.</exception>
    internal static void CheckAdded(TableSchema table, IEnumerable<(string Name, CqlType Type)> columns)
    {
        foreach (var (name, type) in columns)
        {
            if (type.Equals(NativeType.Counter) != table.IsCounter && !table.Dropped.ContainsKey(name))
            {
                throw new CqlConfigurationException(table.IsCounter
                    ? $"{table.Keyspace}.{table.Name}: Cannot have a non counter column (\"{name}\") in a counter table"
                    : $"{table.Keyspace}.{table.Name}: Cannot have a counter column (\"{name}\") in a non counter table");
            }
        }
    }

    /// <summary>Validates a batch's use of counters. A logged batch cannot have them, since replaying the batch could apply an increment twice.</summary>
    /// <param name="hasCounters">True if any statement targets a counter table.</param>
    /// <param name="hasOthers">True if any statement targets a non-counter table.</param>
    /// <param name="givesTimestamp">True if the batch has USING TIMESTAMP.</param>
    /// <exception cref="CqlInvalidException">A batch of this kind cannot have these statements.</exception>
    public static void CheckBatch(BatchKind kind, bool hasCounters, bool hasOthers, bool givesTimestamp)
    {
        var problem = kind == BatchKind.Counter && givesTimestamp ? "Cannot provide custom timestamp for counter BATCH"
            : kind == BatchKind.Counter && hasOthers ? "Cannot include non-counter statement in a counter batch"
            : !hasCounters ? null
            : hasOthers ? "Counter and non-counter mutations cannot exist in the same batch"
            : kind == BatchKind.Logged ? "Cannot include a counter statement in a logged batch"
            : givesTimestamp ? "Cannot provide custom timestamp for a BATCH containing counters"
            : null;
        if (problem is not null)
        {
            throw new CqlInvalidException(problem);
        }
    }
}
