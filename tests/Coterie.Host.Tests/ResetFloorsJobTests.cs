using System.Text;
using Coterie.Host.Admin;

namespace Coterie.Host.Tests;

public sealed class ResetFloorsJobTests
{
    [Theory]
    [InlineData("""{"unix_milliseconds": 1060000}""", null)]
    [InlineData("""{"unix_milliseconds": 1060001}""", 409)]
    [InlineData("""{"unix_milliseconds": 939999}""", 409)]
    [InlineData("""{"unix_milliseconds": -9223372036854775808}""", 400)]
    [InlineData("{}", 400)]
    [InlineData("now", 400)]
    public void Floors_are_reset_only_if_the_caller_confirms_the_time(string body, int? status) =>
        Assert.Equal(status, ResetFloorsJob.Problem(Encoding.UTF8.GetBytes(body), DateTimeOffset.FromUnixTimeSeconds(1_000))?.Status);
}
