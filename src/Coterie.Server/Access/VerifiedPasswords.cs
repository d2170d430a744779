using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Coterie.Model.Metadata.Access;
using Coterie.Protocol;

namespace Coterie.Server.Access;

/// <summary>
/// Caches verified passwords, so that a thousand clients reconnecting at once cost one hash. It stores only an HMAC of each, with a key
/// private to this process. Concurrent logins with the same password share one check.
/// </summary>
/// <param name="throttledCheck">Runs a password check when the login throttle allows it.</param>
internal sealed class VerifiedPasswords(IPasswordHasher hasher, IdSource ids, Func<IPAddress, Func<Task<bool>>, Task<bool>> throttledCheck)
{
    /// <summary>The most distinct passwords being checked at once per address, so that a client that guesses passwords cannot delay others for long.</summary>
    private const int AtOnceMax = 64;

    private readonly byte[] _key = [.. ids.NextGuid().ToByteArray(), .. ids.NextGuid().ToByteArray()];
    private readonly ConcurrentDictionary<string, (string Hash, UInt128 Code)> _right = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Hash, UInt128 Code), Lazy<Task<bool>>> _checking = new();
    private readonly ConcurrentDictionary<IPAddress, int> _checksByAddress = new();

    /// <exception cref="ClientErrorException">Too many password checks are already waiting.</exception>
    public async ValueTask<bool> IsRightAsync(IPAddress from, Role role, string password)
    {
        var checkedNow = (Hash: role.PasswordHash!, Code: CodeOf(password));
        return IsKnown(role, checkedNow) || await _checking.GetOrAdd(checkedNow, one => new Lazy<Task<bool>>(() => CheckAsync(from, role, one, password))).Value;
    }

    private bool IsKnown(Role role, (string Hash, UInt128 Code) one) => _right.TryGetValue(role.Name, out var known) && known == one;

    /// <summary>Checks a password. A correct one is cached before the pending check is removed, so a concurrent login never repeats the check.</summary>
    private async Task<bool> CheckAsync(IPAddress from, Role role, (string Hash, UInt128 Code) one, string password)
    {
        var ofAddress = _checksByAddress.AddOrUpdate(from, 1, static (_, count) => count + 1);
        try
        {
            if (ofAddress > AtOnceMax)
            {
                throw new ClientErrorException(ErrorCode.Overloaded, $"{AtOnceMax} passwords from {from} are already being checked");
            }

            var isRight = IsKnown(role, one) || await throttledCheck(from, async () => await hasher.VerifyAsync(password, one.Hash));
            if (isRight && (_right.Count < Limits.RolesMax || _right.ContainsKey(role.Name)))
            {
                _right[role.Name] = one;
            }

            return isRight;
        }
        finally
        {
            _checking.TryRemove(one, out _);
            Leave(from);
        }
    }

    private void Leave(IPAddress from)
    {
        var left = _checksByAddress.AddOrUpdate(from, 0, static (_, count) => count - 1);
        if (left == 0)
        {
            // Removes the entry only if its count is still zero.
            _checksByAddress.TryRemove(KeyValuePair.Create(from, 0));
        }
    }

    private UInt128 CodeOf(string password)
    {
        Span<byte> code = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes(password), code);
        return new UInt128(BitConverter.ToUInt64(code), BitConverter.ToUInt64(code[sizeof(ulong)..]));
    }
}
