using System.Text.Json.Serialization;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Catalog;

/// <summary>A place with data in a <see cref="BackupRecord"/>: a local volume, a bind mount or an anonymous volume.</summary>
/// <param name="Name">How its node knew it; see <see cref="DataPlace.Name"/>.</param>
/// <param name="NodeId">The node that had it.</param>
/// <param name="Node">That node's name.</param>
/// <param name="Id">
/// What its snapshots in all backups have in common. For a volume the id of its identity, or empty if that is not known.
/// </param>
/// <param name="Services">The services that use it.</param>
/// <param name="Snapshot">The id of its restic snapshot, or empty if it was not saved.</param>
/// <param name="Kind">Records of earlier versions have only volumes.</param>
/// <param name="Path">The source of a bind mount, or the path of an anonymous volume in its container.</param>
/// <param name="Slot">The slot whose task had the anonymous volume. 0 in a global service.</param>
/// <param name="IsFile">Whether the bind mount is one file, which the snapshot has under <see cref="FileName"/>.</param>
internal sealed record SavedVolume(
    string Name,
    string NodeId,
    string Node,
    string Id,
    IReadOnlyList<string> Services,
    string Snapshot = "",
    PlaceKind Kind = PlaceKind.Volume,
    string Path = "",
    int Slot = 0,
    bool IsFile = false
)
{
    public const string FileName = "file";

    private const int MaxWordsLength = 60;
    private const int HashLength = 8;

    /// <summary>What messages call it.</summary>
    [JsonIgnore]
    public string Label =>
        Kind switch
        {
            PlaceKind.Path => $"bind mount {Path}",
            PlaceKind.Anonymous => $"anonymous volume {Services[0]}{(Slot > 0 ? $".{Slot}" : "")}:{Path}",
            _ => $"volume {Name}",
        };

    /// <summary>restic's host of its snapshots, under which <c>volume backup ls</c> shows them.</summary>
    [JsonIgnore]
    public string Host => Kind == PlaceKind.Volume ? Name : Id;

    /// <summary>Returns the entry of a place, without a snapshot.</summary>
    public static SavedVolume Of(DataPlace place)
    {
        SavedVolume volume = new(
            place.Name,
            $"{place.NodeId}",
            place.Node,
            place.Identity.IdText,
            place.Services,
            Kind: place.Kind
        );
        PlaceUser user = place.Users[0];

        // Each task has a new anonymous volume, so the slot identifies the data.
        string owner = user.Slot > 0 ? $"{user.Slot}" : place.Node;
        return place.Kind switch
        {
            PlaceKind.Path => volume with { Id = NameOf($"bind-{place.Node}{place.Name}"), Path = place.Name },
            PlaceKind.Anonymous => volume with
            {
                Id = NameOf($"anonymous-{user.Service}.{owner}{user.Target}"),
                Path = user.Target,
                Slot = user.Slot,
            },
            _ => volume,
        };
    }

    /// <summary>Returns a valid name of a volume that resembles the text, and differs for different texts.</summary>
    public static string NameOf(string text)
    {
        IEnumerable<char> words = text.Take(MaxWordsLength)
            .Select(static letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-');
        return $"{string.Concat(words)}-{AnonymousVolume.NameOf(text)[..HashLength]}";
    }

    /// <summary>Whether its files include those of a place.</summary>
    public bool Covers(DataPlace place) =>
        Kind == place.Kind
        && Kind switch
        {
            PlaceKind.Anonymous => Id == Of(place).Id,
            _ => NodeId == place.NodeId.ToString() && Covers(place.Name),
        };

    /// <summary>Whether it is the volume of this name, or has the files of this path.</summary>
    public bool Covers(string name) => Kind == PlaceKind.Path ? HostPaths.Contains(Path, name) : Name == name;
}
