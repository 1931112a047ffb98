using Cluster.Control.Members;

namespace Cluster.Control.NodeFailures;

/// <summary>Judges a failure by whole sets of members: they survive the loss of a member, but not that of their majority.</summary>
internal sealed class MemberOutcomes(StoreView before)
{
    private readonly HashSet<ServiceId> _surviving = [];

    /// <param name="services">The affected services, each judged by its own tasks.</param>
    public IReadOnlyList<ServiceForecast> Judge(IReadOnlyList<ServiceForecast> services)
    {
        Dictionary<ServiceId, ServiceForecast> judged = services.ToDictionary(static one => one.Service.Id);
        foreach (
            MemberSet set in MemberSet
                .Of(before, services.Select(static one => one.Service))
                .Where(static set => set.Members.Count > 1)
        )
        {
            ServiceForecast[] affected =
            [
                .. set.Services.Select(one => judged.GetValueOrDefault(one.Id)).OfType<ServiceForecast>(),
            ];
            int all = set.Members.Count;
            int left =
                set.Members.Count(static member => member.IsRunning)
                - affected.Sum(static one => one.Before - one.After);
            if (left <= 0 || Array.TrueForAll(affected, static one => one.After >= one.Before))
            {
                continue;
            }

            // Others may as well be shards, or replicas without a quorum, of which half are enough. A limit tells nothing,
            // because it is also how an operator overrides a held operation.
            bool isDeclared = set.Services.Any(static service =>
                service.Spec.Members.Group.Length > 0 || service.Spec.Container.PrimaryCheck is not null
            );
            if (!isDeclared && 2 * left >= all)
            {
                continue;
            }

            bool survives = 2 * left > all;
            if (survives)
            {
                _surviving.UnionWith(set.Services.Select(static service => service.Id));
            }

            string verdict = survives
                ? $"{left} of {all} members keep running"
                : $"the majority is lost: only {left} of {all} members run";
            foreach (ServiceForecast one in affected.Where(static one => one.After < one.Before))
            {
                judged[one.Service.Id] = one with
                {
                    Effect = survives ? ServiceEffect.Degraded : ServiceEffect.Stops,
                    Reasons = [verdict, .. one.Reasons],
                };
            }
        }

        return [.. services.Select(one => judged[one.Service.Id])];
    }

    /// <summary>Call it after the other overload. The volume of one member is no outage while its declared set survives.</summary>
    public VolumeForecast Judge(VolumeForecast volume) =>
        volume.IsUnusable && !volume.Services.IsEmpty && volume.Services.All(_surviving.Contains)
            ? volume with
            {
                IsOfOneMember = true,
                Reasons =
                [
                    .. volume.Reasons,
                    "it belongs to one member: the data survives only if the application replicates it",
                ],
            }
            : volume;
}
