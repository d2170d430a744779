using System.Text.Json.Nodes;
using Coterie.Dynamo.Tables;
using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Workloads;

/// <summary>
/// Builds the request JSON of <see cref="ItemWorkload"/>. An item has the key (<c>p</c>, <c>s</c>), its trail of write ids <c>t</c>, the
/// trail's length <c>n</c> and its last id <c>w</c>. The index keys derive from that id: every item has <c>r</c>, and most have <c>g</c>.
/// Each round has its own items, two in each of two partitions.
/// </summary>
internal static class ItemRequests
{
    public const string Table = "items";
    public const string Named = $"'TableName':'{Table}'";
    public const string Local = "by_pr";
    public const string Global = "by_gr";
    public const string Added = "by_r";
    public const string StreamOn = "'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'";
    public const int Keys = 4;
    public const int Ranks = 5;
    public const int Groups = 3;

    public static int PartitionOf(int round, int key) => (2 * round) + (key / 2);

    public static int NumberOf(JsonNode item, string attribute) => int.Parse(item[attribute]!["N"]!.GetValue<string>(), provider: null);

    public static (int Round, int Key) PlaceOf(JsonNode item) => (NumberOf(item, "p") / 2, (NumberOf(item, "p") % 2 * 2) + NumberOf(item, "s"));

    public static string TrailOf(JsonNode? item) => item is null ? "" : string.Concat(item["t"]!["L"]!.AsArray().Select(static id => $" {id!["N"]}"));

    /// <summary>True if all attributes of the item come from the same write.</summary>
    public static bool IsWhole(JsonNode item) => TrailOf(item) is var trail && ItemStep.LastOf(trail) is var id
        && NumberOf(item, "w") == id && NumberOf(item, "n") == ItemStep.IdsOf(trail).Count() && NumberOf(item, "r") == id % Ranks && (item["g"] is null ? null : NumberOf(item, "g")) == GroupOf(id);

    public static string CreateTable(TableMode mode, bool hasIndexes, bool hasStream = false)
    {
        var hasGlobal = hasIndexes && mode == TableMode.Global;
        return $"{{{Named},'BillingMode':'PAY_PER_REQUEST','Tags':[{{'Key':'coterie:consistency','Value':'{mode.ToString().ToLowerInvariant()}'}}],{Schema("p", "s")},"
            + (hasStream ? $"'StreamSpecification':{{{StreamOn}}}," : "")
            + Defined(hasGlobal ? "psrg" : hasIndexes ? "psr" : "ps")
            + (hasIndexes ? $",'LocalSecondaryIndexes':[{Index(Local, "p", "r")}]" : "")
            + (hasGlobal ? $",'GlobalSecondaryIndexes':[{Index(Global, "g", "r")}]}}" : "}");
    }

    public static string AddIndex() => $"{{{Named},{Defined("rs")},'GlobalSecondaryIndexUpdates':[{{'Create':{Index(Added, "r", "s")}}}]}}";

    public static string Key(int round, int key) => $"{Named},'Key':{{{KeyAttributes(round, key)}}}";

    public static string Query(string index, string attribute, int value, bool isConsistent, bool isForward) =>
        $"{{{Named},'IndexName':'{index}','ConsistentRead':{Flag(isConsistent)},'ScanIndexForward':{Flag(isForward)},"
        + $"'KeyConditionExpression':'{attribute} = :v','ExpressionAttributeValues':{{':v':{Number(value)}}}}}";

    public static string Flag(bool value) => value ? "true" : "false";

    public static string Number(long value) => $"{{'N':'{value}'}}";

    /// <summary>Returns the JSON members of a put, update, delete or condition check, for use alone or in a transaction.</summary>
    public static string Action(int round, ItemStep step, int id)
    {
        var (trail, group) = ($"{{'L':[{Number(id)}]}}", GroupOf(id));
        List<string> values = step.Last is > 0 ? [$"':last':{Number(step.Last.Value)}"] : [];
        var action = Key(round, step.Key);
        if (step.Effect == ItemEffect.Put)
        {
            action = $"{Named},'Item':{{{KeyAttributes(round, step.Key)},'t':{trail},'n':{Number(1)},'w':{Number(id)},'r':{Number(id % Ranks)}{(group is null ? "" : $",'g':{Number(group.Value)}")}}}";
        }
        else if (step.Effect == ItemEffect.Append)
        {
            action += $",'UpdateExpression':'ADD n :one SET t = list_append(if_not_exists(t, :none), :t), w = :w, r = :r{(group is null ? " REMOVE g" : ", g = :g")}'";
            values.Add($"':one':{Number(1)},':none':{{'L':[]}},':t':{trail},':w':{Number(id)},':r':{Number(id % Ranks)}{(group is null ? "" : $",':g':{Number(group.Value)}")}");
        }

        return action
            + (step.Last is null ? "" : $",'ConditionExpression':'{(step.Last == 0 ? "attribute_not_exists(w)" : "w = :last")}','ReturnValuesOnConditionCheckFailure':'ALL_OLD'")
            + (values.Count == 0 ? "" : $",'ExpressionAttributeValues':{{{string.Join(',', values)}}}");
    }

    public static string NameOf(ItemEffect effect) => effect switch
    {
        ItemEffect.Put => "Put",
        ItemEffect.Append => "Update",
        ItemEffect.Delete => "Delete",
        _ => "ConditionCheck",
    };

    private static int? GroupOf(int id) => id % (Groups + 1) is var group && group < Groups ? group : null;

    private static string KeyAttributes(int round, int key) => $"'p':{Number(PartitionOf(round, key))},'s':{Number(key % 2)}";

    private static string Defined(string names) => $"'AttributeDefinitions':[{string.Join(',', names.Select(static name => $"{{'AttributeName':'{name}','AttributeType':'N'}}"))}]";

    private static string Schema(string hash, string range) => $"'KeySchema':[{{'AttributeName':'{hash}','KeyType':'HASH'}},{{'AttributeName':'{range}','KeyType':'RANGE'}}]";

    private static string Index(string name, string hash, string range) => $"{{'IndexName':'{name}',{Schema(hash, range)},'Projection':{{'ProjectionType':'ALL'}}}}";
}
