using System.Globalization;
using System.Numerics;
using Coterie.Model.Items;
using CsCheck;

namespace Coterie.Dynamo.Tests;

/// <summary>Checks DynamoDB numbers against <see cref="BigInteger"/> and <see cref="decimal"/>.</summary>
public sealed class NumberTests
{
    /// <summary>Every number in these tests is an integer when multiplied by ten to this power.</summary>
    private const int Scale = 200;

    private static readonly Gen<BigInteger> Digits =
        Gen.Select(Gen.Bool, Gen.OneOf(Gen.Char["0123456789"], Gen.Char["09"]).Array[1, 40], static (isNegative, digits) => (isNegative ? -1 : 1) * BigInteger.Parse(digits, CultureInfo.InvariantCulture));

    private static readonly Gen<(BigInteger Digits, int Exponent)> Any = Gen.Select(Digits, Gen.OneOf(Gen.Int[-5, 5], Gen.Int[-170, 130]));

    private static readonly Gen<(ItemNumber Number, BigInteger Exact)> Valid =
        Any.Where(static one => Fits(Exact(one))).Select(static one => (ItemNumber.Parse(Text(one)), Exact(one)));

    [Fact]
    public void A_number_is_read_exactly_if_it_fits_and_refused_if_not() =>
        Any.ForAll(static one => AssertIs(Exact(one), () => ItemNumber.Parse(Text(one))), iterations: 5_000);

    [Fact]
    public void A_sum_is_exact_or_refused() =>
        Gen.Select(Valid, Valid).ForAll(static (left, right) => AssertIs(left.Exact - right.Exact, () => left.Number.Add(right.Number.Negate())), iterations: 5_000);

    [Fact]
    public void Numbers_are_ordered_by_value() =>
        Gen.Select(Valid, Valid).ForAll(static (left, right) => Math.Sign(left.Number.CompareTo(right.Number)) == Math.Sign(left.Exact.CompareTo(right.Exact)), iterations: 5_000);

    [Fact]
    public void A_number_round_trips_through_its_key_encoding() => Valid.ForAll(static one => ItemNumber.FromDecimal(one.Number.ToDecimal()) == one.Number, iterations: 2_000);

    [Fact]
    public void A_number_is_formatted_as_a_decimal_without_redundant_zeros() => Gen.Select(Gen.Long, Gen.Byte[0, 28]).ForAll(static (digits, scale) =>
    {
        var value = digits * new decimal(1, 0, 0, isNegative: false, scale);
        Assert.Equal(value.ToString("0.############################", CultureInfo.InvariantCulture), ItemNumber.Parse(value.ToString(CultureInfo.InvariantCulture)).ToString());
    });

    [Theory]
    [InlineData("1", "+001.00")]
    [InlineData("100", "1E+2")]
    [InlineData("0.5", ".50")]
    [InlineData("0", "-0e1000")]
    public void Equal_numbers_are_one_key(string one, string other) => Assert.Equal(ItemNumber.Parse(one).ToDecimal(), ItemNumber.Parse(other).ToDecimal());

    /// <summary>The sizes are those that paritysuite/dynamodb-conformance measured on the service (src/item-size.ts). The developer guide's rule is only
    /// approximate.</summary>
    [Theory]
    [InlineData("-0", 1)]
    [InlineData("15", 2)]
    [InlineData("0.15", 2)]
    [InlineData("1.5", 3)]
    [InlineData("1E125", 2)]
    [InlineData("1010", 3)]
    [InlineData("100.5", 4)]
    [InlineData("3.14159", 5)]
    [InlineData("-42", 3)]
    public void The_size_of_a_number_counts_its_digit_pairs_and_its_sign(string text, int bytes) => Assert.Equal(bytes, ItemValue.Of(ItemNumber.Parse(text)).Size);

    [Theory]
    [InlineData("")]
    [InlineData(".")]
    [InlineData("1e")]
    [InlineData("e1")]
    [InlineData(" 1")]
    [InlineData("1 ")]
    [InlineData("--1")]
    [InlineData("1.2.3")]
    [InlineData("NaN")]
    [InlineData("٣")]
    public void Malformed_numbers_are_refused(string text) => Assert.Throws<FormatException>(() => ItemNumber.Parse(text));

    private static string Text((BigInteger Digits, int Exponent) number) => string.Create(CultureInfo.InvariantCulture, $"{number.Digits}e{number.Exponent}");

    private static BigInteger Exact((BigInteger Digits, int Exponent) number) => number.Digits * BigInteger.Pow(10, Scale + number.Exponent);

    private static bool Fits(BigInteger exact) =>
        exact.IsZero || (BigInteger.Abs(exact).ToString(CultureInfo.InvariantCulture) is var digits && digits.TrimEnd('0').Length <= 38 && digits.Length - 1 - Scale is >= -130 and <= 125);

    private static void AssertIs(BigInteger exact, Func<ItemNumber> compute)
    {
        if (Fits(exact))
        {
            var parts = compute().ToString().Split('.');
            Assert.Equal(exact, BigInteger.Parse(parts[0] + (parts.ElementAtOrDefault(1) ?? "").PadRight(Scale, '0'), CultureInfo.InvariantCulture));
        }
        else
        {
            Assert.Throws<OverflowException>(() => compute());
        }
    }
}
