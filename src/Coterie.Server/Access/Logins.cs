using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Protocol;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Access;

/// <summary>
/// Authenticates clients by name and password (SASL PLAIN, as drivers send it for Cassandra's <c>PasswordAuthenticator</c>). It uses this
/// node's copy of the roles, so only a refusal needs other nodes.
/// </summary>
public sealed partial class Logins
{
    /// <summary>The authenticator class name, from which drivers know which credentials to send.</summary>
    public const string Authenticator = "org.apache.cassandra.auth.PasswordAuthenticator";

    private const int NotedMax = 10_000;
    private static readonly TimeSpan AuditInterval = TimeSpan.FromHours(1);

    /// <summary>The minimum duration of a failed login. It is longer than a password check takes.</summary>
    private static readonly TimeSpan FailedLoginDuration = TimeSpan.FromMilliseconds(250);

    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly MetadataService _metadata;
    private readonly IAuditLog _audit;
    private readonly TimeProvider _time;
    private readonly ServerCounters _counters;
    private readonly ILogger _log;
    private readonly VerifiedPasswords _passwords;
    private readonly LoginThrottle _brake;
    private readonly ConcurrentDictionary<(Guid Role, IPAddress From), long> _noted = new();

    internal Logins(
        MetadataService metadata, IPasswordHasher hasher, IdSource ids, IAuditLog audit, TimeProvider time, ServerCounters counters,
        ILogger log)
    {
        (_metadata, _audit, _time, _counters, _log) = (metadata, audit, time, counters, log);
        _brake = new LoginThrottle(time);
        _passwords = new VerifiedPasswords(hasher, ids, CheckThrottledAsync);
    }

    /// <param name="withEachRequest">True if every request carries the password. Such logins are audited once an hour.</param>
    /// <exception cref="ClientErrorException">Authentication failed. Thrown after a delay.</exception>
    /// <exception cref="MetadataUnavailableException">It failed, but this node may have missed a new role or password.</exception>
    public async ValueTask<Login> LogInAsync(IPEndPoint from, ReadOnlyMemory<byte> token, bool withEachRequest = false)
    {
        var roles = _metadata.Current.Roles;
        try
        {
            return await CheckAsync(from, token, withEachRequest);
        }
        catch (ClientErrorException refusal) when (refusal.Code == ErrorCode.BadCredentials)
        {
            // Every refusal is confirmed, so that the answer does not reveal which names exist.
            await _metadata.ConfirmAsync(refusal.Message);
            if (ReferenceEquals(roles, _metadata.Current.Roles))
            {
                throw;
            }
        }

        return await CheckAsync(from, token, withEachRequest);
    }

    private async ValueTask<Login> CheckAsync(IPEndPoint from, ReadOnlyMemory<byte> token, bool withEachRequest)
    {
        var (name, password, problem) = Read(token.Span);
        var role = problem is null ? _metadata.Current.Roles.GetValueOrDefault(name) : null;
        if (role is not { PasswordHash: not null })
        {
            await CheckThrottledAsync(from.Address, static () => Task.FromResult(false));
        }
        else if (await _passwords.IsRightAsync(from.Address, role, password))
        {
            if (!role.CanLogin)
            {
                throw Refuse(from, name, $"{name} is not permitted to log in");
            }

            if (!withEachRequest || IsNew(role.Id, from.Address))
            {
                _counters.Logins.Increment();
                _audit.Record(new AuditEvent(AuditKind.Login, name, from, ""));
            }

            return new Login(role.Name, role.Id);
        }

        throw Refuse(from, name, problem ?? (_metadata.Current.Roles.IsEmpty
            ? "This cluster has no role yet: make the first one with 'coterie role create' on the machine of a node"
            : $"Provided username {name} and/or password are incorrect"));
    }

    /// <summary>Parses a SASL PLAIN token: optional authorization id, name and password, separated by NUL (RFC 4616).</summary>
    private static (string Name, string Password, string? Problem) Read(ReadOnlySpan<byte> token)
    {
        var first = token.IndexOf((byte)0);
        var second = first < 0 ? -1 : token[(first + 1)..].IndexOf((byte)0);
        if (second < 0 || token.Length > Limits.CredentialBytesMax)
        {
            return ("", "", token.Length > Limits.CredentialBytesMax
                ? $"A name and a password of {token.Length} bytes: at most {Limits.CredentialBytesMax} are allowed"
                : "A name and a password are expected");
        }

        try
        {
            return (StrictUtf8.GetString(token.Slice(first + 1, second)), StrictUtf8.GetString(token[(first + second + 2)..]), null);
        }
        catch (DecoderFallbackException)
        {
            return ("", "", "The name or the password is not UTF-8");
        }
    }

    /// <summary>Runs a throttled password check. All failures take equally long, so timing does not reveal which names exist.</summary>
    private async Task<bool> CheckThrottledAsync(IPAddress from, Func<Task<bool>> check)
    {
        if (_brake.Take(from) is not { } wait)
        {
            _counters.LoginsRefused.Increment();
            throw new ClientErrorException(ErrorCode.Overloaded, $"Too many wrong passwords have come from {from}: the next ones have to wait");
        }

        if (wait > TimeSpan.Zero)
        {
            await Task.Delay(wait, _time);
        }

        var began = _time.GetTimestamp();
        if (await check())
        {
            return true;
        }

        _brake.Fail(from);
        if (FailedLoginDuration - _time.GetElapsedTime(began) is var left && left > TimeSpan.Zero)
        {
            await Task.Delay(left, _time);
        }

        return false;
    }

    private bool IsNew(Guid role, IPAddress from)
    {
        if (_noted.TryGetValue((role, from), out var last) && _time.GetElapsedTime(last) < AuditInterval)
        {
            return false;
        }

        if (_noted.Count >= NotedMax)
        {
            _noted.Clear();
        }

        _noted[(role, from)] = _time.GetTimestamp();
        return true;
    }

    private ClientErrorException Refuse(IPEndPoint from, string name, string message)
    {
        _counters.LoginsRefused.Increment();
        LogRefused(from, Quoted.Of(name));
        _audit.Record(new AuditEvent(AuditKind.LoginRefused, name, from, message));
        return new ClientErrorException(ErrorCode.BadCredentials, message);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A login from {From} as {Name} was refused")]
    private partial void LogRefused(IPEndPoint from, string name);
}
