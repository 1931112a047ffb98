namespace Cluster.Cli.Revisions;

/// <summary>The changes of a diff, a plan or a deployment, for <c>--format</c>.</summary>
internal static class ChangeJson
{
    public static JsonArray Of(IEnumerable<StackDifference> members) => new([.. members.Select(OfMember)]);

    private static JsonObject OfMember(StackDifference member) =>
        new()
        {
            ["Kind"] = member.Member.ToString().ToLowerInvariant(),
            ["Name"] = member.Name,
            ["Action"] = member.Action.ToString().ToLowerInvariant(),
            ["Fields"] = new JsonArray([.. member.Changes.Select(OfField)]),
        };

    private static JsonObject OfField(FieldChange change) =>
        new()
        {
            ["Path"] = change.Path,
            ["Action"] = change.Action.ToString().ToLowerInvariant(),
            ["Before"] = change.Before?.DeepClone(),
            ["After"] = change.After?.DeepClone(),
        };
}
