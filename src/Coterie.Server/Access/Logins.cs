using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Coterie.Cluster.Metadata;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Protocol;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Access;

/// <summary>Lets clients in by name and password (SASL's PLAIN, as drivers send it for Cassandra's <c>PasswordAuthenticator</c>), by what this node knows of the roles: it needs no other.</summary>
public sealed partial class Logins
{
    /// <summary>By which drivers know what to send.</summary>
    public const string Authenticator = "org.apache.cassandra.auth.PasswordAuthenticator";

    private const int NotedMax = 10_000;
    private static readonly TimeSpan BetweenNotes = TimeSpan.FromHours(1);

    /// <summary>Longer than looking at a password does.</summary>
    private static readonly TimeSpan WrongTakes = TimeSpan.FromMilliseconds(250);

    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly IMetadataView _metadata;
    private readonly IAuditLog _audit;
    private readonly TimeProvider _time;
    private readonly ServerCounters _counters;
    private readonly ILogger _log;
    private readonly VerifiedPasswords _passwords;
    private readonly LoginBrake _brake;
    private readonly ConcurrentDictionary<(Guid Role, IPAddress From), long> _noted = new();

    internal Logins(IMetadataView metadata, IPasswordHasher hasher, IdSource ids, IAuditLog audit, TimeProvider time, ServerCounters counters, ILogger log)
    {
        (_metadata, _audit, _time, _counters, _log) = (metadata, audit, time, counters, log);
        _brake = new LoginBrake(time);
        _passwords = new VerifiedPasswords(hasher, ids, LookAsync);
    }

    /// <param name="withEachRequest">Whether the password is shown many times by one who is there: an auditor hears of that once an hour.</param>
    /// <exception cref="ClientErrorException">Who it is was not shown; told after a while.</exception>
    public async ValueTask<Login> LogInAsync(IPEndPoint from, ReadOnlyMemory<byte> token, bool withEachRequest = false)
    {
        var (name, password, problem) = Read(token.Span);
        var role = problem is null ? _metadata.Current.Roles.GetValueOrDefault(name) : null;
        if (role is not { PasswordHash: not null })
        {
            await LookAsync(from.Address, static () => Task.FromResult(false));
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
                _audit.Note(new AuditEvent(AuditKind.Login, name, from, ""));
            }

            return new Login(role.Name, role.Id);
        }

        throw Refuse(from, name, problem ?? (_metadata.Current.Roles.IsEmpty
            ? "This cluster has no role yet: make the first one with 'coterie role create' on the machine of a node"
            : $"Provided username {name} and/or password are incorrect"));
    }

    /// <summary>Nothing, or whom it stands for; the name; the password: parted by zeros (RFC 4616).</summary>
    private static (string Name, string Password, string? Problem) Read(ReadOnlySpan<byte> token)
    {
        var first = token.IndexOf((byte)0);
        var second = first < 0 ? -1 : token[(first + 1)..].IndexOf((byte)0);
        if (second < 0 || token.Length > Limits.CredentialBytesMax)
        {
            return ("", "", token.Length > Limits.CredentialBytesMax ? $"A name and a password of {token.Length} bytes: at most {Limits.CredentialBytesMax} are allowed" : "A name and a password are expected");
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

    /// <summary>Has a password looked at when those from there may be. What is wrong takes as long as any other, so that nobody can tell from it whether there is such a name.</summary>
    private async Task<bool> LookAsync(IPAddress from, Func<Task<bool>> look)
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
        if (await look())
        {
            return true;
        }

        _brake.Fail(from);
        if (WrongTakes - _time.GetElapsedTime(began) is var left && left > TimeSpan.Zero)
        {
            await Task.Delay(left, _time);
        }

        return false;
    }

    private bool IsNew(Guid role, IPAddress from)
    {
        if (_noted.TryGetValue((role, from), out var last) && _time.GetElapsedTime(last) < BetweenNotes)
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
        _audit.Note(new AuditEvent(AuditKind.LoginRefused, name, from, message));
        return new ClientErrorException(ErrorCode.BadCredentials, message);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A login from {From} as {Name} was refused")]
    private partial void LogRefused(IPEndPoint from, string name);
}
