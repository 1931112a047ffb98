using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags that add to the container's file system: mounts, secrets and configs.</summary>
internal sealed class SecretFlags : SpecFlags
{
    private readonly ListFlag _mounts;
    private readonly ListFlag _secrets;
    private readonly ListFlag _configs;
    private readonly Option<bool> _readOnly;

    public SecretFlags(bool isUpdate)
        : base(isUpdate)
    {
        _mounts = List("--mount", "type=bind|volume|tmpfs|image,source=...,target=/path[,readonly]", "mount", "its target");
        _secrets = List(
            "--secret",
            "Secret as a file in /run/secrets: NAME, or source=NAME,target=FILE,uid=0,gid=0,mode=0444; as a variable: source=NAME,env=VARIABLE",
            "secret", "its name");
        _configs = List("--config", "Config as a file: NAME, or source=NAME,target=/path,uid=0,gid=0,mode=0444", "config", "its name");
        _readOnly = Switch("--read-only", "Mount the container's root file system as read-only");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        ContainerSpec container = spec.Container;
        return spec with
        {
            Container = container with
            {
                Mounts = _mounts.Apply(
                    flags, container.Mounts, _mounts.Added(flags).Select(text => MountSyntax.Parse(text).OrFail()), mount => mount.Target,
                    static (mount, name) => mount.Target == (name.StartsWith('/') || !name.Contains('=') ? name : TargetOf(name))),
                Secrets = [.. Change(flags, _secrets, container, SecretKind.Secret), .. Change(flags, _configs, container, SecretKind.Config)],
                ReadOnlyRoot = IsGiven(flags, _readOnly) ? flags.GetValue(_readOnly) : container.ReadOnlyRoot,
            },
        };
    }

    /// <summary>Returns the images of the mounts that the flags add.</summary>
    public IEnumerable<string> MountedImages(ParseResult flags) => _mounts.Added(flags).Select(static text => MountSyntax.Parse(text).OrFail())
        .Where(static mount => mount.Type == MountType.Image).Select(static mount => mount.Source);

    /// <summary>A new reference replaces one with the same target, which is how a secret is rotated.</summary>
    private static ValueList<SecretReference> Change(ParseResult flags, ListFlag flag, ContainerSpec container, SecretKind kind) => flag.Apply(
        flags,
        container.Secrets.Where(file => file.Kind == kind).ToValueList(),
        flag.Added(flags).Select(text => SecretReferenceSyntax.Parse(kind, text).OrFail()),
        file => file.Target,
        IsCalled);

    private static string TargetOf(string mount) => MountSyntax.Parse(mount).OrFail().Target;

    /// <summary>A name or id means every use of the secret or config. The long form means one of them.</summary>
    private static bool IsCalled(SecretReference file, string name)
    {
        if (!name.Contains('=')) return file.Name == name || (!file.Id.IsNone && file.Id.ToString().StartsWith(name, StringComparison.Ordinal));
        SecretReference given = SecretReferenceSyntax.Parse(file.Kind, name).OrFail();
        return IsCalled(file, given.Name) && file.Target == given.Target;
    }
}
