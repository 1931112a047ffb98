namespace Cluster.Cli.Backups.Age;

/// <summary>A recipient for which a file is encrypted.</summary>
internal interface IAgeRecipient
{
    AgeStanza Wrap(byte[] fileKey);
}

/// <summary>An identity that can decrypt a file.</summary>
internal interface IAgeIdentity
{
    /// <returns>The file key, or null if the stanza is for another identity.</returns>
    byte[]? Unwrap(AgeStanza stanza);
}
