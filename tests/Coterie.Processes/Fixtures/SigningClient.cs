using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Coterie.Processes.Fixtures;

/// <summary>A DynamoDB API client that signs its requests independently of the node's signature code.</summary>
internal sealed record SigningClient(HttpClient Http, string Endpoint, string KeyId, string Secret)
{
    /// <summary>The value that <see cref="OutcomeAsync"/> returns for a successful request.</summary>
    public const string Done = "200";

    /// <summary>The headers of a signed POST to <c>/</c>.</summary>
    public static Dictionary<string, string> Headers(string host, string operation, string body, string keyId, string secret, DateTimeOffset now, string region = "us-east-1")
    {
        var time = now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        var (scope, target) = ($"{time[..8]}/{region}/dynamodb/aws4_request", $"DynamoDB_20120810.{operation}");
        var request = $"POST\n/\n\nhost:{host}\nx-amz-date:{time}\nx-amz-target:{target}\n\nhost;x-amz-date;x-amz-target\n{Hash(body)}";
        var signature = scope.Split('/').Append($"AWS4-HMAC-SHA256\n{time}\n{scope}\n{Hash(request)}")
            .Aggregate(Encoding.UTF8.GetBytes($"AWS4{secret}"), static (key, text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text)));
        return new Dictionary<string, string>
        {
            ["host"] = host,
            ["x-amz-date"] = time,
            ["x-amz-target"] = target,
            ["authorization"] = $"AWS4-HMAC-SHA256 Credential={keyId}/{scope}, SignedHeaders=host;x-amz-date;x-amz-target, Signature={Convert.ToHexStringLower(signature)}",
        };

        static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
    }

    /// <param name="change">Changes the headers after they are signed.</param>
    /// <returns>The status, followed by the error's type if there is one.</returns>
    public async Task<string> OutcomeAsync(string operation, string body = "{}", Action<Dictionary<string, string>>? change = null)
    {
        var headers = Headers(new Uri(Endpoint).Authority, operation, body, KeyId, Secret, TimeProvider.System.GetUtcNow());
        change?.Invoke(headers);
        using var request = new HttpRequestMessage(HttpMethod.Post, Endpoint) { Content = new StringContent(body, Encoding.UTF8, "application/x-amz-json-1.0") };
        foreach (var (name, value) in headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        using var answer = await Http.SendAsync(request);
        var type = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["__type"]?.GetValue<string>();
        return $"{(int)answer.StatusCode} {type?.Split('#')[^1]}".TrimEnd();
    }
}
