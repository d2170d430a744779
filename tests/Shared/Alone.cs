namespace Coterie;

/// <summary>The collection for tests that measure their whole process, such as its memory. They run without parallelism.</summary>
#pragma warning disable xUnit1073 // Every test project compiles this file, and only some have such tests.
[CollectionDefinition(nameof(Alone), DisableParallelization = true)]
public sealed class Alone;
