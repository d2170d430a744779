namespace Coterie.Dynamo;

/// <summary>Request limits from "Constraints in Amazon DynamoDB". Limits on stored data are in <see cref="Model.Limits"/>.</summary>
public static class DynamoLimits
{
    public const int RequestBytesMax = 16 * 1024 * 1024;

    public const int ItemBytesMax = 400 * 1024;

    public const int HashKeyBytesMax = 2_048;

    public const int RangeKeyBytesMax = 1_024;

    public const int AttributeNameBytesMax = 65_535;

    /// <summary>The maximum length of table, index, key attribute and placeholder names.</summary>
    public const int NameLengthMax = 255;

    public const int ExpressionBytesMax = 4 * 1024;

    /// <summary>The maximum number of names, values and brackets in a request's JSON: enough for two items packed with tiny values.</summary>
    public const int RequestTokensMax = 2_000_000;

    /// <summary>The maximum number of operators and functions in one expression.</summary>
    public const int OperatorsMax = 300;

    public const int InOperandsMax = 100;

    /// <summary>The maximum bytes that Query and Scan read for one page, before filtering.</summary>
    public const int PageBytesMax = 1024 * 1024;

    public const int SegmentsMax = 1_000_000;

    public const int BatchWritesMax = 25;

    public const int BatchGetsMax = 100;

    public const int BatchAnswerBytesMax = 16 * 1024 * 1024;

    public const int TransactionItemsMax = 100;

    public const int TransactionBytesMax = 4 * 1024 * 1024;

    public const int TokenLengthMax = 36;

    public const int StatementLengthMax = 8_192;

    public const int BatchStatementsMax = 25;

    /// <summary>The maximum number of keys and key ranges that the WHERE clause of one SELECT names.</summary>
    public const int KeyRangesMax = 100;

    public const int NextTokenLengthMax = 32_768;

    public const int GlobalIndexesMax = 20;

    public const int LocalIndexesMax = 5;

    public const int ListedTablesMax = 100;
}
