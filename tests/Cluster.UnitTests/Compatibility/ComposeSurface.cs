using Cluster.Compose;
using Cluster.UnitTests.Compose;

namespace Cluster.UnitTests.Compatibility;

/// <summary>Keys of this program's own in Compose files, each in a form that stands in somebody's file.</summary>
internal static class ComposeSurface
{
    private const string Schedule = "{cron: '0 3 * * *', timezone: Europe/Berlin, overlap: replace, missed: skip}";

    private static readonly Dictionary<string, string> Keys = new(StringComparer.Ordinal)
    {
        ["services.*.x-cluster-drain"] = "x-cluster-drain: 5s",
        ["services.*.ports[].x-cluster-affinity"] = "ports: [{target: 80, published: 8080, x-cluster-affinity: client}]",
        ["services.*.ports[].x-cluster-policy"] = "ports: [{target: 80, published: 8080, x-cluster-policy: local}]",
        ["services.*.deploy.x-cluster-max-concurrent"] = "deploy: {mode: replicated-job, x-cluster-max-concurrent: 3}",
        ["services.*.deploy.x-cluster-schedule"] = "deploy: {mode: replicated-job, x-cluster-schedule: '@daily'}",
        ["services.*.deploy.x-cluster-schedule.cron,timezone,overlap,missed"] = $"deploy: {{mode: replicated-job, x-cluster-schedule: {Schedule}}}",
        ["services.*.deploy.update_config.x-cluster-progress-deadline"] = "deploy: {update_config: {x-cluster-progress-deadline: 90s}}",
        ["services.*.deploy.rollback_config.x-cluster-progress-deadline"] = "deploy: {rollback_config: {x-cluster-progress-deadline: 90s}}",
    };

    public static void AddTo(Surface surface) =>
        surface.Add("Compose files", Keys.Where(static key => IsRead(key.Value)).Select(static key => key.Key));

    private static bool IsRead(string keys)
    {
        ComposeResult result = new ComposeDirectory().Read(ComposeDirectory.Around(keys));
        return result.Errors.Count == 0 && result.Warnings.Count == 0;
    }
}
