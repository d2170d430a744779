using System.Text;
using Coterie.Cql.Json;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Items;
using Coterie.Model.Pooling;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>toJson and fromJson; and item_json, for the items of DynamoDB's API.</summary>
internal static class JsonFunctions
{
    /// <summary>An estimate of the most memory that a byte of an item takes when decoded. Any blob may be passed as an item.</summary>
    private const int DecodedBytesPerByte = 100;

    public static BoundTerm? TryBind(FunctionArguments arguments)
    {
        if (arguments.Name == "item_json")
        {
            arguments.Require(1);
            return arguments.Compute(NativeType.Text, [arguments.As(0, NativeType.Blob)], static values => JsonOfItem(values[0]!));
        }

        if (!IsToJson(arguments.Function))
        {
            return null;
        }

        arguments.Require(1);
        var value = CallsIn(arguments.Function) <= Limits.JsonCallsMax ? arguments.Infer(0) : throw new CqlInvalidException($"toJson can be nested {Limits.JsonCallsMax} deep at most");
        return arguments.Compute(NativeType.Text, [value], values => JsonOf(value.Type, values[0]), takesNull: true);
    }

    public static bool IsFromJson(FunctionTerm function) => function.Name is "fromjson" or "from_json";

    /// <summary>Binds fromJson. Its result has the type that the context needs.</summary>
    public static BoundTerm BindFromJson(FunctionTerm function, CqlType type, TermBinder terms)
    {
        var arguments = new FunctionArguments(function, terms);
        arguments.Require(1);
        return arguments.Compute(type, [arguments.As(0, NativeType.Text)], values =>
        {
            try
            {
                return JsonValues.Encode(type, JsonValues.Parse(Encoding.UTF8.GetString(values[0]!)));
            }
            catch (CqlInvalidException invalid)
            {
                throw new FormatException(invalid.Message);
            }
        });
    }

    /// <summary>The item as JSON, without its key. Null if the cell has only a write intent for a new item.</summary>
    private static byte[]? JsonOfItem(byte[] cell)
    {
        HeapRoom.Require((long)DecodedBytesPerByte * cell.Length);
        try
        {
            return ItemCodec.Read(cell, Item.Empty).Item is { } item ? ItemJson.ToUtf8(item) : null;
        }
        catch (MalformedDataException e)
        {
            throw new FormatException($"It is no item: {e.Message}");
        }
    }

    private static byte[] JsonOf(CqlType type, byte[]? value)
    {
        if (value is null)
        {
            return [.. "null"u8];
        }

        var json = new StringBuilder();
        JsonText.Write(json, type, value);
        return JsonText.ToUtf8(json);
    }

    private static bool IsToJson(Term term) => term is FunctionTerm { Name: "tojson" or "to_json" };

    private static int CallsIn(Term term) => (IsToJson(term) ? 1 : 0) + term.Parts().Select(CallsIn).DefaultIfEmpty().Max();
}
