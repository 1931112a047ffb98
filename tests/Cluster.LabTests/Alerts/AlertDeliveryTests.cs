using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Quorum;
using Cluster.Testing.Connections;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Alerts;

/// <summary>Alerts reach real servers, in spite of failing receivers and a killed leader.</summary>
[Collection(QuorumLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class AlertDeliveryTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private const string Job = "alerting";

    /// <summary>It goes into the subject of mails and the titles of the other formats.</summary>
    private const string ClusterName = "Zürich \"1\" <!channel>";

    [Fact]
    public Task Each_format_gets_the_alert_and_the_next_leader_sends_the_resolution() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            using NamespaceThread lan = await NamespaceThread.StartAsync("receivers", lab.LanNamespace);
            await using MessageServers servers = new(lab, lan);
            await servers.StartAsync(ct);
            await using WebhookReceiver webhook = await WebhookReceiver.StartAsync(lab);
            await using WebhookReceiver slack = await WebhookReceiver.StartAsync(lab);
            await using WebhookReceiver failing = await WebhookReceiver.StartAsync(lab);
            await using WebhookReceiver hanging = await WebhookReceiver.StartAsync(lab);
            await using WebhookReceiver monitor = await WebhookReceiver.StartAsync(lab);
            failing.Server.Respond = static _ => RecordingServer.Response(503);
            hanging.Server.Respond = static _ => null;

            await AddAsync(lab, "a-hanging", ["--webhook", hanging.Url], ct);
            await AddAsync(lab, "failing", ["--webhook", failing.Url], ct);
            await AddAsync(lab, "webhook", ["--webhook", webhook.Url], ct);
            await AddAsync(lab, "slack", ["--slack", slack.Url], ct);
            await AddAsync(lab, "ntfy", ["--ntfy", MessageServers.NtfyUrl, "--ca-cert", servers.CertificateFile], ct);
            await AddAsync(lab, "starttls", MailFlags(servers, MessageServers.StartTlsUrl, "starttls@example.org"), ct);
            await AddAsync(lab, "tls", MailFlags(servers, MessageServers.ImplicitTlsUrl, "tls@example.org"), ct);
            (
                await lab.ClusterAsync(["alert", "add", "monitor", "--heartbeat", monitor.Url, "--interval", "1s"], ct)
            ).OrThrow();

            string create =
                $"service create --detach --name {Job} --mode replicated-job --restart-condition none --entrypoint false lab/web:1";
            (await lab.ClusterAsync(create.Split(' '), ct)).OrThrow();
            WebhookMessage alert = await webhook.WaitForAsync("firing", IsOfJob, ct);
            Assert.Contains(Job, alert.NextCommand, StringComparison.Ordinal);
            Assert.Equal(ClusterName, (string?)alert.Json["cluster"]!["name"]);
            await hanging.WaitForAsync("firing", static _ => true, ct);
            await WaitForStatusAsync(lab, "failing", "failing|HTTP 503 Service Unavailable", ct);
            await Eventually.HoldsAsync(
                "status warns of the failing receiver",
                Eventually.Patience,
                async token =>
                {
                    string errors = (await lab.ClusterAsync(["status"], token)).Errors;
                    return errors.Contains("alerts do not reach failing", StringComparison.Ordinal) ? null : errors;
                },
                ct
            );

            string leader = await QuorumState.LeaderAsync(lab, lab.Managers[0], ct);
            string survivor = lab.Managers.First(manager => manager != leader);
            await lab.KillDaemonAsync(leader, ct);
            failing.Server.Respond = static _ => RecordingServer.Response(200);
            await Eventually.HoldsAsync(
                "another manager leads, and removes the job",
                Eventually.Patience,
                async token =>
                {
                    CommandResult removed = await lab.ClusterAsync(survivor, ["service", "rm", Job], token);
                    return
                        removed.ExitCode == 0 || webhook.Messages.Any(one => one.Status == "resolved" && IsOfJob(one))
                        ? null
                        : removed.Errors;
                },
                ct
            );
            Assert.Equal(alert.AlertId, (await webhook.WaitForAsync("resolved", IsOfJob, ct)).AlertId);
            int beats = monitor.Server.Requests.Count;
            await HoldsAsync("the new leader sends heartbeats", () => monitor.Server.Requests.Count > beats + 1, ct);
            await lab.StartAsync(leader, ct);

            await failing.WaitForAsync("resolved", IsOfJob, ct);
            Assert.Equal(
                ["firing", "resolved"],
                failing.Messages.Where(IsOfJob).Select(static message => message.Status)
            );
            Assert.True(failing.Server.Requests.Count > failing.Messages.Count, "a message is repeated with its id");
            Assert.Equal(
                ["firing", "resolved"],
                webhook.Messages.Where(IsOfJob).Select(static message => message.Status)
            );
            Assert.DoesNotContain(hanging.Messages, static message => message.Status == "resolved");
            await CheckSlackAsync(slack, ct);
            await CheckNtfyAsync(servers, alert, ct);
            await CheckMailsAsync(servers, "starttls@example.org", alert, ct);
            await CheckMailsAsync(servers, "tls@example.org", alert, ct);

            await QuorumState.IsWholeAsync(lab, ct);
            await CheckTestCommandAsync(lab, servers, ct);
            await CheckSecretsAsync(lab, leader, ct);
            IReadOnlyList<string> names = (await lab.ClusterAsync(["alert", "ls", "--quiet"], ct)).OrThrow().Lines;
            (await lab.ClusterAsync(["alert", "rm", .. names], ct)).OrThrow();
        });

    private static bool IsOfJob(WebhookMessage message) => message is { Kind: "job-failed", Subject: Job };

    private static bool IsOfJob(string title) => title.Contains(Job, StringComparison.Ordinal);

    private static string[] MailFlags(MessageServers servers, string url, string to) =>
        [
            "--smtp",
            url,
            "--from",
            "cluster@example.org",
            "--to",
            to,
            "--username",
            "cluster",
            "--ca-cert",
            servers.CertificateFile,
        ];

    private static async Task AddAsync(
        Lab lab,
        string name,
        string[] flags,
        CancellationToken ct,
        string password = MessageServers.MailPassword
    )
    {
        string[] command = ["alert", "add", name, "--replace", "--wait", "1s", "--cluster-name", ClusterName, .. flags];
        CommandResult added = flags.Contains("--username")
            ? await lab.ClusterWithInputAsync(lab.Managers[0], password, [.. command, "--password-file", "-"], ct)
            : await lab.ClusterAsync(command, ct);
        added.OrThrow();
    }

    private static Task HoldsAsync(string what, Func<bool> holds, CancellationToken ct) =>
        Eventually.HoldsAsync(what, Eventually.Patience, _ => Task.FromResult(holds() ? null : "not yet"), ct);

    private static Task WaitForStatusAsync(Lab lab, string receiver, string status, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"'alert ls' shows {receiver} as {status}",
            Eventually.Patience,
            async token =>
            {
                CommandResult listed = await lab.ClusterAsync(
                    ["alert", "ls", "--format", "{{.Name}}|{{.State}}|{{.Error}}"],
                    token
                );
                return listed.Lines.Contains($"{receiver}|{status}") ? null : listed.Output + listed.Errors;
            },
            ct
        );

    /// <summary>Returns the alert and the resolution of the job. A duplicate has the same title as its original.</summary>
    private static async Task<JsonNode[]> WaitForBothAsync(
        string what,
        Func<CancellationToken, Task<JsonNode[]>> read,
        Func<JsonNode, string> titleOf,
        CancellationToken ct
    )
    {
        JsonNode[] found = [];
        await Eventually.HoldsAsync(
            $"{what} has the alert and the resolution",
            Eventually.Patience,
            async token =>
            {
                found = [.. (await read(token)).Where(message => IsOfJob(titleOf(message))).DistinctBy(titleOf)];
                return found.Length >= 2 ? null : string.Join('\n', found.Select(titleOf));
            },
            ct
        );
        Assert.Equal(2, found.Length);
        Assert.Contains("RESOLVED: ", titleOf(found[1]), StringComparison.Ordinal);
        return found;
    }

    private static async Task CheckSlackAsync(WebhookReceiver slack, CancellationToken ct)
    {
        JsonNode[] posts = await WaitForBothAsync(
            "Slack",
            _ => Task.FromResult<JsonNode[]>([.. slack.Server.Requests.Select(static request => request.Json)]),
            static post => ((string)post["text"]!).Split('\n')[0],
            ct
        );
        Assert.Contains("&lt;!channel&gt;", (string?)posts[0]["text"], StringComparison.Ordinal);
        Assert.DoesNotContain("<", (string?)posts[0]["text"], StringComparison.Ordinal);
    }

    private static async Task CheckNtfyAsync(MessageServers servers, WebhookMessage alert, CancellationToken ct)
    {
        JsonNode[] notifications = await WaitForBothAsync(
            "ntfy",
            servers.ReadNotificationsAsync,
            static one => (string)one["title"]!,
            ct
        );
        Assert.StartsWith($"[{ClusterName}] ", (string?)notifications[0]["title"], StringComparison.Ordinal);
        Assert.Contains($"Next: {alert.NextCommand}", (string?)notifications[0]["message"], StringComparison.Ordinal);
    }

    private static async Task CheckMailsAsync(
        MessageServers servers,
        string to,
        WebhookMessage alert,
        CancellationToken ct
    )
    {
        JsonNode[] mails = await WaitForBothAsync(
            to,
            async token => [.. (await servers.ReadMailsAsync(token)).Where(mail => (string?)mail["to"]![0] == to)],
            static mail => (string)mail["headers"]!["subject"]!,
            ct
        );
        Assert.StartsWith($"[{ClusterName}] ", (string?)mails[0]["headers"]!["subject"], StringComparison.Ordinal);
        Assert.Contains($"Reason: {alert.Reason}", (string?)mails[0]["body"], StringComparison.Ordinal);
        Assert.Equal(
            ((string)mails[0]["headers"]!["message-id"]!).Trim(),
            ((string)mails[1]["headers"]!["in-reply-to"]!).Trim()
        );
    }

    /// <summary>Each mistake in a receiver's settings has its own error.</summary>
    private static async Task CheckTestCommandAsync(Lab lab, MessageServers servers, CancellationToken ct)
    {
        string[] mail = MailFlags(servers, MessageServers.StartTlsUrl, "ops@example.org");
        await AddAsync(lab, "wrong-password", mail, ct, password: "wrong");
        await AddAsync(lab, "wrong-ca", mail[..^2], ct);
        await AddAsync(lab, "wrong-recipient", [.. mail, "--to", "unknown@example.org"], ct);
        await AddAsync(lab, "wrong-ntfy", ["--ntfy", MessageServers.NtfyUrl], ct);
        string[] receivers = ["tls", "ntfy", "wrong-password", "wrong-ca", "wrong-recipient", "wrong-ntfy"];
        CommandResult tested = await lab.ClusterAsync(["alert", "test", .. receivers], ct);

        Assert.Equal(1, tested.ExitCode);
        Assert.Contains("tls: delivered (SMTP 250 stored)", tested.Lines);
        Assert.Contains("ntfy: delivered (HTTP 200 OK", tested.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("secret-topic", tested.Output + tested.Errors, StringComparison.Ordinal);
        Assert.Contains(
            "wrong-password: the server refuses the user name or the password",
            tested.Errors,
            StringComparison.Ordinal
        );
        Assert.Contains("wrong-ca: the TLS handshake failed", tested.Errors, StringComparison.Ordinal);
        Assert.Contains("wrong-ntfy: the TLS handshake failed", tested.Errors, StringComparison.Ordinal);
        Assert.Contains(
            "wrong-recipient: the server refuses the recipients unknown@example.org (SMTP 550 no such user)",
            tested.Errors,
            StringComparison.Ordinal
        );
        Assert.Contains(await servers.ReadMailsAsync(ct), static one => (string?)one["to"]![0] == "ops@example.org");
    }

    private static async Task CheckSecretsAsync(Lab lab, string formerLeader, CancellationToken ct)
    {
        string log = (await lab.RunAsync(["logs", formerLeader, "-n2000"], ct)).OrThrow().Output;
        string list = (await lab.ClusterAsync(["alert", "ls", "--format", "json"], ct)).OrThrow().Output;
        Assert.All(["secret-topic", "/hook", MessageServers.MailPassword], secret =>
            Assert.DoesNotContain(secret, log + list, StringComparison.Ordinal)
        );
    }
}
