using Coterie.Dynamo.Expressions;

namespace Coterie.Dynamo.Requests;

/// <summary>Parses a request's conditions, updates and projections: expressions or legacy (pre-2014) parameters, never both.</summary>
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

    /// <summary>Parses the key condition. Unlike other legacy parameters, KeyConditions may accompany expressions: the .NET SDK mixes them.</summary>
    public Condition KeyCondition() => (Expression("KeyConditionExpression"), request["KeyConditions"]) switch
    {
        (not null, not null) => throw Mixed("KeyConditions", "KeyConditionExpression"),
        ({ } reader, _) => ConditionParser.Parse(reader),
        (_, { } given) when LegacyParameters.Key(given) is { } condition => condition,
        _ => throw DynamoException.Validation("Either the KeyConditions or KeyConditionExpression parameter must be specified in the request."),
    };

    public Update Update() => (Expression("UpdateExpression"), Legacy("AttributeUpdates")) switch
    {
        ({ } reader, _) => UpdateParser.Parse(reader),
        (_, { } given) => LegacyParameters.Updates(given),
        _ => Expressions.Update.Nothing,
    };

    /// <summary>Parses the projection. Returns null if all attributes are requested.</summary>
    public PathTree? Projection() => (Expression("ProjectionExpression"), Legacy("AttributesToGet")) switch
    {
        ({ } reader, _) => PathTree.Of(reader.AtEnd(reader.List(reader.Path)), "ProjectionExpression"),
        (_, { } given) => LegacyParameters.Projection(given),
        _ => null,
    };

    /// <summary>Rejects mixed styles and unused placeholders. Call this after parsing all of the operation's clauses.</summary>
    public void Finish()
    {
        if (_expression is not null && _legacy is not null)
        {
            throw Mixed(_legacy, _expression);
        }

        _placeholders.CheckAllAreUsed(hasExpression: _expression is not null);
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
