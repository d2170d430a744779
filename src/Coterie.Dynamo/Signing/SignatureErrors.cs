namespace Coterie.Dynamo.Signing;

/// <summary>Why a request is not let in, by the names that SDKs know. No message repeats the request's credentials: a secret may stand where the key's id belongs.</summary>
public static class SignatureErrors
{
    public static DynamoException Missing() => new("MissingAuthenticationTokenException", "Request is missing Authentication Token");

    public static DynamoException UnknownKey() => new("UnrecognizedClientException", "The security token included in the request is invalid");

    public static DynamoException Mismatch() => Invalid("The request signature we calculated does not match the signature you provided. Check your secret access key and signing method");

    internal static DynamoException Incomplete(string message) => new("IncompleteSignatureException", message);

    internal static DynamoException Invalid(string message) => new("InvalidSignatureException", message);
}
