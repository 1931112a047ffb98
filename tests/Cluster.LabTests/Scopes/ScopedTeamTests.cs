using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Scopes;

/// <summary>A scoped team keeps what it has created by hand, and cannot take what is another's.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class ScopedTeamTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public Task A_rollback_restores_what_the_file_declared_and_keeps_changes_by_hand() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            using CiMachine team = new(lab, ct);
            await team.LogInAsync("bank-team", "--stack", "bank", "--grant", "image:lab/web");
            await team.OkAsync("cluster", "secret", "create", "bank_key", await team.WriteAsync("key", "leaked"));
            await DeployBankAsync(team, version: 1);
            await team.OkAsync("cluster", "network", "create", "bank_removed");
            await DeployBankAsync(team, version: 2);
            await team.OkAsync("cluster", "network", "rm", "bank_removed");
            await team.OkAsync("cluster", "network", "create", "bank_added");
            await team.OkAsync("cluster", "secret", "update", "bank_key", await team.WriteAsync("key", "rotated"));
            await team.OkAsync("cluster", "secret", "create", "bank_next", team.PathOf("key"));

            await team.OkAsync("cluster", "stack", "rollback", "bank");

            const string Print = "echo $VERSION $(cat /run/secrets/key)";
            Assert.Equal("1 rotated", await team.OkAsync("cluster", "exec", "bank_web.1", "sh", "-c", Print));
            Assert.Contains("bank_next", await team.OkAsync("cluster", "secret", "ls"), StringComparison.Ordinal);
            string networks = await team.OkAsync("cluster", "network", "ls");
            Assert.Contains("bank_v1", networks, StringComparison.Ordinal);
            Assert.Contains("bank_added", networks, StringComparison.Ordinal);
            Assert.DoesNotContain("bank_removed", networks, StringComparison.Ordinal);
            await team.OkAsync("cluster", "stack", "rm", "bank");
        });

    [Fact]
    public Task A_pattern_covers_neither_the_sites_nor_the_clones_of_another_stack() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            const string Blog = """
                services:
                  web:
                    image: lab/web:1
                    x-cluster-routes: ["*.sites.corp.test,tls=off"]
                """;
            using CiMachine team = new(lab, ct);
            await team.LogInAsync(
                "mall-team",
                "--stack=mall*",
                "--grant=image:lab/web",
                "--grant=hostname:*.corp.test"
            );
            (await lab.ClusterWithInputAsync("m1", Blog, ["stack", "deploy", "-c", "-", "diary"], ct)).OrThrow();
            (await lab.ClusterAsync(["stack", "clone", "diary", "mall-pr2"], ct)).OrThrow();

            string[] create = ["cluster", "service", "create", "--name=mall_web", "--replicas=0", "--route"];
            await team.IsRefusedAsync(
                "--grant hostname:a.sites.corp.test",
                [.. create, "a.sites.corp.test", "lab/web:1"]
            );
            await team.OkAsync([.. create, "mall.corp.test,tls=off", "lab/web:1"]);
            (await lab.ClusterAsync(["service", "logs", "mall-pr2_web"], ct)).OrThrow();
            await team.IsRefusedAsync("mall-pr2_web", "cluster", "service", "logs", "mall-pr2_web");

            (await lab.ClusterAsync(["stack", "rm", "mall", "mall-pr2", "diary"], ct)).OrThrow();
        });

    private static async Task DeployBankAsync(CiMachine team, int version)
    {
        string file = $$"""
            services:
              web: { image: "lab/web:1", secrets: [key], environment: [VERSION={{version}}], networks: [v{{version}}] }
            networks:
              v{{version}}: {}
            secrets:
              key: { external: true, name: bank_key }
            """;
        await team.OkAsync(
            "cluster",
            "stack",
            "deploy",
            "--prune",
            "-c",
            await team.WriteAsync("bank.yml", file),
            "bank"
        );
    }
}
