using Coterie.Tools.Histories;
using Coterie.Tools.Lab;

namespace Coterie.Tools.Workloads;

/// <summary>The parsed response to a conditional write of a register.</summary>
/// <param name="There">If the write was not applied, the current value; <see cref="RegisterCall.Nothing"/> if there is none.</param>
internal readonly record struct ConditionalAnswer(bool IsApplied, long There)
{
    /// <summary>Returns null if the response has no [applied] result.</summary>
    public static ConditionalAnswer? Read(LabAnswer answer) => answer.Result is { Rows: [[{ } applied, ..] row] }
        // The first column is [applied]. If it is false, the last column holds the current value.
        ? new ConditionalAnswer(applied.Span[0] != 0, row.Length > 1 && row[^1] is { } there ? WireValue.ReadBigint(there) : RegisterCall.Nothing)
        : null;
}
