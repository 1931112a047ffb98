using Cluster.Model.Validation;

namespace Cluster.Model.Volumes;

/// <summary>
/// Validates a volume's storage and labels. The same rules apply whether the user or a mount creates it.
/// </summary>
public static class VolumeValidator
{
    private const int MaxOption = 4096;

    public static bool IsName(string name) => name.Length > 0 && MountValidator.IsVolumeName(name);

    public static ClusterError? Validate(Labels labels, VolumeStorage? storage) =>
        TextRules.Labels("volume labels", labels) ?? Volumes.CopyPolicy.Of(labels).Error
        ?? SizeLimit.Validate(labels, storage) ?? (storage is null ? null : Validate(storage));

    private static ClusterError? Validate(VolumeStorage storage)
    {
        if (storage.Device.Length == 0)
            return ClusterError.Invalid("volume option device is missing: give the source to mount, such as :/export, /dev/sdb1 or /srv/data");
        if (storage.Pairs().Any(static option => option.Value.Length > MaxOption || TextRules.HasControlCharacter(option.Value)))
            return ClusterError.Invalid("a volume option is too long, or has control characters");
        if (!storage.IsDirectory) return null;
        if (!TextRules.IsAbsolutePath(storage.Device))
            return ClusterError.Invalid($"volume device '{storage.Device}' is not an absolute path: give its type, such as nfs");
        return storage.OptionList.Any(static option => option is "bind" or "rbind")
            ? null
            : ClusterError.Invalid($"volume device '{storage.Device}' has no type: for a directory of the node use o=bind");
    }
}
