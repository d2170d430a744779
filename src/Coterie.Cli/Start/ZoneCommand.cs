using System.CommandLine;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coterie.Clients.Cql;
using Coterie.Host.Start;

namespace Coterie.Cli.Start;

/// <summary><c>coterie zone</c>: writes the zone of a Kubernetes host to a file, for the key <c>RackFile</c>.</summary>
internal static class ZoneCommand
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public static Command Create()
    {
        var url = new Argument<string>("URL") { Description = "The host in Kubernetes' API: https://SERVER/api/v1/nodes/NAME" };
        var label = new Option<string>("--label")
        {
            Description = "The label that names the zone",
            HelpName = "KEY",
            DefaultValueFactory = _ => "topology.kubernetes.io/zone",
        };
        var authority = FileOption("--authority", "The authority of the API's certificate");
        var token = FileOption("--token-file", "The token of an account that may read nodes");
        var output = FileOption("--output", "Where to write the zone. The file is empty if the host has none");
        var command = new Command("zone", "Write a Kubernetes host's zone to a RackFile") { url, label, authority, token, output };
        command.SetAction(async (result, cancellationToken) =>
        {
            if (!Uri.TryCreate(result.GetValue(url), UriKind.Absolute, out var address) || address.Scheme != Uri.UriSchemeHttps)
            {
                Console.Error.WriteLine($"coterie: '{result.GetValue(url)}' is not an https URL");
                return ExitCodes.Usage;
            }

            try
            {
                var host = await GetAsync(address, result.GetRequiredValue(authority), result.GetRequiredValue(token), cancellationToken);
                var metadata = host?["metadata"] ?? throw new FormatException("the answer is not an object of Kubernetes");
                var zone = metadata["labels"]?[result.GetRequiredValue(label)]?.GetValue<string>() ?? "";
                await File.WriteAllTextAsync(result.GetRequiredValue(output), zone, cancellationToken);
                Console.WriteLine(zone.Length > 0 ? $"The zone is {zone}" : $"The host has no label {result.GetValue(label)}");
                return ExitCodes.Success;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or HttpRequestException or JsonException
                or FormatException or InvalidOperationException or TaskCanceledException { InnerException: TimeoutException })
            {
                Console.Error.WriteLine($"coterie: cannot get the zone of {address}: {e.GetBaseException().Message}");
                return ExitCodes.Unavailable;
            }
        });
        return command;
    }

    private static Option<string> FileOption(string name, string description) =>
        new(name) { Description = description, HelpName = "FILE", Required = true };

    private static async Task<JsonNode?> GetAsync(Uri address, string authorityFile, string tokenFile, CancellationToken cancellationToken)
    {
        var trust = CertificateTrust.Load(authorityFile);
        var token = await File.ReadAllTextAsync(tokenFile, cancellationToken);
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        handler.SslOptions.CertificateChainPolicy = CertificateTrust.SystemPolicy;
        handler.SslOptions.RemoteCertificateValidationCallback =
            (_, certificate, chain, errors) => trust.Problem(certificate, chain, errors, CertificateTrust.ServerAuthOid) is null;
        using var client = new HttpClient(handler) { Timeout = Timeout };
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
        return JsonNode.Parse(await client.GetStringAsync(address, cancellationToken));
    }
}
