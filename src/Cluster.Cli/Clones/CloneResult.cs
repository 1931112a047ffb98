using System.Diagnostics.CodeAnalysis;
using Cluster.Api.V1;
using Cluster.Cli.Stacks;
using Cluster.Client.Clones;
using Cluster.Model.Time;

namespace Cluster.Cli.Clones;

/// <summary>The result of <c>stack clone</c>.</summary>
[SuppressMessage("Maintainability", "CA1507", Justification = "Scripts read these keys: they must survive a rename.")]
internal sealed class CloneResult : StackResult
{
    private IReadOnlyList<ClonedVolume> _volumes = [];
    private IReadOnlyList<string> _services = [];
    private IReadOnlyList<string> _routes = [];

    public string Source { get; set; } = "";

    /// <summary>None in a dry run, and for a clone that stays.</summary>
    public ClusterTime ExpiresAt { get; set; }

    /// <summary>What the isolation leaves out.</summary>
    public IReadOnlyList<string> Notes { get; private set; } = [];

    public IEnumerable<string> Members =>
        [
            .. _volumes.Select(static volume =>
                $"volume {volume.Name} from {volume.Original.Name} on {volume.Original.Node}"
            ),
            .. _services.Select(static service => $"service {service}"),
            .. _routes.Select(static route => $"route {route}"),
        ];

    public void Take(PendingClone plan)
    {
        _volumes = [.. plan.Volumes.Select(volume => new ClonedVolume(plan.NameOf(volume.Name), volume))];
        _services = plan.Services;
        _routes = [.. plan.Stack.CloneInfo.Routes.Select(static own => own.Route.Host + own.Route.Path)];
        Notes = plan.Stack.CloneInfo.Allowances.Outbound
            ? plan.Notes
            : [$"{plan.Stack.Name}: no outbound access", .. plan.Notes];
    }

    public override JsonObject ToJson()
    {
        JsonObject json = base.ToJson();
        json["Source"] = Source;
        json["ExpiresAt"] = HumanText.Rfc3339(ExpiresAt);
        json["Volumes"] = new JsonArray([.. _volumes.Select(OfVolume)]);
        json["Services"] = JsonText.Of(_services);
        json["Routes"] = JsonText.Of(_routes);
        json["Notes"] = JsonText.Of(Notes);
        return json;
    }

    private static JsonObject OfVolume(ClonedVolume volume) =>
        new()
        {
            ["Name"] = volume.Name,
            ["From"] = volume.Original.Name,
            ["Node"] = volume.Original.Node,
        };

    private sealed record ClonedVolume(string Name, SnapshotVolume Original);
}
