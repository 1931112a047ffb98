using System.Reflection;
using System.Text.Json.Nodes;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Cli.Csi;
using Cluster.Cli.Output;
using Cluster.DockerFormat;
using Cluster.DockerFormat.Csi;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Model;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Compatibility;

/// <summary>What <c>--format</c> can name: columns of lists, and the fields of objects in JSON by their paths, <c>Spec.Mode.Replicated</c>.</summary>
internal static class FormatSurface
{
    /// <summary>Random objects lack some fields each: together these have all.</summary>
    private const int Samples = 400;

    private const string Listed = "fields are ";

    private static readonly string[] Lists =
    [
        "node ls", "node ps w1", "service ls", "service ps web", "service history web", "service runs nightly", "service stats web", "stack ls",
        "stack ps shop", "stack services shop", "stack history shop", "network ls", "secret ls", "config ls", "volume ls", "image ls",
        "image history lab/web:1", "registry ls", "context ls", "container ls",
    ];

    /// <summary>Lists that need more than the fake daemon offers, and the classes that declare their <see cref="ListFormat"/>.</summary>
    private static readonly Dictionary<string, Type> DeclaredLists = new(StringComparer.Ordinal)
    {
        ["alert ls"] = typeof(Cluster.Cli.Alerts.AlertListCommand),
        ["audit"] = typeof(Cluster.Cli.Audit.AuditCommand),
        ["auth link ls"] = typeof(Cluster.Cli.Login.LinkListCommand),
        ["auth provider ls"] = typeof(Cluster.Cli.Login.ProviderListCommand),
        ["auth rule ls"] = typeof(Cluster.Cli.Login.RuleListCommand),
        ["auth team ls"] = typeof(Cluster.Cli.Login.TeamListCommand),
        ["backup ls"] = typeof(Cluster.Cli.Backups.BackupListCommand),
        ["cert ls"] = typeof(Cluster.Cli.Identities.CertListCommand),
        ["cert whoami"] = typeof(Cluster.Cli.Identities.CertWhoamiCommand),
        ["container stats"] = typeof(Cluster.Cli.Containers.ContainerStatsCommand),
        ["route ls"] = typeof(Cluster.Cli.Routes.RouteListCommand),
        ["service ps --timeline"] = typeof(Cluster.Cli.Tasks.TimelineTable),
        ["service rebalance"] = typeof(Cluster.Cli.Services.ServiceRebalanceCommand),
        ["service stats --since"] = typeof(Cluster.Cli.Live.FigureTable),
        ["volume backup ls"] = typeof(Cluster.Cli.Volumes.Backups.VolumeBackupListCommand),
        ["volume ls --cluster"] = typeof(CsiVolumeLists),
        ["volume snapshot ls"] = typeof(Cluster.Cli.Volumes.SnapshotListCommand),
        ["volume verify"] = typeof(Cluster.Cli.Volumes.VolumeVerifyCommand),
    };

    private static readonly string[] Objects = ["info", "version", "volume inspect data", "debug raft", "debug owned"];

    /// <summary>Fields whose own fields are names that people chose.</summary>
    private static readonly HashSet<string> Maps = new(StringComparer.Ordinal)
    {
        "Labels", "Options", "Sysctls", "DependsOn", "Attributes", "Networks", "Ports", "PortBindings", "ExposedPorts", "Volumes", "Tmpfs",
        "DriverOpts", "AuxiliaryAddresses", "LogConfig.Config", "Segments", "VolumeContext", "PublishContext",
    };

