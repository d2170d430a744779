namespace Coterie.Guards.Tests;

public sealed class GuardTests
{
    [Theory]
    [InlineData("if (a) return;", "a=True")]
    [InlineData("if (!a) { Log(); throw e; }", "a=False")]
    [InlineData("if (a) Work();", "a=False")]
    [InlineData("if (a || b) continue;", "a=True b=True")]
    [InlineData("if (a && !b) break;", "a=False b=True b=False")]
    [InlineData("x = a && (b || c);", "a=False b=True c=True c=False")]
    [InlineData("x = done ? Work(x) : x;", "done=False")]
    [InlineData("while (a) Work();", "")]
    [InlineData("if (a is not { } b) return;", "")]
    [InlineData("if (a is { } b) return;", "a is { } b=True")]
    [InlineData("if (!Try(out var b)) return;", "")]
    public void A_guard_is_the_value_with_which_the_code_does_less(string statement, string guards) => Assert.Equal(
        guards,
        string.Join(' ', BranchesOf(statement).Where(static one => one.IsGuard).Select(static one => $"{one.Condition}={one.Value}")));

    [Fact]
    public void A_reason_follows_its_guard_to_another_line_but_not_to_another_condition()
    {
        var reasons = new Reasons(["# comment", "f.cs", "  M: never true: a #2", "  M: never true: b", "    Why."]);
        var branches = BranchesOf("if (a) return;\nif (c) return;\nif (a) return;");

        Assert.Equal([3], branches.Where(reasons.Excuses).Select(static branch => branch.Line));
        Assert.Equal(["f.cs: M: never true: b"], reasons.StaleAmong(branches));
        Assert.Throws<GuardsException>(static () => new Reasons(["f.cs", "  M: never true: a"]));
    }

    [Fact]
    public void A_diff_selects_the_guards_on_its_new_lines()
    {
        var changed = new ChangedLines(
            "+++ b/other.cs\n@@ -1 +1 @@\n+++ b/f.cs\n@@ -1,0 +2 @@ class C\n@@ -3 +3,0 @@\n@@ -5 +4,2 @@\n+++ /dev/null\n@@ -1,9 +0,0 @@");
        var guards = BranchesOf(string.Concat(Enumerable.Repeat("if (a) return;\n", 6))).Where(static branch => branch.IsGuard);

        Assert.Equal([2, 4, 5], guards.Where(changed.Contain).Select(static branch => branch.Line));
    }

    [Fact]
    public void A_journal_that_was_cut_off_keeps_its_whole_lines()
    {
        var path = Path.GetTempFileName();
        try
        {
            new Journal(path).Add(new("first", 1, Ending.Failed, 0, []));
            File.AppendAllText(path, "\n{\"Test\":\"cut");
            new Journal(path).Add(new("second", 1, Ending.Hung, 0, []));

            var resumed = new Journal(path);
            Assert.Equal((Ending.Failed, Ending.Hung), (resumed.Find("first", 1)?.Ending, resumed.Find("second", 1)?.Ending));
        }
        finally
        {
            File.Delete(path);
        }
    }

    private static IReadOnlyList<Branch> BranchesOf(string statements)
    {
        var instrumenter = new Instrumenter();
        instrumenter.Rewrite("f.cs", $"class C {{ void M() {{ {statements} }} }}");
        return instrumenter.Branches;
    }
}
