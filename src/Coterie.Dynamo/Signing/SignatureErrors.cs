namespace Coterie.Dynamo.Signing;

/// <summary>Authentication errors, named as SDKs expect. No message quotes the key id, since a client may send its secret there by mistake.</summary>
public static class SignatureErrors
{
    public static DynamoException Missing() => new("MissingAuthenticationTokenException", "Request is missing Authentication Token");

    public static DynamoException UnknownKey() =>
        new("UnrecognizedClientException", "The security token included in the request is invalid") { DependsOnMetadata = true };

    public static DynamoException Mismatch() => Invalid("The request signature we calculated does not match the signature you provided. Check your secret access key and signing method");

    internal static DynamoException Incomplete(string message) => new("IncompleteSignatureException", message);

    internal static DynamoException Invalid(string message) => new("InvalidSignatureException", message);
}
