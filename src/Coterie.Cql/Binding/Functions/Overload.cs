using System.Collections.Immutable;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>One signature of an overloaded function. It is chosen by the argument types and the needed result type.</summary>
/// <param name="Compute">Computes the result from the argument values, none of which is null.</param>
internal sealed record Overload(string Function, CqlType Result, ImmutableArray<CqlType> Parameters, Func<byte[]?[], byte[]?> Compute);
