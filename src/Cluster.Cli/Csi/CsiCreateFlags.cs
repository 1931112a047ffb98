using Cluster.Model;
using Cluster.Model.Csi;
using Cluster.Model.Specs;

namespace Cluster.Cli.Csi;

/// <summary>The flags of <c>volume create</c> that only volumes of a CSI driver have.</summary>
internal sealed class CsiCreateFlags
{
    private readonly CsiFlags _flags;
    private readonly Option<string> _type, _scope, _sharing, _group, _fsType, _snapshot;
    private readonly Option<string[]> _required, _preferred, _mountFlags;

    public CsiCreateFlags(Command command)
    {
        _flags = new(command);
        _type = _flags.Text("--type", "mount for a directory (default), or block for a device");
        _scope = _flags.Text("--scope", "single if one node at a time may use the volume (default), or multi");
        _sharing = _flags.Text("--sharing", "which tasks may use the volume at once: none (default), readonly, onewriter or all");
        _required = _flags.Texts("--topology-required", "topology from which the volume must be accessible, such as zone=a");
        _preferred = _flags.Texts("--topology-preferred", "topology from which the volume should preferably be accessible");
        _group = _flags.Text("--group", "volume group; a mount with src=group:NAME uses any volume in it");
        _fsType = _flags.Text("--fs-type", "file system type, such as ext4 (default: the driver's)");
        _mountFlags = _flags.Texts("--mount-flag", "mount option, such as noatime");
        _snapshot = _flags.Text("--from-snapshot", "populate the volume from VOLUME@SNAPSHOT");
    }

    /// <summary>Refuses these flags for a local volume.</summary>
    public void RefuseAll(ParseResult flags) => _flags.RefuseAll(flags, "add --driver with the name of a CSI driver");

    public CsiVolumeSpec Read(ParseResult flags, string name, string driver, Labels labels, string[] options) => _flags.Apply(flags, new()
    {
        Name = name,
        Driver = driver,
        Labels = labels,
        Options = CsiFlags.Read("--opt", CsiSyntax.Pairs(options)),
        Group = flags.GetValue(_group) ?? "",
        IsBlock = CsiFlags.Read(flags, _type, CsiSyntax.IsBlock, false),
        FsType = flags.GetValue(_fsType) ?? "",
        MountFlags = [.. flags.GetValue(_mountFlags) ?? []],
        IsMultiNode = CsiFlags.Read(flags, _scope, CsiSyntax.IsMultiNode, false),
        Sharing = CsiFlags.Read(flags, _sharing, CsiSyntax.Sharing, CsiSharing.None),
        Requisite = Topologies(flags, _required),
        Preferred = Topologies(flags, _preferred),
        FromSnapshot = flags.GetValue(_snapshot) ?? "",
    });

    private static ValueList<Labels> Topologies(ParseResult flags, Option<string[]> option) =>
        [.. (flags.GetValue(option) ?? []).Select(text => CsiFlags.Read(option.Name, CsiSyntax.Topology(text)))];
}

/// <summary>The flags for what can change in a volume of a CSI driver. <c>create</c> and <c>update</c> have them.</summary>
internal sealed class CsiFlags
{
    private readonly Command _command;
    private readonly List<Option> _all = [];
    private readonly Option<string> _availability, _requiredBytes, _limitBytes;
    private readonly Option<string[]> _secrets;

    public CsiFlags(Command command)
    {
        _command = command;
        _availability = Text("--availability", "active, pause (no new tasks) or drain (stops the volume's tasks)");
        _requiredBytes = Text("--required-bytes", "minimum size, such as 10G; a larger one expands the volume");
        _limitBytes = Text("--limit-bytes", "maximum size");
        _secrets = Texts("--secret", "secret for the driver, KEY=SECRET");
    }

    /// <summary>Returns the name of one of these flags that was given, or null.</summary>
    public string? FindGiven(ParseResult flags) => _all.Find(option => flags.GetResult(option) is { Implicit: false })?.Name;

    public void RefuseAll(ParseResult flags, string advice)
    {
        if (FindGiven(flags) is { } given) throw new CliException($"{given} is for volumes of CSI drivers: {advice}");
    }

    public CsiVolumeSpec Apply(ParseResult flags, CsiVolumeSpec spec) => spec with
    {
        Availability = Read(flags, _availability, CsiSyntax.Availability, spec.Availability),
        RequiredBytes = Read(flags, _requiredBytes, ByteSize.Parse, spec.RequiredBytes),
        LimitBytes = Read(flags, _limitBytes, ByteSize.Parse, spec.LimitBytes),
        Secrets = Labels.From(spec.Secrets.Items.Concat(Read(_secrets.Name, CsiSyntax.Pairs(flags.GetValue(_secrets) ?? [])).Items)),
    };

    public Option<string> Text(string name, string description) => Added(new Option<string>(name), description);

    public Option<string[]> Texts(string name, string description) =>
        Added(new Option<string[]>(name) { Arity = ArgumentArity.OneOrMore }, description);

    public static T Read<T>(ParseResult flags, Option<string> option, Func<string, Result<T>> parse, T absent) =>
        flags.GetValue(option) is { } text ? Read(option.Name, parse(text)) : absent;

    public static T Read<T>(string flag, Result<T> parsed) =>
        parsed.Error is { } error ? throw new CliException($"{flag}: {error.Message}") : parsed.Value;

    private Option<T> Added<T>(Option<T> option, string description)
    {
        option.Description = $"CSI: {description}";
        _command.Add(option);
        _all.Add(option);
        return option;
    }
}
