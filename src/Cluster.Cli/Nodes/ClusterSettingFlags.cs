using Cluster.Api.V1;
using Cluster.Cli.Certificates;

namespace Cluster.Cli.Nodes;

/// <summary>The flags for cluster-wide settings, at init and in later updates.</summary>
internal sealed class ClusterSettingFlags
{
    private const int ProductionCopies = 2;

    private readonly Option<string> _certificateExpiry =
        new("--cert-expiry") { Description = "Validity period of new node certificates, such as 2160h (default: 2160h)" };
    private readonly Option<string> _heartbeat =
        new("--dispatcher-heartbeat") { Description = "Interval between node heartbeats, such as 5s (default: 5s)" };
    private readonly Option<int?> _historyLimit = new("--task-history-limit")
    {
        Description = "Number of finished tasks to keep for each replica (default: 5)",
    };

    private readonly Option<int?> _autoRebalance = new("--auto-rebalance")
    {
        Description = "Number of tasks to rebalance at a time, as 'cluster service rebalance' does, once no node has joined or left for a "
            + "minute (new clusters: 0, disabled)",
    };

    private readonly Option<string> _volumeCopies = new("--volume-copies")
    {
        Description =
            "Default number of copies of each volume of a replicated service (new clusters: 1)",
    };

    private readonly Option<string> _volumeCopiesEvery = new("--volume-copies-every")
    {
        Description =
            "Default replication interval for volume copies (new clusters: 1m)",
    };

    private readonly Option<string> _volumeFailoverTimeout = new("--volume-failover-timeout")
    {
        Description = "Time without contact after which a replicated volume fails over, 15s to 42s; its tasks stop when the managers are "
            + "unreachable for a little more than half of it (new clusters: 42s)",
    };

    private readonly Option<string> _logRetention = new("--log-retention")
    {
        Description = "Time for which nodes retain the logs of removed tasks; 0 retains none (new clusters: 7d)",
    };

    private readonly Option<string> _logRetentionSize = new("--log-retention-size")
    {
        Description = "Space on each node for the logs of removed tasks; 0 retains none (new clusters: 1g)",
    };

    private readonly Option<int?> _problemDiskPercent = new("--problem-disk-percent")
    {
        Description = "Disk usage of a node from which it is a problem, 10 to 99 (new clusters: 90)",
    };

    private readonly Option<string> _problemOverdueAfter = new("--problem-overdue-after")
    {
        Description = "Time after which a scheduled job or backup that is due and has not succeeded is a problem (new clusters: 3h)",
    };

    private readonly Option<string> _problemMaintenanceTimeout = new("--problem-maintenance-timeout")
    {
        Description = "Time for which the effects of a drain, a reboot or an upgrade are no problem (new clusters: 15m)",
    };

    private readonly Option<string> _problemEventDuration = new("--problem-event-duration")
    {
        Description = "Time for which a memory kill, a rolled-back update or lost writes stay a problem (new clusters: 1h)",
    };

