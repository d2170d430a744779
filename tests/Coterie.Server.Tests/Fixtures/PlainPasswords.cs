using Coterie.Server.Access;

namespace Coterie.Server.Tests.Fixtures;

/// <summary>A fake hasher that stores the password in plain text and counts verifications.</summary>
internal sealed class PlainPasswords : IPasswordHasher
{
    private int _verified;

    public int Verified => Volatile.Read(ref _verified);

    public ValueTask<string> HashAsync(string password) => new($"hash of {password}");

    public ValueTask<bool> VerifyAsync(string password, string hash)
    {
        Interlocked.Increment(ref _verified);
        return new(hash == $"hash of {password}");
    }

    public string? Problem(string hash) => hash.StartsWith("hash of ", StringComparison.Ordinal) ? null : "it is none";
}
