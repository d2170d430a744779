using Coterie.Testing;

namespace Coterie.AspireHosting.Running;

/// <summary>The directory in which a cluster keeps its data between runs.</summary>
internal static class KeptData
{
    /// <summary>A cluster forms once. With fewer nodes it would lack rows, and further ones would wait for ever to form another.</summary>
    /// <exception cref="InvalidOperationException">It holds a cluster of another size.</exception>
    public static void EnsureFits(string directory, int nodes)
    {
        var kept = 0;
        while (Directory.Exists(CoterieCluster.DirectoryOf(directory, kept)))
        {
            kept++;
        }

        if (kept != 0 && kept != nodes)
        {
            throw new InvalidOperationException($"{directory} holds a cluster of another size. Ask for WithNodes({kept}), or remove the directory to begin with an empty cluster.");
        }
    }
}
