using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Plans.Functions;
using Coterie.Cql.Syntax;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>The arguments of one call of a function. Some functions take any type: then what is given decides.</summary>
internal sealed class FunctionArguments(FunctionTerm function, TermBinder terms)
{
    public FunctionTerm Function => function;

    public string Name => function.Name;

    public int Count => function.Arguments.Length;

    /// <exception cref="CqlInvalidException">There are more or fewer.</exception>
    public void Require(int count)
    {
        if (Count != count)
        {
            throw new CqlInvalidException($"Invalid number of arguments in call to function system.{Name}: {count} required but {Count} provided");
        }
    }

    /// <summary>As a value of this type.</summary>
    public BoundTerm As(int place, CqlType type) => terms.Bind(function.Arguments[place], type, terms.NameOfArgument(Name, place));

    /// <summary>As what it is by itself; null: nothing says what.</summary>
    public BoundTerm? TryInfer(int place) => terms.TryInfer(function.Arguments[place]);

    /// <summary>As what it is by itself; a constant as the type that holds it best.</summary>
    public BoundTerm Infer(int place) => terms.InferOrPrefer(function.Arguments[place], terms.NameOfArgument(Name, place));

    public bool IsNull(int place) => function.Arguments[place] is NullTerm;

    /// <summary>Of a list that is written out.</summary>
    public int ItemsOf(int place) => function.Arguments[place] is ListTerm list ? list.Items.Length : throw new CqlInvalidException($"Invalid argument {place} of system.{Name}: a vector is needed");

    public ComputedTerm Compute(CqlType type, ImmutableArray<BoundTerm> arguments, Func<byte[]?[], byte[]?> compute, bool takesNull = false) => new(Name, type, arguments, compute, takesNull);

    public CqlInvalidException Wrong(BoundTerm argument) => new($"Invalid call to function system.{Name}, none of its type signatures match (known type signatures: not of {argument.Type.CqlName})");
}
