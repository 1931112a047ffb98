using Cluster.Model.Objects;

namespace Cluster.Cli.Revisions;

/// <summary>Describes the differences between two revisions of a service or stack.</summary>
internal static class RevisionChanges
{
    /// <summary>A stack's revision holds its services as they were last, so a rolled back update leaves no difference.</summary>
    private const string RolledBack = "none: its changes were rolled back";

    /// <summary>Summarizes which fields of a service, or which members of a stack, have changed.</summary>
    /// <param name="list">The list that holds both revisions.</param>
    /// <param name="before">Null if there is none, or if it is no longer stored.</param>
    /// <param name="after">The revision to describe.</param>
    /// <param name="isStack">True for a stack, false for a service.</param>
    public static string Summarise(RevisionList list, Revision? before, Revision after, bool isStack)
    {
        if (after.Release is { RestoresData: true } release) return $"rollback to revision {release.RestoredRevision}, with data";
        if (after.Release is { RestoredRevision: > 0 and var restored }) return $"rollback to revision {restored}";
        if (after.Release is { Origin: ReleaseOrigin.Recovery }) return $"none: revision {after.Key.Number - 1} has recovered";
        if (before is null) return after.Key.Number <= 1 ? "created" : "";
        if (!isStack) return string.Join("; ", SpecDifference.Of(before.Services[0], after.Services[0]));
        return string.Join(
            ", ",
            StackDifference.Between(list, before, after).Select(member => $"{member.Action.ToString().ToLowerInvariant()} {member.Title}")
                .DefaultIfEmpty(DescribeNoChange(after)));
    }

    private static string DescribeNoChange(Revision revision) => revision switch
    {
        { Release.State: ReleaseState.Failed } or { Release: null, Secrets.IsEmpty: true } => RolledBack,
        { Release: null } => $"{RolledBack}, or only labels of secrets or configs",
        _ => "none",
    };

    /// <summary>Returns the members of a stack that differ, or the service if it does.</summary>
    public static IReadOnlyList<StackDifference> Between(RevisionList list, Revision before, Revision after, bool isStack)
    {
        if (isStack) return [.. StackDifference.Between(list, before, after)];
        FieldChange[] fields = [.. SpecDifference.ChangesOf(before.Services[0], after.Services[0])];
        return fields.Length == 0 ? [] : [new(Api.V1.StackMember.Service, after.Services[0].Name, Api.V1.StackAction.Updated, fields)];
    }

    /// <summary>Returns a line for each changed field. For a stack, the line names the member.</summary>
    public static IEnumerable<string> Describe(IEnumerable<StackDifference> members, bool isStack)
    {
        if (!isStack) return members.SelectMany(static service => service.Fields);
        return members.SelectMany(member =>
        {
            IEnumerable<string> lines = member.Action == Api.V1.StackAction.Updated
                ? member.Fields
                : member.Fields.Prepend(member.Action.ToString().ToLowerInvariant());
            return lines.Select(line => $"{member.Title}: {line}");
        });
    }
}
