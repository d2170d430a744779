using Coterie.Host.Admin;
using Coterie.Model.Time;
using Coterie.Node;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Access;

/// <summary>
/// Creates a cluster's first role, for unattended setups, from a file with the name and the password on one line each. The file is used
/// only while no role exists, so it may be kept or removed afterwards.
/// </summary>
/// <param name="givenName">If not null, the role's name, and the file has only the password.</param>
internal sealed partial class FirstRole(
    string? file, string? givenName, CoterieNode node, RoleSetting roles, TimeProvider time, ILogger log) : BackgroundLoop
{
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(10));

    protected override async Task RunAsync()
    {
        var last = "";
        for (var pauses = 0; file is not null && node.Metadata.Roles.IsEmpty; pauses++)
        {
            var problem = node.IsServing ? await TryMakeAsync(file) : "";
            if (problem is null)
            {
                LogMade(file);
                return;
            }

            if (problem.Length > 0 && problem != last)
            {
                LogNotMade(problem);
                last = problem;
            }

            await Task.Delay(Backoff.After(pauses), time, Stopping);
        }
    }

    /// <returns>Null if the role was created; otherwise the reason why not.</returns>
    private async Task<string?> TryMakeAsync(string path)
    {
        try
        {
            var lines = givenName is null ? File.ReadLines(path) : File.ReadLines(path).Prepend(givenName);
            return lines.Take(2).ToArray() is [var name, var password]
                ? await roles.MakeFirstAsync(name.Trim(), password.TrimEnd('\r'))
                : givenName is not null ? $"{path} must have a password on its first line"
                : $"{path} must have a name on its first line and a password on its second";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The cluster's first role was created from {File}")]
    private partial void LogMade(string file);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The cluster has no role yet, so nobody can log in, and the first one cannot be created: {Reason}")]
    private partial void LogNotMade(string reason);
}