    public static async Task AddToAsync(Surface surface)
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        Service web = Records.Web();
        web.Spec.Labels["com.docker.stack.namespace"] = "shop";
        daemon.Control.Services.Add(web);
        Service nightly = Records.Web();
        (nightly.Id, nightly.Spec.Name, nightly.Spec.Mode) = ("00000000000000000000000s2", "nightly", ServiceMode.ReplicatedJob);
        nightly.Spec.Labels.Add(web.Spec.Labels);
        nightly.Job = new JobStatus();
        daemon.Control.Services.Add(nightly);
        daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
        daemon.Control.Stacks.Add(new Stack { Id = "00000000000000000000000k1", Name = "shop" });
        daemon.Volumes.All["data"] = [];
        foreach (string list in Lists)
        {
            CliResult result = await daemon.RunAsync([.. list.Split(' '), "--format", "{{.NoSuchField}}"]);
            int start = result.Error.IndexOf(Listed, StringComparison.Ordinal);
            if (start < 0) throw new InvalidOperationException($"'cluster {list}' does not say its fields: {result.Error}{result.Output}");
            surface.Add($"cluster {list.Split(' ')[0]} {list.Split(' ')[1]} --format", result.Error[(start + Listed.Length)..].Trim().Split(", "));
        }

        foreach ((string list, Type owner) in DeclaredLists)
        {
            FieldInfo[] fields = owner.GetFields(BindingFlags.NonPublic | BindingFlags.Static);
            foreach (ListFormat format in fields.Select(static field => field.GetValue(null)).OfType<ListFormat>())
            {
                Exception error =
                    await Xunit.Assert.ThrowsAnyAsync<Exception>(() => format.WriteAsync(TextWriter.Null, "{{.NoSuchField}}", false, []));
                surface.Add($"cluster {list} --format", error.Message.Split(Listed)[1].Split(", "));
            }
        }

        foreach (string one in Objects)
        {
            JsonNode? shown = JsonNode.Parse(await daemon.OkAsync([.. one.Split(' '), "--format", "json"]));
            surface.Add($"cluster {string.Join(' ', one.Split(' ').Take(2))} --format json", PathsIn(shown, ""));
        }

        foreach ((string command, JsonNode report) in ReportSamples.All()) surface.Add($"cluster {command} --format json", PathsIn(report, ""));
        for (int seed = 0; seed < Samples; seed++) AddRandom(surface, new RandomModel(seed));
    }

    private static void AddRandom(Surface surface, RandomModel random)
    {
        Add("service", () => ServiceJson.Of(random.Next<Cluster.Model.Objects.ServiceRecord>()));
        Add("task", () => TaskJson.Of(random.Next<Cluster.Model.Objects.TaskRecord>(), random.Next<Cluster.Model.Objects.TaskTemplate>()));
        Add("node", () => NodeJson.Of(random.Next<Cluster.Model.Objects.NodeRecord>(), new Cluster.Api.V1.Node()));
        Add("network", () => NetworkJson.Of(random.Next<Cluster.Model.Objects.NetworkRecord>()));
        Add("config", () => SecretJson.Of(random.Next<Cluster.Model.Objects.SecretRecord>()));
        LocalContainer container = new() { Id = Records.ServiceId, Status = new LocalContainerStatus() };
        container.Spec = random.Next<Cluster.Model.Specs.StandaloneSpec>().ToProto();
        Add("container", () => LocalContainerJson.Of(container));
        Add("volume", () => CsiVolumeJson.Of(random.Next<Cluster.Model.Csi.CsiVolume>()));

        void Add(string kind, Func<JsonObject> show)
        {
            try
            {
                surface.Add($"cluster {kind} inspect", PathsIn(show(), ""));
            }
            catch (Exception e) when (e is Cluster.Model.InvariantException or ArgumentException)
            {
                // A text that nobody could have given, such as a device's.
            }
        }
    }

    private static IEnumerable<string> PathsIn(JsonNode? node, string path) => node switch
    {
        JsonArray list => list.SelectMany(item => PathsIn(item, path)),
        JsonObject json => json.SelectMany(field => Of(field.Key, field.Value, path.Length == 0 ? field.Key : $"{path}.{field.Key}")),
        _ => [],
    };

    private static IEnumerable<string> Of(string name, JsonNode? value, string path) =>
        Maps.Contains(name) || Maps.Any(map => path.EndsWith($".{map}", StringComparison.Ordinal)) ? [path] : [path, .. PathsIn(value, path)];
}
