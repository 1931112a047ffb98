using Cluster.Control.Exposure;
using Cluster.Model.Addresses;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds private ports and routes that are closed because no node has their address.</summary>
internal static class AddressRules
{
    /// <summary>A VPN brings up its interface a while after the boot.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    public static Symptom? Find(Situation situation, ServiceFacts facts)
    {
        ServiceRecord service = facts.Service;
        foreach (ListenAddress address in ListenChecks.AddressesOf(service.Spec).Distinct())
        {
            if (ListenChecks.NodesWith(situation.View, address).Any())
            {
                continue;
            }

            IEnumerable<NodeRecord> owners = situation.View.Nodes.Where(node => address.IsOn(node.Description));
            Symptom symptom = Symptom
                .Of(ProblemKinds.AddressMissing, service)
                .Critical()
                .Says(
                    $"service {service.Spec.Name} is unreachable on {address}",
                    $"no node that is up has {ListenChecks.NameOf(address)}: restore it, or publish the service on another address",
                    $"cluster service inspect --pretty {service.Spec.Name}"
                );
            ProblemRecord? known = situation.Known(ProblemKinds.AddressMissing, service.Id);
            return symptom with
            {
                Grace = Grace,
                Causes = [.. situation.Suspect(owners.Select(static node => node.Id), known)],
            };
        }

        return null;
    }
}
