using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Model.Tests.Rows;

/// <summary>A slow reference model of a cell. It orders cells by a list of numbers and a hex string, independently of the code under test.</summary>
internal sealed record CellState(CellKind Kind, long Timestamp, long ExpiresAt, int Ttl, long Created, string ValueHex)
{
    public static CellState Greater(CellState left, CellState right) => left.IsLess(right) ? right : left;

    public static CellState Of(Cell cell) => new(
        cell.Kind, cell.Timestamp.Microseconds, cell.ExpiresAtSeconds, cell.TtlSeconds, cell.Created.Milliseconds, Convert.ToHexString(cell.Value));

    public bool IsLive(long nowSeconds) => Kind == CellKind.Plain || (Kind == CellKind.Expiring && ExpiresAt > nowSeconds);

    public Cell ToCell() => new()
    {
        Kind = Kind,
        Timestamp = new WriteTimestamp(Timestamp),
        ExpiresAtSeconds = ExpiresAt,
        TtlSeconds = Ttl,
        Created = new CreationTime(Created),
        Value = Convert.FromHexString(ValueHex),
    };

    private long[] Rank() => [Timestamp, Kind switch { CellKind.Plain => 0, CellKind.Expiring => 1, _ => 2 }, ExpiresAt, Created, Ttl];

    private bool IsLess(CellState other)
    {
        foreach (var (mine, others) in Rank().Zip(other.Rank()))
        {
            if (mine != others)
            {
                return mine < others;
            }
        }

        // Upper-case hex strings sort ordinally in the same order as their bytes.
        return string.CompareOrdinal(ValueHex, other.ValueHex) < 0;
    }
}
