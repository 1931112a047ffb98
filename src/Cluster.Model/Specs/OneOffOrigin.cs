namespace Cluster.Model.Specs;

/// <summary>
/// Marks the container of a one-off task (<c>cluster service run</c>), and names the service that it was derived from.
/// Its placeholders and volumes are those of that service. Only the managers set it.
/// </summary>
/// <param name="Service">The name of that service.</param>
/// <param name="Slot">The slot whose volumes it uses. 0 for a global service.</param>
/// <param name="Labels">The service's labels that placeholders refer to.</param>
public sealed record OneOffOrigin(ServiceId ServiceId, string Service, int Slot, Labels Labels);
