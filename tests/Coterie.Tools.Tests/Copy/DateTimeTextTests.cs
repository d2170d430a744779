using Coterie.Model.Types;
using Coterie.Protocol;
using Coterie.Tools.Copy;

namespace Coterie.Tools.Tests.Copy;

/// <summary>Tests how COPY parses dates and times. The expected values are written as <c>coterie cql</c> prints them.</summary>
public sealed class DateTimeTextTests
{
    [Theory]
    [InlineData("2026-04-03", null, "2026-04-03 00:00:00.000+0000")]
    [InlineData("2026/4/3 7:05", null, "2026-04-03 07:05:00.000+0000")]
    [InlineData("13.4.2026 17:05:06,789", null, "2026-04-13 17:05:06.789+0000")]
    [InlineData("03.04.2026", null, "2026-04-03 00:00:00.000+0000")]
    [InlineData("13/04/2026", null, "2026-04-13 00:00:00.000+0000")]
    [InlineData("4/13/2026 5:05 PM", null, "2026-04-13 17:05:00.000+0000")]
    [InlineData("4/4/2026 12:00 AM", null, "2026-04-04 00:00:00.000+0000")]
    [InlineData("2026-04-03T07:05:06.123456Z", null, "2026-04-03 07:05:06.123+0000")]
    [InlineData("2026-04-03 07:05:06-0130", null, "2026-04-03 08:35:06.000+0000")]
    [InlineData("13-Apr-2026", null, "2026-04-13 00:00:00.000+0000")]
    [InlineData("3 april 2026 17:05", null, "2026-04-03 17:05:00.000+0000")]
    [InlineData("Apr 3, 2026", null, "2026-04-03 00:00:00.000+0000")]
    [InlineData("03-APR-26", "%d-%b-%y", "2026-04-03 00:00:00.000+0000")]
    [InlineData("1775199906000", null, "2026-04-03 07:05:06.000+0000")]
    [InlineData("03/04/2026", "%d/%m/%Y", "2026-04-03 00:00:00.000+0000")]
    [InlineData("03/04/26 5:06 pm", "%m/%d/%y %I:%M %p", "2026-03-04 17:06:00.000+0000")]
    [InlineData("1775199906", "%s", "2026-04-03 07:05:06.000+0000")]
    [InlineData("20260403070506.5+0100", "%Y%m%d%H%M%S.%f%z", "2026-04-03 06:05:06.500+0000")]
    [InlineData("2026-04-03", "%d/%m/%Y", "2026-04-03 00:00:00.000+0000")]
    public void Timestamps_are_parsed_in_common_formats(string text, string? pattern, string time)
    {
        var bytes = BitConverter.GetBytes(DateTimeText.Timestamp(text, pattern is null ? null : new DateTimePattern(pattern)));
        Array.Reverse(bytes);
        Assert.Equal(time, ValueText.Format(CellCodecTests.TypeOf(NativeType.Timestamp.CqlName), bytes));
    }

    [Theory]
    [InlineData("03/04/2026")]
    [InlineData("3-4-2026")]
    [InlineData("20260403")]
    [InlineData("2026-02-29")]
    [InlineData("31/31/2026")]
    [InlineData("13/04/26")]
    [InlineData("2026-04-03 24:00")]
    [InlineData("0/4/2026")]
    [InlineData("03-Apr-26")]
    [InlineData("31 Apr 2026")]
    [InlineData("3 Avril 2026")]
    [InlineData("tomorrow")]
    public void An_ambiguous_or_invalid_timestamp_is_refused(string text) => Assert.Throws<FormatException>(() => DateTimeText.Timestamp(text, null));

    [Fact]
    public void A_date_with_a_time_other_than_midnight_is_refused()
    {
        Assert.Equal((1U << 31) - 1, DateTimeText.Date("1969-12-31 00:00:00", null));
        Assert.Equal((1U << 31) + 1, DateTimeText.Date("19700102", null));
        Assert.Throws<FormatException>(() => DateTimeText.Date("1969-12-31 00:01", null));
    }

    [Fact]
    public void A_directive_that_is_not_known_is_refused() => Assert.Throws<FormatException>(() => new DateTimePattern("%d %B"));

    [Fact]
    public void A_pattern_parses_its_own_output()
    {
        var pattern = new DateTimePattern("%d.%m.%Y %b %H:%M:%S.%f %z %%");
        var time = new DateTimeOffset(2026, 4, 3, 7, 5, 6, 78, TimeSpan.Zero);
        Assert.Equal("03.04.2026 Apr 07:05:06.078000 +0000 %", pattern.Format(time));
        Assert.True(pattern.TryParse(pattern.Format(time), out var read));
        Assert.Equal(time, read);
    }
}
