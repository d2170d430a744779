using Coterie.Model.Items;

namespace Coterie.Dynamo;

/// <summary>A DynamoDB API error. Clients pick an exception, and whether to retry, by <see cref="Type"/> and status.</summary>
public sealed class DynamoException(string type, string message, int status = 400) : Exception(message)
{
    public const string ValidationType = "ValidationException";
    public const string ConditionFailedType = "ConditionalCheckFailedException";
    public const string DuplicateType = "DuplicateItemException";
    public const string ConflictType = "TransactionConflictException";
    public const string NotFoundType = "ResourceNotFoundException";
    public const string TableNotFoundType = "TableNotFoundException";
    public const string InUseType = "ResourceInUseException";
    public const string AccessDeniedType = "AccessDeniedException";
    public const string LimitType = "LimitExceededException";
    public const string ThrottlingType = "ThrottlingException";

    public string Type => type;

    public int Status => status;

    /// <summary>The item as it was when a condition failed, if the request asked for it.</summary>
    public Item? Item { get; init; }

    /// <summary>The cancellation reasons of a transaction, one per action. An entry is null if its action did not fail.</summary>
    public IReadOnlyList<DynamoException?>? Reasons { get; init; }

    /// <summary>True if retrying the same request shortly may succeed.</summary>
    public bool IsTransient => Status >= 500 || Type is ThrottlingType or ConflictType;

    /// <summary>True if newer metadata may make the request valid. The node must confirm its metadata before reporting the error.</summary>
    public bool DependsOnMetadata { get; init; } = type is NotFoundType or TableNotFoundType;

    /// <summary>True for the transient errors that promise that nothing was applied.</summary>
    public bool IsRefusal => Status == 503 || Type == ThrottlingType;

    /// <summary>True if the replicas were up, but did not answer in time.</summary>
    public bool IsTimeout { get; private init; }

    /// <summary>The code for this error in a transaction's CancellationReasons, or in the response to one statement of a batch.</summary>
    public string ReasonCode => Type switch
    {
        ConditionFailedType => "ConditionalCheckFailed",
        ConflictType => "TransactionConflict",
        DuplicateType => "DuplicateItem",
        NotFoundType => "ResourceNotFound",
        ThrottlingType => "ThrottlingError",
        _ when Status >= 500 => "InternalServerError",
        _ => "ValidationError",
    };

    /// <summary>True if a key value was empty. This error rejects a whole transaction request; other key errors cancel the transaction.</summary>
    internal bool IsOfEmptyKey { get; private init; }

    /// <summary>True if the message never gets the prefix "1 validation error detected", or has such a prefix already.</summary>
    internal bool HasFinalWording { get; private init; }

    internal static DynamoException FinalValidation(string message) => new(ValidationType, message) { HasFinalWording = true };

    public static DynamoException Validation(string message) => new(ValidationType, message);

    /// <summary>An error for an index that does not exist, or is not filled yet.</summary>
    public static DynamoException NoIndex(string message) => new(ValidationType, message) { DependsOnMetadata = true };

    public static DynamoException EmptyKey(string reason) => new(ValidationType, $"One or more parameter values are not valid. {reason}") { IsOfEmptyKey = true };

    /// <summary>An error for malformed JSON, or for a value of the wrong JSON type.</summary>
    public static DynamoException Serialization(string message) => new("SerializationException", message);

    /// <summary>An error for a DynamoDB feature that Coterie does not support.</summary>
    public static DynamoException NotSupported(string what, string instead) => Validation($"Coterie does not support {what}: {instead}");

    /// <summary>The error for a missing table in a request for items, in which DynamoDB does not name the table.</summary>
    public static DynamoException NotFound() => new(NotFoundType, "Requested resource not found");

    public static DynamoException NotFound(string table) => new(NotFoundType, $"Requested resource not found: Table: {table} not found");

    /// <summary>The error for a request for the items of a table that is still being filled.</summary>
    internal static DynamoException BeingRestored(string table) =>
        new(NotFoundType, $"Requested resource not found: Table: {table} is being restored");

    public static DynamoException InUse(string message) => new(InUseType, message) { DependsOnMetadata = true };

    public static DynamoException LimitExceeded(string message) => new(LimitType, message);

    public static DynamoException ConditionFailed(Item? shown) => new(ConditionFailedType, "The conditional request failed") { Item = shown };

    public static DynamoException Conflict() => new(ConflictType, "Transaction is ongoing for the item");

    public static DynamoException Cancelled(IReadOnlyList<DynamoException?> reasons) => new(
        "TransactionCanceledException",
        $"Transaction cancelled, please refer cancellation reasons for specific reasons [{string.Join(", ", reasons.Select(static reason => reason?.ReasonCode ?? "None"))}]")
    {
        Reasons = reasons,
    };

    public static DynamoException Throttled(string message) => new(ThrottlingType, message);

    /// <summary>An internal server error. A write may or may not have been applied.</summary>
    public static DynamoException Internal(string message) => new("InternalServerError", message, 500);

    public static DynamoException Timeout() =>
        new("InternalServerError", "Too few replicas answered in time. A write may still be applied", 500) { IsTimeout = true };

    public static DynamoException Unavailable(string message) => new("ServiceUnavailable", message, 503);

    /// <summary>This error for a request that only reads. Its timeout has had no effect and is due to load, so it is throttling.</summary>
    public DynamoException OfRead() =>
        IsTimeout ? new(ThrottlingType, "Too few replicas answered in time") { IsTimeout = true } : this;

    /// <summary>Replaces the refusal of a later step of a write, since the earlier steps have taken effect.</summary>
    public DynamoException AsPossiblyApplied() => Internal($"{Message}. The write may still be applied");
}
