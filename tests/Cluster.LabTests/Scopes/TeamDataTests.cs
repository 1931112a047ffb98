using Cluster.LabTests.Alerts;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Recovery;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Scopes;

/// <summary>A team that looks after its own data, alerts and site, in a lab of its own because a node is lost.</summary>
[Collection(Name)]
[Trait("Suite", "clients")]
public sealed class TeamDataTests(ITestOutputHelper output)
{
    public const string Name = "team data lab";

    private const string Stack = """
        services:
          db:
            image: lab/web:1
            volumes: [db_data:/data]
            deploy:
              placement: {constraints: [node.role==worker]}
              resources: {limits: {memory: 64M}}
              labels: [traefik.enable=true, "traefik.http.routers.NAME.rule=Host(`NAME.test`)"]
        volumes: {db_data: {}}
        """;

    private Lab _lab = null!;
    private CiMachine _team = null!;
    private CancellationToken _ct;

    [Fact]
    public async Task A_team_restores_its_volume_gets_its_alerts_and_routes_its_host()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(20), TimeProvider.System);
        _ct = limit.Token;
        _lab = DisposableLab.Create("tmd", managers: 1, workers: 2);
        using CiMachine team = new(_lab, _ct);
        _team = team;
        await _lab.UseAsync(output, RunAsync, _ct);
    }

    private static string FileOf(string stack) => Stack.Replace("NAME", stack, StringComparison.Ordinal);

    private async Task RunAsync()
    {
        await using WebhookReceiver webhook = await WebhookReceiver.StartAsync(_lab);
        string own = Directory.CreateDirectory(_team.PathOf("own")).FullName;
        await AdminAsync("route config --traefik-labels");
        await AdminAsync(
            $"auth team create shop --grant image:lab/web --grant hostname:shop.test --grant bind:{own} --quota tasks=1 --quota memory=64M"
        );
        await _team.LogInAsync("ci", "--team", "shop");
        await AdminAsync($"stack deploy -c {await _team.WriteAsync("blog.yml", FileOf("blog"))} blog");
        await TeamAsync($"stack deploy -c {await _team.WriteAsync("shop.yml", FileOf("shop"))} shop");
        await TeamAsync($"alert add shop --webhook {webhook.Url} --wait 2s");
        await TeamAsync("alert test shop");
        await CheckSiteAsync();

        await RestoreFromOwnRepositoryAsync(own);
        await RestoreFromClusterBackupAsync();
        await FollowClusterRepositoryAsync(webhook);

        await _lab.ClusterAsync(["backup", "verify", "shop", "--service", "db", "--", "false"], _ct);
        WebhookMessage drill = await webhook.WaitForAsync("firing", static one => one.Kind == "drill-failed", _ct);
        Assert.Equal("shop", drill.Subject);

        await _lab.KillAllAsync(
            await TeamAsync("service ps shop_db --filter desired-state=running --format {{.Node}}"),
            _ct
        );
        await webhook.WaitForAsync("firing", static one => one.Subject is "shop_db" or "shop.test", _ct);
        Assert.NotEmpty(await TeamAsync("volume backup ls -q shop_db_data"));
        await TeamAsync("volume backup restore shop_db_data");
        await HasRowsAsync("fourth");
        Assert.DoesNotContain(webhook.Messages, static one =>
            one.Json.ToJsonString().Contains("blog", StringComparison.Ordinal)
        );
    }

    private async Task CheckSiteAsync()
    {
        string[] fetch =
        [
            "curl",
            "-skL",
            "--connect-to",
            $"::{Lab.AddressOf("m1")}:",
            "http://shop.test/cgi-bin/ready.cgi",
        ];
        await Eventually.HoldsAsync(
            "shop.test responds",
            Eventually.Patience,
            async _ =>
                await _team.RunAsync(fetch) is { Output: not "ready" } result ? result.Output + result.Errors : null,
            _ct
        );
        string theirs = FileOf("shop").Replace("shop.test", "blog.test", StringComparison.Ordinal);
        await IsRefusedAsync(
            "--grant hostname:blog.test",
            $"stack deploy -c {await _team.WriteAsync("bad.yml", theirs)} shop"
        );
    }

    private async Task RestoreFromOwnRepositoryAsync(string directory)
    {
        string password = await _team.WriteAsync("password", "of the team");
        await WriteRowsAsync("first");
        await TeamAsync($"volume backup create --to {directory} --password-file {password} shop_db_data");
        string job = await TeamAsync(
            $"volume backup create --to {directory} --password-file {password} --schedule @yearly shop_db_data"
        );
        Assert.StartsWith("shop_backup-shop_db_data", job, StringComparison.Ordinal);

        await TeamAsync("stack rm shop");
        await TeamAsync($"stack deploy --prune -c {_team.PathOf("shop.yml")} shop");
        await WriteRowsAsync("lost");
        await TeamAsync("volume backup restore shop_db_data");
        await HasRowsAsync("first");
        await TeamAsync("service rm --wait shop_backup-shop_db_data");
    }

    private async Task RestoreFromClusterBackupAsync()
    {
        string directory = Directory.CreateDirectory(_team.PathOf("all")).FullName;
        await IsRefusedAsync("no scheduled backup", "backup status");
        await WriteRowsAsync("second");
        await AdminAsync($"backup schedule --to {directory} --schedule @yearly");
        await AdminAsync("backup run");
        Assert.Matches("Last run: .*: completed", await TeamAsync("backup status"));
        Assert.Equal("shop_db_data", await TeamAsync("volume backup ls --format {{.Volume}} shop_db_data"));

        await WriteRowsAsync("third");
        await TeamAsync("volume backup create --keep-last 1 shop_db_data");
        string[] ids = (await TeamAsync("volume backup ls -q shop_db_data")).Split('\n');
        Assert.Equal(2, ids.Length);
        await TeamAsync($"volume backup restore --backup {ids[0]} shop_db_data");
        await HasRowsAsync("second");

        string foreign = await AdminAsync("volume backup ls -q blog_db_data");
        await IsRefusedAsync("has no backup", $"volume backup restore --backup {foreign} shop_db_data shop_copy");
        await IsRefusedAsync("does not belong", "volume backup restore blog_db_data shop_copy");
        await IsRefusedAsync("does not belong", "volume backup restore shop_db_data blog_copy");
        await IsRefusedAsync("quota", "service scale shop_db=2");
    }

    private async Task FollowClusterRepositoryAsync(WebhookReceiver webhook)
    {
        const string Job = "shop_nightly";
        await TeamAsync("volume backup create --schedule @yearly --name nightly shop_db_data");
        await AdminAsync("backup unschedule");
        WebhookMessage alert = await webhook.WaitForAsync("firing", static one => one.Kind == "backup-failed", _ct);
        Assert.Contains("no scheduled backup", alert.Json.ToJsonString(), StringComparison.Ordinal);
        await IsRefusedAsync("no scheduled backup", $"service update --force {Job}");
        await _lab.ClusterAsync(["service", "update", "--force", Job], _ct);
        Assert.Contains("no scheduled backup", await LogOfAsync(Job), StringComparison.Ordinal);

        string directory = Directory.CreateDirectory(_team.PathOf("moved")).FullName;
        await AdminAsync($"backup schedule --to {directory} --schedule @yearly");
        await AdminAsync("backup run");
        await WriteRowsAsync("fourth");
        await TeamAsync($"service update --force {Job}");
        await webhook.WaitForAsync("resolved", static one => one.Kind == "backup-failed", _ct);
        await WriteRowsAsync("lost");
        await TeamAsync("volume backup restore shop_db_data");
        await HasRowsAsync("fourth");
    }

    private async Task<string> LogOfAsync(string service)
    {
        CommandResult log = await _team.RunAsync(["cluster", "service", "logs", service]);
        return log.Output + log.Errors;
    }

    private Task WriteRowsAsync(string rows) =>
        _team.OkAsync("cluster", "exec", "shop_db.1", "sh", "-c", $"echo {rows} >/data/rows; sync");

    private async Task HasRowsAsync(string rows) =>
        Assert.Equal(rows, await TeamAsync("exec shop_db.1 cat /data/rows"));

    private Task<string> TeamAsync(string words) => _team.OkAsync(["cluster", .. words.Split(' ')]);

    private Task IsRefusedAsync(string reason, string words) =>
        _team.IsRefusedAsync(reason, ["cluster", .. words.Split(' ')]);

    private async Task<string> AdminAsync(string words) =>
        (await _lab.ClusterAsync(words.Split(' '), _ct)).OrThrow().Output;
}
