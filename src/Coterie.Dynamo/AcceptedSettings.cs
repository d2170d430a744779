namespace Coterie.Dynamo;

/// <summary>The table settings that a node accepts although Coterie does not implement them. Its operator chooses.</summary>
public enum AcceptedSettings
{
    None,

    /// <summary>Encryption without a KMS key, because the operator has declared that the data directory is encrypted.</summary>
    Encryption,

    /// <summary>Encryption with any KMS key, and point-in-time recovery, without effect. For development clusters.</summary>
    All,
}
