using Coterie.Model;
using Coterie.Model.Items;

namespace Coterie.Dynamo;

/// <summary>An error as DynamoDB's clients know it. They decide by <see cref="Type"/> and <see cref="Status"/> what to throw, and whether to try again.</summary>
public sealed class DynamoException(string type, string message, int status = 400) : Exception(message)
{
    public const string ValidationType = "ValidationException";
    public const string ConditionFailedType = "ConditionalCheckFailedException";
    public const string ConflictType = "TransactionConflictException";
    public const string NotFoundType = "ResourceNotFoundException";
    public const string AccessDeniedType = "AccessDeniedException";
    public const string LimitType = "LimitExceededException";
    public const string ThrottlingType = "ThrottlingException";

    public string Type => type;

    public int Status => status;

    /// <summary>What was there when a condition failed, if the request asked for it.</summary>
    public Item? Item { get; init; }

    /// <summary>Of a cancelled transaction, one for each action; null: nothing spoke against that one.</summary>
    public IReadOnlyList<DynamoException?>? Reasons { get; init; }

    /// <summary>The same request may succeed in a moment.</summary>
    public bool IsTransient => Status >= 500 || Type is ThrottlingType or ConflictType;

    /// <summary>What a transaction's answer calls it.</summary>
    public string ReasonCode => Type switch
    {
        ConditionFailedType => "ConditionalCheckFailed",
        ConflictType => "TransactionConflict",
        _ => "ValidationError",
    };

    /// <summary>Unlike other faults of a key, it refuses a transaction instead of cancelling it.</summary>
    internal bool IsOfEmptyKey { get; private init; }

    public static DynamoException Validation(string message) => new(ValidationType, message);

    public static DynamoException EmptyKey(string reason) => new(ValidationType, $"One or more parameter values are not valid. {reason}") { IsOfEmptyKey = true };

    /// <summary>The JSON is broken, or a value in it is of the wrong JSON type.</summary>
    public static DynamoException Serialization(string message) => new("SerializationException", message);

    /// <summary>DynamoDB has it, and Coterie does not.</summary>
    public static DynamoException NotSupported(string what, string instead) => Validation($"Coterie does not support {what}: {instead}");

    public static DynamoException NotFound(string table) => new(NotFoundType, $"Requested resource not found: Table: {Quoted.Of(table)} not found");

    public static DynamoException InUse(string message) => new("ResourceInUseException", message);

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

    /// <summary>A write may or may not have been applied.</summary>
    public static DynamoException Internal(string message) => new("InternalServerError", message, 500);

    public static DynamoException Unavailable(string message) => new("ServiceUnavailable", message, 503);
}
