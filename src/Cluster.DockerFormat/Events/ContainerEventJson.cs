using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Time;

namespace Cluster.DockerFormat.Events;

/// <summary>
/// Formats events of a machine's containers, and of the objects that users create for them, in the shape of Docker's
/// events.
/// </summary>
public static class ContainerEventJson
{
    public const string Type = "container", Scope = "local";

    public static JsonObject Of(ContainerEvent one)
    {
        if (one.Other is { } other)
        {
            JsonObject told = Of(one, other.Type, other.Action, other.Id, other.Attributes.OrderBy(static pair => pair.Key, StringComparer.Ordinal));
            if (other.Type is "image" or Type) (told["status"], told["id"]) = (other.Action, other.Id);
            if (other.Type == Type) told["from"] = other.Attributes.GetValueOrDefault("image");
            return told;
        }

        JsonObject json = Of(one, Type, ActionOf(one), one.Container.Id, AttributesOf(one));
        (json["status"], json["id"], json["from"]) = (ActionOf(one), one.Container.Id, one.Container.Spec.Container.Image);
        return json;
    }

    private static JsonObject Of(ContainerEvent one, string type, string action, string id, IEnumerable<KeyValuePair<string, string>> attributes)
    {
        TimeSpan sinceEpoch = new ClusterTime(one.AtTicks).ToUtc() - DateTime.UnixEpoch;
        return new JsonObject
        {
            ["Type"] = type,
            ["Action"] = action,
            ["Actor"] = new JsonObject { ["ID"] = id, ["Attributes"] = JsonText.Of(attributes) },
            ["scope"] = Scope,
            ["time"] = (long)sinceEpoch.TotalSeconds,
            ["timeNano"] = long.CreateChecked(sinceEpoch.Ticks * (Int128)TimeSpan.NanosecondsPerTick),
        };
    }

    /// <summary>
    /// Whether the event matches a client's action. <c>health_status</c> matches both <c>health_status: healthy</c> and
    /// its unhealthy counterpart.
    /// </summary>
    public static bool Is(ContainerEvent one, string action) =>
        ActionOf(one) is var own && (own == action || own.StartsWith($"{action}: ", StringComparison.Ordinal));

    private static string ActionOf(ContainerEvent one) => one.Other is { } other ? other.Action
        : one.Action == ContainerAction.Health
        ? $"health_status: {LocalContainerText.Health(one.Container)}"
        : one.Action.ToString().ToLowerInvariant();

    /// <summary>Returns the event's attributes, including the container's labels.</summary>
    private static IEnumerable<KeyValuePair<string, string>> AttributesOf(ContainerEvent one)
    {
        foreach (KeyValuePair<string, string> label in one.Container.Spec.Container.Labels) yield return label;
        yield return new("image", one.Container.Spec.Container.Image);
        yield return new("name", one.Container.Spec.Name);
        if (one.Action == ContainerAction.Die) yield return new("exitCode", one.Container.Status.ExitCode.ToString(CultureInfo.InvariantCulture));
    }
}
