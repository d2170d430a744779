namespace Coterie.WebConsole.Guides;

/// <summary>
/// The contents of the guides' index, as addresses below <see cref="GuideFiles.Folder"/>.
/// It lists only entry pages: each of them links to its own subpages.
/// </summary>
internal static class GuideIndex
{
    /// <summary>The pages that a newcomer reads, in order.</summary>
    public static IReadOnlyList<(string Title, string Page, string Summary)> FirstSteps { get; } =
    [
        ("Try it", "guide/console", "Start three nodes, run a query, and kill a node in the lab."),
        ("Design a table", "guide/tables", "Choose its keys from the queries that it must answer."),
        ("Use it from .NET", "guide/dotnet", "Connect, write and read with the client."),
        ("Deploy", "guide/deploy", "Run three servers, with backups and alerts."),
        ("Troubleshoot", "guide/troubleshooting", "Find out what is wrong, and what to do about it."),
    ];

    /// <summary>The ideas of a leaderless database, each with the place that explains it.</summary>
    public static IReadOnlyList<(string Title, string Address)> Ideas { get; } =
    [
        ("Quorums", "consistency"),
        ("Stale reads", "consistency/stale-reads"),
        ("Hints", "consistency/node-down"),
        ("Read repair", "consistency/stale-reads#read-repair"),
        ("Merkle trees", "guide/repair#merkle-trees"),
        ("Tombstones", "consistency/deletes"),
    ];

    /// <summary>All entry pages, grouped by task like the table in the README.</summary>
    public static IReadOnlyList<(string Title, string[] Pages)> Tasks { get; } =
    [
        ("Look up a command or a setting", ["commands", "configuration", "guide/shell", "guide/console", "metrics", "limits"]),
        ("Know what is guaranteed",
            [
                "consistency", "how-it-is-tested", "guide/carts", "guide/events", "guide/feed", "guide/regions",
                "guide/leader-or-leaderless", "quorum-mathematics",
            ]),
        ("Bring an application", ["guide/tables", "compatibility", "guide/migrate", "guide/dynamodb", "guide/partiql"]),
        ("Use it from .NET", ["guide/dotnet", "guide/testing", "guide/aspire", "guide/dotnet-software"]),
        ("Install it", ["guide/deploy", "guide/large-machines", "guide/containers", "guide/kubernetes", "guide/platforms", "security"]),
        ("Operate it", ["guide/troubleshooting", "guide/operate", "guide/backups", "guide/repair", "guide/upgrade"]),
        ("See measurements", ["performance", "failover"]),
        ("Understand the code", ["ARCHITECTURE", "GLOSSARY", "decisions/README", "formats"]),
        ("Change the code", ["HACKING", "simulation", "mutations", "notices"]),
    ];

    /// <summary>Whether an address is that of a page for those who work on Coterie itself.</summary>
    public static bool IsAboutCode(string address) => address[GuideFiles.Folder.Length..].Split('/', '#')[0]
        is "ARCHITECTURE" or "decisions" or "formats" or "HACKING" or "simulation" or "mutations";
}
