using Coterie.Testing;

namespace Coterie.AspireHosting.Running;

/// <summary>The directory in which a cluster keeps its data between runs.</summary>
internal static class PersistentData
{
    /// <summary>
    /// Checks that the directory holds no cluster of another size. A cluster bootstraps only once: with fewer nodes, rows would be missing,
    /// and extra nodes would wait forever to bootstrap another cluster.
    /// </summary>
    /// <exception cref="InvalidOperationException">The directory holds a cluster of another size.</exception>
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
