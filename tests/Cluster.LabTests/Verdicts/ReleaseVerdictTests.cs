using System.Text.Json.Nodes;
using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Volumes;
using Xunit;
using Xunit.Abstractions;
using static Cluster.LabTests.Verdicts.ReleaseCase;

namespace Cluster.LabTests.Verdicts;

/// <summary>Every view reports the same verdict on a release. The cases run at once, each on its own stack.</summary>
[Collection(VolumeLabCollection.Name)]
[Trait("Suite", "data")]
public sealed class ReleaseVerdictTests(TwoMachinesFixture fixture, ITestOutputHelper output)
{
    private static readonly SiteFile Crashing = new("v2") { Start = "exit 1" };
    private static readonly SiteFile Hanging = new("v2") { Start = SiteFile.NeverReady };
    private static readonly SiteFile GoodMigration = new("v1") { Migration = "exit 0" };
    private static readonly SiteFile BadMigration = new("v2") { Migration = "exit 7" };
    private static readonly SiteFile FirstWithWorker = new("v1") { HasWorker = true };
    private static readonly SiteFile SecondWithWorker = new("v2") { HasWorker = true };

    private static readonly ReleaseCase[] Cases =
    [
        new("good", new("v2"), Succeeded, "v2") { Prints = "revision 2 of stack good succeeded" },
        new("crash", Crashing, Failed, "v1") { Prints = "revision 2 of stack crash failed: .*rolled back" },
        new("schema", BadMigration, Failed, "v1")
        {
            First = GoodMigration,
            Prints = "revision 2 of stack schema failed: .*schema_migrate",
        },
        new("hang", Hanging, Superseded, "v3") { Prints = "revision 2 of stack hang was superseded" },
        new("unrelated", SecondWithWorker, Succeeded, "v2")
        {
            First = FirstWithWorker,
            BreaksWorker = true,
            Prints = "warning: service unrelated_worker is down",
        },
        new("git-good", SecondWithWorker, Succeeded, "v2")
        {
            UsesGit = true,
            First = FirstWithWorker,
            TakesSnapshots = true,
        },
        new("git-crash", Crashing, Failed, "v1") { UsesGit = true, Prints = "rolled back to revision 1" },
        new("git-schema", BadMigration, Failed, "v1")
        {
            UsesGit = true,
            First = GoodMigration,
            Prints = "git-schema_migrate",
        },
        new("git-hang", Hanging, Superseded, "v3") { UsesGit = true },
    ];

    [Fact]
    public Task Exit_code_history_Git_status_dashboard_and_site_agree() => fixture.RunAsync(output, async (lab, ct) =>
        {
            await using GitServer git = new(lab);
            await git.StartAsync(ct);
            string program = (await lab.ExecuteAsync("m1", ["which", "cluster"], ct)).OrThrow().Output;
            string[] serve = ["--socket", $"{lab.RunDirectory}/m1/clusterd.sock", "dashboard"];
            using NamespaceThread lan = await NamespaceThread.StartAsync("verdicts", lab.LanNamespace);
            await using RunningProgram dashboard = await RunningProgram.StartAsync(lan, program, serve, "http://", ct);

            await Scenarios.RunAsync(
                output,
                [.. Cases.Select(row => (row.Stack, new CaseRun(row, lab, git, ct).RunAsync(new(dashboard.Greeting))))]
            );
        });

    private sealed class CaseRun(ReleaseCase row, Lab lab, GitServer git, CancellationToken ct)
    {
        private readonly LabStack _stack = new(lab, row.Stack, ct);

        /// <summary>By the version of the site.</summary>
        private readonly Dictionary<string, string> _commits = [];

        public async Task RunAsync(Uri dashboard)
        {
            (await ReleaseAsync(row.First)).OrThrow();
            await _stack.ServesAsync(row.First.Version);
            if (row.BreaksWorker)
            {
                await _stack.RunAsync($"exec {row.Stack}_worker touch /broken");
                await _stack.HasTaskErrorAsync("worker", "not ready");
            }

            await ReleaseSecondAsync();

            // The verdict is stored before a client reports it.
            Assert.Equal(row.Verdict, (await _stack.OutcomesAsync())[1]);
            await _stack.ServesAsync(row.Served);
            await _stack.HasOutcomesAsync(row.History);
            Assert.Equal(row.History, await ReadOutcomesAsync(dashboard));
            if (row.UsesGit)
            {
                string state = row.Verdict == Failed ? "failed" : "synced";
                string status = await _stack.RunAsync("stack git status --format {{.State}},{{.Commit}} " + row.Stack);
                Assert.Equal($"{state},{_commits[row.Served]}", status);
            }

            if (row.TakesSnapshots)
            {
                string snapshots = await _stack.RunAsync($"volume snapshot ls -q {row.Stack}_data");
                Assert.Contains($"stack-{row.Stack}-r1-", snapshots, StringComparison.Ordinal);
            }

            await _stack.RemoveAsync();
            if (row.First.HasWorker)
            {
                await _stack.RunAsync($"volume rm --node {row.First.Node} {row.Stack}_data");
            }
        }

        private async Task ReleaseSecondAsync()
        {
            if (row is { UsesGit: true, Verdict: Superseded })
            {
                (await ReleaseAsync(row.Second, "--detach")).OrThrow();
                await SupersedeAsync();
                return;
            }

            Task<CommandResult> waiting = ReleaseAsync(row.Second);
            if (row.Verdict == Superseded)
            {
                await SupersedeAsync();
            }

            CommandResult result = await waiting;
            int exitCode = row.Verdict == Succeeded ? 0 : 1;
            Assert.True(result.ExitCode == exitCode, $"expected exit code {exitCode}: {result}");
            Assert.Matches(row.Prints, result.Errors);
        }

        private async Task SupersedeAsync()
        {
            await _stack.HasOutcomesAsync("succeeded deploying");
            await _stack.HasTaskErrorAsync("web", "not ready");
            await _stack.ServesAsync(row.First.Version);
            (await ReleaseAsync(new("v3"))).OrThrow();
        }

        private async Task<CommandResult> ReleaseAsync(SiteFile site, string flags = "")
        {
            string file = site.TextFor(row.Stack);
            string snapshot = row.TakesSnapshots ? "--snapshot" : "";
            if (!row.UsesGit)
            {
                return await _stack.DeployAsync(file, $"{snapshot} {flags}");
            }

            // A poll between the commit and the sync would make two attempts of a bad commit.
            string follow =
                $"stack deploy --git={GitServer.UrlOf(row.Stack)} --branch=main --git-interval=1h -c compose.yml {snapshot}";
            string command = _commits.Count == 0 ? follow : "stack git sync";
            _commits[site.Version] = await git.CommitAsync(row.Stack, file, ct);
            return await _stack.CallAsync($"{command} {flags} {row.Stack}");
        }

        /// <summary>Makes the request of the dashboard's History tab.</summary>
        private async Task<string> ReadOutcomesAsync(Uri dashboard)
        {
            using ManagerConnection manager = lab.Connect("m1");
            var found = await manager.Control.GetStackAsync(new() { Stack = row.Stack }, cancellationToken: ct);
            Uri url = new(dashboard, $"stack-revisions?of={found.Stack.Stack.Id}");
            CommandResult response = await lab.ExecuteAsync(
                "lan",
                ["curl", "-sS", "--fail-with-body", url.AbsoluteUri],
                ct
            );
            JsonArray revisions = JsonNode.Parse(response.OrThrow().Output)!.AsArray();
            return string.Join(' ', revisions.Reverse().Select(static one => (string?)one!["release"]!["state"]));
        }
    }
}
