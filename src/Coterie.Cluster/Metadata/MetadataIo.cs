using Coterie.Cluster.Transport;

namespace Coterie.Cluster.Metadata;

/// <summary>The nondeterministic inputs of the metadata log and of the bootstrap.</summary>
/// <param name="Random">Randomizes pauses. Must not be shared.</param>
public sealed record MetadataIo(IMessenger Messenger, TimeProvider Time, Random Random, IdSource Ids);
