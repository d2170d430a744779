using Coterie.Cql.Plans;

namespace Coterie.Server.Access;

/// <summary>Masks passwords in role statements, for traces and logs.</summary>
internal static class PasswordText
{
    private const string Word = "password";

    public static string Hide(string statement, Plan plan) =>
        plan is AccessPlan && statement.IndexOf(Word, StringComparison.OrdinalIgnoreCase) is >= 0 and var at ? $"{statement.AsSpan(0, at + Word.Length)} *******" : statement;
}
