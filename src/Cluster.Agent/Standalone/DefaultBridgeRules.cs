using Cluster.Model.Addresses;

namespace Cluster.Agent.Standalone;

/// <summary>
/// The rules for connecting a container to the network <c>bridge</c>, and disconnecting it. Containers cannot reach
/// each other on the node's bridge: it is their route to the outside, which other networks use too. So it is a network
/// of its own only for a container that has no other, and only a start can add or remove its interface. Pure.
/// </summary>
internal static class DefaultBridgeRules
{
    public const string Name = "bridge";

    public static Result<StandaloneContainer> Disconnect(StandaloneContainer container)
    {
        StandaloneSpec spec = container.Spec;
        if (!CanUseBridge(spec) || spec.Bridge == BridgeConnection.Disconnected)
        {
            // Terraform's provider looks for these words.
            return ClusterError.Invalid($"container {container.Name} is not connected to the network {Name}");
        }

        if (!spec.Networks.IsEmpty)
        {
            return container;
        }

        if (container.IsAlive)
        {
            return ClusterError.FailedPrecondition(
                $"container {container.Name} is running, and {Name} is its only network: connect it to another one first, or stop it"
            );
        }

        return container with
        {
            Spec = spec with { Bridge = BridgeConnection.Disconnected },
        };
    }

    /// <param name="container">The container to connect.</param>
    /// <param name="wanted">Its aliases there.</param>
    /// <param name="address">Its address there, or none.</param>
    /// <param name="isInternal">Whether all of its other networks are internal.</param>
    public static Result<StandaloneContainer> Connect(
        StandaloneContainer container,
        NetworkAttachment wanted,
        NetworkAddress address,
        bool isInternal
    )
    {
        StandaloneSpec spec = container.Spec;
        if (!wanted.Aliases.IsEmpty || !address.IsNone)
        {
            return ClusterError.Invalid(
                $"network {Name}: aliases and addresses are supported on user-defined networks only"
            );
        }

        if (!CanUseBridge(spec))
        {
            return ClusterError.Invalid(
                $"container {container.Name} cannot be connected to {Name}: it was created with another network mode"
            );
        }

        if (!spec.Networks.IsEmpty && isInternal)
        {
            return ClusterError.Invalid(
                $"container {container.Name} is on internal networks only: for a route to the outside, "
                    + "connect it to a user-defined network that is not internal"
            );
        }

        if (spec.Bridge != BridgeConnection.Disconnected)
        {
            return spec.Networks.IsEmpty
                ? ClusterError.AlreadyExists($"endpoint with name {container.Name} already exists in network {Name}")
                : container;
        }

        return CheckStopped(container) is { } running
            ? running
            : container with
            {
                Spec = spec with { Bridge = BridgeConnection.Reconnected },
            };
    }

    /// <summary>Returns an error if the container was started without any network, and so cannot get one now.</summary>
    public static ClusterError? CheckStopped(StandaloneContainer container) =>
        container.IsAlive && container.Spec.HasNoNetwork()
            ? ClusterError.FailedPrecondition(
                $"container {container.Name} was started without a network: stop it, connect it, and start it again"
            )
            : null;

    /// <summary>A running container keeps the interface of the bridge when it leaves its last other network.</summary>
    public static StandaloneContainer AfterDisconnect(StandaloneContainer container) =>
        container.IsAlive && container.Spec.HasNoNetwork()
            ? container with
            {
                Spec = container.Spec with { Bridge = BridgeConnection.Reconnected },
            }
            : container;

    private static bool CanUseBridge(StandaloneSpec spec) => spec is { Network: NetworkMode.Bridge, NetworkOf: "" };
}
