using System.Globalization;
using Cluster.LabTests.Databases.Clients;
using Cluster.LabTests.Databases.Scenario;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Databases;

public sealed class PostgresLabFixture() : LabFixture(PostgresScenario.Managers, PostgresScenario.Workers);

/// <summary>The example stack with Patroni, under psql with default settings that knows only the name <c>db</c>.</summary>
[Trait("Suite", "soak")]
public sealed class PostgresTests(PostgresLabFixture fixture, ITestOutputHelper output)
    : IClassFixture<PostgresLabFixture>
{
    /// <summary>The first run builds the images, and every step is slower on a busy machine.</summary>
    private static readonly TimeSpan ExtraTime = TimeSpan.FromMinutes(10);

    [Fact]
    public Task Loses_no_committed_row_through_an_update_two_drains_and_a_power_cut() =>
        fixture.RunAsync(
            output,
            async (lab, ct) =>
            {
                PostgresScenario postgres = new(new LabScript(Lab.Script, lab.Name), ct);
                await postgres.StartAsync();

                await LosesNothingAsync("update", postgres.Client, () => UpdateAsync(postgres), ct);
                await LosesNothingAsync("two drains", postgres.Client, postgres.DrainTwoNodesAsync, ct);
                await LosesNothingAsync("power cut", postgres.Client, () => CutPowerAsync(postgres, ct), ct);

                await postgres.RemoveAsync();
            },
            ExtraTime
        );

    private async Task LosesNothingAsync(string name, RecordingClient client, Func<Task> step, CancellationToken ct)
    {
        TimeSpan start = WriteLog.Now;
        try
        {
            await step();
            Assert.Empty(await client.FindLostAsync(ct));
        }
        finally
        {
            WriteLog log = client.ReadLog();
            TimeSpan longestGap = log.GapsSince(start).Max(static gap => gap.Length);
            output.WriteLine($"{name}: took {log.ReadAt - start}; {log.Writes.Count} rows; longest gap {longestGap}");
        }
    }

    private static async Task UpdateAsync(PostgresScenario postgres)
    {
        // An update in the order of the slots would replace this primary last by chance.
        if (postgres.PrimarySlot == PostgresScenario.Members)
            await postgres.SwitchOverAsync();
        int primary = postgres.PrimarySlot;

        await postgres.UpdateAsync();

        // Field 22 is when the process started, in ticks since the machine booted.
        Dictionary<int, string> starts = [];
        for (int slot = 1; slot <= PostgresScenario.Members; slot++)
            starts[slot] = await postgres.InMemberAsync(slot, "cut", "-d", " ", "-f22", "/proc/1/stat");
        Assert.Equal(primary, starts.MaxBy(static start => long.Parse(start.Value, CultureInfo.InvariantCulture)).Key);
    }

    private static async Task CutPowerAsync(PostgresScenario postgres, CancellationToken ct)
    {
        // It sends nothing while it waits, so only a reset can end it before the keepalive after two hours.
        Task<CommandResult> waiting = postgres.Client.RunAsync(["sql", "SELECT pg_sleep(3600)"], ct);
        await Eventually.HoldsAsync(
            "the primary runs the long query",
            Eventually.Patience,
            async token =>
            {
                const string Count = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
                CommandResult sleepers = await postgres.Client.RunAsync(["sql", Count], token);
                return sleepers.Output == "1" ? null : sleepers.Output + sleepers.Errors;
            },
            ct
        );

        string node = await postgres.CutPowerAsync();

        // Before the node returns, whose kernel would send a reset of its own.
        CommandResult ended = await waiting.WaitAsync(Eventually.Patience, TimeProvider.System, ct);
        Assert.Contains("server closed the connection unexpectedly", ended.Errors, StringComparison.Ordinal);
        Assert.Empty(await postgres.Client.FindLostAsync(ct));

        await postgres.RestorePowerAsync(node);
    }
}
