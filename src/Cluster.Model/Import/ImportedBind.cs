namespace Cluster.Model.Import;

/// <summary>Marks a volume that an import has filled from the source of a bind mount, and the mounts that it replaces.</summary>
public static class ImportedBind
{
    public const string Label = "cluster.import.bind";

    public static bool Is(Mount mount) => mount.VolumeLabels.Get(Label) is not null;
}
