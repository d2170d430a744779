using System.Buffers.Binary;
using Coterie.Cql.Plans;
using Coterie.Cql.Plans.Functions;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>Vector similarity functions, with results from 0 to 1.</summary>
internal static class VectorFunctions
{
    public static BoundTerm? TryBind(FunctionArguments arguments)
    {
        Func<float[], float[], double>? similarity = arguments.Name switch
        {
            "similarity_cosine" => static (left, right) => Product(left, left) * Product(right, right) is var lengths and not 0
                ? (1 + (Product(left, right) / Math.Sqrt(lengths))) / 2
                : throw new CqlInvalidException("Function system.similarity_cosine doesn't support all-zero vectors."),
            "similarity_euclidean" => static (left, right) => 1 / (1 + left.Zip(right, static (one, other) => ((double)one - other) * ((double)one - other)).Sum()),
            "similarity_dot_product" => static (left, right) => (1 + Product(left, right)) / 2,
            _ => null,
        };
        if (similarity is null)
        {
            return null;
        }

        arguments.Require(2);
        var type = (arguments.TryInfer(0)?.Type ?? arguments.TryInfer(1)?.Type) as VectorType ?? new VectorType(NativeType.Float, arguments.ItemsOf(arguments.IsNull(0) ? 1 : 0));
        if (!type.Element.Equals(NativeType.Float))
        {
            throw new CqlInvalidException($"Function system.{arguments.Name} requires a float vector argument, but found one of type {type.CqlName}");
        }

        return arguments.Compute(
            NativeType.Float, [arguments.As(0, type), arguments.As(1, type)], values => Numbers.FromDouble(NativeType.Float, similarity(Floats(values[0]!), Floats(values[1]!))));
    }

    private static double Product(float[] left, float[] right) => left.Zip(right, static (one, other) => (double)one * other).Sum();

    private static float[] Floats(byte[] vector)
    {
        var floats = new float[vector.Length / sizeof(float)];
        for (var i = 0; i < floats.Length; i++)
        {
            floats[i] = BinaryPrimitives.ReadSingleBigEndian(vector.AsSpan(i * sizeof(float)));
        }

        return floats;
    }
}
