using Cluster.Backups.Catalog;
using Cluster.Backups.Restoring;

namespace Cluster.Cli.Backups.Restoring;

/// <summary>The output of <c>backup restore --format</c>.</summary>
internal static class RestoreJson
{
    public static JsonObject Of(RestoreResult result) =>
        new()
        {
            ["ID"] = result.BackupId,
            ["Cluster"] = result.ClusterId,
            ["TakenAt"] = HumanText.Rfc3339(result.TakenAt),
            ["Nodes"] = new JsonArray([.. (result.Plan?.Successions ?? []).Select(Of)]),
            ["Volumes"] = new JsonArray([.. result.Volumes.Select(Of)]),
            ["Constraints"] = new JsonArray([.. result.Constraints.Select(Of)]),
            ["Obstacles"] = new JsonArray([.. result.Plan?.Obstacles.Select(OfObstacle) ?? []]),
            ["Notes"] = JsonText.Of(result.Plan?.Notes ?? []),
            ["Gaps"] = JsonText.Of(result.Gaps),
        };

    private static JsonObject Of(Succession succession) =>
        new()
        {
            ["From"] = succession.Old.Name,
            ["To"] = succession.Successor,
            ["Labels"] = JsonText.Of(succession.Old.Spec.Labels.Items),
        };

    private static JsonObject Of(RestoredVolume restored)
    {
        SavedVolume saved = restored.Placement.Volume;
        return new JsonObject
        {
            ["Kind"] = saved.Kind.ToString().ToLowerInvariant(),
            ["Name"] = saved.Name,
            ["NewName"] = restored.Placement.Name,
            ["From"] = saved.Node,
            ["To"] = restored.Placement.Node,
            ["Services"] = JsonText.Of(saved.Services),
            ["Bytes"] = restored.SizeBytes,
            ["EarlierBackupAt"] = HumanText.Rfc3339(restored.EarlierAt),
        };
    }

    private static JsonObject Of(ConstraintChange change) =>
        new()
        {
            ["Service"] = change.Service,
            ["Before"] = JsonText.Of(change.Before),
            ["After"] = JsonText.Of(change.After),
        };

    private static JsonObject OfObstacle(KeyValuePair<string, string> obstacle) =>
        new() { ["Service"] = obstacle.Key, ["Reason"] = obstacle.Value };
}
