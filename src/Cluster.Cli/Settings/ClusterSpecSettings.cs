using Cluster.Cli.Certificates;
using Cluster.Model.Problems;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using ClusterSpec = Cluster.Api.V1.ClusterSpec;

namespace Cluster.Cli.Settings;

/// <summary>The cluster-wide settings of <c>node init</c> and <c>node update</c>.</summary>
internal static class ClusterSpecSettings
{
    public const string Production = "production";
    public const string Autolock = "autolock";
    public const string EncryptTraffic = "encrypt-traffic";

    private const int ProductionCopies = 2;

    public static SettingTable<ClusterSpec> Table { get; } =
        new SettingTable<ClusterSpec>()
            .Switch(
                Production,
                "Use safe defaults: encrypted traffic, 2 copies of volumes, HTTPS redirects, rollback on failure, start-first without "
                    + "data, snapshots before migrations, limited job retries and a weekly drill; refuse undeclared data mounts (true or false)",
                static spec => spec.Production,
                SetProduction
            )
            .Switch(
                Autolock,
                "Encrypt the managers' keys with an unlock key that is not stored on disk: a restarted manager waits for "
                    + "'cluster node unlock' (true or false)",
                static spec => spec.Autolock,
                static (spec, isOn) => spec.Autolock = isOn
            )
            .Number(
                "auto-rebalance",
                "Number of tasks to rebalance at a time, as 'cluster service rebalance' does, once no node has joined or left for a "
                    + "minute (new clusters: 0, disabled)",
                static spec => spec.AutoRebalance,
                static (spec, moves) => spec.AutoRebalance = moves
            )
            .Duration(
                "cert-expiry",
                "Validity period of new node certificates, such as 2160h (default: 2160h)",
                static spec => spec.ToModel().CertificateExpiry,
                static (spec, expiry) => spec.CertificateExpiryTicks = TicksOf(expiry)
            )
            .Duration(
                "dispatcher-heartbeat",
                "Interval between node heartbeats, such as 5s (default: 5s)",
                static spec => spec.ToModel().HeartbeatPeriod,
                static (spec, period) => spec.HeartbeatPeriodTicks = TicksOf(period)
            )
            .Switch(
                EncryptTraffic,
                "Send all traffic of containers between nodes through WireGuard: overlay networks, published ports and routes (true or false)",
                static spec => spec.EncryptTraffic,
                static (spec, isOn) => spec.EncryptTraffic = isOn
            )
            .Number(
                "task-history-limit",
                "Number of finished tasks to keep for each replica (default: 5)",
                static spec => spec.ToModel().TaskHistoryLimit,
                static (spec, limit) => spec.TaskHistoryLimit = limit
            )
            .List(
                "external-ca",
                ExternalCaSyntax.Help + "; off: the managers sign certificates",
                static spec => spec.ExternalCas.Select(ExternalCaSyntax.Format),
                SetExternalCas
            )
            .Text(
                "volume-copies",
                "Default number of copies of each volume of a replicated service (new clusters: 1)",
                static spec => SettingText.Of(CopiesOf(spec).Copies),
                static (spec, copies) => spec.VolumeCopies = CopyPolicy.Parse(copies, every: null).OrFail().Copies
            )
            .Text(
                "volume-copies-every",
                "Default replication interval for volume copies (new clusters: 1m)",
                static spec => SettingText.Of(CopiesOf(spec).Every),
                static (spec, every) =>
                    spec.VolumeCopyIntervalTicks = CopyPolicy.Parse(copies: null, every).OrFail().Every.Ticks
            )
            .Duration(
                "volume-failover-timeout",
                "Time without contact after which a replicated volume fails over, 15s to 42s; its tasks stop when the managers are "
                    + "unreachable for a little more than half of it (new clusters: 42s)",
                static spec => new LeaseTerms(spec.ToModel().VolumeFailoverTimeout).FailOverAfter,
                static (spec, timeout) => spec.VolumeFailoverTimeoutTicks = TicksOf(timeout)
            )
            .Duration(
                "log-retention",
                "Time for which nodes retain the logs of removed tasks; 0 retains none (new clusters: 7d)",
                static spec => spec.ToModel().LogRetention.MaxAge,
                static (spec, age) => (spec.LogRetention ??= new()).AgeTicks = age.Ticks
            )
            .Text(
                "log-retention-size",
                "Space on each node for the logs of removed tasks; 0 retains none (new clusters: 1g)",
                static spec => SettingText.OfSize(spec.ToModel().LogRetention.MaxBytes),
                static (spec, size) => (spec.LogRetention ??= new()).Bytes = ByteSize.Parse(size).OrFail()
            )
            .Number(
                "problem-disk-percent",
                "Disk usage of a node from which it is a problem, 10 to 99 (new clusters: 90)",
                static spec => LimitsOf(spec).DiskPercent,
                static (spec, percent) =>
                    spec.ProblemDiskPercent = percent > 0 ? percent : throw NotPositive(SettingText.Of(percent))
            )
            .Duration(
                "problem-overdue-after",
                "Time after which a scheduled job or backup that is due and has not succeeded is a problem (new clusters: 3h)",
                static spec => LimitsOf(spec).OverdueAfter,
                static (spec, time) => spec.ProblemOverdueAfterTicks = TicksOf(time)
            )
            .Duration(
                "problem-maintenance-timeout",
                "Time for which the effects of a drain, a reboot or an upgrade are no problem (new clusters: 15m)",
                static spec => LimitsOf(spec).MaintenanceTimeout,
                static (spec, time) => spec.ProblemMaintenanceTimeoutTicks = TicksOf(time)
            )
            .Duration(
                "problem-event-duration",
                "Time for which a memory kill, a rolled-back update or lost writes stay a problem (new clusters: 1h)",
                static spec => LimitsOf(spec).EventDuration,
                static (spec, time) => spec.ProblemEventDurationTicks = TicksOf(time)
            );

