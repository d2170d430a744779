using System.Numerics;

namespace Coterie.Clients;

/// <summary>A CQL <c>duration</c>. Months and days have no fixed length, so only a duration without them also maps to <see cref="TimeSpan"/>.</summary>
/// <param name="Months">The months. No two parts may have opposite signs.</param>
/// <param name="Days">The days.</param>
/// <param name="Nanoseconds">The nanoseconds.</param>
public readonly record struct CqlDuration(int Months, int Days, long Nanoseconds);

/// <summary>A CQL <c>decimal</c> of any size, for values that <see cref="decimal"/> cannot hold: Unscaled × 10^−Scale.</summary>
/// <param name="Unscaled">The digits.</param>
/// <param name="Scale">How many of the digits follow the decimal point.</param>
public readonly record struct CqlDecimal(BigInteger Unscaled, int Scale);
