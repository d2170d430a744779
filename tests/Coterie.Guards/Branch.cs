namespace Coterie.Guards;

/// <summary>One of the two values of a condition. A mutation blocks a branch, so that the condition always has the other value.</summary>
/// <param name="Number">Its number for <see cref="Injected.Switches"/>.</param>
/// <param name="File">The path from the repository's root.</param>
/// <param name="Member">The method or property that holds the condition.</param>
/// <param name="Condition">The condition's text on one line, numbered from its second occurrence in members of that name.</param>
/// <param name="IsGuard">Whether blocking it disables a guard.</param>
internal sealed record Branch(int Number, string File, int Line, string Member, string Condition, bool Value, bool IsGuard)
{
    /// <summary>Names the mutation within its file. It has no line number, so it survives changes to other code.</summary>
    public string Name => $"{Member}: never {(Value ? "true" : "false")}: {Condition}";

    public bool IsIn(string path) => File == path || File.StartsWith(path + '/', StringComparison.Ordinal);

    public override string ToString() => $"{File}:{Line}: {Name}";
}
