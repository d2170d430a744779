using Coterie.Model.Formats;

namespace Coterie.Model.Types;

/// <summary>
/// CQL <c>counter</c>: a number that clients increment but never set. Clients see a bigint; storage has one element per replica that has
/// counted, and the value is their sum (<see cref="Counters.CounterElement"/>).
/// </summary>
internal sealed class CounterType() : IntegerType("counter", 0x0005, sizeof(long), signed: true, allowsEmpty: true)
{
    public override FormatLevel LeastLevel { get; } = new(5);

    public override bool AllowedInKey => false;
}
