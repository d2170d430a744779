using System.CommandLine;
using System.Net;
using Coterie.Cli.Members;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Snapshots;
using Coterie.Host.Start;

namespace Coterie.Cli.Snapshots;

/// <summary><c>coterie declare-rollback</c>: records that nodes were restored together from snapshots of their volumes.</summary>
internal static class DeclareRollbackCommand
{
    private const string Nothing = "nothing was declared";

    public static Command Create()
    {
        var named = new Argument<string[]>("NODE") { Description = "The nodes that were restored (id, name or address; default: all)" };
        var yes = new Option<bool>("--yes") { Description = "Do not ask before restarting the nodes" };
        var minority = new Option<bool>("--minority") { Description = "Allow half of the nodes or fewer. The others must then be emptied" };
        var contact = new AdminContact();
        var command = new Command("declare-rollback", "Record that the nodes were restored together from snapshots of their volumes")
        {
            named, yes, minority,
        };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result,
            (client, admin) => RunAsync(
                client, admin, result.GetValue(named) ?? [], result.GetValue(yes), result.GetValue(minority), cancellationToken),
            cancellationToken));
        return command;
    }

    /// <summary>Why the nodes cannot be declared one rollback; null if they can.</summary>
    /// <param name="nodes">Each node with its status, which is null if it has not answered.</param>
    /// <param name="areNamed">Whether the operator has listed them, and so has made a choice.</param>
    internal static string? Problem(IReadOnlyList<(PeerReport Node, StatusReport? Status)> nodes, bool areNamed)
    {
        const string Choose = "name the nodes that were restored together";
        if (Labels(static status => status is null) is { Length: > 0 } silent)
        {
            return $"no answer from {silent}: start all nodes, or {Choose}";
        }

        if (Labels(static status => status!.IsAbandoned) is { Length: > 0 } abandoned)
        {
            return $"a rollback is already recorded, which {abandoned} has missed. "
                + "If that rollback was undone, stop the nodes that have it, restart the others, and name them";
        }

        // The longest log would be copied to the others, and may hold a TRUNCATE that the rollback was meant to undo.
        if (!areNamed && nodes.DistinctBy(static one => one.Status!.Epoch).Count() > 1)
        {
            return $"the nodes have different versions of the schema, and all would get the latest: {Choose}";
        }

        return !areNamed && Labels(static status => status!.DisputedWith is [_, ..]) is { Length: > 0 } disputed
            ? $"the store of {disputed} contradicts another, and may be from a time that was undone: {Choose}"
            : null;

        string Labels(Func<StatusReport?, bool> filter) =>
            string.Join(", ", nodes.Where(one => filter(one.Status)).Select(static one => one.Node.Label));
    }

    private static async Task<int> RunAsync(
        AdminClient client, IPEndPoint contact, string[] named, bool isConfirmed, bool mayBeMinority, CancellationToken cancellationToken)
    {
        var members = (await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken)).Nodes;
        if (Array.Find(named, name => NamedNode.Find(members, name) is null) is { } unknown)
        {
            return await Removal.RefuseAsync(NamedNode.Unknown(members, unknown), ExitCodes.Failure);
        }

        List<PeerReport> chosen = named.Length == 0 ? [.. members] : [.. named.Select(name => NamedNode.Find(members, name)!).Distinct()];
        if (2 * chosen.Count <= members.Count && !mayBeMinority)
        {
            var why = $"{Nothing}: {chosen.Count} of {members.Count} nodes cannot record a rollback, and would serve nobody. "
                + "Add --minority if you will empty the others";
            return await Removal.RefuseAsync(why, ExitCodes.Failure);
        }

        var nodes = await Task.WhenAll(chosen.Select(async node => (Node: node, Status: await StatusOfAsync(node))));
        foreach (var (node, status) in nodes)
        {
            Console.WriteLine($"{node.Label}: {(status is null ? "no answer" : $"epoch {status.Epoch}, {status.ServiceDescription}")}");
        }

        if (Problem(nodes, areNamed: named.Length > 0) is { } problem)
        {
            return await Removal.RefuseAsync($"{Nothing}: {problem}", ExitCodes.Failure);
        }

        Console.WriteLine("These nodes restart, and all feeds get a break. From format level 12, all other stores are then refused.");
        if (await Removal.ConfirmAsync(isConfirmed, "Declare the rollback?", Nothing) is { } exitCode)
        {
            return exitCode;
        }

        var failures = (await Task.WhenAll(chosen.Select(DeclareAsync))).OfType<string>().ToList();
        if (failures.Count > 0)
        {
            var why = $"{string.Join("; ", failures)}. See coterie status when the others are back";
            return await Removal.RefuseAsync(why, ExitCodes.Failure);
        }

        Console.WriteLine("The rollback is declared. When coterie status shows the nodes as ready, run coterie repair.");
        return ExitCodes.Success;

        async Task<StatusReport?> StatusOfAsync(PeerReport node)
        {
            try
            {
                var target = new AdminTarget(contact, node);
                return await client.GetAsync(target, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
            }
            catch (IOException)
            {
                return null;
            }
        }

        async Task<string?> DeclareAsync(PeerReport node)
        {
            try
            {
                var (target, type) = (new AdminTarget(contact, node), RollbackJson.Default.RollbackBody);
                await client.PostAsync(target, RollbackDeclaration.Path, new RollbackBody(node.Id), type, type, cancellationToken);
                return null;
            }
            catch (IOException failure)
            {
                return $"{node.Label} was not marked: {(failure as AdminRefusedException)?.Reason ?? failure.Message}";
            }
        }
    }
}
