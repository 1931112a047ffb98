using Cluster.Model.Objects;
using Cluster.Model.Specs;

namespace Cluster.Simulation.Workload;

/// <summary>
/// What a service becomes by a request. What the spec names may have another id by now, made again after a backup was restored: the managers go by
/// the name then. Several may try the same one after the other, and some in vain: what was seen of it counts.
/// </summary>
internal sealed class MadeSpec
{
    private readonly List<ServiceSpec?> _tried;
    private bool _isSeen;

    public MadeSpec(ServiceSpec? wanted) => _tried = [Spec = wanted];

    public ServiceSpec? Spec { get; private set; }

    public UInt128 Take(ServiceRecord service)
    {
        if (_tried[0] is not { } wanted) return service.Id.Value;
        _tried.Add(wanted with { Networks = service.Spec.Networks, Container = wanted.Container with { Secrets = service.Spec.Container.Secrets } });
        if (!_isSeen) Spec = _tried[^1];
        return service.Id.Value;
    }

    public bool IsThatOf(ServiceRecord? service)
    {
        if (!_tried.Contains(service?.Spec)) return false;
        (Spec, _isSeen) = (service?.Spec, true);
        return true;
    }
}
