using Coterie.Cli.Roles;
using Coterie.Cli.Status;
using Coterie.Host.Access;
using Coterie.Host.Admin;

namespace Coterie.Cli.Dev;

/// <summary>The access key of a development cluster's first role. It is saved, so that every start prints the same key.</summary>
internal static class DevAccessKey
{
    /// <param name="node">A running node that knows the role.</param>
    /// <returns>The line to print: the key, or the reason why there is none.</returns>
    public static async Task<string> DescribeAsync(DevNode node, string role, CancellationToken stop)
    {
        var file = Path.Combine(Path.GetDirectoryName(node.Directory)!, "access-key");
        try
        {
            using var client = new AdminClient(AdminContact.MaxWait);
            var service = AccessKeyClient.Of(node.Directory, client, stop);
            var variables = File.Exists(file) ? await File.ReadAllLinesAsync(file, stop) : [];
            var known = (await service.ListAsync(role)).Keys;
            if (variables is not [var id, _] || !known.Any(key => key.Problem is null && id.EndsWith($"={key.Id}", StringComparison.Ordinal)))
            {
                variables = AccessKeyClient.Variables(await service.CreateAsync(role));
                File.Delete(file);
                PrivateFile.Write(file, $"{string.Join('\n', variables)}\n");
            }

            return $"DynamoDB's clients sign as {role} with {string.Join(' ', variables)}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"there is no access key for DynamoDB's clients: {e.Message}";
        }
    }
}
