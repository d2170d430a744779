using Coterie.Clients;
using Coterie.Clients.Events;

namespace Coterie.AspNetCore;

/// <summary>The settings of an event store that <c>AddCoterieEventStore</c> adds. Configuration can bind them all.</summary>
public sealed class EventStoreOptions
{
    /// <summary>The table's name, in the client's default keyspace.</summary>
    public string Table { get; set; } = "events";

    /// <inheritdoc cref="EventStore{T}.Shards"/>
    public int Shards { get; set; } = 4;

    /// <summary>The level of plain reads. The default is QUORUM, which commands always use.</summary>
    public Consistency? Consistency { get; set; }

    /// <summary>The timeout of each request; null for the client's.</summary>
    public TimeSpan? Timeout { get; set; }

    /// <summary>The events that one request reads; null for the client's page size.</summary>
    public int? PageSize { get; set; }

    /// <inheritdoc cref="EventStore{T}.FormerNames"/>
    public Dictionary<string, string> FormerNames { get; } = [];
}
