namespace Cluster.Manager.Routes.Acme;

/// <summary>An order has failed. The message is for the user.</summary>
internal sealed class AcmeException(string message) : Exception(message)
{
    /// <summary>Whether the same order may still succeed.</summary>
    public bool IsTransient { get; init; }

    /// <summary>The HTTP status of the server's refusal, or 0.</summary>
    public int Status { get; init; }

    /// <summary>How long the server has asked to wait.</summary>
    public TimeSpan RetryAfter { get; init; }
}
