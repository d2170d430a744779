namespace Coterie;

/// <summary>The collection of tests that measure their whole process, such as its memory. No other test of the project runs beside them.</summary>
[CollectionDefinition(nameof(Alone), DisableParallelization = true)]
public sealed class Alone;
