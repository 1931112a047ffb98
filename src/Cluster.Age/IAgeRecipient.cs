namespace Cluster.Age;

/// <summary>A recipient for which a file is encrypted.</summary>
public interface IAgeRecipient
{
    AgeStanza Wrap(byte[] fileKey);
}

/// <summary>An identity that can decrypt a file.</summary>
public interface IAgeIdentity
{
    /// <returns>The file key, or null if the stanza is for another identity.</returns>
    byte[]? Unwrap(AgeStanza stanza);
}
