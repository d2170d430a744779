using Coterie.Dynamo.Expressions;

namespace Coterie.Dynamo.Requests;

/// <summary>The conditions, updates and projections of one request, whether it gives them as expressions or as the parameters of before 2014. It may not mix the two.</summary>
internal sealed class Clauses(Fields request)
{
    private readonly Placeholders _placeholders = new(request);
    private string? _expression;
    private string? _legacy;

    public static DynamoException Mixed(string legacy, string expression) => DynamoException.Validation(
        $"Can not use both expression and non-expression parameters in the same request: Non-expression parameters: {{{legacy}}} Expression parameters: {{{expression}}}");

    public Condition? Condition() => Condition("ConditionExpression", "Expected", LegacyParameters.Expected);

    /// <param name="legacyName"><c>QueryFilter</c> or <c>ScanFilter</c>.</param>
    public Condition? Filter(string legacyName) => Condition("FilterExpression", legacyName, LegacyParameters.Filter);

    /// <summary><c>KeyConditions</c> is the one old parameter that may stand beside other expressions. Amazon's .NET SDK sends that.</summary>
    public Condition KeyCondition() => (Expression("KeyConditionExpression"), request["KeyConditions"]) switch
    {
        (not null, not null) => throw Mixed("KeyConditions", "KeyConditionExpression"),
        ({ } reader, _) => ConditionParser.Parse(reader),
        (_, { } given) when LegacyParameters.Filter(given, isAny: false) is { } condition => condition,
        _ => throw DynamoException.Validation("Either the KeyConditions or KeyConditionExpression parameter must be specified in the request."),
    };

    public Update Update() => (Expression("UpdateExpression"), Legacy("AttributeUpdates")) switch
    {
        ({ } reader, _) => UpdateParser.Parse(reader),
        (_, { } given) => LegacyParameters.Updates(given),
        _ => Expressions.Update.Nothing,
    };

    /// <summary>Null: all attributes.</summary>
    public PathTree? Projection() => (Expression("ProjectionExpression"), Legacy("AttributesToGet")) switch
    {
        ({ } reader, _) => PathTree.Of(reader.AtEnd(reader.List(reader.Path)), "ProjectionExpression"),
        (_, { } given) => LegacyParameters.Projection(given),
        _ => null,
    };

    /// <summary>Call it when all that the operation takes has been asked for.</summary>
    public void Finish()
    {
        if (_expression is not null && _legacy is not null)
        {
            throw Mixed(_legacy, _expression);
        }

        _placeholders.CheckAllAreUsed();
    }

    private Condition? Condition(string expressionName, string legacyName, Func<Fields, bool, Condition?> readLegacy)
    {
        var (reader, legacy, joiner) = (Expression(expressionName), Legacy(legacyName), Legacy("ConditionalOperator")?.AsChoice("AND", "OR"));
        var condition = reader is not null ? ConditionParser.Parse(reader) : legacy is { } given ? readLegacy(given, joiner == "OR") : null;
        return condition is null && joiner is not null ? throw DynamoException.Validation($"ConditionalOperator can only be used when {legacyName} has elements") : condition;
    }

    private ExpressionReader? Expression(string parameter)
    {
        if (request[parameter] is not { } text)
        {
            return null;
        }

        _expression = parameter;
        return new ExpressionReader(parameter, text.AsString(), _placeholders);
    }

    private Fields? Legacy(string parameter)
    {
        var given = request[parameter];
        _legacy = given is null ? _legacy : parameter;
        return given;
    }
}
