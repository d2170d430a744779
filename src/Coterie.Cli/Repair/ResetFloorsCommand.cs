using System.CommandLine;
using System.Globalization;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Repair;

/// <summary><c>coterie reset-floors</c> makes tables writable again after a wrong clock has moved their floors into the future.</summary>
internal static class ResetFloorsCommand
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    public static Command Create()
    {
        var contact = new AdminContact();
        var command = new Command("reset-floors", "Accept writes again after clocks were far ahead. Correct all clocks first");
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result, (client, admin) => ResetAsync(client, admin, cancellationToken), cancellationToken, Timeout));
        return command;
    }

    private static async Task<int> ResetAsync(AdminClient client, IPEndPoint contact, CancellationToken cancellationToken)
    {
        try
        {
            var json = RepairJson.Default.ResetFloorsBody;
            var request = new ResetFloorsBody(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());
            var answer = await client.PostAsync(contact, "/reset-floors", request, json, json, cancellationToken);
            var floor = DateTimeOffset.FromUnixTimeMilliseconds(answer.UnixMilliseconds);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"All tables accept writes from {floor:u} on. Absent members are reset when they return."));
            return ExitCodes.Success;
        }
        catch (AdminRefusedException refusal) when (!refusal.IsOfAccess)
        {
            Console.Error.WriteLine($"coterie: {refusal.Reason}");
            return ExitCodes.Failure;
        }
    }
}
