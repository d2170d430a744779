using Coterie.Cli.Start;

namespace Coterie.Cli.Tests.Start;

public sealed class JournalWriterTests
{
    [Theory]
    [InlineData(4, "2030-01-01T00:00:00.000Z warn: Coterie.Host[1] A request took long")]
    [InlineData(3, "node2: 2030-01-01T00:00:00.000Z fail: Coterie.Host[1] The store is damaged")]
    [InlineData(6, "2030-01-01T00:00:00.000Z info: Coterie.Host[1] A client wrote 00Z crit: this")]
    [InlineData(4, """{"Node":2,"Timestamp":"2030-01-01T00:00:00.000Z","EventId":1,"LogLevel":"Warning","State":{"LogLevel":"Debug"}}""")]
    [InlineData(4, "coterie: warning: waiting for the network")]
    [InlineData(3, "coterie: ClusterName is missing")]
    [InlineData(3, "<0>text")]
    public void A_line_begins_with_the_priority_of_its_level(int priority, string line)
    {
        using var journal = new StringWriter { NewLine = "\n" };
        using var writer = new JournalWriter(journal, JournalWriter.Error) { NewLine = "\n" };

        writer.Write(line[..3]);
        writer.WriteLine(line[3..]);

        Assert.Equal($"<{priority}>{line}\n", journal.ToString());
    }
}
