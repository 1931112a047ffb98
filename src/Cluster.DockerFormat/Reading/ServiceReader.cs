using Cluster.Model.Routes;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.DockerFormat.Reading;

/// <summary>Reads a service spec from Docker's format, which <see cref="ServiceJson"/> writes.</summary>
public static class ServiceReader
{
    /// <param name="present">The count of a service with a range of replicas, if the body gives none.</param>
    public static ServiceSpec Read(JsonObject body, int present = 1) => Read(new JsonFields(body), present);

    public static ServiceSpec Read(JsonFields json, int present = 1)
    {
        JsonFields template = json.Object("TaskTemplate");
        template.Only("Runtime", "container");
        JsonFields mode = json.Object("Mode");
        (ServiceMode kind, JsonFields details) = ReadMode(mode);
        int? concurrent = details.CountOrNull("MaxConcurrent"), completions = details.CountOrNull("TotalCompletions");
        ServiceSpec spec = new()
        {
            Name = json.Text("Name"),
            Labels = json.Map("Labels"),
            Mode = kind,
            Replicas = kind == ServiceMode.ReplicatedJob ? completions ?? concurrent ?? 1 : details.CountOrNull("Replicas") ?? 1,
            MaxConcurrent = kind == ServiceMode.ReplicatedJob ? concurrent ?? 1 : 0,
            Schedule = ReadSchedule(details.ObjectOrNull("Schedule")),
            Scaling = ReadScaling(details.ObjectOrNull("Scaling")),
            Container = ContainerReader.Read(template.Object("ContainerSpec")),
            Resources = ReadResources(template.Object("Resources")),
            Restart = ReadRestart(template.ObjectOrNull("RestartPolicy")),
            Placement = ReadPlacement(template.Object("Placement")),
            LogDriver = template.ObjectOrNull("LogDriver") is { } driver && driver.Text("Name") is { Length: > 0 } name
                ? new LogDriver(name, driver.Map("Options"))
                : null,
            ForceUpdate = template.Number("ForceUpdate"),
            Update = ReadUpdate(json.ObjectOrNull("UpdateConfig")),
            Rollback = ReadUpdate(json.ObjectOrNull("RollbackConfig")),
            Members = ReadMembers(json.Object("Members")),
            Routes = [.. json.Texts("Routes").Select(static text => RouteSyntax.Parse(text).OrRefuse("Routes"))],
            DependsOn = [.. json.Map("DependsOn").Items.Select(
                pair => new ServiceDependency(pair.Key, PolicyNames.ParseDependency(pair.Value).OrRefuse("DependsOn")))],
        };
        if (spec.Scaling is not null && details.CountOrNull("Replicas") is null)
            spec = ScalingPolicy.WithNearest(spec, present);

        // As in Docker, the older field counts only without the newer one. Portainer sends both.
        spec = WithNetworks(spec, template.Objects("Networks") is { Count: > 0 } networks ? networks : json.Objects("Networks"));
        spec = EndpointReader.Apply(spec, json.Object("EndpointSpec"));
        json.RefuseRest();
        return spec;
    }

    /// <summary>Returns a warning if <see cref="Read"/> leaves out a network that the body names, otherwise null.</summary>
    public static string? WarningOf(JsonObject body)
    {
        string[] used = [.. body.Field("TaskTemplate").Objects("Networks").Select(static network => $"{network.Field("Target")}")];
        string[] unused = [.. body.Objects("Networks").Select(static network => $"{network.Field("Target")}").Except(used)];
        return used.Length > 0 && unused.Length > 0
            ? $"Networks is discarded, because TaskTemplate.Networks is given: add {string.Join(", ", unused)} there"
            : null;
    }

    private static MemberPolicy ReadMembers(JsonFields json) => new() { Group = json.Text("Group"), MaxUnavailable = json.Count("MaxUnavailable") };

    private static Model.Addresses.NetworkAddress ReadAddress(string text) =>
        Model.Addresses.NetworkAddress.TryParse(text, out Model.Addresses.NetworkAddress address) || text.Length == 0
            ? address
            : throw ApiException.Invalid($"IPv4Address: '{text}' is not an address, such as 10.0.1.5");

    private static ScalingPolicy? ReadScaling(JsonFields? json) => json is null ? null : new()
    {
        Min = json.CountOrNull("Min") ?? 0,
        Max = json.CountOrNull("Max") ?? 0,
        Targets = json.Text("Targets") is { Length: > 0 } targets
            ? ScalingSyntax.ParseTargets(targets).OrRefuse("Targets")
            : default,
        Schedule =
            [.. json.Texts("Schedule").Select(static text => ScalingSyntax.ParseScheduled(text).OrRefuse("Schedule"))],
        TimeZone = json.Text("TimeZone"),
        DownDelay = json.Span("DownDelay") ?? ScalingPolicy.DefaultDownDelay,
        IdleTime = json.Span("IdleTime") ?? ScalingPolicy.DefaultIdleTime,
    };

