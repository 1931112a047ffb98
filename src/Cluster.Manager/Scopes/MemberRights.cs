using Cluster.Control.Api;
using Cluster.Model.Backups;
using Cluster.Model.Csi;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Manager.Scopes;

/// <summary>Decides whether a scope may have a network, secret, config or cluster volume, and may use one. Pure.</summary>
internal static class MemberRights
{
    /// <summary>These labels make a service a backup job or a CSI driver, or give a container another task's identity.</summary>
    private static readonly string[] ReservedLabels =
    [
        "cluster.",
        "com.docker.swarm.",
        "containerd.io/",
        "io.containerd.",
    ];

    /// <summary>Gives a new object without a stack label the stack that its name begins with.</summary>
    public static void Adopt(this ScopedView view, string name, IDictionary<string, string> labels)
    {
        bool hasOwner = labels.ContainsKey(StackRecord.Label) || labels.ContainsKey(BackupLabels.Stack);
        if (!hasOwner && view.Prefixes.OwnerOf(name) is { } stack)
        {
            labels[StackRecord.Label] = stack;
        }
    }

    /// <summary>Checks the labels of an object that must be in one of the scope's stacks.</summary>
    public static ClusterError? CheckMembership(this ScopedView view, Labels labels)
    {
        if (labels.Get(StackRecord.Label) is not { } stack)
        {
            return Denial.Of(
                "it is in no stack: name it STACK_NAME so that the name does not fit another stack, "
                    + $"or give it the label {StackRecord.Label}=STACK"
            );
        }

        return view.Covers(stack) ? view.CheckReservedLabels(labels.Items.Keys) : Denial.OfStack(stack);
    }

    /// <summary>The credentials of a backup job are the team's without being in a stack, as the job is.</summary>
    public static ClusterError? CheckFileMembership(this ScopedView view, Labels labels) =>
        labels.Get(StackRecord.Label) is null && labels.Get(BackupLabels.Stack) is { } stack
            ? view.CheckMembership(labels.Without(BackupLabels.Stack).With(StackRecord.Label, stack))
            : view.CheckMembership(labels);

    public static ClusterError? CheckReservedLabels(this ScopedView view, IEnumerable<string> keys) =>
        !view.AllowsHost && keys.FirstOrDefault(IsReserved) is { } key ? Denial.OfHost($"the label {key}") : null;

    /// <summary>Names are unique in the cluster, so a new object must not take one that another stack may need.</summary>
    /// <param name="grant">The kind of grant that allows other names, if there is one.</param>
    public static ClusterError? CheckNewName(this ScopedView view, string name, Labels labels, GrantKind? grant)
    {
        if (view.Prefixes.OwnerOf(name) is not null || (grant is { } kind && view.Scope.Allows(kind, name)))
        {
            return null;
        }

        string reason =
            $"its name must begin with {labels.Get(StackRecord.Label)}_, and not with the name of another stack";
        return grant is null ? Denial.Of(reason) : Denial.Needing(grant.Value, name, reason);
    }

    public static ClusterError? Check(this ScopedView view, NetworkSpec network)
    {
        bool isOwn = view.Store.FindNetworkByName(network.Name) is { } present && view.Owns(present.Spec.Labels);
        ClusterError? error = view.CheckMembership(network.Labels)
            ?? (isOwn ? null : view.CheckNewName(network.Name, network.Labels, GrantKind.Network));
        return error.In($"network {network.Name}");
    }

    public static ClusterError? Check(this ScopedView view, SecretSpec file)
    {
        bool isOwn = view.Store.FindSecretByName(file.Kind, file.Name) is { } present && view.Owns(present.Labels);
        ClusterError? error = view.CheckFileMembership(file.Labels)
            ?? (isOwn ? null : view.CheckNewName(file.Name, file.Labels, ScopedView.GrantOf(file.Kind)))
            ?? (file.IsEncrypted ? view.CheckEncryption(file.Labels, file.Content.AsSpan()) : null);
        return error.In($"{SecretReferenceSyntax.Name(file.Kind)} {file.Name}");
    }

    /// <summary>A file for the whole cluster may have been copied from the repository of any stack.</summary>
    public static ClusterError? CheckEncryption(this ScopedView view, Labels labels, ReadOnlySpan<byte> file)
    {
        string stack = labels.Get(StackRecord.Label) ?? "";
        string source = view.Store.FindStackByName(stack)?.CloneInfo?.Source ?? "";
        bool isOwn =
            view.Store.Cluster is { } cluster
            && (
                SecretEncryption.IsForStack(cluster, stack, file) || SecretEncryption.IsForStack(cluster, source, file)
            );
        return isOwn
            ? null
            : Denial.Of($"it is not encrypted for stack {stack}: use 'cluster secret encrypt --stack {stack}'");
    }

