using Cluster.Control.Allocator;
using Cluster.Model.Routes;

namespace Cluster.Control.Routes;

/// <summary>
/// Gives the tasks of routed services an address on the ingress network, at which the proxies of other nodes reach
/// them. That address exists only in the nodes' rules, not in the container, so a running task can get it too. A task
/// keeps it until it ends.
/// </summary>
internal sealed class RouteAddressLoop : IControlLoop
{
    /// <summary>The services with routes or with Traefik's labels, whether or not those are read.</summary>
    private readonly SortedSet<ServiceId> _candidates = [];

    /// <summary>The services of the route table, if that may have more than the candidates, such as an authentication server.</summary>
    private SortedSet<ServiceId> _named = [];
    private bool _isExhausted, _isTableStale;

    public void OnEvent(Change change, WorkQueue queue)
    {
        _isTableStale |= change.Row is ClusterRecord or SecretRecord || RouteCommands.ChangesSpec(change);
        switch (change)
        {
            case { After: TaskRecord task } when (_candidates.Contains(task.ServiceId) || _named.Contains(task.ServiceId)) && Lacks(task):
                queue.Tasks.Add(task.Id);
                break;
            case { After: ServiceRecord service } when RouteTable.MayHaveRoutes(service.Spec, readsLabels: true):
                _candidates.Add(service.Id);
                if ((change.Before as ServiceRecord)?.Spec != service.Spec) queue.Services.Add(service.Id);
                break;
            case { Row: ServiceRecord service }:
                _candidates.Remove(service.Id);
                break;
            case { After: ClusterRecord { Routes.ReadsTraefikLabels: true } }:
            case { Before: AddressClaim, After: null } when _isExhausted:
                _isExhausted = false;
                queue.Services.UnionWith(_candidates.Concat(_named));
                break;
        }
    }

    public void Reset()
    {
        _candidates.Clear();
        _named.Clear();
        _isExhausted = false;
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (_isTableStale) FindNamed(transaction, queue);
        if (queue.IsEmpty) return ReconcileResult.Done;
        foreach (ServiceId id in queue.Services.Where(id => IsRouted(transaction, id)))
            queue.Tasks.UnionWith(transaction.TasksOfService(id).Where(Lacks).Select(static task => task.Id));
        queue.Services.Clear();
        AddressAllocators sources = new(transaction);
        ReconcileResult result = ReconcileResult.Done;
        while (queue.Tasks.Count > 0 && context.MayStart(4))
        {
            TaskId id = queue.Tasks.Min;
            queue.Tasks.Remove(id);
            if (transaction.GetTask(id) is not { } task || !Lacks(task) || !IsRouted(transaction, task.ServiceId))
                continue;
            ServiceEndpoints.EnsureIngress(transaction, context);
            AddressAllocator ingress = sources.Of(NetworkRecord.IngressId)!;
            if (ingress.IsUsedUp)
            {
                _isExhausted = true;
                result = result with { Reports = [new Report("routes", $"task {id}", ingress.Explain())] };
                continue;
            }

            AttachedAddress address = ingress.Take();
            context.Put(new AddressClaim(address, id.Value));
            context.Put(task, task with { Addresses = [.. task.Addresses, address] });
        }

        sources.Save(context);
        return result with { MoreWork = !queue.IsEmpty };
    }

    private void FindNamed(StoreView view, WorkQueue queue)
    {
        _isTableStale = false;
        bool mayName = RouteCommands.SettingsOf(view).ReadsTraefikLabels
            || _candidates.Any(id => view.GetService(id)?.Spec.Routes.Any(static route => route.NeedsThirdLevel) == true);
        SortedSet<ServiceId> named = mayName
            ? [.. RouteCommands.TableOf(view).Services.Where(static service => service.Ports.Any()).Select(static service => service.Id)]
            : [];
        queue.Services.UnionWith(named.Except(_named));
        _named = named;
    }

    private bool IsRouted(StoreView view, ServiceId id) =>
        view.GetService(id) is { Removing: false, Spec: { Network: NetworkMode.Bridge } spec }
            && (_named.Contains(id) || RouteTable.MayHaveRoutes(spec, RouteCommands.SettingsOf(view).ReadsTraefikLabels));

    /// <summary>A new task gets the addresses of its template first.</summary>
    private static bool Lacks(TaskRecord task) =>
        task is { Status.State: > TaskState.New, DesiredState: <= TaskState.Running }
        && task.IsLive() && !task.Addresses.Any(static address => address.NetworkId == NetworkRecord.IngressId);
}
