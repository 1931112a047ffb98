using System.Security.Cryptography;
using System.Text;
using Cluster.Model.Specs;
using Cluster.Model.SystemCalls;

namespace Cluster.DockerFormat;

/// <summary>
/// Lists the differences between two specs, with fields named as in <c>inspect</c>.
/// </summary>
public static class SpecDifference
{
    /// <summary>This field is too long for one line.</summary>
    private const string Profile = ".Privileges.Seccomp.Profile";

    /// <summary>Returns a line for each change.</summary>
    public static IEnumerable<string> Of(ServiceSpec before, ServiceSpec after) => ChangesOf(before, after).Select(static one => one.ToString());

    /// <summary>Within a range of replicas the count is the scaler's, and no change of the user.</summary>
    public static IEnumerable<FieldChange> ChangesOf(ServiceSpec before, ServiceSpec after) => ChangesOf(
        ServiceJson.Of(after.Scaling is null ? before : before with { Replicas = after.Replicas }),
            ServiceJson.Of(after));

    public static IEnumerable<FieldChange> ChangesOf(JsonObject before, JsonObject after) => Between("", before, after, isNew: false);

    /// <summary>Lists the fields that a new spec sets.</summary>
    /// <param name="plain">A spec that sets nothing.</param>
    /// <param name="created">The new spec.</param>
    public static IEnumerable<FieldChange> OfNew(JsonObject plain, JsonObject created) => Between("", plain, created, isNew: true);

    private static IEnumerable<FieldChange> Between(string path, JsonNode? before, JsonNode? after, bool isNew)
    {
        if (JsonNode.DeepEquals(before, after)) return [];
        if (path.Contains(".Scaling.", StringComparison.Ordinal) && IsEmpty(before) && IsEmpty(after)) return [];
        if (before is JsonObject || after is JsonObject)
        {
            JsonObject old = before as JsonObject ?? [], present = after as JsonObject ?? [];
            return old.Select(field => field.Key).Union(present.Select(field => field.Key), StringComparer.Ordinal)
                .SelectMany(key => Between(path.Length == 0 ? key : $"{path}.{key}", old[key], present[key], isNew));
        }

        if (before is not JsonArray && after is not JsonArray)
        {
            return isNew
                ? [new(path, FieldAction.Set, null, Shown(path, after))]
                : [new(path, FieldAction.Changed, Shown(path, before), Shown(path, after))];
        }

        IEnumerable<FieldChange> added = ItemsOnlyIn(after, before).Select(item => new FieldChange(path, FieldAction.Added, null, item));
        if (isNew) return added;
        IEnumerable<FieldChange> removed = ItemsOnlyIn(before, after).Select(item => new FieldChange(path, FieldAction.Removed, item, null));
        return removed.Concat(added).DefaultIfEmpty(new(path, FieldAction.Reordered, before, after));
    }

    private static bool IsEmpty(JsonNode? value) => value is null or JsonArray { Count: 0 } || FieldChange.TextOf(value).Length == 0;

    private static IEnumerable<JsonNode?> ItemsOnlyIn(JsonNode? list, JsonNode? other) =>
        (list as JsonArray ?? []).ExceptBy((other as JsonArray ?? []).Select(FieldChange.TextOf), FieldChange.TextOf, StringComparer.Ordinal);

    private static JsonNode? Shown(string path, JsonNode? value) =>
        value is not null && path.EndsWith(Profile, StringComparison.Ordinal)
            ? JsonValue.Create(ProfileSummary.OfBase64(FieldChange.TextOf(value)))
            : value;
}

/// <summary>
/// Summarizes a seccomp profile in a few words that differ between profiles. The JSON of <c>inspect</c> has the full
/// profile.
/// </summary>
public static class ProfileSummary
{
    private const int DigestDigits = 12;

    public static string Of(string profile)
    {
        string digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(profile)))[..DigestDigits];
        return SeccompProfileReader.Read(profile) is { IsOk: true, Value: var read }
            ? $"profile {digest} ({read.DefaultAction}, rules: {read.Rules.Count})"
            : $"profile {digest}";
    }

    /// <summary>Summarizes a profile in base64, as it appears in Docker's JSON.</summary>
    public static string OfBase64(string text) => Of(Encoding.UTF8.GetString(Convert.FromBase64String(text)));
}