    public static ClusterError? Check(this ScopedView view, CsiVolumeSpec volume)
    {
        CsiVolumeSpec? present = view.Store.FindCsiVolumeByName(volume.Name)?.Spec;
        if (present is not null && !view.Owns(present.Labels))
        {
            present = null;
        }

        ClusterError? error = view.CheckMembership(volume.Labels)
            ?? (present is null ? view.CheckNewName(volume.Name, volume.Labels, GrantKind.Volume) : null)
            ?? CheckStorage(view, volume, present)
            ?? (volume.Group.Length == 0 || volume.Group == present?.Group ? null : view.CheckCsiGroup(volume.Group))
            ?? (volume.FromSnapshot.Length == 0 ? null : view.CheckCsiUse(volume.FromSnapshot.Split('@')[0]))
            ?? volume.Secrets.Items.Values.FirstError(name => view.CheckFileUse(SecretKind.Secret, name));
        return error.In($"volume {volume.Name}");
    }

    /// <summary>Resolves the reference as the managers will. An object that is missing is left to their error.</summary>
    public static ClusterError? CheckFileUse(this ScopedView view, SecretKind kind, string name, SecretId id = default)
    {
        Result<SecretRecord> found =
            view.Store.GetSecret(id) is { } known && known.Kind == kind && known.Name == name
                ? known
                : Lookup.Secret(view.Store, kind, name);
        GrantKind grant = ScopedView.GrantOf(kind);
        bool isAllowed = found.IsOk ? view.Sees(found.Value) : MayBeMissing(view, grant, name);
        return isAllowed ? null : Denial.OfForeign(grant, SecretReferenceSyntax.Name(kind), name);
    }

    /// <summary>Returns the network, or null if it is missing and the scope could have it.</summary>
    public static Result<NetworkRecord?> FindUsable(this ScopedView view, NetworkAttachment attachment)
    {
        Result<NetworkRecord> found =
            view.Store.GetNetwork(attachment.Id) is { } known && known.Spec.Name == attachment.Name
                ? known
                : Lookup.Network(view.Store, attachment.Name);
        bool isAllowed = found.IsOk ? view.Sees(found.Value) : MayBeMissing(view, GrantKind.Network, attachment.Name);
        if (!isAllowed)
        {
            return Denial.OfForeign(GrantKind.Network, "network", attachment.Name);
        }

        NetworkRecord? network = found.IsOk ? found.Value : null;
        return network;
    }

    public static ClusterError? CheckCsiUse(this ScopedView view, string name)
    {
        bool isAllowed = view.Store.FindCsiVolumeByName(name) is { } volume
            ? view.Sees(volume)
            : MayBeMissing(view, GrantKind.Volume, name);
        return isAllowed ? null : Denial.OfForeign(GrantKind.Volume, "volume", name);
    }

    /// <summary>A task gets any volume of a group, so neither side of it may be another stack's.</summary>
    public static ClusterError? CheckCsiGroup(this ScopedView view, string group)
    {
        bool isOwn = view.Prefixes.OwnerOf(group) is not null && view.Store.CsiVolumesOfGroup(group).All(view.Sees);
        return isOwn || view.Scope.Allows(GrantKind.Volume, group)
            ? null
            : Denial.OfForeign(GrantKind.Volume, "the volume group", group);
    }

    private static bool IsReserved(string key) =>
        ReservedLabels.Any(prefix => key.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static bool MayBeMissing(ScopedView view, GrantKind grant, string name) =>
        view.Prefixes.OwnerOf(name) is not null || view.Scope.Allows(grant, name);

    /// <summary>A driver's options can name any share. Those that a volume of the scope has already lead to its own data.</summary>
    private static ClusterError? CheckStorage(ScopedView view, CsiVolumeSpec volume, CsiVolumeSpec? present)
    {
        bool isPlain = volume.Options.Items.IsEmpty && volume.MountFlags.IsEmpty;
        bool isUnchanged =
            present is not null
            && volume.Driver == present.Driver
            && volume.Options.Equals(present.Options)
            && volume.MountFlags == present.MountFlags;
        return isPlain || isUnchanged || view.AllowsHost ? null : Denial.OfHost("a driver option or mount flag");
    }
}
