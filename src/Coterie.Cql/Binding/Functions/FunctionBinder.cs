using Coterie.Cql.Plans;
using Coterie.Cql.Plans.Functions;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>Binds calls of scalar functions that are not overloaded.</summary>
internal sealed class FunctionBinder(IdSource ids)
{
    public BoundTerm Bind(FunctionTerm function, TermBinder terms)
    {
        var arguments = new FunctionArguments(function, terms);
        return WithoutArguments(arguments)
            ?? TimeFunctions.TryBind(arguments)
            ?? CollectionFunctions.TryBind(arguments)
            ?? MaskFunctions.TryBind(arguments)
            ?? JsonFunctions.TryBind(arguments)
            ?? VectorFunctions.TryBind(arguments)
            ?? (BoundTerm?)BlobConversion(arguments)
            ?? Token(arguments, terms.Table)
            ?? throw new CqlInvalidException($"Unknown or unsupported function '{function.Name}'");
    }

    private BoundTerm? WithoutArguments(FunctionArguments arguments)
    {
        BoundTerm? function = arguments.Name switch
        {
            "now" or "currenttimeuuid" or "current_timeuuid" => new NowFunction(ids),
            "uuid" => new UuidFunction(ids),
            "currenttimestamp" or "current_timestamp" => new CurrentTimeFunction(NativeType.Timestamp),
            "currentdate" or "current_date" => new CurrentTimeFunction(NativeType.Date),
            "currenttime" or "current_time" => new CurrentTimeFunction(NativeType.Time),
            _ => null,
        };
        if (function is not null)
        {
            arguments.Require(0);
        }

        return function;
    }

    /// <summary>The token that a partition key with these values has in the statement's table.</summary>
    private static ComputedTerm? Token(FunctionArguments arguments, TableSchema? table)
    {
        if (arguments.Name != "token" || table is null)
        {
            return null;
        }

        arguments.Require(table.PartitionKey.Length);
        return arguments.Compute(NativeType.BigInt, [.. table.PartitionKey.Select((column, place) => arguments.As(place, column.Type))], values =>
        {
            var key = new PartitionKeys([.. table.PartitionKey.Zip(values, static (column, value) => KeyPart.Equal(column, new ConstantTerm(column.Type, value)))]);
            return Numbers.FromInteger(NativeType.BigInt, key.Token(new TermContext(new BoundValues())).Value);
        });
    }

    /// <summary><c>intAsBlob(5)</c>, <c>blob_as_int(0x00000005)</c>, and likewise for every native type.</summary>
    private static BytesConversion? BlobConversion(FunctionArguments arguments)
    {
        const string AsBlob = "asblob", BlobAs = "blobas";
        var name = arguments.Name.Replace("_", "", StringComparison.Ordinal);
        var (from, to) = name.EndsWith(AsBlob, StringComparison.Ordinal) ? (CqlTypeParser.FindNative(name.AsSpan()[..^AsBlob.Length]), NativeType.Blob)
            : name.StartsWith(BlobAs, StringComparison.Ordinal) ? (NativeType.Blob, CqlTypeParser.FindNative(name.AsSpan(BlobAs.Length)))
            : (null, null);
        if (from is null || to is null)
        {
            return null;
        }

        arguments.Require(1);
        return new BytesConversion(arguments.As(0, from), to);
    }
}
