using Coterie.Dynamo.Expressions;
using Coterie.Model.Items;

namespace Coterie.Dynamo.PartiQL;

/// <summary>Parses the SET and REMOVE clauses of an UPDATE, which may be repeated in any order.</summary>
internal sealed class AssignmentParser(StatementReader reader, ValueParser values)
{
    public Update Clauses()
    {
        List<UpdateAction> actions = [];
        while (reader.Is("SET") || reader.Is("REMOVE"))
        {
            actions.AddRange(reader.TryTake("SET") ? reader.List(Assignment) : reader.After("REMOVE", () => reader.List(Removal)));
        }

        return actions.Count > 0 ? new Update(actions) : throw reader.Expected("SET or REMOVE");
    }

    private UpdateAction Removal() => new(UpdateVerb.Remove, reader.Path(), null);

    private UpdateAction Assignment()
    {
        var path = reader.Path();
        reader.Expect("=");
        return TryTakeCall("set_add") ? SetChange(UpdateVerb.Add, path)
            : TryTakeCall("set_delete") ? SetChange(UpdateVerb.Delete, path)
            : new UpdateAction(UpdateVerb.Set, path, Arithmetic());
    }

    private UpdateAction SetChange(UpdateVerb verb, AttributePath target) => reader.Enclosed(() =>
        !reader.Path().Equals(target) ? throw DynamoException.Validation("The first argument to SET_ADD or SET_DELETE must be the path that is assigned")
        : reader.After(",", () => values.Value()) is { Kind.IsSet: true } elements ? new UpdateAction(verb, target, new Constant(elements))
        : throw DynamoException.Validation("The second argument to SET_ADD or SET_DELETE must be a set"));

    private Operand Arithmetic()
    {
        var sum = Operand();
        while (reader.Token is ("+" or "-") and var sign && reader.TryTakeOperator(sign))
        {
            sum = new Sum(sum, Operand(), Subtracts: sign == "-");
        }

        return sum;
    }

    private Operand Operand() =>
        reader.Token == "(" ? reader.Enclosed(Arithmetic)
        : TryTakeCall("list_append") ? reader.Enclosed(() => new ListAppend(Operand(), reader.After(",", Operand)))
        : TryTakeCall("if_not_exists") ? reader.Enclosed(() => new IfNotExists(reader.Path(), reader.After(",", Operand)))
        : values.PathOrConstant();

    private bool TryTakeCall(string function) => reader.IsCall && reader.TryTakeOperator(function);
}
