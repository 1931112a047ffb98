using System.Globalization;
using Cluster.Model.Time;

namespace Cluster.DockerFormat.Events;

/// <summary>
/// One change to one object, in the shape of Docker's events. In Docker's terms, the actor is the object that changed.
/// </summary>
public sealed record ClusterEvent(
    ClusterTime Time, ulong Version, string Type, string Action, string Id, IReadOnlyList<KeyValuePair<string, string>> Attributes)
{
    /// <summary>
    /// The origin of the change: <c>local:NODE</c> (root on that machine), <c>user:NAME</c>, <c>node:NODE</c>,
    /// <c>kernel</c>, …
    /// </summary>
    public required string By { get; init; }

    /// <summary><see cref="By"/> in human-readable form, such as <c>root on m1</c>.</summary>
    public required string ByName { get; init; }

    /// <summary><see cref="By"/> with a node's name in place of its id, such as <c>local:m1</c>.</summary>
    public string NamedBy { get; init; } = "";

    public string Attribute(string key) => Attributes.FirstOrDefault(pair => pair.Key == key).Value ?? "";

    /// <summary>
    /// Includes a human-readable <c>Time</c> next to Docker's <c>time</c> in seconds, so it does not suit readers with
    /// case-insensitive field names.
    /// </summary>
    public JsonObject ToJson()
    {
        TimeSpan sinceEpoch = Time.ToUtc() - DateTime.UnixEpoch;
        return new JsonObject
        {
            [nameof(Type)] = Type,
            [nameof(Action)] = Action,
            ["Actor"] = new JsonObject { ["ID"] = Id, [nameof(Attributes)] = JsonText.Of(Attributes) },
            [nameof(By)] = By,
            [nameof(Version)] = Version,
            ["scope"] = "swarm",
            ["time"] = (long)sinceEpoch.TotalSeconds,
            ["timeNano"] = long.CreateChecked(sinceEpoch.Ticks * (Int128)TimeSpan.NanosecondsPerTick),
            [nameof(Time)] = Time.ToUtc().ToString("O", CultureInfo.InvariantCulture),
        };
    }
}
