using Coterie.Tools.Histories;
using Coterie.Tools.Lab;

namespace Coterie.Tools.Workloads;

/// <summary>What the answer to a conditional write of a register says.</summary>
/// <param name="There">If it was not done: the value that is there instead; <see cref="RegisterCall.Nothing"/>: none.</param>
internal readonly record struct ConditionalAnswer(bool IsApplied, long There)
{
    /// <summary>Null: it says nothing of the kind.</summary>
    public static ConditionalAnswer? Read(LabAnswer answer) => answer.Result is { Rows: [[{ } applied, ..] row] }
        // The first column says whether it was done; the last, if it was not, is what is there.
        ? new ConditionalAnswer(applied.Span[0] != 0, row.Length > 1 && row[^1] is { } there ? WireValue.ReadBigint(there) : RegisterCall.Nothing)
        : null;
}
