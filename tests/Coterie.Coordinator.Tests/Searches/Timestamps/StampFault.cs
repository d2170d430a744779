namespace Coterie.Coordinator.Tests.Searches.Timestamps;

/// <summary>A fault that can be planted in the search of server timestamps, or an assumption that it can drop.</summary>
public enum StampFault
{
    None,

    /// <summary>The coordinator ignores the replicas' newer timestamps. Mended in 0.3.0.</summary>
    NoSecondRound,

    /// <summary>A write moves above a bound that is far ahead without reading its row. Mended in 0.11.0.</summary>
    FarBoundIsUsed,

    /// <summary>That read returns no deletions. Mended in 0.11.0.</summary>
    ReadDropsDeletions,

    /// <summary>A write that reads only its own timestamp is not repeated. Mended in 0.12.0.</summary>
    EqualTimestampIsOwn,

    /// <summary>Moved rows do not bring their ceiling. Mended in 0.12.0.</summary>
    MoveCarriesNoCeiling,

    /// <summary>Restored rows do not bring their ceiling. Mended in 0.12.0.</summary>
    RestoreCarriesNoCeiling,

    /// <summary>A lost or old store does not ask its peers for their ceilings. Mended for old stores in 0.13.0.</summary>
    CeilingsAreNotFetched,

    /// <summary>An old store takes writes while it still asks for the ceilings. Mended in 0.13.0.</summary>
    OldCeilingsCountAsKnown,

    /// <summary>A new replica's comparison with one that has lost its store counts towards its majority. Mended in 0.13.0.</summary>
    EmptiedSourceCounts,

    /// <summary>A restart loses the ceiling.</summary>
    CeilingIsNotStored,

    /// <summary>A lost store asks for the ceilings while a write that it had acknowledged still waits. Mended in 0.13.0.</summary>
    WriteOutlastsLoss,

    /// <summary>A limit of the product: a peer does not answer while a lost store asks for the ceilings.</summary>
    PeerIsSilent,
}
