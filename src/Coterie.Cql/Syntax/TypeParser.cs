using System.Collections.Immutable;
using Coterie.Model.Types;

namespace Coterie.Cql.Syntax;

/// <summary>Parses type names with their parameters.</summary>
internal sealed class TypeParser(Cursor cursor)
{
    public TypeSyntax Parse()
    {
        cursor.Enter();
        if (cursor.Current.Kind == LexemeKind.String)
        {
            // Old schemas use class names, such as 'org.apache.cassandra.db.marshal.UTF8Type'.
            var className = cursor.Take().Text;
            cursor.Leave();
            return MarshalNames.FindNative(className) is { } native
                ? new TypeSyntax(null, native.CqlName, [])
                : throw new CqlInvalidException($"custom types ('{Model.Quoted.Of(className)}') are not supported");
        }

        // SET is a reserved word, but also the name of a type.
        var isQuoted = cursor.Current.Kind == LexemeKind.QuotedIdentifier;
        var name = cursor.IsKeyword("set") ? cursor.Take().Text : cursor.TakeName("type");
        string? keyspace = null;
        if (cursor.TryTakeSymbol("."))
        {
            isQuoted = cursor.Current.Kind == LexemeKind.QuotedIdentifier;
            (keyspace, name) = (name, cursor.TakeName("type"));
        }

        var parameters = cursor.TryTakeSymbol("<") ? ParseParameters() : [];
        cursor.Leave();
        var type = new TypeSyntax(keyspace, name, parameters) { IsQuoted = isQuoted };
        return ProblemOf(type) is { } problem ? throw cursor.Error(problem) : type;
    }

    /// <summary>Returns an error if the type has the wrong parameters; else null. An unknown name without parameters is accepted as a UDT.</summary>
    private static string? ProblemOf(TypeSyntax type) => (type.Name, type.Parameters) switch
    {
        ("vector", var parameters) => parameters.Length == 2 && parameters[1].Name.TrimStart('-').All(char.IsAsciiDigit)
            ? null : "a vector needs the type of its elements and their number: vector<float, 3>",
        (_, []) => null,
        ("frozen", [{ Parameters.IsEmpty: true, IsQuoted: false, Name: var frozen }]) when CqlTypeParser.FindNative(frozen) is not null || frozen == "counter" =>
            $"frozen<> is only allowed on collections, tuples, and user-defined types (got {frozen})",
        ("frozen" or "list" or "set", [_]) or ("map", [_, _]) or ("tuple", _) => null,
        ("frozen" or "list" or "set", _) => $"{type.Name}<> takes one type",
        ("map", _) => "map<> takes two types",
        _ => $"{Model.Quoted.Of(type.Name)} takes no types",
    };

    private ImmutableArray<TypeSyntax> ParseParameters()
    {
        var parameters = ImmutableArray.CreateBuilder<TypeSyntax>();
        do
        {
            // A negative dimension is syntactically valid, although no vector can have it.
            var sign = cursor.IsSymbol("-") && cursor.Peek(1).Kind == LexemeKind.Integer ? cursor.Take().Text : "";
            parameters.Add(cursor.Current.Kind == LexemeKind.Integer ? new TypeSyntax(null, sign + cursor.Take().Text, []) : Parse());
        }
        while (cursor.TryTakeSymbol(","));
        cursor.ExpectSymbol(">");
        return parameters.DrainToImmutable();
    }
}
