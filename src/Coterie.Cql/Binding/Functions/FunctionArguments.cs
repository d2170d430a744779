using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Plans.Functions;
using Coterie.Cql.Syntax;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>The arguments of one function call. For functions that accept any type, the type is inferred from the argument.</summary>
internal sealed class FunctionArguments(FunctionTerm function, TermBinder terms)
{
    public FunctionTerm Function => function;

    public string Name => function.Name;

    public int Count => function.Arguments.Length;

    /// <exception cref="CqlInvalidException">The number of arguments differs.</exception>
    public void Require(int count)
    {
        if (Count != count)
        {
            throw new CqlInvalidException($"Invalid number of arguments in call to function system.{Name}: {count} required but {Count} provided");
        }
    }

    /// <summary>Binds the argument as a value of this type.</summary>
    public BoundTerm As(int place, CqlType type) => terms.Bind(function.Arguments[place], type, terms.NameOfArgument(Name, place));

    /// <summary>Binds the argument with its inferred type; null if the type cannot be inferred.</summary>
    public BoundTerm? TryInfer(int place) => terms.TryInfer(function.Arguments[place]);

    /// <summary>Binds the argument with its inferred type. A constant gets its default type.</summary>
    public BoundTerm Infer(int place) => terms.InferOrPrefer(function.Arguments[place], terms.NameOfArgument(Name, place));

    public bool IsNull(int place) => function.Arguments[place] is NullTerm;

    /// <summary>The number of items in an argument that is a list literal.</summary>
    public int ItemsOf(int place) => function.Arguments[place] is ListTerm list ? list.Items.Length : throw new CqlInvalidException($"Invalid argument {place} of system.{Name}: a vector is needed");

    public ComputedTerm Compute(CqlType type, ImmutableArray<BoundTerm> arguments, Func<byte[]?[], byte[]?> compute, bool takesNull = false) => new(Name, type, arguments, compute, takesNull);

    public CqlInvalidException Wrong(BoundTerm argument) => new($"Invalid call to function system.{Name}, none of its type signatures match (known type signatures: not of {argument.Type.CqlName})");
}
