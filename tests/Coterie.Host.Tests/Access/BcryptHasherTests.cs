using Coterie.Host.Access;

namespace Coterie.Host.Tests.Access;

public sealed class BcryptHasherTests
{
    /// <summary>Made by Apache Cassandra 5.0.9.</summary>
    private const string OfCassandra = "$2a$10$6gwFAGcDdH0CP0mFT89c7OA0gTuSr7WOnpS.lw/EAtu7pM8i8riji";

    [Fact]
    public async Task Cassandra_password_hashes_are_accepted()
    {
        using var hasher = new BcryptHasher();
        Assert.Null(hasher.Problem(OfCassandra));
        Assert.True(await hasher.VerifyAsync("grass is wet", OfCassandra));
        Assert.False(await hasher.VerifyAsync("grass is dry", OfCassandra));
        Assert.True(await hasher.VerifyAsync("für", await hasher.HashAsync("für")));
    }

    [Theory]
    [InlineData("plain")]
    [InlineData("$2a$31$6gwFAGcDdH0CP0mFT89c7OA0gTuSr7WOnpS.lw/EAtu7pM8i8riji")]
    [InlineData("$1a$10$6gwFAGcDdH0CP0mFT89c7OA0gTuSr7WOnpS.lw/EAtu7pM8i8riji")]
    public void A_malformed_or_too_costly_hash_is_refused(string hash)
    {
        using var hasher = new BcryptHasher();
        Assert.NotNull(hasher.Problem(hash));
    }
}
