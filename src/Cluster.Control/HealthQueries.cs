namespace Cluster.Control;

/// <summary>Gives <see cref="ServiceHealth"/> and <see cref="Rollout"/> their facts from the store.</summary>
public static class HealthQueries
{
    public static ServiceHealth HealthOf(this StoreView view, ServiceRecord service) =>
        ServiceHealth.Of(service, view.TasksOfService(service.Id), NodesOf(view));

    public static Rollout RolloutOf(this StoreView view, ServiceRecord service, RolloutGoal goal) =>
        new(view.HealthOf(service), NodesOf(view), goal);

    private static ClusterNodes NodesOf(StoreView view) => new(view.GetNode, view.Nodes);
}
