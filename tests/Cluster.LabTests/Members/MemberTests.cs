using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Members;

/// <summary>Addresses, names and the primary's connections, with a server that says its host name and then waits.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class MemberTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const int PublishedPort = 7701;
    private const int RoutedPort = 7702;

    private static readonly string StackFile = $$$"""
        services:
          db:
            image: lab/web:1
            hostname: "db-{{.Task.Slot}}"
            init: true
            environment: {NODE: "{{.Node.Hostname}}", TASK: "{{.Task.ID}}"}
            entrypoint: [sh, -c, 'test $$(hostname) != db-1 || touch /tmp/primary; exec nc -ll -p 7000 -e sh -c "hostname; exec cat"']
            x-cluster-primary: {test: test -e /tmp/primary}
            ports: ["{{{PublishedPort}}}:7000"]
            x-cluster-routes: ["tcp:{{{RoutedPort}}},port=7000"]
            volumes: [data:/data]
            deploy:
              replicas: 2
              placement: {constraints: [node.role==worker]}
          client:
            image: lab/web:1
            deploy: {mode: global}
        volumes:
          data: {name: "members-{{.Task.Slot}}"}
        """;

    [Fact]
    public Task Only_the_primary_gets_connections_and_members_keep_their_addresses() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            await DeployAsync(lab, ct);
            string[] addresses = await AddressesAsync(lab, ct);
            await FollowsThePrimaryAsync(lab, ct);
            await FollowsThePrimaryWithoutManagerAsync(lab, ct);

            (await lab.ClusterAsync(["service", "restart", "members_db"], ct)).OrThrow();
            Assert.Equal(addresses, await AddressesAsync(lab, ct));

            await RemoveAsync(lab, ct);
            (await lab.ClusterAsync(["network", "create", "members-other"], ct)).OrThrow();
            await DeployAsync(lab, ct);
            Assert.Equal(addresses, await AddressesAsync(lab, ct));
            Assert.Contains(
                "name = db-2",
                await InMemberAsync(lab, 1, $"nslookup {addresses[1]}", ct),
                StringComparison.Ordinal
            );

            string[] nodes =
            [
                await InMemberAsync(lab, 1, "echo $NODE", ct),
                await InMemberAsync(lab, 2, "echo $NODE", ct),
            ];
            Assert.NotEqual(nodes[0], nodes[1]);
            await RemoveAsync(lab, ct);
            (await lab.ClusterAsync(["network", "rm", "members-other"], ct)).OrThrow();
            (await lab.ClusterAsync(["volume", "rm", "--node", nodes[0], "members-1"], ct)).OrThrow();
            (await lab.ClusterAsync(["volume", "rm", "--node", nodes[1], "members-2"], ct)).OrThrow();
        });

    private static async Task DeployAsync(Lab lab, CancellationToken ct) =>
        (
            await lab.ClusterWithInputAsync(lab.Managers[0], StackFile, ["stack", "deploy", "-c", "-", "members"], ct)
        ).OrThrow();

    private static async Task RemoveAsync(Lab lab, CancellationToken ct) =>
        (await lab.ClusterAsync(["stack", "rm", "members"], ct)).OrThrow();

    private static async Task<string[]> AddressesAsync(Lab lab, CancellationToken ct) =>
        [await InMemberAsync(lab, 1, "hostname -i", ct), await InMemberAsync(lab, 2, "hostname -i", ct)];

    private static async Task<string> InMemberAsync(Lab lab, int slot, string script, CancellationToken ct) =>
        (await lab.ClusterAsync(["task", "exec", $"members_db.{slot}", "sh", "-c", script], ct))
            .OrThrow()
            .Output.Trim();

    /// <summary>Every node opens idle connections by name, port and route. A switchover must end these, and no other.</summary>
    private static async Task FollowsThePrimaryAsync(Lab lab, CancellationToken ct)
    {
        string[] clients = (await lab.ClusterAsync(["service", "ps", "--quiet", "members_client"], ct))
            .OrThrow()
            .Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        await AllReachAsync(lab, clients, "db-1", ct);

        await InMemberAsync(lab, 2, "sleep 900 | nc db-1 7000 >/dev/null 2>&1 &", ct);
        Task<CommandResult>[] idle = [.. Connect(lab, clients, "head -n 2", ct)];
        await HasConnectionsAsync(lab, idle.Length + 1, ct);

        await InMemberAsync(lab, 1, "rm /tmp/primary", ct);
        Assert.All(await Task.WhenAll(idle).WaitAsync(Eventually.Patience, ct), static one =>
            Assert.Equal("db-1", one.Output.Trim())
        );
        await AllReachAsync(lab, clients, "", ct);
        Assert.Contains(
            "no task passes the primary check",
            (await lab.ClusterAsync(["explain", "members_db"], ct)).Output,
            StringComparison.Ordinal
        );

        await InMemberAsync(lab, 2, "touch /tmp/primary", ct);
        await AllReachAsync(lab, clients, "db-2", ct);
        Assert.Equal(
            "1",
            await InMemberAsync(lab, 2, "netstat -tn | awk '$5 ~ /:7000$/ && $6 == \"ESTABLISHED\"' | wc -l", ct)
        );
    }

    /// <summary>The primary changes from db-2 to db-1 while the only manager is away.</summary>
    private static async Task FollowsThePrimaryWithoutManagerAsync(Lab lab, CancellationToken ct)
    {
        ContainerRow first = await ContainerOfAsync(1);
        ContainerRow second = await ContainerOfAsync(2);
        await lab.KillDaemonAsync(lab.Managers[0], ct);
        try
        {
            await InContainerAsync(lab, second, "rm /tmp/primary", ct);
            await InContainerAsync(lab, first, "touch /tmp/primary", ct);
            foreach (ContainerRow client in (ContainerRow[])[first, second])
            {
                await Eventually.HoldsAsync(
                    $"the name leads to db-1 on {client.Host}",
                    Eventually.Patience,
                    async token =>
                    {
                        string reached = await InContainerAsync(lab, client, "nc -w 5 db 7000 </dev/null || :", token);
                        return reached == "db-1" ? null : $"it leads to '{reached}'";
                    },
                    ct
                );
            }
        }
        finally
        {
            await lab.StartAsync(lab.Managers[0], ct);
        }

        await Eventually.HoldsAsync(
            "the manager knows the new primary",
            Eventually.Patience,
            async token =>
            {
                string[] list = ["service", "ps", "--format", "{{.Name}} {{.CurrentState}}", "members_db"];
                CommandResult tasks = await lab.ClusterAsync(list, token);
                bool isKnown = tasks.Lines.Any(static line =>
                    line.StartsWith("members_db.1", StringComparison.Ordinal)
                    && line.EndsWith("primary", StringComparison.Ordinal)
                );
                return isKnown ? null : tasks.Output + tasks.Errors;
            },
            ct
        );

        async Task<ContainerRow> ContainerOfAsync(int slot)
        {
            string task = await InMemberAsync(lab, slot, "echo $TASK", ct);
            return (await lab.ContainersAsync(ct)).Single(container => container.Id == task);
        }
    }

    private static async Task<string> InContainerAsync(
        Lab lab,
        ContainerRow container,
        string script,
        CancellationToken ct
    )
    {
        string[] command = ["ctr", "tasks", "exec", "--exec-id", "test", container.Id, "sh", "-c", script];
        return (await lab.ExecuteAsync(container.Host, command, ct)).OrThrow().Output.Trim();
    }

    private static Task HasConnectionsAsync(Lab lab, int count, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"db-1 has {count} connections",
            Eventually.Patience,
            async token =>
            {
                string found = await InMemberAsync(
                    lab,
                    1,
                    "netstat -tn | grep -c ':7000 .*ESTABLISHED' || true",
                    token
                );
                return found == $"{count}" ? null : $"it has {found}";
            },
            ct
        );

    private static Task AllReachAsync(Lab lab, string[] clients, string member, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"all clients reach '{member}'",
            Eventually.Patience,
            async token =>
            {
                CommandResult[] results = await Task.WhenAll(Connect(lab, clients, "timeout 10 head -n 1", token));
                string[] reached = [.. results.Select(static result => result.Output.Trim())];
                return Array.TrueForAll(reached, name => name == member)
                    ? null
                    : $"they reach {string.Join(',', reached)}";
            },
            ct
        );

    /// <summary>Connects from each client task by name, and through the port and the route of each node, and reads with the command.</summary>
    private static IEnumerable<Task<CommandResult>> Connect(
        Lab lab,
        string[] clients,
        string read,
        CancellationToken ct
    ) =>
        [
            .. clients.Select(task =>
                lab.ClusterAsync(["task", "exec", task, "sh", "-c", $"exec 3>&1; nc db 7000 -e sh -c '{read} >&3'"], ct)
            ),
            .. from host in lab.Hosts
            from port in (int[])[PublishedPort, RoutedPort]
            select lab.ExecuteAsync("lan", ["bash", "-c", $"{read} </dev/tcp/{Lab.AddressOf(host)}/{port}"], ct),
        ];
}
