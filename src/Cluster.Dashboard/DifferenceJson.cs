using System.Text.RegularExpressions;
using Cluster.Model.Objects;

namespace Cluster.Dashboard;

/// <summary>Converts differences to the page's JSON: networks have names, and routes have no passwords.</summary>
public static partial class DifferenceJson
{
    private const string Hidden = "***";

    /// <summary>Returns a line of <see cref="SpecDifference"/> without the passwords of routes.</summary>
    public static string WithoutPasswords(string line) =>
        line.StartsWith("Routes: ", StringComparison.Ordinal) ? PasswordOption().Replace(line, Hidden)
        : line.Split(": ", 2) is [var path, _] && PasswordLabel().IsMatch(path) ? $"{path}: {Hidden}"
        : line;

    /// <summary>Hides the values of the labels in which Traefik's routes have passwords.</summary>
    internal static JsonNode? WithoutPasswords(JsonNode? labels)
    {
        foreach (string key in (labels as JsonObject ?? []).Select(static label => label.Key).ToArray())
        {
            if (PasswordLabel().IsMatch(key)) labels![key] = Hidden;
        }

        return labels;
    }

    /// <summary>Describes the members that differ. The revisions supply the names of networks.</summary>
    internal static JsonArray Of(IEnumerable<StackDifference> members, params Revision?[] revisions)
    {
        ILookup<string, string> names = revisions.OfType<Revision>().SelectMany(static revision => revision.Services)
            .SelectMany(static service => service.Networks).Where(static network => network.Name.Length > 0)
            .ToLookup(static network => network.Id.ToString(), static network => network.Name, StringComparer.Ordinal);
        return
        [
            .. members.Select(member => (JsonNode)new JsonObject
            {
                ["action"] = ObjectJson.Word(member.Action),
                ["kind"] = ObjectJson.Word(member.Member),
                ["name"] = member.Name,
                ["fields"] = JsonText.Of(member.Fields.Select(line =>
                    NetworkTarget().Replace(WithoutPasswords(line), id => names[id.Value].FirstOrDefault(id.Value)))),
            }),
        ];
    }

    /// <summary>The value of a user or a request header. An option is quoted if it contains a comma.</summary>
    [GeneratedRegex("""(?<=,"(?:auth|request-header)=[^:]*:)(?:[^"]|"")+|(?<=,(?:auth|request-header)=[^:]*:)[^,]+""")]
    private static partial Regex PasswordOption();

    [GeneratedRegex(@"traefik\..*\.(?:(?:basic|digest)auth\.users$|customrequestheaders\.)", RegexOptions.IgnoreCase)]
    private static partial Regex PasswordLabel();

    [GeneratedRegex("""(?<=^TaskTemplate\.Networks: . \{"Target":")\w+""")]
    private static partial Regex NetworkTarget();
}
