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
internal sealed class EventCodec<T>(JsonTypeInfo<T> json, IReadOnlyDictionary<string, string>? formerNames, EventUpgrade? upgrade)
{
    private readonly string _nameProperty = json.PolymorphismOptions?.TypeDiscriminatorPropertyName ?? "$type";

    /// <summary>The contract for JSON that has a type's name after other members. Changes made to the given one are not in it.</summary>
    private JsonTypeInfo<T> AnyOrder =>
        field ??= new JsonSerializerOptions(json.Options) { AllowOutOfOrderMetadataProperties = true }.GetTypeInfo<T>();

    /// <param name="subject">How an error message begins.</param>
    /// <exception cref="ArgumentException">The event is null, or would not be read as it is now.</exception>
    public string Serialize(T data, string subject = "An event")
    {
        var text = JsonSerializer.Serialize(data ?? throw new ArgumentException("An event must not be null"), json);
        if (JsonLosses.InTypes(data, json) is { } loss)
        {
            throw Refusal($"would lose content: {loss}");
        }

        T read;
        string again;
        try
        {
            read = Deserialize(text)!;
            again = JsonSerializer.Serialize(read, json);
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

        if (again != text && JsonEdit.FindDifference(Parse(text), Parse(again)) is { } path)
        {
            throw Refusal($"would be read with another value at {path}. A property needs a public setter, a constructor parameter or "
                + "JsonInclude to be read. One that is computed from the time needs JsonIgnore");
        }

        return text;

        ArgumentException Refusal(string why, Exception? cause = null) => new($"{subject} of the type {data.GetType()} {why}", cause);
    }

    /// <summary>Returns the row with the changes that a function makes to its event. All other stored values stay.</summary>
    /// <exception cref="InvalidOperationException">The type does not read a stored value that may have to go, or a changed one.</exception>
    public EventRow Mask(EventRow row, Func<StoredEvent<T>, StoredEvent<T>?> mask)
    {
        // The function may change the event in place, so it is written first.
        var read = Map(row);
        var (before, metadataBefore) = (NodeOf(read.Data), read.Metadata.ToNode());
        var edit = new JsonEdit(JsonLosses.ContractsOf(read.Data, json));
        if (mask(read) is not { } masked)
        {
            return row;
        }

        // An upgrade may have left the original of a masked value under its former name.
        var (original, stored) = (Parse(row.Data!), Upgraded(row.Data!));
        if (edit.FindUnread(stored, before, countsUnknown: !JsonNode.DeepEquals(original, stored)) is { } path)
        {
            throw Refusal($"its type does not read {path}. Let the type read it, or remove it in the store's Upgrade");
        }

        var after = NodeOf(masked.Data);
        JsonNode? edited;
        try
        {
            edited = edit.Apply(stored, before, after);
        }
        catch (JsonException e)
        {
            throw Refusal(e.Message);
        }

        var text = edited?.ToJsonString() ?? "null";
        if (JsonLosses.InTypes(masked.Data, json) is not null || !JsonEdit.IsShownBy(NodeOf(Deserialize(text)!), before, after))
        {
            throw Refusal("the event that the function has returned would be read with other values");
        }

        return row with
        {
            Data = JsonNode.DeepEquals(original, edited) ? row.Data : text,
            EventMetadata = masked.Metadata.ApplyTo(row.EventMetadata, metadataBefore),
        };

        InvalidOperationException Refusal(string why) => new($"Version {row.Version} of the stream {row.Stream} cannot be masked: {why}");
    }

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

    private T? Deserialize(string text)
    {
        text = formerNames?.Count > 0 || upgrade is not null ? Upgraded(text)?.ToJsonString() ?? text : text;
        try
        {
            return JsonSerializer.Deserialize(text, json);
        }
        catch (Exception e) when (e is JsonException or NotSupportedException && json.Options.TypeInfoResolver is not null)
        {
            return JsonSerializer.Deserialize(text, AnyOrder);
        }
    }

    /// <remarks>The serializer's own nodes would ignore the case of names if its options do.</remarks>
    private JsonNode? NodeOf(T data) => Parse(JsonSerializer.Serialize(data, json));

    private JsonNode? Parse(string text) => JsonNode.Parse(text, documentOptions: new() { MaxDepth = json.Options.MaxDepth });

    private JsonNode? Upgraded(string text)
    {
        var node = Parse(text);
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
        return members;
    }

    private string? NameOf(JsonNode? node) => (node as JsonObject)?[_nameProperty]?.ToString();
}
