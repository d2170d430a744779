using Coterie.Model.Items;

namespace Coterie.Dynamo.Expressions;

/// <summary>Parses an UpdateExpression: SET, REMOVE, ADD and DELETE, each at most once, in any order.</summary>
internal sealed class UpdateParser(ExpressionReader reader)
{
    public static Update Parse(ExpressionReader reader)
    {
        var parser = new UpdateParser(reader);
        var actions = new List<UpdateAction>();
        while (!reader.IsAtEnd)
        {
            var verb = reader.TryTake("SET") ? UpdateVerb.Set
                : reader.TryTake("REMOVE") ? UpdateVerb.Remove
                : reader.TryTake("ADD") ? UpdateVerb.Add
                : reader.TryTake("DELETE") ? UpdateVerb.Delete
                : throw reader.SyntaxError();
            if (actions.Exists(action => action.Verb == verb))
            {
                throw reader.Invalid($"The \"{verb.ToString().ToUpperInvariant()}\" section can only be used once in an update expression;");
            }

            actions.AddRange(reader.List(() => parser.Action(verb)));
        }

        return new Update(actions);
    }

    private UpdateAction Action(UpdateVerb verb) => new(verb, reader.Path(), verb switch
    {
        UpdateVerb.Set => Assigned(),
        UpdateVerb.Add => Delta("ADD", static kind => kind == ItemKind.N || kind.IsSet),
        UpdateVerb.Delete => Delta("DELETE", static kind => kind.IsSet),
        _ => null,
    });

    /// <summary>Parses the value of ADD or DELETE. Their errors spell out the type.</summary>
    private Constant Delta(string verb, Func<ItemKind, bool> fits) => reader.Constant() is var constant && fits(constant.Value.Kind) ? constant
        : throw reader.Invalid($"Incorrect operand type for operator or function; operator: {verb}, operand type: " + constant.Value.Kind switch
        {
            ItemKind.S => "STRING",
            ItemKind.N => "NUMBER",
            ItemKind.B => "BINARY",
            ItemKind.BOOL => "BOOLEAN",
            ItemKind.L => "LIST",
            ItemKind.M => "MAP",
            _ => "NULL",
        });

    /// <summary>Parses the equals sign and the value of a SET action.</summary>
    private Operand Assigned()
    {
        reader.Expect("=");
        return Value();
    }

    private Operand Value()
    {
        var left = Operand();
        var sign = reader.Token;
        return sign is "+" or "-" && reader.TryTakeOperator(sign) ? new Sum(Typed(left, sign, IsNumber), Typed(Operand(), sign, IsNumber), Subtracts: sign == "-") : left;

        static bool IsNumber(ItemKind kind) => kind == ItemKind.N;
    }

    private Operand Operand()
    {
        if (reader.TryTakeOperator("("))
        {
            var enclosed = Value();
            reader.Expect(")");
            return enclosed;
        }

        if (!reader.IsCall)
        {
            return reader.PathOrConstant();
        }

        var name = reader.Token;
        var arguments = name is "if_not_exists" or "list_append" ? reader.Call(2, Operand) : throw reader.UnknownFunction();
        return name == "if_not_exists" ? new IfNotExists(reader.RequirePath(arguments[0], name), arguments[1])
            : arguments.Any(static argument => argument is ListAppend) ? throw reader.Invalid($"The function is not allowed to be used this way in an expression; function: {name}")
            : new ListAppend(Typed(arguments[0], name, IsList), Typed(arguments[1], name, IsList));

        static bool IsList(ItemKind kind) => kind == ItemKind.L;
    }

    /// <summary>Rejects a constant of a type that the operator or function can never accept.</summary>
    private Operand Typed(Operand operand, string what, Func<ItemKind, bool> fits) => operand is Constant { Value.Kind: var kind } && !fits(kind)
        ? throw reader.Invalid($"Incorrect operand type for operator or function; operator or function: {what}, operand type: {kind}")
        : operand;
}
