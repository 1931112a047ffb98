using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.Model.Members;

/// <summary>Decides from its spec alone whether a service's tasks are members: replicas that each have an identity.</summary>
public static class MemberSpecs
{
    private const string SlotField = ".Task.Slot";

    public static bool HasMembers(this ServiceSpec spec)
    {
        if (spec.Mode != ServiceMode.Replicated)
        {
            return false;
        }

        // A task that is never replaced has no identity to pass on.
        return spec.DeclaresMembers() || (spec.Restart.Condition != RestartCondition.None && HasIdentities(spec));
    }

    /// <summary>Whether it has a setting that only members can have. All of them need <see cref="FeatureLevels.Fourth"/>.</summary>
    public static bool DeclaresMembers(this ServiceSpec spec) =>
        spec.Members.IsGiven() || spec.Container.PrimaryCheck is not null || spec.HasFixedAddress();

    public static bool HasFixedAddress(this ServiceSpec spec) =>
        spec.Networks.Any(static network => !network.Address.IsNone);

    /// <summary>Two tasks that run side by side cannot have one address, so an explicit start-first wins.</summary>
    public static bool KeepsAddresses(this ServiceSpec spec) => spec.HasMembers() && !MountData.StartsFirst(spec);

    /// <summary>Says why the service cannot have a fixed address, or returns null.</summary>
    public static string? FindFixedAddressObstacle(this ServiceSpec spec)
    {
        if (spec.Mode != ServiceMode.Replicated || !IsSingle(spec))
        {
            return "only a replicated service with one replica can have a fixed address";
        }

        return MountData.StartsFirst(spec)
            ? "with start-first, a canary or blue-green, the old and the new task cannot have the same address"
            : null;
    }

    public static ServiceSpec WithoutFixedAddresses(this ServiceSpec spec) =>
        spec with
        {
            Networks = [.. spec.Networks.Select(static network => network with { Address = default })],
        };

    /// <summary>Returns the spec with the member settings of <paramref name="present"/> where it has none.</summary>
    public static ServiceSpec KeepingMemberSettings(this ServiceSpec spec, ServiceSpec present)
    {
        return spec with
        {
            Members = spec.Members.IsGiven() ? spec.Members : present.Members,
            Container = spec.Container with
            {
                PrimaryCheck = spec.Container.PrimaryCheck ?? present.Container.PrimaryCheck,
            },
            Networks = [.. spec.Networks.Select(KeepAddress)],
        };

        NetworkAttachment KeepAddress(NetworkAttachment network)
        {
            NetworkAttachment? same = present.Networks.FirstOrDefault(other => other.Name == network.Name);
            return network.Address.IsNone && same is not null ? network with { Address = same.Address } : network;
        }
    }

    private static bool HasIdentities(ServiceSpec spec)
    {
        ContainerSpec container = spec.Container;
        if (NamesSlot(container.Hostname) || container.Mounts.Any(static mount => NamesSlot(mount.Source)))
        {
            return true;
        }

        // The usual Compose form: one service for each member.
        bool hasFixedName =
            container.Hostname is { Length: > 0 } name
            && !name.Contains(TextRules.Placeholder, StringComparison.Ordinal);
        return hasFixedName && IsSingle(spec) && !MountData.StartsFirst(spec);
    }

    private static bool IsSingle(ServiceSpec spec) => VolumeSplit.MaxReplicasOf(spec) <= 1;

    private static bool NamesSlot(string? text) => text?.Contains(SlotField, StringComparison.Ordinal) == true;
}
