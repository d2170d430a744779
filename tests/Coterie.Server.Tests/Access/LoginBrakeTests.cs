using System.Net;
using Coterie.Server.Access;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Server.Tests.Access;

public sealed class LoginBrakeTests
{
    private static readonly IPAddress One = IPAddress.Parse("10.0.0.1");

    private readonly FakeTimeProvider _time = new();
    private readonly LoginThrottle _brake;

    public LoginBrakeTests() => _brake = new LoginThrottle(_time);

    [Fact]
    public void Each_wrong_password_makes_the_next_one_wait_longer()
    {
        var waits = new List<double>();
        for (var i = 0; i < 8; i++)
        {
            var wait = _brake.Take(One)!.Value;
            waits.Add(wait.TotalSeconds);
            _time.Advance(wait);
            _brake.Fail(One);
        }

        Assert.Equal([0, 0.25, 0.5, 1, 2, 4, 8, 8], waits);
        Assert.Equal(TimeSpan.Zero, _brake.Take(IPAddress.Parse("10.0.0.2")));
    }

    [Fact]
    public void Concurrent_logins_queue_until_the_wait_is_too_long()
    {
        for (var i = 0; i < 6; i++)
        {
            _brake.Fail(One);
        }

        Assert.Equal([8, 16, null, null], Enumerable.Range(0, 4).Select(_ => _brake.Take(One)?.TotalSeconds));
    }

    [Fact]
    public void Failed_logins_are_forgotten_after_a_while()
    {
        _brake.Fail(One);
        _time.Advance(TimeSpan.FromMinutes(11));
        Assert.Equal(TimeSpan.Zero, _brake.Take(One));
    }
}
