namespace Cluster.Api.Calls;

/// <summary>The limits of transfers.proto. Released clients rely on them, so none may be lowered.</summary>
public static class TransferLimits
{
    /// <summary>The largest chunk or page.</summary>
    public const int MaxChunkBytes = 1 << 20;

    public const int MaxPageItems = 256;

    public const int MaxOfferPages = 64;

    /// <summary>The most bytes of the pages of one offer, and of their chunks. Both ends hold them in memory.</summary>
    public const int MaxOfferBytes = 8 << 20;

    /// <summary>
    /// The data in one message. A manager charges messages above 64 KiB to their sender, which would make the
    /// concurrent builds of one user fail.
    /// </summary>
    public const int MessageBytes = 60 << 10;
}
