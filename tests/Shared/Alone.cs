namespace Coterie;

/// <summary>The collection for tests that measure their whole process, such as its memory. They run without parallelism.</summary>
[CollectionDefinition(nameof(Alone), DisableParallelization = true)]
public sealed class Alone;
