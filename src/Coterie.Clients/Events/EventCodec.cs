using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Coterie.Clients.Events;

/// <summary>Changes an event's stored JSON to today's shape, as it is read. It must leave JSON alone that has that shape already.</summary>
/// <param name="storedName">The name of the type as it is stored, even if that is a former name; null if there is none.</param>
/// <param name="json">The event, to be changed in place.</param>
public delegate void EventUpgrade(string? storedName, JsonObject json);

/// <summary>Converts events to JSON and back.</summary>
/// <param name="onReadDifferently">
/// Called once for a type whose events are stored whole, but read with other values. They are not refused, because a computed property
/// looks the same as a missing setter.
/// </param>
internal sealed class EventCodec<T>(
    JsonTypeInfo<T> json, IReadOnlyDictionary<string, string>? formerNames, EventUpgrade? upgrade, Action<Type> onReadDifferently)
{
    private readonly ConcurrentDictionary<Type, bool> _reported = [];
    private readonly string _nameProperty = json.PolymorphismOptions?.TypeDiscriminatorPropertyName ?? "$type";

    /// <exception cref="ArgumentException">The event is null, or it or a part of it would not be read as its own type.</exception>
    public string Serialize(T data)
    {
        var text = JsonSerializer.Serialize(data ?? throw new ArgumentException("An event must not be null"), json);
        if (JsonLosses.InWriting(data, json) is { } loss)
        {
            throw Refusal($"would lose content: {loss}");
        }

        T read;
        try
        {
            read = Deserialize(text)!;
        }
        catch (Exception e)
        {
            throw Refusal($"could not be read again: {e.Message}", e);
        }

        // Collections and untyped JSON keep their content, whichever class holds it.
        var keepsContent = read is JsonElement or JsonNode || json.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary;
        if (!keepsContent && read?.GetType() != data.GetType())
        {
            throw Refusal($"would be read as {read?.GetType()}");
        }

        if (JsonLosses.InFields(data, read, json) is { } field)
        {
            throw Refusal($"would lose content: {field}");
        }

        if (!IsWrittenAs(read, text) && _reported.TryAdd(data.GetType(), true))
        {
            onReadDifferently(data.GetType());
        }

        return text;

        ArgumentException Refusal(string why, Exception? cause = null) => new($"An event of the type {data.GetType()} {why}", cause);
    }

    /// <summary>Returns the path of a stored value that the event's type does not read, so that rewriting it would drop it.</summary>
    public string? UnreadValueOf(EventRow row) =>
        JsonLosses.InReading(Upgraded(row.Data!), JsonSerializer.SerializeToNode(Map(row).Data, json));

    /// <exception cref="JsonException">The event cannot be read. The message names its stream and its version.</exception>
    public StoredEvent<T> Map(EventRow row) => Reading(row, () =>
        new StoredEvent<T>(row.Stream, row.Version!.Value, row.AppendId!.Value, row.Time!.Value, Deserialize(row.Data!)!)
        {
            Metadata = EventMetadata.Parse(row.EventMetadata),
        });

    /// <summary>Returns a test of whether a stored event is of one of these types, or derives from one.</summary>
    /// <exception cref="ArgumentException">No event can be of one of the types.</exception>
    public Predicate<EventRow> FilterOf(IEnumerable<Type> types)
    {
        var names = types.SelectMany(NamesOf).ToHashSet();
        return row => Reading(row, () => names.Contains(NameOf(Upgraded(row.Data!))));
    }

    private static TResult Reading<TResult>(EventRow row, Func<TResult> read)
    {
        try
        {
            return read();
        }
        catch (Exception e)
        {
            throw new JsonException($"Version {row.Version} of the stream {row.Stream} cannot be read: {e.Message}", e);
        }
    }

    private List<string?> NamesOf(Type type)
    {
        var names = (json.PolymorphismOptions?.DerivedTypes ?? [])
            .Where(derived => derived.TypeDiscriminator is not null && derived.DerivedType.IsAssignableTo(type))
            .Select(static derived => Convert.ToString(derived.TypeDiscriminator, CultureInfo.InvariantCulture))
            .ToList();
        if (!typeof(T).IsAbstract && typeof(T).IsAssignableTo(type))
        {
            // An event of the base type itself is stored without a name.
            names.Add(null);
        }

        return names.Count > 0 ? names : throw new ArgumentException($"{typeof(T).Name} has no JsonDerivedType with a name for {type}");
    }

    private bool IsWrittenAs(T data, string text)
    {
        try
        {
            return JsonSerializer.Serialize(data, json) == text;
        }
        catch (Exception)
        {
            // A computed property needs a value that was not read.
            return false;
        }
    }

    private T? Deserialize(string text) =>
        formerNames?.Count > 0 || upgrade is not null ? Upgraded(text).Deserialize(json) : JsonSerializer.Deserialize(text, json);

    private JsonNode? Upgraded(string text)
    {
        var node = JsonNode.Parse(text, documentOptions: new() { MaxDepth = json.Options.MaxDepth });
        if (node is not JsonObject members)
        {
            return node;
        }

        var storedName = NameOf(members);
        if (storedName is not null && formerNames?.GetValueOrDefault(storedName) is { } name)
        {
            members[_nameProperty] = name;
        }

        upgrade?.Invoke(storedName, members);

        // The serializer needs the name first.
        if (members.IndexOf(_nameProperty) is > 0 and var index)
        {
            var moved = members[index];
            members.RemoveAt(index);
            members.Insert(0, _nameProperty, moved);
        }

        return members;
    }

    private string? NameOf(JsonNode? node) => (node as JsonObject)?[_nameProperty]?.ToString();
}
