using System.Text;
using Coterie.Cql.Plans.Functions;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary><c>cast(value as type)</c>: between numeric types, between date and time types, and to text.</summary>
internal static class Casts
{
    private static readonly CqlType[] Written =
        [.. Numbers.Operands, NativeType.Boolean, NativeType.Date, NativeType.Time, NativeType.Timestamp,
        NativeType.Uuid, NativeType.TimeUuid, NativeType.Inet];

    public static string NameOf(CqlType type) => $"cast_as_{type.CqlName}";

    public static IEnumerable<Overload> All() =>
    [
        .. from to in Numbers.All from @from in Numbers.Operands where !to.Equals(@from) select new Overload(NameOf(to), to, [@from], values => Numbers.Convert(@from, values[0], to)),
        .. from to in (CqlType[])[NativeType.Timestamp, NativeType.Date]
           from @from in (CqlType[])[NativeType.TimeUuid, NativeType.Timestamp, NativeType.Date]
           where !to.Equals(@from)
           select new Overload(NameOf(to), to, [@from], values => TimeUuids.Convert(@from, values[0], to)),
        .. from to in (CqlType[])[NativeType.Ascii, NativeType.Text] from @from in Written select AsText(to, @from),
        AsText(NativeType.Text, NativeType.Ascii),
    ];

    private static Overload AsText(CqlType to, CqlType from) => new(NameOf(to), to, [from], values => Encoding.UTF8.GetBytes(JavaText.Of(from, values[0])));
}
