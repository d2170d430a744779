using System.Xml.Linq;
using Coterie.Clients;
using Coterie.Clients.Requests;
using Microsoft.AspNetCore.DataProtection.Repositories;

namespace Coterie.AspNetCore;

/// <summary>Stores the key ring of ASP.NET Core's data protection, which instances must share to read each other's cookies.</summary>
/// <remarks>
/// Instances that start together each find no usable key, and create one. An instance reads the ring again only once a day, so it would not
/// know the others' keys. Each element is therefore inserted at the next free position with a conditional write. If two keys for immediate
/// use compete for a position, the one that loses is dropped if the framework created it by itself. A key that the
/// application asked for is always stored, or the call fails.
/// </remarks>
internal sealed class KeyRepository(CoterieClient db, CqlName table, string ring) : IXmlRepository
{
    private static readonly RequestOptions Claim = new() { Consistency = Consistency.Quorum, SafeToRepeat = true };

    private readonly Lock _lock = new();

    /// <summary>
    /// The ring's known elements, by position. They include an element that won a position from this instance, which a read in this data
    /// centre may not return yet.
    /// </summary>
    private readonly SortedDictionary<int, string> _known = [];

    private bool _hasRead;

    public IReadOnlyCollection<XElement> GetAllElements()
    {
        lock (_lock)
        {
            ReadAsync().GetAwaiter().GetResult();
            _hasRead = true;
            return [.. _known.Values.Select(XElement.Parse)];
        }
    }

    public void StoreElement(XElement element, string friendlyName)
    {
        lock (_lock)
        {
            var isAutomatic = AutomaticKeyManager.IsCreating;
            try
            {
                StoreAsync(element, mayLose: isAutomatic && IsImmediateKey(element)).GetAwaiter().GetResult();
            }
            catch (CoterieException e) when (e.IsOutage() && isAutomatic && !IsImmediateKey(element))
            {
                // Ignore an outage while a future key is stored: an error would leave a starting instance without the current key too. The
                // framework creates the future key again later.
            }
        }
    }

    /// <summary>
    /// Whether the element is a key that is used at once. Other keys are created ahead of time, and reach all instances before they are
    /// used.
    /// </summary>
    private static bool IsImmediateKey(XElement element) => element.Name == "key"
        && (DateTimeOffset?)element.Element("activationDate") <= (DateTimeOffset?)element.Element("creationDate") + TimeSpan.FromMinutes(1);

    private async Task ReadAsync()
    {
        try
        {
            var rows = db.QueryAsync<(int, string)>($"SELECT position, xml FROM {table} WHERE ring = {ring}");
            await foreach (var (position, xml) in rows.ConfigureAwait(false))
            {
                _known[position] = xml;
            }
        }
        catch (InvalidRequestException e) when (e.IsMissingTable())
        {
            CqlStatement create = $"CREATE TABLE IF NOT EXISTS {table} (ring text, position int, xml text, PRIMARY KEY (ring, position))";
            await db.ExecuteAsync(create).ConfigureAwait(false);
        }
    }

    private async Task StoreAsync(XElement element, bool mayLose)
    {
        if (!_hasRead)
        {
            await ReadAsync().ConfigureAwait(false);
        }

        var xml = element.ToString(SaveOptions.DisableFormatting);
        for (var position = _known.Keys.LastOrDefault() + 1; ; position++)
        {
            CqlStatement insert = $"INSERT INTO {table} (ring, position, xml) VALUES ({ring}, {position}, {xml}) IF NOT EXISTS";
            var result = await db.ExecuteIfAsync<Row>(insert, Claim).ConfigureAwait(false);
            var stored = _known[position] = result.Applied ? xml : result.Current!.Xml;
            if (stored == xml || (mayLose && IsImmediateKey(XElement.Parse(stored))))
            {
                return;
            }
        }
    }

    private sealed record Row(string Xml);
}
