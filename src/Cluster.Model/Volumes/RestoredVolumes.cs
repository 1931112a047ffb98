using System.Globalization;

namespace Cluster.Model.Volumes;

/// <summary>
/// Names the volumes in which a restore returns the files of anonymous volumes. While such a volume exists, its node fills
/// the anonymous volume of each new task of that slot from it. The restore removes it when the services run.
/// </summary>
public static class RestoredVolumes
{
    private const int HashLength = 16;

    /// <param name="slot">0 in a global service.</param>
    public static string PrefixOf(string service, int slot) =>
        $"restored-{Hash(string.Create(CultureInfo.InvariantCulture, $"{service}/{slot}"))}-";

    public static string NameOf(string service, int slot, string target) => PrefixOf(service, slot) + Hash(target);

    private static string Hash(string text) => AnonymousVolume.NameOf(text)[..HashLength];
}
