using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Cli.Services.Flags;

/// <summary>What the container finds in its file system beside its image: mounts, secrets and configs.</summary>
internal sealed class FileFlags : SpecFlags
{
    private readonly ListFlag _mounts;
    private readonly ListFlag _secrets;
    private readonly ListFlag _configs;
    private readonly Option<bool> _readOnly;

    public FileFlags(bool isUpdate)
        : base(isUpdate)
    {
        _mounts = List("--mount", "type=bind|volume|tmpfs|image,source=...,target=/path[,readonly]", "mount", "its target");
        _secrets = List("--secret", "Secret as a file in /run/secrets: NAME, or source=NAME,target=FILE,uid=0,gid=0,mode=0444", "secret", "its name");
        _configs = List("--config", "Config as a file: NAME, or source=NAME,target=/path,uid=0,gid=0,mode=0444", "config", "its name");
        _readOnly = Switch("--read-only", "The container cannot write to its root file system");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        ContainerSpec container = spec.Container;
        return spec with
        {
            Container = container with
            {
                Mounts = _mounts.Apply(
                    flags, container.Mounts, _mounts.Added(flags).Select(text => MountSyntax.Parse(text).OrFail()), mount => mount.Target),
                Files = [.. Change(flags, _secrets, container, FileKind.Secret), .. Change(flags, _configs, container, FileKind.Config)],
                ReadOnlyRoot = IsGiven(flags, _readOnly) ? flags.GetValue(_readOnly) : container.ReadOnlyRoot,
            },
        };
    }

    /// <summary>Of the mounts that the flags add.</summary>
    public IEnumerable<string> MountedImages(ParseResult flags) => _mounts.Added(flags).Select(static text => MountSyntax.Parse(text).OrFail())
        .Where(static mount => mount.Type == MountType.Image).Select(static mount => mount.Source);

    /// <summary>Another one with the same target takes the place of what is there: that is how a secret is exchanged.</summary>
    private static ValueList<FileReference> Change(ParseResult flags, ListFlag flag, ContainerSpec container, FileKind kind) => flag.Apply(
        flags,
        container.Files.Where(file => file.Kind == kind).ToValueList(),
        flag.Added(flags).Select(text => FileReferenceSyntax.Parse(kind, text).OrFail()),
        file => file.Target,
        (file, name) => file.Name == name || (!file.Id.IsNone && file.Id.ToString().StartsWith(name, StringComparison.Ordinal)));
}
