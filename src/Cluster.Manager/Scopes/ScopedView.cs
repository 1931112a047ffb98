using Cluster.Control.Api;
using Cluster.Control.Teams;
using Cluster.Model.Backups;
using Cluster.Model.Csi;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Store;

namespace Cluster.Manager.Scopes;

/// <summary>
/// One state of the cluster as a scope divides it. The scope <i>owns</i> the members of its stacks, which it may change,
/// and also <i>sees</i> what it was granted, which it may only use. Pure, and safe on any thread if the state is.
/// </summary>
internal sealed class ScopedView(StoreView store, AccessScope scope)
{
    private TextRedactor? _redactor;

    public StoreView Store => store;

    public AccessScope Scope => scope;

    public StackPrefixes Prefixes { get; } = new(store, scope);

    public bool AllowsHost => scope.Allows(GrantKind.Host, "");

    /// <summary>Is told of each existing object that the caller has asked for and does not see.</summary>
    public Action<string> OnHidden { get; init; } = static _ => { };

    public IEnumerable<ServiceRecord> OwnServices => store.Services.Where(Owns);

    public IEnumerable<ServiceRecord> ForeignServices => store.Services.Where(service => !Owns(service));

    /// <summary>The images of the scope's services, as nodes report them.</summary>
    public HashSet<string> OwnImageKeys =>
        field ??= [
            .. OwnServices
                .SelectMany(static service => service.Spec.Container.Images())
                .Select(Model.Parsing.ImageReference.KeyOf),
        ];

    public static GrantKind GrantOf(SecretKind kind) => kind == SecretKind.Secret ? GrantKind.Secret : GrantKind.Config;

    public string? StackOf(ServiceSpec spec) => TeamRights.StackOf(store, spec);

    public bool Covers(string? stack) => stack is { Length: > 0 } && scope.Reaches(store, stack);

    public bool Owns(Labels labels) => Covers(BackupLabels.OwnerOf(labels));

    public bool Owns(IDictionary<string, string> labels) =>
        (labels.TryGetValue(StackRecord.Label, out string? stack) || labels.TryGetValue(BackupLabels.Stack, out stack))
        && Covers(stack);

    public bool Owns(ServiceRecord? service) => service is not null && Covers(StackOf(service.Spec));

    public bool Owns(V1.ServiceSpec spec) =>
        spec.Container?.OneOff is { } origin ? OwnsService(origin.ServiceId) : Owns(spec.Labels);

    public bool Owns(TaskRecord? task) => task is not null && Owns(store.GetService(task.ServiceId));

    public bool OwnsService(string id) => Owns(store.GetService(new ServiceId(IdOf(id))));

    public bool OwnsTask(string id) => Owns(store.GetTask(new TaskId(IdOf(id))));

    /// <summary>Also decides for a service that does not exist yet, or any more.</summary>
    public bool OwnsServiceName(string name) =>
        store.FindServiceByName(name) is { } service ? Owns(service) : Prefixes.OwnerOf(name) is not null;

    /// <summary>Every service with a published port is on the ingress network, which none can join by itself.</summary>
    public bool Sees(NetworkRecord network) =>
        network.IsIngress || Owns(network.Spec.Labels) || scope.Allows(GrantKind.Network, network.Spec.Name);

    public bool Sees(V1.Network network) =>
        network.Ingress || Owns(network.Spec.Labels) || scope.Allows(GrantKind.Network, network.Spec.Name);

    public bool Sees(SecretRecord file) => Owns(file.Labels) || IsGranted(GrantOf(file.Kind), file.Name);

    public bool Sees(V1.StoredFile file) =>
        Owns(file.Labels)
        || IsGranted(file.Kind == V1.FileKind.Config ? GrantKind.Config : GrantKind.Secret, file.Name);

    public bool Sees(CsiVolume volume) => Owns(volume.Spec.Labels) || scope.Allows(GrantKind.Volume, volume.Name);

    /// <summary>A local volume is only a name to the managers. <see cref="VolumeLabelCheck"/> asks its nodes too.</summary>
    public bool SeesVolume(string name) => scope.Allows(GrantKind.Volume, name) || OwnerOfVolume(name) is not null;

    /// <summary>Returns the stack of the scope that has the local volume, or null.</summary>
    public string? OwnerOfVolume(string name) => Prefixes.OwnerOfVolume(name, stack => IsMountedBy(stack, name));

    /// <summary>Whether the volume is recorded for a stack of the scope.</summary>
    public bool HasRecordOfVolume(string name) => Covers(NameOwners.Find(store, GrantKind.Volume, name));

    /// <summary>Returns the text without the names of objects that the scope does not see.</summary>
    /// <param name="isOwnText">Names that the caller has sent must stay, or their absence would show that they exist.</param>
    public string Redact(string text, Func<string, bool>? isOwnText = null) =>
        text.Length == 0 ? text : (_redactor ??= new TextRedactor(this)).Redact(text, isOwnText);

    /// <summary>Returns none for a text that is no id.</summary>
    public static UInt128 IdOf(string text) => Base36.TryParse(text, out UInt128 id) ? id : UInt128.Zero;

    /// <summary>The cluster's own secrets, such as the keys of sites, have a colon, and no pattern grants them.</summary>
    private bool IsGranted(GrantKind kind, string name) =>
        !name.Contains(':', StringComparison.Ordinal) && scope.Allows(kind, name);

    private bool IsMountedBy(string stack, string volume) =>
        new ServiceVolumeNames(StackMembers.ServicesOf(store, stack)).ServicesOf(volume).Length > 0;
}