    /// <summary>The settings that only <c>node init</c> takes.</summary>
    public static SettingTable<ClusterSpec> Permanent { get; } =
        new SettingTable<ClusterSpec>()
            .List(
                "default-addr-pool",
                "Address range for the subnets of new networks, such as 10.20.0.0/16; can be repeated (default: "
                    + $"{string.Join(", ", OverlaySettings.Default.AddressPools)})",
                static spec => OverlaysOf(spec).AddressPools.Select(static pool => pool.ToString()),
                SetPools
            )
            .Number(
                "default-addr-pool-mask-length",
                $"Prefix length of these subnets (default: {OverlaySettings.Default.SubnetPrefixLength})",
                static spec => OverlaysOf(spec).SubnetPrefixLength,
                static (spec, length) => SetOverlays(spec, OverlaysOf(spec) with { SubnetPrefixLength = length })
            )
            .Number(
                "data-path-port",
                $"UDP port for the traffic between containers of different nodes (default: {OverlaySettings.Default.DataPathPort})",
                static spec => OverlaysOf(spec).DataPathPort,
                static (spec, port) => SetOverlays(spec, OverlaysOf(spec) with { DataPathPort = port })
            );

    private static CopyPolicy CopiesOf(ClusterSpec spec) => spec.ToModel().VolumeCopies.Or(CopyPolicy.Default);

    private static ProblemLimits LimitsOf(ClusterSpec spec) => spec.ToModel().ProblemLimits.OrDefaults();

    private static OverlaySettings OverlaysOf(ClusterSpec spec) => spec.ToModel().Overlays;

    private static void SetProduction(ClusterSpec spec, bool isOn)
    {
        spec.Production = isOn;
        if (isOn)
        {
            spec.EncryptTraffic = true;
            spec.VolumeCopies = Math.Max(spec.VolumeCopies, ProductionCopies);
        }
    }

    private static void SetExternalCas(ClusterSpec spec, ValueList<string> texts)
    {
        spec.ExternalCas.Clear();
        if (texts is not [Spelling.Off or "none"])
        {
            spec.ExternalCas.Add(ExternalCaSyntax.Parse(texts));
        }
    }

    private static void SetPools(ClusterSpec spec, ValueList<string> texts)
    {
        IEnumerable<string> pools = texts.SelectMany(static text => text.Split(',', StringSplitOptions.TrimEntries));
        SetOverlays(
            spec,
            OverlaysOf(spec) with
            {
                AddressPools = [.. pools.Select(static pool => AddressSyntax.Range(pool).OrFail())],
            }
        );
    }

    private static void SetOverlays(ClusterSpec spec, OverlaySettings settings) =>
        spec.Overlays = settings == OverlaySettings.Default ? null : settings.ToProto();

    /// <summary>Rejects 0, which on the wire means the default and is never what the user intends.</summary>
    private static long TicksOf(TimeSpan time) =>
        time > TimeSpan.Zero ? time.Ticks : throw NotPositive(SettingText.Of(time));

    private static CliException NotPositive(string value) => new($"{value} must be greater than zero");
}
