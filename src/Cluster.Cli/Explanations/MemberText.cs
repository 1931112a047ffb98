using Cluster.Model.Health;
using Cluster.Model.Objects;

namespace Cluster.Cli.Explanations;

/// <summary>Says which member is the primary, and what an operation waits for.</summary>
internal static class MemberText
{
    public static IEnumerable<string> Explain(ServiceHealth health, IEnumerable<TaskRecord> tasks)
    {
        foreach (TaskRecord primary in health.ReadyTasks.Where(static task => task.Status.IsPrimary))
        {
            yield return $"primary: {health.Service.Spec.Name}.{primary.Slot}";
        }

        if (health.LacksPrimary)
        {
            yield return $"{ServiceHealth.NoPrimary}, so the service's name, ports and routes refuse connections";
        }

        foreach (TaskRecord held in tasks.Where(static task => task.Hold.Length > 0).OrderBy(static task => task.Slot))
        {
            yield return held.Hold;
        }
    }
}
