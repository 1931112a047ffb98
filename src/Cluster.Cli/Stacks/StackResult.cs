using System.Diagnostics.CodeAnalysis;
using Cluster.Cli.Revisions;
using Cluster.Model.Objects;
using V1 = Cluster.Api.V1;

namespace Cluster.Cli.Stacks;

/// <summary>What a command has done to a stack so far, or would do.</summary>
[SuppressMessage("Maintainability", "CA1507", Justification = "Scripts read these keys: they must survive a rename.")]
internal abstract class StackResult
{
    public string Name { get; set; } = "";

    /// <summary>Null until the managers have accepted a release.</summary>
    public int? Revision { get; set; }

    /// <summary>Null until the managers have accepted a release.</summary>
    public ReleaseState? Outcome { get; set; }

    /// <summary>Records the release that a change has left the stack with.</summary>
    public void Begin(V1.Stack stack)
    {
        StackRecord released = stack.ToModel();
        Revision = released.Revision.Number;
        Outcome = released.Release?.State ?? ReleaseState.Deploying;
    }

    public virtual JsonObject ToJson() =>
        new()
        {
            ["Name"] = Name,
            ["Revision"] = Revision,
            ["Outcome"] = Outcome?.ToString().ToLowerInvariant() ?? "",
        };
}

/// <summary>The result of a command that changes the members of an existing stack.</summary>
[SuppressMessage("Maintainability", "CA1507", Justification = "Scripts read these keys: they must survive a rename.")]
internal abstract class StackChangeResult : StackResult
{
    /// <summary>Null if the managers have not told them.</summary>
    public IReadOnlyList<StackDifference>? Changes { get; set; }

    /// <summary>The snapshot that a deployment takes, or that a rollback restores.</summary>
    public V1.StackSnapshot? Snapshot { get; set; }

    public override JsonObject ToJson()
    {
        JsonObject json = base.ToJson();
        json["Changes"] = Changes is null ? null : ChangeJson.Of(Changes);
        json["Snapshot"] = Snapshot is null ? null : OfSnapshot(Snapshot);
        return json;
    }

    private static JsonObject OfSnapshot(V1.StackSnapshot snapshot) =>
        new()
        {
            ["Name"] = snapshot.Name,
            ["Revision"] = snapshot.Revision,
            ["Volumes"] = new JsonArray([.. snapshot.Volumes.Select(OfVolume)]),
        };

    private static JsonObject OfVolume(V1.SnapshotVolume volume) =>
        new() { ["Name"] = volume.Name, ["Node"] = volume.Node };
}

/// <summary>The result of <c>stack deploy</c>.</summary>
[SuppressMessage("Maintainability", "CA1507", Justification = "Scripts read these keys: they must survive a rename.")]
internal sealed class DeployResult : StackChangeResult
{
    /// <summary>Empty without <c>--git</c>.</summary>
    public string Commit { get; set; } = "";

    /// <summary>The images that are built.</summary>
    public List<string> Builds { get; } = [];

    /// <summary>In a dry run, the services without changes whose paused update would resume.</summary>
    public List<string> ResumedUpdates { get; } = [];

    public override JsonObject ToJson()
    {
        JsonObject json = base.ToJson();
        json["Commit"] = Commit;
        json["Builds"] = JsonText.Of(Builds);
        json["ResumedUpdates"] = JsonText.Of(ResumedUpdates);
        return json;
    }
}

/// <summary>The result of <c>stack rollback</c>.</summary>
[SuppressMessage("Maintainability", "CA1507", Justification = "Scripts read these keys: they must survive a rename.")]
internal sealed class RollbackResult : StackChangeResult
{
    /// <summary>Null if it is not known, and after an abort.</summary>
    public int? RestoredRevision { get; set; }

    /// <summary>The leader's description of a rollback with data.</summary>
    public IReadOnlyList<string> Plan { get; set; } = [];

    public override JsonObject ToJson()
    {
        JsonObject json = base.ToJson();
        json["RestoredRevision"] = RestoredRevision;
        json["Plan"] = JsonText.Of(Plan);
        return json;
    }
}
