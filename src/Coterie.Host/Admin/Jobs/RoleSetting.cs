using System.Net;
using System.Text.Json;
using Coterie.Cluster.Metadata.View;
using Coterie.Host.Access;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Node;
using Coterie.Protocol;
using Coterie.Server.Access;

namespace Coterie.Host.Admin;

/// <summary>Creates roles and resets passwords for callers with the data directory's secret, since nobody can log in before the first role exists.</summary>
internal sealed class RoleSetting(CoterieNode node, OperatorFile file, IPasswordHasher hasher, IAuditLog audit, TimeProvider time)
{
    public async ValueTask<AdminAnswer> SetAsync(ReadOnlyMemory<byte> body)
    {
        var request = AdminBody.Parse(body, RepairJson.Default.SetRoleRequest);

        if (request is not { Name: { } name, Password: { } password })
        {
            return AdminAnswer.Text(400, "not a request to set a role: expected a JSON object with secret, name and password");
        }

        if (!file.Matches(request.Secret))
        {
            return AdminAnswer.Text(403, "the secret is not the one in this node's data directory");
        }

        if (!node.IsServing || node.MetadataChanger is not { } changer)
        {
            return AdminAnswer.NotReady;
        }

        return Problem(node.Metadata, request) is { } problem ? problem : await SetAsync(changer, request, name, password);
    }

    /// <returns>Null if the role was created or the cluster already has a role; otherwise the reason for the failure.</returns>
    public async Task<string?> MakeFirstAsync(string name, string password)
    {
        var request = new SetRoleRequest(Name: name, Create: true);
        if (node.MetadataChanger is not { } changer)
        {
            return "this node is not yet a member of its cluster";
        }

        var answer = Problem(node.Metadata, request with { Password = password }) ?? await SetAsync(changer, request, name, password);
        return answer.Status == 200 || !node.Metadata.Roles.IsEmpty ? null : answer.Body.Trim();
    }

    private static AdminAnswer? Problem(ClusterMetadata metadata, SetRoleRequest request) =>
        request.Create && metadata.Roles.ContainsKey(request.Name!) ? AdminAnswer.Text(409, $"role {request.Name} already exists; 'coterie role password' resets its password")
        : !request.Create && !metadata.Roles.ContainsKey(request.Name!) ? AdminAnswer.Text(404, $"there is no role {request.Name}; 'coterie role create' creates one")
        : PasswordRules.Problem(request.Password!) is { } problem ? AdminAnswer.Text(400, problem)
        : null;

    private async ValueTask<AdminAnswer> SetAsync(IMetadataChanger changer, SetRoleRequest request, string name, string password)
    {
        var isSuperuser = request.Superuser || (request.Create && node.Metadata.Roles.IsEmpty);
        try
        {
            var settings = new RoleSettings(CanLogin: true, isSuperuser ? true : null, await hasher.HashAsync(password), time.GetUtcNow());
            var result = await changer.ChangeAsync(
                request.Create ? new CreateRole(name, Guid.NewGuid(), settings, IfNotExists: false) : new AlterRole(name, settings, IfExists: false), CancellationToken.None);
            if (result.Outcome.Refusal != ChangeRefusal.None)
            {
                return AdminAnswer.Text(409, result.Outcome.Message);
            }

            audit.Record(new AuditEvent(AuditKind.Changed, null, new IPEndPoint(IPAddress.Loopback, 0), $"coterie role {(request.Create ? "create" : "password")} {name}"));
            var answer = new SetRoleAnswer(result.Outcome.Metadata.Roles[name].IsSuperuser, result.Warning);
            return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(answer, RepairJson.Default.SetRoleAnswer));
        }
        catch (Exception e) when (e is MetadataUnavailableException or ClientErrorException)
        {
            return AdminAnswer.Text(503, e.Message);
        }
    }
}
