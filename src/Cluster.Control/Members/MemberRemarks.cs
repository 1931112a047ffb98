using Cluster.Control.Allocator;

namespace Cluster.Control.Members;

/// <summary>Tells the user of a deployment which of the members' guarantees do not hold for a service.</summary>
internal static class MemberRemarks
{
    /// <summary>Names the explicit settings that win over the defaults for members.</summary>
    public static IEnumerable<string> NotesOf(StoreView view, ServiceSpec service)
    {
        if (!MemberSet.AreKnown(view) || !service.HasMembers())
        {
            yield break;
        }

        if (!service.KeepsAddresses() && !service.Networks.IsEmpty)
        {
            yield return $"service {service.Name} starts new tasks beside the old ones, so its members do not keep their addresses";
        }

        int parallelism = service.Update.Parallelism;
        if (
            parallelism != 1
            && service is { Replicas: > 1, Members.MaxUnavailable: 0, Update.Order: UpdateOrder.StopFirst }
        )
        {
            string count = parallelism == 0 ? "all" : $"{parallelism}";
            yield return $"service {service.Name} has an update parallelism, so an update may stop {count} of its members at once";
        }

        int nodes = MemberSet.SuitableNodes(view, [service]).Count();
        if (nodes > 0 && service.Replicas > nodes)
        {
            yield return $"service {service.Name} has more members than suitable nodes, so the failure of one node stops several";
        }
    }

    /// <param name="wanted">The service as the stack file has it.</param>
    public static IEnumerable<string> OfIgnoredAddress(StoreView view, ServiceSpec wanted)
    {
        if (
            wanted.HasFixedAddress()
            && view.FindServiceByName(wanted.Name) is { } stored
            && !stored.Spec.HasFixedAddress()
        )
        {
            string reason = FixedAddresses.FindReasonToIgnore(view, wanted) ?? "it is not available here";
            yield return $"service {wanted.Name}: ipv4_address has no effect: {reason}";
        }
    }
}
