using Cluster.Api.V1;
using Cluster.Model.Objects;
using Cluster.Model.Scaling;
using Cluster.Model.Time;

namespace Cluster.Cli.Scaling;

/// <summary>Says why a service with a range of replicas has its present count.</summary>
internal static class ScalingReport
{
    /// <summary>Returns no lines for a service with a fixed count.</summary>
    public static async Task<IReadOnlyList<string>> TellAsync(
        DaemonConnection daemon, ServiceRecord service, TimeProvider time, CancellationToken ct)
    {
        if (service.Spec.Scaling is not { } policy || service.Removing) return [];
        ExplainScalingRequest request = new() { Service = service.Id.ToString() };
        ExplainScalingResponse now =
            await daemon.CallAsync(() => daemon.Usage.ExplainScalingAsync(request, daemon.Soon(ct)));
        string verb = now.Replicas == service.Spec.Replicas ? "stays at" : "is scaling to";
        List<string> lines =
        [
            $"it scales within {ScalingSyntax.FormatRange(policy)} replicas, and {verb} {now.Replicas}: {now.Reason}",
            .. now.Figures.Select(static figure => "  " + figure),
        ];
        if (now.NextAtTicks > 0)
            lines.Add($"  the next scheduled change is at {HumanText.Minute(new ClusterTime(now.NextAtTicks))}");
        if (service.Scaling.Steps is [.., var step])
        {
            string when = HumanText.Ago(step.At, time).ToLowerInvariant();
            lines.Add($"  scaled from {step.From} to {step.To} {when}: {step.Reason}");
        }

        return lines;
    }
}
