namespace Coterie.Model.Reads;

/// <summary>The flags byte before the <see cref="ReadCommand"/> in a read request. It selects the form of the reply.</summary>
[Flags]
public enum ReadRequestHead : byte
{
    /// <summary>The rows (<see cref="ReadResponse"/>).</summary>
    Data = 0,

    /// <summary>Only a digest of the rows (<see cref="ReadDigest"/>).</summary>
    Digest = 1,

    /// <summary>With a digest: also the newest timestamp, which costs a walk over every cell.</summary>
    WithNewest = 2,

    /// <summary>Required with a digest. Requests without it, at format level 0, asked for a hash of the rows' encoding.</summary>
    ByMeaning = 4,

    /// <summary>Dead rows may be replaced by the sum of their hashes (<see cref="DeadRows"/>). Since format level 3.</summary>
    Brief = 8,
}
