using Cluster.Api.V1;
using Cluster.Backups.Drills;
using Cluster.Cli.Encryption;
using Cluster.Client.Nodes;

namespace Cluster.Cli.Settings;

/// <summary>The settings whose change needs more than storing them. Null means that one is not changed.</summary>
internal sealed record SettingSwitches(bool? Production, bool? Autolock, bool? EncryptTraffic)
{
    public static SettingSwitches Of(SettingFlags<ClusterSpec> settings, ParseResult flags)
    {
        bool? production = settings.FindSwitch(ClusterSpecSettings.Production, flags);
        bool? encrypts = settings.FindSwitch(ClusterSpecSettings.EncryptTraffic, flags)
            ?? (production == true ? true : null);
        return new(production, settings.FindSwitch(ClusterSpecSettings.Autolock, flags), encrypts);
    }

    public static SettingSwitches Between(ClusterSpec before, ClusterSpec after)
    {
        return new(
            Changed(static spec => spec.Production),
            Changed(static spec => spec.Autolock),
            Changed(static spec => spec.EncryptTraffic)
        );

        bool? Changed(Func<ClusterSpec, bool> read) => read(before) == read(after) ? null : read(after);
    }

    /// <summary>Runs after the settings are stored. The unlock key comes first, so that no later failure hides it.</summary>
    public async Task FollowUpAsync(
        CliContext context,
        DaemonConnection daemon,
        TextWriter output,
        TimeSpan? timeout,
        CancellationToken ct
    )
    {
        if (Autolock == true)
        {
            await UnlockKeyNotice.WriteAsync(daemon, output, ct);
        }

        await output.FlushAsync(ct);
        if (Production == true)
        {
            await WeeklyDrill.EnsureAsync(daemon, context, ct);
        }

        if (EncryptTraffic is { } encrypts)
        {
            await new EncryptionWaiter(context, daemon, output).WaitAsync(encrypts, timeout, ct);
        }
    }
}
