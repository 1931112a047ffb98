namespace Cluster.Model.Volumes;

/// <summary>
/// The backing storage of a volume that is not a directory managed by its node: a remote file system, a disk or memory.
/// It is mounted separately for each container, and only there, using the <c>type</c>, <c>device</c> and <c>o</c>
/// options of Docker's local driver.
/// </summary>
public sealed record VolumeStorage
{
    /// <summary>
    /// Such as <c>nfs</c>, <c>cifs</c>, <c>ext4</c> or <c>tmpfs</c>. With the option <c>bind</c>, <c>none</c> or empty
    /// means a directory on the node.
    /// </summary>
    public string FileSystem { get; init; } = "";

    public string Device { get; init; } = "";

    /// <summary>The kernel's mount options, comma-separated.</summary>
    public string Options { get; init; } = "";

    public IEnumerable<string> OptionList => Options.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    public bool IsDirectory => FileSystem is "" or "none" or "bind";

    /// <summary>Whether this is a disk or a kernel file system, which gives access beyond the container.</summary>
    public bool IsOfNode => !IsDirectory && !IsRemote(FileSystem) && FileSystem != "tmpfs";

    /// <summary>Whether the file system stores its data on another machine.</summary>
    public static bool IsRemote(string fileSystem) => fileSystem is "nfs" or "nfs4" or "cifs" or "smb3" or "ceph";

    /// <summary>Returns the storage as options of the local driver.</summary>
    public IEnumerable<KeyValuePair<string, string>> Pairs()
    {
        if (FileSystem.Length > 0) yield return new("type", FileSystem);
        if (Options.Length > 0) yield return new("o", Options);
        if (Device.Length > 0) yield return new("device", Device);
    }

    /// <param name="options">Options of the local driver, such as <c>type=nfs</c>.</param>
    /// <returns>Null if there are no options, which means a directory on the node.</returns>
    public static Result<VolumeStorage?> Parse(IEnumerable<string> options)
    {
        VolumeStorage? storage = null;
        foreach (string option in options)
        {
            string[] parts = option.Split('=', 2);
            if (parts.Length < 2) return ClusterError.Invalid($"volume option '{option}' has no value: write type=nfs");
            Result<VolumeStorage> next = (storage ?? new VolumeStorage()).With(parts[0], parts[1]);
            if (next.Error is { } error) return error;
            storage = next.Value;
        }

        return storage;
    }

    /// <returns>The storage with one more option of the local driver applied.</returns>
    public Result<VolumeStorage> With(string key, string value) => key switch
    {
        "type" => this with { FileSystem = value },
        "o" => this with { Options = value },
        "device" => this with { Device = value },
        _ => ClusterError.Invalid($"'{key}' is not an option for local volumes: you can use type, o, device and size"),
    };
}
