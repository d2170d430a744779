using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Host.Access;
using Coterie.Host.Admin.Access;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Node;
using Coterie.Server.Access;

namespace Coterie.Host.Admin.AccessKeys;

/// <summary>
/// Manages a role's access keys for callers that could set its password: the role itself, a role with ALTER on it, or a reader of the
/// node's data directory.
/// </summary>
/// <param name="keyFile">Null if this node has no key file, in which case it creates no keys.</param>
internal sealed class AccessKeyRoutes(CoterieNode node, OperatorFile file, KeyFile? keyFile, IAuditLog audit, TimeProvider time)
{
    // Ids and secrets are as long as Amazon's, and use no characters that need escaping in a shell or URL.
    private const string IdLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private const string SecretLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private const string IdPrefix = "CK";
    private const int IdLength = 20;
    private const int SecretLength = 40;

    public void AddTo(IDictionary<string, AdminJob> jobs)
    {
        jobs[AccessKeyPaths.Create] = Job(CreateAsync);
        jobs[AccessKeyPaths.List] = Job((request, caller) => new(List(request, caller)));
        jobs[AccessKeyPaths.Revoke] = Job(RevokeAsync);
    }

    private AdminJob Job(Func<AccessKeyRequest, AdminCaller, ValueTask<AdminAnswer>> run) => AdminJob.ForCaller((body, caller) =>
    {
        var request = AdminBody.Parse(body, AccessKeyJson.Default.AccessKeyRequest);
        return caller.By is null && !file.Matches(request?.Secret) ? new(Refuse(caller, "this requires a role's name and password, or the secret in this node's data directory"))
            : request is null ? new(AdminAnswer.Text(400, "not a request about access keys: expected a JSON object with a role or an id"))
            : !node.IsServing ? new(AdminAnswer.NotReady)
            : node.ConfirmNotFoundAsync(() => run(request, caller));
    });

    private async ValueTask<AdminAnswer> CreateAsync(AccessKeyRequest request, AdminCaller caller)
    {
        var metadata = node.Metadata;
        if (request.Role is not { } name)
        {
            return AdminAnswer.Text(400, "an access key needs a role");
        }

        if (RoleProblem(metadata, caller, name) is { } problem)
        {
            return problem;
        }

        if (keyFile is null)
        {
            return AdminAnswer.Text(409, $"this node has no {KeyFile.Setting} to seal the secret with: {KeyFile.HowToMake}");
        }

        var role = metadata.Roles[name];
        if (!role.CanLogin)
        {
            return AdminAnswer.Text(409, $"{name} may not log in, so its key could sign nothing: ALTER ROLE … WITH LOGIN = true");
        }

        var (id, secret) = (IdPrefix + RandomNumberGenerator.GetString(IdLetters, IdLength - IdPrefix.Length), RandomNumberGenerator.GetString(SecretLetters, SecretLength));
        return await ChangeAsync(
            new AddAccessKey(name, role.Id, keyFile.Seal(id, secret, time.GetUtcNow())),
            caller,
            $"coterie access-key create {name}: {id}",
            warning => Json(new CreatedAccessKey(id, secret, warning), AccessKeyJson.Default.CreatedAccessKey));
    }

    private AdminAnswer List(AccessKeyRequest request, AdminCaller caller)
    {
        var metadata = node.Metadata;
        if (request.Role is { } name && RoleProblem(metadata, caller, name) is { } problem)
        {
            return problem;
        }

        var keys =
            from role in metadata.Roles.Values
            where (request.Role ?? role.Name) == role.Name && MayAlter(caller, role.Name)
            from key in role.Keys.Values.OrderBy(static key => key.CreatedAt)
            select new AccessKeyReport(key.Id, role.Name, key.CreatedAt, ProblemOf(role, key));
        return Json(new AccessKeysReport([.. keys]), AccessKeyJson.Default.AccessKeysReport);
    }

    private async ValueTask<AdminAnswer> RevokeAsync(AccessKeyRequest request, AdminCaller caller)
    {
        var metadata = node.Metadata;
        if (request.Id is not { } id || metadata.Roles.Values.FirstOrDefault(role => role.Keys.ContainsKey(id)) is not { } owner)
        {
            return AdminAnswer.Text(404, "there is no access key with this id; 'coterie access-key list' shows them");
        }

        return RoleProblem(metadata, caller, owner.Name) ?? await ChangeAsync(
            new RevokeAccessKey(owner.Name, id), caller, $"coterie access-key revoke {id}", warning => Json(new RevokedAccessKey(owner.Name, warning), AccessKeyJson.Default.RevokedAccessKey));
    }

    /// <param name="done">Builds the response, given the warning about nodes that have not applied the change yet.</param>
    private async ValueTask<AdminAnswer> ChangeAsync(RoleChange change, AdminCaller caller, string noted, Func<string?, AdminAnswer> done)
    {
        try
        {
            var result = await node.MetadataChanger!.ChangeAsync(change, CancellationToken.None);
            if (result.Outcome.Refusal != ChangeRefusal.None)
            {
                return AdminAnswer.Text(409, result.Outcome.Message);
            }

            audit.Record(new AuditEvent(AuditKind.Changed, caller.By?.Name, caller.From, noted));
            return done(result.Warning);
        }
        catch (MetadataUnavailableException unavailable)
        {
            return AdminAnswer.Text(503, unavailable.Message);
        }
    }

    private string? ProblemOf(Role role, AccessKey key) =>
        !role.CanLogin ? "its role may not log in"
        : keyFile is null ? $"this node has no {KeyFile.Setting}"
        : keyFile.Open(key) is null ? $"sealed with another {KeyFile.Setting} than this node's"
        : null;

    /// <summary>Returns the error response, or null if there is none. Permission is checked first, so callers cannot discover which roles exist.</summary>
    private AdminAnswer? RoleProblem(ClusterMetadata metadata, AdminCaller caller, string role) =>
        !MayAlter(caller, role) ? Refuse(caller, $"{caller.By!.Name} has no ALTER permission on {Resource.OfRole(Quoted.Of(role))} or any of its parents")
        : !metadata.Roles.ContainsKey(role) ? AdminAnswer.Text(404, $"there is no role {Quoted.Of(role)}")
        : null;

    /// <summary>Whether the caller may alter the role. A caller without a login has already presented the secret.</summary>
    private static bool MayAlter(AdminCaller caller, string role) => caller.By is not { } by || by.Name == role || by.Has(Permissions.Alter, Resource.OfRole(role));

    private AdminAnswer Refuse(AdminCaller caller, string reason)
    {
        audit.Record(new AuditEvent(AuditKind.Refused, caller.By?.Name, caller.From, $"coterie access-key: {reason}"));
        return AdminAnswer.Text(403, reason);
    }

    private static AdminAnswer Json<T>(T answer, JsonTypeInfo<T> type) => new(200, AdminAnswer.Json, JsonSerializer.Serialize(answer, type));
}
