using Cluster.Containers.Mounts;

namespace Cluster.Build.Files;

/// <summary>A view of the image that files are copied into.</summary>
/// <param name="Look">Describes a path given without the leading slash. Returns null if it does not exist.</param>
/// <param name="Users">The image's users and groups.</param>
internal sealed record ImageView(Func<string, ImagePlace?> Look, UserDatabase Users)
{
    public static readonly ImageView Empty = new(static _ => null, new UserDatabase("", ""));
}

/// <summary>Describes a path in an image.</summary>
/// <param name="Path">The real path, with links resolved.</param>
internal readonly record struct ImagePlace(string Path, bool IsDirectory, UnixFileMode Mode, int Uid, int Gid);