    private static (ServiceMode Mode, JsonFields Details) ReadMode(JsonFields mode)
    {
        ServiceMode[] given = [.. Enum.GetValues<ServiceMode>().Where(kind => mode.Has(kind.ToString()))];
        return given switch
        {
            [] => (ServiceMode.Replicated, mode.Object(nameof(ServiceMode.Replicated))),
            [var one] => (one, mode.Object(one.ToString())),
            _ => throw ApiException.Invalid($"Mode: {string.Join(" and ", given)} cannot be combined"),
        };
    }

    private static JobSchedule? ReadSchedule(JsonFields? json) => json is null ? null : new JobSchedule
    {
        Cron = json.Text("Cron"),
        TimeZone = json.Text("TimeZone"),
        Overlap = json.Text("Overlap") is { Length: > 0 } overlap ? PolicyNames.ParseOverlap(overlap).OrRefuse() : OverlapPolicy.Skip,
        Missed = json.Text("Missed") is { Length: > 0 } missed ? PolicyNames.ParseMissedRun(missed).OrRefuse() : MissedRunPolicy.Run,
    };

    private static ResourceRequirements ReadResources(JsonFields json)
    {
        JsonFields limits = json.Object("Limits"), reservations = json.Object("Reservations");
        return new ResourceRequirements
        {
            Limits = new Resources(limits.Number("NanoCPUs"), limits.Number("MemoryBytes")),
            Reservations = new Resources(reservations.Number("NanoCPUs"), reservations.Number("MemoryBytes")),
            Generic = [.. reservations.Objects("GenericResources").Select(ReadGeneric)],
            PidsLimit = limits.Number("Pids"),
            SwapBytes = json.NumberOrNull("SwapBytes"),
            Cgroup = CgroupReader.Read(json.Object("Cgroup")),
            LayerBytes = CgroupReader.ReadLayerBytes(json),
        };
    }

    /// <summary>Reads only amounts, because only nodes have named resources.</summary>
    private static GenericResource ReadGeneric(JsonFields json)
    {
        JsonFields amount = json.Object("DiscreteResourceSpec");
        return new GenericResource(amount.Text("Kind"), amount.Number("Value"));
    }

    private static RestartPolicy ReadRestart(JsonFields? json) => json is null ? new() : new RestartPolicy
    {
        Condition = json.Text("Condition") is { Length: > 0 } condition
            ? PolicyNames.ParseRestartCondition(condition).OrRefuse()
            : RestartCondition.Any,
        Delay = json.Span("Delay") ?? RestartPolicy.DefaultDelay,
        MaxAttempts = json.Count("MaxAttempts"),
        Window = json.Span("Window") ?? TimeSpan.Zero,
    };

    private static Placement ReadPlacement(JsonFields json) => new()
    {
        Constraints = json.Texts("Constraints"),
        SpreadOver = [.. json.Objects("Preferences").Select(preference => preference.Object("Spread").Text("SpreadDescriptor"))],
        MaxReplicasPerNode = json.Count("MaxReplicas"),
        Priority = json.Count("Priority"),
        Platforms = [.. json.Objects("Platforms").Select(platform => new ImagePlatform(platform.Text("OS"), platform.Text("Architecture")))],
    };

    /// <summary>
    /// A policy that is given is taken as complete, so a missing parallelism means all tasks at once.
    /// </summary>
    private static UpdatePolicy ReadUpdate(JsonFields? json) => json is null ? new() : new UpdatePolicy
    {
        Parallelism = json.Count("Parallelism"),
        Delay = json.Span("Delay") ?? TimeSpan.Zero,
        FailureAction = json.Text("FailureAction") is { Length: > 0 } action
            ? PolicyNames.ParseFailureAction(action).OrRefuse()
            : UpdateFailureAction.Pause,
        Monitor = json.Span("Monitor") is { Ticks: > 0 } monitor ? monitor : UpdatePolicy.DefaultMonitor,
        MaxFailureRatio = json.Fraction("MaxFailureRatio"),
        Order = json.Text("Order") is { Length: > 0 } order ? PolicyNames.ParseOrder(order).OrRefuse() : UpdateOrder.StopFirst,
        ProgressDeadline = json.Span("ProgressDeadline"),
        Strategy = json.Text("Strategy") is { Length: > 0 } strategy
            ? PolicyNames.ParseStrategy(strategy).OrRefuse()
            : UpdateStrategy.Rolling,
        Steps = json.Text("Steps") is { Length: > 0 } steps ? PolicyNames.ParseSteps(steps).OrRefuse() : [],
        Pause = json.Span("Pause"),
    };

    /// <summary>The built-in networks have names in place of ids (<see cref="NodeNetworks"/>).</summary>
    private static ServiceSpec WithNetworks(ServiceSpec spec, IReadOnlyList<JsonFields> attachments)
    {
        List<NetworkAttachment> networks = [];
        foreach (JsonFields attachment in attachments)
        {
            string target = attachment.Text("Target");
            ValueList<string> aliases = attachment.Texts("Aliases");
            if (NodeNetworks.ModeOf(target) is { } mode) spec = spec with { Network = mode };
            else networks.Add(new NetworkAttachment(target, default, aliases) { Address = ReadAddress(attachment.Text("IPv4Address")) });
        }

        return spec with { Networks = networks.ToValueList() };
    }
}
