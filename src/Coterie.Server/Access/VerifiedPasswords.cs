using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Access;
using Coterie.Protocol;

namespace Coterie.Server.Access;

/// <summary>
/// Passwords that were right, so that a thousand clients that come back at once cost one hash and not a thousand. Of each a code is kept, made with a key that nobody outside this process has; and
/// whoever brings the same while it is looked at waits for the same answer.
/// </summary>
internal sealed class VerifiedPasswords
{
    /// <summary>Different ones, from one address: others do not wait long for those that somebody tries.</summary>
    private const int AtOnceMax = 64;

    private readonly byte[] _key;
    private readonly IPasswordHasher _hasher;
    private readonly Func<IPAddress, Func<Task<bool>>, Task<bool>> _look;
    private readonly ConcurrentDictionary<string, (string Hash, UInt128 Code)> _right = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Hash, UInt128 Code), Lazy<Task<bool>>> _checking = new();
    private readonly ConcurrentDictionary<IPAddress, int> _of = new();

    /// <param name="look">Has a password looked at when it is its turn.</param>
    public VerifiedPasswords(IPasswordHasher hasher, IdSource ids, Func<IPAddress, Func<Task<bool>>, Task<bool>> look)
    {
        (_hasher, _look) = (hasher, look);
        _key = [.. ids.NextGuid().ToByteArray(), .. ids.NextGuid().ToByteArray()];
    }

    /// <exception cref="ClientErrorException">Too many wait already.</exception>
    public async ValueTask<bool> IsRightAsync(IPAddress from, Role role, string password)
    {
        var checkedNow = (Hash: role.PasswordHash!, Code: CodeOf(password));
        return IsKnown(role, checkedNow) || await _checking.GetOrAdd(checkedNow, one => new Lazy<Task<bool>>(() => CheckAsync(from, role, one, password))).Value;
    }

    private bool IsKnown(Role role, (string Hash, UInt128 Code) one) => _right.TryGetValue(role.Name, out var known) && known == one;

    /// <summary>A right password is remembered before its check is forgotten, so a login at any moment finds one of the two.</summary>
    private async Task<bool> CheckAsync(IPAddress from, Role role, (string Hash, UInt128 Code) one, string password)
    {
        var ofAddress = _of.AddOrUpdate(from, 1, static (_, count) => count + 1);
        try
        {
            if (ofAddress > AtOnceMax)
            {
                throw new ClientErrorException(ErrorCode.Overloaded, $"{AtOnceMax} passwords from {from} are already being checked");
            }

            var isRight = IsKnown(role, one) || await _look(from, async () => await _hasher.VerifyAsync(password, one.Hash));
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
        var left = _of.AddOrUpdate(from, 0, static (_, count) => count - 1);
        if (left == 0)
        {
            // Only if nobody else has come meanwhile.
            _of.TryRemove(KeyValuePair.Create(from, 0));
        }
    }

    private UInt128 CodeOf(string password)
    {
        Span<byte> code = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes(password), code);
        return new UInt128(BitConverter.ToUInt64(code), BitConverter.ToUInt64(code[sizeof(ulong)..]));
    }
}
