using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Xml;
using Amazon.Runtime;

namespace Coterie.S3;

/// <summary>A failed request to S3. It keeps neither the server's text nor the SDK's exception, since both may quote a key.</summary>
internal sealed class S3Exception(string message) : IOException(message)
{
    /// <summary>The server's error code, or empty.</summary>
    public string Code { get; private init; } = "";

    public bool IsTransient { get; private init; }

    public static S3Exception From(string subject, Exception exception)
    {
        var causes = Causes(exception).ToArray();
        if (causes.OfType<AmazonServiceException>().FirstOrDefault() is { StatusCode: > 0 } answer and not AmazonUnmarshallingException)
        {
            return FromAnswer(subject, answer);
        }

        var (problem, isTransient) = causes switch
        {
            _ when causes.OfType<AuthenticationException>().LastOrDefault() is { } tls =>
                ($"TLS failed (S3:AuthorityFile names a private authority): {tls.Message}", false),
            _ when causes.Any(static cause => cause is OperationCanceledException or TimeoutException) =>
                ("the server did not answer in time", true),
            [.., SocketException or IOException or HttpRequestException] => ($"the transfer failed: {causes[^1].Message}", true),
            [AmazonUnmarshallingException or XmlException, ..] => ("the answer is not that of an S3 server", true),
            [AmazonClientException or AmazonServiceException or ProcessAWSCredentialException, ..] =>
                ("this node found no usable credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give it a role", false),
            _ => ($"the AWS SDK failed with {exception.GetType().Name}; check the node's AWS_ variables", false),
        };
        return new S3Exception($"{subject}: {problem}") { IsTransient = isTransient };
    }

    private static S3Exception FromAnswer(string subject, AmazonServiceException answer)
    {
        var code = answer.ErrorCode is { Length: <= 64 } text && text.All(static c => char.IsAsciiLetterOrDigit(c) || c == '.') ? text : "";
        var server = answer is Amazon.S3.AmazonS3Exception ? "the server" : "the source of credentials";
        var advice = code switch
        {
            "NoSuchBucket" => ": the bucket does not exist",
            "PermanentRedirect" or "AuthorizationHeaderMalformed" => ": check that S3:Region is the bucket's region",
            "RequestTimeTooSkewed" => ": check this machine's clock",
            _ when code.StartsWith("KMS.", StringComparison.Ordinal) && !IsThrottling(code) =>
                ": check the key that S3:KmsKey or the bucket names, and the node's permissions for it",
            _ when answer.StatusCode == HttpStatusCode.Forbidden => ": check the node's credentials and their permissions",
            _ => "",
        };
        return new S3Exception($"{subject}: {server} answered {(int)answer.StatusCode} {code}".TrimEnd() + advice)
        {
            Code = code,
            IsTransient = (int)answer.StatusCode is 408 or 429 or (>= 500 and not 501) || IsThrottling(code)
                || code is "RequestTimeout" or "InternalError" or "KMS.KMSInternalException" or "BadDigest" or "XAmzContentSHA256Mismatch"
                    or "ConditionalRequestConflict" or "OperationAborted" or "RequestTimeTooSkewed",
        };
    }

    /// <summary>Whether the code asks for fewer requests. KMS does so with the status 400.</summary>
    private static bool IsThrottling(string code) =>
        code is "SlowDown" or "Throttling" or "ThrottlingException" or "KMS.ThrottlingException";

    private static IEnumerable<Exception> Causes(Exception? exception)
    {
        for (; exception is not null; exception = exception.InnerException)
        {
            yield return exception;
        }
    }
}
