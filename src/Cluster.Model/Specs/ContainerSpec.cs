using System.Text.Json.Nodes;
using Cluster.Model.SystemCalls;

namespace Cluster.Model.Specs;

/// <summary>The configuration of a task's container. A null or empty field uses the image's value.</summary>
public sealed record ContainerSpec
{
    /// <summary>Docker's keyword for the address at which a container reaches its node.</summary>
    public const string HostGateway = "host-gateway";

    /// <summary>The <see cref="OomScoreAdj"/> of builds and clones: a node that lacks memory stops these first.</summary>
    public const int ExpendableOomScore = 1000;

    /// <summary>An image reference as the user gave it, such as <c>lab/web:1</c>.</summary>
    public required string Image { get; init; }

    /// <summary>Replaces the image's entrypoint.</summary>
    public ValueList<string> Command { get; init; } = [];

    /// <summary>Replaces the image's command.</summary>
    public ValueList<string> Args { get; init; } = [];

    /// <summary>Whether <see cref="Command"/> holds the user's arguments; see <see cref="ContainerProgram"/>.</summary>
    public bool IsEntrypointCleared { get; init; }

    /// <summary><c>NAME=value</c>; placeholders such as <c>{{.Task.Slot}}</c> are expanded by the agent.</summary>
    public ValueList<string> Env { get; init; } = [];

    public string? Hostname { get; init; }

    public string? WorkingDirectory { get; init; }

    /// <summary><c>user[:group]</c>, names or numbers; names are looked up in the image.</summary>
    public string? User { get; init; }

    public ValueList<string> Groups { get; init; } = [];

    public Labels Labels { get; init; } = Labels.Empty;

    public ValueList<Mount> Mounts { get; init; } = [];

    public bool ReadOnlyRoot { get; init; }

    public bool? Init { get; init; }

    public bool Tty { get; init; }

    /// <summary>
    /// Keeps stdin open although nothing writes to it, so that a program that reads it keeps running. A TTY implies
    /// this.
    /// </summary>
    public bool OpenStdin { get; init; }

    /// <summary>
    /// A signal name or number, such as <c>SIGTERM</c>. Null means the image's signal, or else SIGTERM.
    /// </summary>
    public string? StopSignal { get; init; }

    /// <summary>Null means 10 s.</summary>
    public TimeSpan? StopGracePeriod { get; init; }

    /// <summary>
    /// How long incoming connections may drain before the container is asked to stop. Null means 2 s, and up to
    /// <see cref="StopPeriods.MaxDefaultDrain"/> for requests in progress.
    /// </summary>
    public TimeSpan? DrainPeriod { get; init; }

    public ValueList<string> CapabilityAdd { get; init; } = [];

    public ValueList<string> CapabilityDrop { get; init; } = [];

    public Privileges Privileges { get; init; } = new();

    /// <summary>Extra lines for /etc/hosts, as <c>host:address</c>, or <c>host:host-gateway</c> for the container's node.</summary>
    public ValueList<string> Hosts { get; init; } = [];

    public DnsSpec Dns { get; init; } = new();

    public Labels Sysctls { get; init; } = Labels.Empty;

    public ValueList<Ulimit> Ulimits { get; init; } = [];

    public int OomScoreAdj { get; init; }

    /// <summary>Secrets and configs.</summary>
    public ValueList<SecretReference> Secrets { get; init; } = [];

    /// <summary>Null means the image's health check.</summary>
    public HealthCheck? HealthCheck { get; init; }

    /// <summary>While this check fails, the task gets no traffic and holds updates. It is never stopped for that.</summary>
    public HealthCheck? Readiness { get; init; }

    /// <summary>With it, the service's name, aliases, published ports and routes reach only the tasks that pass.</summary>
    public HealthCheck? PrimaryCheck { get; init; }

    /// <summary>Whether it has a check that managers and nodes below <see cref="FeatureLevels.Fourth"/> do not know.</summary>
    public bool NeedsFourthLevel() => Readiness is not null || PrimaryCheck is not null || NetworkCheck.IsOne(HealthCheck);

    /// <summary>Null unless this is the container of a one-off task.</summary>
    public OneOffOrigin? OneOff { get; init; }

    /// <summary>Whether an older agent would run the container wrongly: without its client, or without its variables.</summary>
    public bool NeedsThirdLevelAgent() => OneOff is not null || Secrets.Any(static secret => secret.IsVariable);

