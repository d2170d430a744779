namespace Coterie.Clients.Events;

/// <summary>The outcome of an append or a command.</summary>
/// <typeparam name="T">The base type of the events.</typeparam>
/// <param name="Version">The stream's version right after it.</param>
/// <param name="Events">The events that it stored. A command may have decided on none.</param>
/// <param name="IsRepeat">Whether this is the outcome of an earlier call with the same id.</param>
public sealed record AppendResult<T>(long Version, IReadOnlyList<T> Events, bool IsRepeat);
