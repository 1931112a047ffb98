using System.IO.Enumeration;
using System.Text.RegularExpressions;
using Cluster.Model.Csi;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.Manager.Scopes;

/// <summary>Decides whether a scope may have a mount. Pure.</summary>
internal static partial class MountRights
{
    private const string Wildcard = "*";

    private static readonly string[] VolumeSettings =
    [
        CopyPolicy.CopiesLabel,
        CopyPolicy.EveryLabel,
        SizeLimit.Label,
        AnonymousVolume.ImportedLabel,
        Model.Import.ImportedBind.Label,
        Model.Clones.CloneNames.OwnerLabel,
    ];

    /// <param name="service">The name that the placeholder for the service stands for.</param>
    public static ClusterError? Check(this ScopedView view, Mount mount, string service) =>
        mount.Type switch
        {
            MountType.Tmpfs => null,
            MountType.Image => CheckImageName(mount),
            MountType.Bind => CheckBind(view, mount),
            MountType.Volume => CheckVolumeLabels(view, mount.VolumeLabels) ?? CheckVolumeName(view, mount, service),
            MountType.Cluster => CheckCsi(view, mount, service),
            _ => Denial.Of($"a mount of type {mount.Type} is only for identities without a scope"),
        };

    public static ClusterError? CheckVolume(this ScopedView view, string name) =>
        view.SeesVolume(name) ? null : Denial.OfForeign(GrantKind.Volume, "volume", name);

    /// <summary>Returns a volume's name with <c>*</c> for each value that differs between tasks.</summary>
    public static string PatternOf(string source, string service) =>
        TaskPlaceholder().Replace(ServicePlaceholder().Replace(source, _ => service), Wildcard);

    [GeneratedRegex(@"\{\{ *\.Service\.Name *\}\}")]
    private static partial Regex ServicePlaceholder();

    [GeneratedRegex(@"\{\{ *\.(?:Task\.(?:Slot|ID)|Node\.(?:ID|Hostname)|Service\.ID) *\}\}")]
    private static partial Regex TaskPlaceholder();

    private static bool HasPlaceholder(string text) => text.Contains(TextRules.Placeholder, StringComparison.Ordinal);

    /// <summary><see cref="ImageRights"/> checks the image itself.</summary>
    private static ClusterError? CheckImageName(Mount mount) =>
        HasPlaceholder(mount.Source)
            ? Denial.Of($"the image {mount.Source} has a placeholder, and cannot be checked")
            : null;

    private static ClusterError? CheckBind(ScopedView view, Mount mount)
    {
        if (view.AllowsHost)
        {
            return null;
        }

        if (mount.Propagation is "shared" or "rshared")
        {
            return Denial.OfHost($"the propagation {mount.Propagation}");
        }

        if (HasPlaceholder(mount.Source) || !TextRules.IsAbsolutePath(mount.Source))
        {
            return Denial.OfHost($"the bind mount of {mount.Source}, which is not a plain path,");
        }

        string[] parts = mount.Source.Split('/', StringSplitOptions.RemoveEmptyEntries);
        string PathOf(int depth) => "/" + string.Join('/', parts.Take(depth));
        string path = PathOf(parts.Length);
        if (!view.Scope.Allows(GrantKind.Bind, path))
        {
            return Denial.Needing(GrantKind.Bind, path, $"the bind mount of {path} reaches the host");
        }

        // A container with the parent directory could put a link there, which the next mount would follow anywhere.
        string? parent = Enumerable
            .Range(0, parts.Length)
            .Select(PathOf)
            .FirstOrDefault(one => view.Scope.Allows(GrantKind.Bind, one));
        return parent is null
            ? null
            : Denial.Of($"the bind mount of {path} could follow a link out of {parent}: mount {parent} itself");
    }

    public static ClusterError? CheckVolumeLabels(this ScopedView view, Labels labels)
    {
        if (labels.Items.Keys.FirstOrDefault(HasPlaceholder) is { } templated)
        {
            return Denial.Of($"the volume label {templated} has a placeholder in its name, and cannot be checked");
        }

        if (labels.Get(StackRecord.Label) is { } stack && (HasPlaceholder(stack) || !view.Covers(stack)))
        {
            return Denial.OfStack(stack);
        }

        return view.CheckReservedLabels(labels.Items.Keys.Except(VolumeSettings, StringComparer.Ordinal));
    }

    private static ClusterError? CheckVolumeName(ScopedView view, Mount mount, string service)
    {
        string pattern = PatternOf(mount.Source, service);
        if (!pattern.Contains(Wildcard, StringComparison.Ordinal) && !HasPlaceholder(pattern))
        {
            return pattern.Length == 0 ? null : view.CheckVolume(pattern);
        }

        return CheckPattern(view, mount.Source, pattern);
    }

    private static ClusterError? CheckCsi(ScopedView view, Mount mount, string service)
    {
        if (mount.Source.StartsWith(CsiVolumeSpec.GroupPrefix, StringComparison.Ordinal))
        {
            string group = mount.Source[CsiVolumeSpec.GroupPrefix.Length..];
            return HasPlaceholder(group) ? Unchecked(mount.Source) : view.CheckCsiGroup(group);
        }

        if (!HasPlaceholder(mount.Source))
        {
            return view.CheckCsiUse(mount.Source);
        }

        string pattern = PatternOf(mount.Source, service);
        bool fitsForeign = view.Store.CsiVolumes.Any(volume =>
            !view.Sees(volume) && FileSystemName.MatchesSimpleExpression(pattern, volume.Name, ignoreCase: false)
        );
        return CheckPattern(view, mount.Source, pattern)
            ?? (fitsForeign ? Denial.OfForeign(GrantKind.Volume, "volume", pattern) : null);
    }

    /// <summary>Whatever the placeholders become, the name must be one of the scope's.</summary>
    private static ClusterError? CheckPattern(ScopedView view, string source, string pattern)
    {
        if (HasPlaceholder(pattern))
        {
            return Unchecked(source);
        }

        string start = pattern.Split(Wildcard)[0];
        bool isRecorded = Control.Teams.NameOwners.NameOf(source) is { } name && view.HasRecordOfVolume(name);
        bool hasOwnStart = view.Prefixes.OwnerOf(start) is not null && !view.Prefixes.MayBecomeForeign(start);
        bool isOwn =
            (isRecorded || hasOwnStart) && view.SeesVolume(pattern.Replace(Wildcard, "1", StringComparison.Ordinal));
        return isOwn || view.Scope.Allows(GrantKind.Volume, pattern)
            ? null
            : Denial.OfForeign(GrantKind.Volume, "volume", pattern);
    }

    private static ClusterError Unchecked(string source) =>
        Denial.Of(
            $"the volume name {source} cannot be checked: use only the placeholders .Service.Name, .Service.ID, "
                + ".Task.Slot, .Task.ID, .Node.ID and .Node.Hostname"
        );
}
