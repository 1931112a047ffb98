namespace Cluster.Model.Alerts;

public enum DeliveryOutcome
{
    Delivered,

    /// <summary>The receiver takes no message at the moment.</summary>
    Failed,

    /// <summary>The receiver refuses this message, and may take others.</summary>
    Rejected,
}

/// <summary>The result of one attempt to send a message.</summary>
/// <param name="Error">Our own words. A delivered mail has one if some of its recipients were refused.</param>
/// <param name="Response">The receiver's words, without secrets. Only the administrator who runs a test sees them.</param>
public sealed record DeliveryResult(DeliveryOutcome Outcome, string Error = "", string Response = "");
