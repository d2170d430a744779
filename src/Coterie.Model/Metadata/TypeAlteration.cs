using System.Collections.Immutable;
using Coterie.Model.Types;

namespace Coterie.Model.Metadata;

/// <summary>One clause of ALTER TYPE.</summary>
public abstract record TypeAlteration;

/// <summary>Appends a field to a user-defined type.</summary>
/// <param name="IfNotExists">Whether to leave an existing field of this name unchanged, regardless of its type.</param>
public sealed record AddField(string Name, CqlType Type, bool IfNotExists) : TypeAlteration;

/// <summary>Renames fields of a user-defined type.</summary>
/// <param name="IfExists">Whether to skip fields that do not exist.</param>
public sealed record RenameFields(ImmutableArray<(string From, string To)> Names, bool IfExists) : TypeAlteration;
