using Cluster.LabTests.Alerts;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Metrics;
using Cluster.LabTests.Quorum;
using Cluster.LabTests.Recovery;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Problems;

/// <summary>From real faults to the messages of a webhook, in a lab of its own. The faults overlap to save time.</summary>
[Collection(Name)]
[Trait("Suite", "cluster")]
public sealed class ProblemAlertTests(ITestOutputHelper output)
{
    public const string Name = "problem lab";

    private const string Doomed = "m3";
    private const string NodeDown = $"node-down {Doomed}";
    private const string WritesLost = "writes-lost db";
    private const string QuorumAtRisk = "quorum-at-risk managers";

    private static readonly string[] Provoked =
    [
        "backup-failed backup-typo",
        "backup-overdue backup-hangs",
        "certificate-not-renewed secure.test",
        "crash-loop crashes",
        "deploy-failed release",
        "disk-filling m2",
        "failing-requests site",
        "job-failed report",
        "missing-replicas homeless",
        "out-of-memory hungry",
        QuorumAtRisk,
        "replica-stale files",
    ];

    [Fact]
    public async Task Each_problem_gives_one_alert_and_one_resolution_and_healthy_operations_give_none()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(30), TimeProvider.System);
        Lab lab = DisposableLab.Create("prb", managers: 3, workers: 0);
        await lab.UseAsync(output, () => RunAsync(lab, limit.Token), limit.Token);
    }

    /// <summary>The machine's CPUs are shared with other labs, and may really be busy.</summary>
    private static IEnumerable<WebhookMessage> MessagesOf(WebhookReceiver webhook, string status) =>
        webhook
            .Messages.Where(message => message.Status == status && message.Kind != "high-cpu")
            .Where(message => !IsEscalation(webhook, message));

    /// <summary>A warning is sent again when it becomes critical. Whether it was sent before that depends on timing.</summary>
    private static bool IsEscalation(WebhookReceiver webhook, WebhookMessage message) =>
        message.Id == $"{message.AlertId}-critical"
        && webhook.Messages.First(other => other.AlertId == message.AlertId).Id != message.Id;

    private static string NameOf(WebhookMessage message) => $"{message.Kind} {message.Subject}";

    private async Task RunAsync(Lab lab, CancellationToken ct)
    {
        await using WebhookReceiver webhook = await WebhookReceiver.StartAsync(lab);
        await using FaultyCluster cluster = new(lab, ct);
        long start = TimeProvider.System.GetTimestamp();
        await cluster.RunAsync($"alert add hook --webhook {webhook.Url} --wait 2s");
        await cluster.ProvokeAsync();
        await cluster.HealOnceReportedAsync(() => MessagesOf(webhook, "firing").Select(NameOf).Contains(QuorumAtRisk));
        await WaitForAsync("firing", Provoked);
        await CheckViewsAsync(lab, MessagesOf(webhook, "firing").Where(static one => NameOf(one) != QuorumAtRisk), ct);

        await cluster.RepairAsync(
            MessagesOf(webhook, "firing").Single(static one => one.Kind == "out-of-memory").NextCommand
        );
        await Task.WhenAll(cluster.FillAsync(Doomed), WaitForAsync("resolved", [QuorumAtRisk]));
        await lab.KillAllAsync(Doomed, ct);
        await WaitForAsync("firing", [NodeDown, WritesLost]);
        await cluster.ShowsAsync(
            "status",
            "- service many runs 0 of 20 tasks",
            "- quorum is lost",
            "- volume db lacks a current replica"
        );
        await cluster.ShowsAsync("explain many", $"because node {Doomed} is down");
        await CheckViewsAsync(
            lab,
            MessagesOf(webhook, "firing").Where(static one => NameOf(one) is NodeDown or WritesLost),
            ct
        );

        await cluster.RunAsync("node update --problem-event-duration 10s --volume-failover-timeout 42s");
        await cluster.RunAsync("service scale --detach many=2");
        await lab.RebootAsync(Doomed, ct);
        string[] all = [.. Provoked, NodeDown, WritesLost];
        await WaitForAsync("resolved", all);

        await cluster.DeployAndScaleAsync();
        await cluster.RebootInTurnAsync();
        await cluster.WaitUntilWellAsync();
        output.WriteLine($"{TimeProvider.System.GetElapsedTime(start)}\n{string.Join('\n', webhook.Messages)}");
        Assert.Equal(
            all.Order(StringComparer.Ordinal),
            MessagesOf(webhook, "firing").Select(NameOf).Order(StringComparer.Ordinal)
        );
        Assert.Equal(
            all.Order(StringComparer.Ordinal),
            MessagesOf(webhook, "resolved").Select(NameOf).Order(StringComparer.Ordinal)
        );

        async Task WaitForAsync(string status, string[] problems)
        {
            await Eventually.HoldsAsync(
                $"the webhook has the status {status} of {problems.Length} problems",
                Eventually.Patience,
                _ => Task.FromResult(FindMissing()),
                ct
            );
            output.WriteLine($"{TimeProvider.System.GetElapsedTime(start)}: {status}: {string.Join(", ", problems)}");

            string? FindMissing() =>
                problems.Except(MessagesOf(webhook, status).Select(NameOf)).ToArray() is { Length: > 0 } missing
                    ? $"missing: {string.Join(", ", missing)}; it has:\n{string.Join('\n', webhook.Messages)}"
                    : null;
        }
    }

    /// <summary>Status and metrics show the problems of the alerts, and the next commands work.</summary>
    private async Task CheckViewsAsync(Lab lab, IEnumerable<WebhookMessage> alerts, CancellationToken ct)
    {
        CommandResult status = await lab.ClusterAsync(["status"], ct);
        output.WriteLine(status.Output);
        Assert.Equal(1, status.ExitCode);
        Scrape metrics = await Scrape.ReadAsync(lab, await QuorumState.LeaderAsync(lab, lab.Managers[0], ct), ct);
        foreach (WebhookMessage alert in alerts.ToArray())
        {
            Assert.Contains($"next: {alert.NextCommand}", status.Output, StringComparison.Ordinal);
            Assert.Contains(metrics.LabelsOf("cluster_problem"), labels =>
                labels.Contains($"kind=\"{alert.Kind}\"", StringComparison.Ordinal)
                && labels.Contains($"subject=\"{alert.Subject}\"", StringComparison.Ordinal)
            );
        }

        // The command for a memory kill is the repair, which comes later.
        string[] commands =
        [
            .. alerts.Where(static alert => alert.Kind != "out-of-memory").Select(static alert => alert.NextCommand),
        ];
        foreach (
            CommandResult pasted in await Task.WhenAll(
                commands.Select(command => lab.ExecuteAsync("m1", ["sh", "-c", command], ct))
            )
        )
        {
            pasted.OrThrow();
            Assert.True(pasted.Output.Length > 0, $"{pasted.Command} printed nothing: {pasted.Errors}");
        }
    }
}
