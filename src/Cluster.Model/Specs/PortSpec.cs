namespace Cluster.Model.Specs;

/// <summary>A container port that is reachable from outside. A published port of 0 asks for a free one of 30000-32767.</summary>
/// <param name="Protocol">Of both ports.</param>
/// <param name="TargetPort">In the container.</param>
/// <param name="PublishedPort">On nodes.</param>
/// <param name="Mode">On which nodes.</param>
/// <param name="KeepsClients">A client's connections go to one task as long as that takes any, whichever node they come through.</param>
/// <param name="IsLocalOnly">A node sends connections to its own tasks only, and refuses them where it has none.</param>
/// <param name="IsLoopbackOnly">A node answers on its loopback addresses only, and so only to its own programs.</param>
public sealed record PortSpec(
    PortProtocol Protocol, int TargetPort, int PublishedPort, PublishMode Mode, bool KeepsClients = false,
    bool IsLocalOnly = false, bool IsLoopbackOnly = false)
{
    /// <summary>The port without its load balancing options, which do not affect the container.</summary>
    public PortSpec ForContainer => KeepsClients || IsLocalOnly || IsLoopbackOnly
        ? new(Protocol, TargetPort, PublishedPort, Mode)
        : this;
}