    private readonly Option<bool> _autolock = new("--autolock")
    {
        Description =
            "Encrypt the managers' keys with an unlock key that is not stored on disk: a restarted manager waits for 'cluster node "
                + "unlock' (true or false)",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<bool> _encryptTraffic = new("--encrypt-traffic")
    {
        Description = "Send all traffic of containers between nodes through WireGuard: overlay networks, published ports and routes "
            + "(true or false)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<bool> _production = new("--production")
    {
        Description = "Use safe defaults: encrypted traffic, 2 copies of volumes, HTTPS redirects, rollback on failure, start-first without "
            + "data, snapshots before migrations, limited job retries and a weekly drill; refuse undeclared data mounts (true or false)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string[]> _externalCas =
        new("--external-ca") { Description = ExternalCaSyntax.Help + "; off: the managers sign certificates", Arity = ArgumentArity.OneOrMore };

    public ClusterSettingFlags(Command command)
    {
        foreach (Option option in All) command.Add(option);
    }

    public IReadOnlyList<Option> All =>
        [_production, _autolock, _autoRebalance, _certificateExpiry, _heartbeat, _encryptTraffic, _historyLimit, _externalCas, _volumeCopies,
            _volumeCopiesEvery, _volumeFailoverTimeout, _logRetention, _logRetentionSize,
            _problemDiskPercent, _problemOverdueAfter, _problemMaintenanceTimeout, _problemEventDuration];

    /// <summary>Returns the requested autolock setting, or null to leave it unchanged.</summary>
    public bool? Autolock(ParseResult flags) => IsGiven(_autolock, flags) ? flags.GetValue(_autolock) : null;

    /// <summary>Returns whether traffic is to be encrypted, or null to leave it unchanged.</summary>
    public bool? EncryptTraffic(ParseResult flags) =>
        IsGiven(_encryptTraffic, flags) ? flags.GetValue(_encryptTraffic) : Production(flags) == true ? true : null;

    /// <summary>Returns whether production defaults are to be used, or null to leave that unchanged.</summary>
    public bool? Production(ParseResult flags) => IsGiven(_production, flags) ? flags.GetValue(_production) : null;

    /// <summary>Returns the flags that were given.</summary>
    public IReadOnlyList<Option> GivenIn(ParseResult flags) => [.. All.Where(option => IsGiven(option, flags))];

    /// <summary>Settings whose flags are not given stay unchanged.</summary>
    public void ApplyTo(ClusterSpec spec, ParseResult flags)
    {
        if (flags.GetValue(_certificateExpiry) is { } expiry) spec.CertificateExpiryTicks = Duration(_certificateExpiry, expiry);
        if (flags.GetValue(_heartbeat) is { } heartbeat) spec.HeartbeatPeriodTicks = Duration(_heartbeat, heartbeat);
        if (Production(flags) is { } isProduction) spec.Production = isProduction;
        if (Production(flags) == true) spec.VolumeCopies = Math.Max(spec.VolumeCopies, ProductionCopies);
        if (Autolock(flags) is { } autolock) spec.Autolock = autolock;
        if (EncryptTraffic(flags) is { } encrypts) spec.EncryptTraffic = encrypts;
        if (flags.GetValue(_historyLimit) is { } limit) spec.TaskHistoryLimit = limit;
        if (flags.GetValue(_autoRebalance) is { } moves) spec.AutoRebalance = moves;
        (int copies, TimeSpan every) = Model.Volumes.CopyPolicy.Parse(
            flags.GetValue(_volumeCopies), flags.GetValue(_volumeCopiesEvery)).OrFail();
        if (copies > 0) spec.VolumeCopies = copies;
        if (every > TimeSpan.Zero) spec.VolumeCopyIntervalTicks = every.Ticks;
        if (flags.GetValue(_volumeFailoverTimeout) is { } timeout) spec.VolumeFailoverTimeoutTicks = Duration(_volumeFailoverTimeout, timeout);
        if (flags.GetValue(_logRetention) is { } age) (spec.LogRetention ??= new()).AgeTicks = GoDuration.Parse(age).OrFail(_logRetention).Ticks;
        if (flags.GetValue(_logRetentionSize) is { } size) (spec.LogRetention ??= new()).Bytes = ByteSize.Parse(size).OrFail(_logRetentionSize);
        ApplyProblemLimits(spec, flags);
        if (!IsGiven(_externalCas, flags)) return;
        spec.ExternalCas.Clear();
        string[] externalCas = flags.GetValue(_externalCas) ?? [];
        if (externalCas is not [Spelling.Off or "none"]) spec.ExternalCas.Add(ExternalCaSyntax.Parse(externalCas));
    }

    private void ApplyProblemLimits(ClusterSpec spec, ParseResult flags)
    {
        if (flags.GetValue(_problemDiskPercent) is { } percent)
            spec.ProblemDiskPercent = percent > 0 ? percent : throw new CliException($"{_problemDiskPercent.Name} must be greater than zero");
        if (flags.GetValue(_problemOverdueAfter) is { } overdue) spec.ProblemOverdueAfterTicks = Duration(_problemOverdueAfter, overdue);
        if (flags.GetValue(_problemMaintenanceTimeout) is { } timeout)
            spec.ProblemMaintenanceTimeoutTicks = Duration(_problemMaintenanceTimeout, timeout);
        if (flags.GetValue(_problemEventDuration) is { } duration) spec.ProblemEventDurationTicks = Duration(_problemEventDuration, duration);
    }

    private static bool IsGiven(Option option, ParseResult flags) => flags.GetResult(option) is { Implicit: false };

    /// <summary>Rejects 0, which on the wire means the default and is never what the user intends.</summary>
    private static long Duration(Option option, string text)
    {
        TimeSpan value = GoDuration.Parse(text).OrFail();
        return value > TimeSpan.Zero ? value.Ticks : throw new CliException($"{option.Name}: {text} must be greater than zero");
    }
}