    /// <summary>
    /// The single values that were added after the first release, where they differ from their defaults. An entry here
    /// puts a field into the template hash, the validation, the check of the feature level and <c>inspect</c>; see
    /// "Add a field" in the README of Cluster.Api. Names and order are part of stored hashes: only append.
    /// </summary>
    public IEnumerable<AddedField> AddedFields()
    {
        if (OneOff is not null) yield return new("OneOffOf", JsonValue.Create(OneOff.Service), FeatureLevels.Third);
        if (Volumes.MountData.Format(Mounts) is { Length: > 0 } uses)
            yield return new(Volumes.MountData.FieldName, JsonValue.Create(uses), FeatureLevels.Fourth);
    }

    /// <summary>Returns all images that the container needs: its own first, then those it mounts.</summary>
    public IEnumerable<string> Images() =>
        Mounts.Where(static mount => mount.Type == MountType.Image).Select(static mount => mount.Source).Prepend(Image).Distinct();

    /// <summary>Returns the spec with its image names replaced by pinned references.</summary>
    internal ContainerSpec WithImages(IReadOnlyDictionary<string, PinnedImage> pins) => this with
    {
        Image = pins.GetValueOrDefault(Image)?.Reference ?? Image,
        Mounts = Mounts.Select(mount => mount.Type == MountType.Image
            ? mount with { Source = pins.GetValueOrDefault(mount.Source)?.Reference ?? mount.Source }
            : mount).ToValueList(),
    };

    /// <summary>Returns the privileges that a node must allow to run the container.</summary>
    public IEnumerable<string> NeededPrivileges() => Mounts.Any(static mount => mount.Storage?.IsOfNode == true) || ExtraSystemCalls().Count > 0
        || Csi.CsiDriver.IsDriver(this)
        ? Privileges.Needed().Append(AllowedPrivileges.Privileged).Distinct()
        : Privileges.Needed();

    /// <summary>Returns all fields that may contain placeholders, which are expanded for each task.</summary>
    public IEnumerable<string> Templates() => [Hostname ?? "", .. Env, .. Mounts.SelectMany(static mount => mount.Texts())];

    /// <summary>
    /// Returns the <see cref="PrivilegedCalls"/> that the container's profile allows. Allowing any counts as
    /// running unconfined.
    /// </summary>
    public IReadOnlyList<string> ExtraSystemCalls() =>
        Privileges.SeccompProfile.Length > 0 && SeccompProfileReader.Read(Privileges.SeccompProfile) is { IsOk: true, Value: var profile }
            ? SystemCalls.ExtraSystemCalls.Of(profile, this)
            : [];
}

public sealed record DnsSpec
{
    public ValueList<string> Servers { get; init; } = [];

    public ValueList<string> Search { get; init; } = [];

    public ValueList<string> Options { get; init; } = [];
}

/// <summary>A resource limit of the process, such as <c>nofile</c>; -1 is unlimited.</summary>
public sealed record Ulimit(string Name, long Soft, long Hard);

/// <summary>A field of <see cref="ContainerSpec"/> that older versions do not know, with its value.</summary>
/// <param name="Name">The name in <c>inspect</c> and in errors.</param>
/// <param name="Value">A text, a number or a truth value.</param>
/// <param name="FeatureLevel">The first level at which managers may store the field.</param>
/// <param name="Problem">The reason why the value is not allowed; null if it is allowed.</param>
public sealed record AddedField(string Name, JsonValue Value, int FeatureLevel, string? Problem = null)
{
    /// <summary>The error for the first field whose value is not allowed.</summary>
    public static ClusterError? Validate(IEnumerable<AddedField> fields) =>
        fields.FirstOrDefault(static added => added.Problem is not null) is { } wrong
            ? ClusterError.Invalid($"{wrong.Name} '{wrong.Value}' is not allowed: {wrong.Problem}")
            : null;

    /// <summary>The error for the first field that a cluster at this feature level cannot store.</summary>
    public static ClusterError? CheckLevel(IEnumerable<AddedField> fields, int level) =>
        fields.FirstOrDefault(added => added.FeatureLevel > level) is { } early
            ? ClusterError.FailedPrecondition(
                $"{early.Name} needs feature level {early.FeatureLevel}, and the cluster is at level {level}: "
                + "upgrade all managers first")
            : null;
}
