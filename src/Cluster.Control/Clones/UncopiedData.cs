using Cluster.Control.Api;
using Cluster.Control.Volumes;
using Cluster.Model.Clones;

namespace Cluster.Control.Clones;

/// <summary>Names the data of a stack's tasks with which no new task starts. The isolation names the mounts that it removes.</summary>
internal static class UncopiedData
{
    public static IEnumerable<string> Describe(StoreView view, StackRecord clone)
    {
        CloneNames names = new(clone);
        ServiceRecord[] originals = clone.CloneInfo!.IsFromBackup
            ? []
            : [.. StackMembers.ServicesOf(view, clone.CloneInfo.Source)];
        return from place in view.DataOf(originals).Places
            from user in place.Users
            let note = NoteOf(place.Kind, user.Target)
            where note is not null
            select $"{names.Of(user.Service)}: {note}";
    }

    private static string? NoteOf(PlaceKind kind, string target) =>
        kind switch
        {
            PlaceKind.Anonymous => $"the anonymous volume at {target} starts empty",
            PlaceKind.OfOneTask => $"the volume at {target} starts empty",
            PlaceKind.Layer => "the large files outside its mounts are not copied",
            _ => null,
        };
}
