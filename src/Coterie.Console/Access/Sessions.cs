using System.Collections.Concurrent;
using System.Net;
using Coterie.Clients.Cql;
using Coterie.Host.Access;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Access;
using Coterie.WebConsole.Query;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Logging;

namespace Coterie.WebConsole.Access;

/// <summary>
/// The in-memory store of login sessions. A session ends after 12 hours, after an hour with no open page, or when the console stops. It
/// ends within two minutes if its role is dropped, may not log in, gets another password, or is no longer a superuser.
/// </summary>
internal sealed partial class Sessions(ConsoleCluster cluster, FirstNode first, IDataProtectionProvider protection, TimeProvider time, ILogger<Sessions> log)
{
    private const int SessionsMax = 1_000;

    private static readonly TimeSpan Longest = TimeSpan.FromHours(12);
    private static readonly TimeSpan LongestUnused = TimeSpan.FromHours(1);

    /// <summary>The request timeout. A node delays its reply to a failed login by up to 8 s.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(15);

    private readonly IDataProtector _protector = protection.CreateProtector("Coterie.WebConsole.Session");
    private readonly ConcurrentDictionary<string, Session> _all = new(StringComparer.Ordinal);

    /// <summary>The interval at which a session's role is checked again with a node.</summary>
    public static TimeSpan BetweenChecks { get; } = TimeSpan.FromMinutes(1);

    /// <returns>The session, or the reason why the login failed.</returns>
    public async Task<(Session? Session, LoginProblem? Problem)> OpenAsync(CqlCredentials credentials, IPAddress? from, CancellationToken cancellationToken)
    {
        var (session, problem) = await ShowAsync(credentials, from, cancellationToken);
        if (session is null)
        {
            LogRefused(from);
            return (null, problem);
        }

        EndOld();
        _all[session.Id] = session;
        LogIn(credentials.User, from);
        return (session, null);
    }

    /// <summary>Checks the credentials and returns a session without storing it, for a request that carries its own password.</summary>
    public async Task<(Session? Session, LoginProblem? Problem)> ShowAsync(CqlCredentials credentials, IPAddress? from, CancellationToken cancellationToken)
    {
        var (self, problem) = await AskAsync(credentials, from, cancellationToken);
        return self is null
            ? (null, problem)
            : (new Session(_protector.Protect(credentials.User), credentials, self.Superuser, from, time.GetUtcNow()), null);
    }

    /// <returns>Null if the session is unknown or has ended.</returns>
    public async Task<Session?> FindAsync(string? id)
    {
        if (id is null || !_all.TryGetValue(id, out var session))
        {
            return null;
        }

        var now = time.GetUtcNow();
        if (IsOld(session, now))
        {
            End(id);
            return null;
        }

        session.Used = now;
        if (now - session.Checked >= BetweenChecks)
        {
            session.Checked = now;

            // The check ignores the request's cancellation. Otherwise a client could avoid every check by disconnecting early.
            var (self, problem) = await AskAsync(session.Credentials, session.From, CancellationToken.None);

            // A superuser's open pages hold the lab, which no node guards, so they must close when the role is demoted.
            if (problem is { IsRefusal: true } || (session.IsSuperuser && self is { Superuser: false }))
            {
                End(id);
                return null;
            }

            // If no node replies, keep the session. This is harmless, since the session can do nothing until a node replies.
            session.IsSuperuser = self?.Superuser ?? session.IsSuperuser;
        }

        return session;
    }

    public void End(string id)
    {
        if (_all.TryRemove(id, out var session))
        {
            session.Dispose();
        }
    }

    private static bool IsOld(Session session, DateTimeOffset now) => now - session.Since > Longest || now - session.Used > LongestUnused;

    private void EndOld()
    {
        var now = time.GetUtcNow();
        foreach (var old in _all.Values.Where(session => IsOld(session, now)).ToList())
        {
            End(old.Id);
        }

        if (_all.Count >= SessionsMax && _all.Values.MinBy(static session => session.Used) is { } oldest)
        {
            End(oldest.Id);
        }
    }

    /// <summary>Sends the credentials to the first node that replies, which verifies them and counts login attempts.</summary>
    private async Task<(SelfReport? Self, LoginProblem? Problem)> AskAsync(CqlCredentials credentials, IPAddress? from, CancellationToken cancellationToken)
    {
        var problem = "This console is not connected to a cluster.";

        // Connecting has a short timeout, which a busy machine can miss. So an only node gets a second attempt.
        var attempts = cluster.Nodes.Count == 1 ? 2 : cluster.Nodes.Count;
        for (var tried = 0; tried < attempts; tried++)
        {
            var node = cluster.Nodes[first.Of(cluster.Nodes.Count)];
            using var admin = new AdminClient(MaxWait, credentials, askedFor: For(from, node));
            try
            {
                return (await admin.GetAsync(node.Admin, AdminNeeds.Self, AdminJson.Default.SelfReport, cancellationToken), null);
            }
            catch (AdminRefusedException e) when (e.Status == (int)HttpStatusCode.Unauthorized)
            {
                return (null, new LoginProblem(true, "The role or password is wrong, or this role may not log in."));
            }
            catch (IOException e)
            {
                // Move on from the failed node, so that a paused node delays only this request and not later ones.
                first.Skip();
                problem = $"No node can check your login: {e.Message.TrimEnd('.')}.";
            }
        }

        return (null, new LoginProblem(false, problem));
    }

    private static AskedFor? For(IPAddress? from, ConsoleNode node)
    {
        try
        {
            return from is not null && node.DataDirectory is { } data ? new AskedFor(from, OperatorFile.Read(data).Secret) : null;
        }
        catch (IOException)
        {
            // Without the operator secret, the node attributes the login attempt to the console's address instead of the user's.
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Role} has logged in at the console from {From}")]
    private partial void LogIn(string role, IPAddress? from);

    [LoggerMessage(Level = LogLevel.Warning, Message = "A login at the console from {From} was refused")]
    private partial void LogRefused(IPAddress? from);
}
