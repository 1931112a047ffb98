using Cluster.LabTests.Git;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Scopes;

/// <summary>A CI job whose identity is limited to <c>staging*</c> works beside <c>prod</c>, and cannot reach it or the hosts.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class ScopedCiTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Limited = "is limited to the stacks staging*";

    private static readonly string[] Scope =
    [
        "--stack",
        "staging*",
        "--grant",
        "image:lab/web",
        "--grant",
        "hostname:staging.test",
    ];

    [Fact]
    public Task Deploys_staging_and_is_refused_everything_of_prod() => fixture.RunAsync(output, async (lab, ct) =>
        {
            using CiMachine ci = new(lab, ct);
            await ci.LogInAsync("ci", Scope);
            (
                await lab.ClusterAsync(
                    ["stack", "deploy", "--build", "-c", await WriteProjectAsync(ci, "prod"), "prod"],
                    ct
                )
            ).OrThrow();

            await DeployStagingAsync(ci, ct);
            await SeeOnlyStagingAsync(ci);
            await BeRefusedProdAsync(ci);
            await BeRefusedBuildsAsync(ci);
            await UseDockerAsync(ci);

            Assert.Equal(
                "key of prod",
                (await lab.ClusterAsync(["exec", "prod_web.1", "cat", "/run/secrets/key"], ct)).OrThrow().Output
            );

            await ci.OkAsync("cluster", "stack", "rm", "staging");
            await ci.OkAsync("cluster", "volume", "rm", "--node", "w1", "staging_data");
            await ci.OkAsync("cluster", "image", "rm", "--force", "staging-web:1");
            (await lab.ClusterAsync(["stack", "rm", "prod"], ct)).OrThrow();
            (await lab.ClusterAsync(["volume", "rm", "--node", "w1", "prod_data"], ct)).OrThrow();
            (await lab.ClusterAsync(["image", "rm", "--force", "prod-web:1"], ct)).OrThrow();
        });

    [Fact]
    public Task A_stack_follows_Git_with_the_rights_of_its_follower_until_that_is_revoked() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            const string Stack = "staging-git";
            using CiMachine ci = new(lab, ct);
            await ci.LogInAsync("git-ci", Scope);
            await using ShopRepository repository = new(lab);
            await repository.StartAsync(ct);
            await repository.PushAsync(
                "echo 'services: {web: {build: ., image: \"staging-git-web:1\"}}' >compose.yml; echo 1 >version",
                ct
            );
            await ci.OkAsync("cluster", "secret", "create", $"{Stack}_key", $"{repository.Location}/client");

            await ci.OkAsync(
                "cluster",
                "stack",
                "deploy",
                $"--git={repository.Url}",
                "--branch=main",
                "--prune",
                "-c",
                "compose.yml",
                $"--git-secret={Stack}_key",
                Stack
            );
            Assert.Equal("1", await ci.OkAsync("cluster", "exec", $"{Stack}_web.1", "cat", "/www/version"));

            await repository.PushAsync(
                "echo 'services: {web: {image: \"lab/web:1\", ports: [\"8473:80\"]}}' >compose.yml",
                ct
            );
            await ci.IsRefusedAsync("--grant port:8473", "cluster", "stack", "git", "sync", Stack);
            await repository.PushAsync("echo 'services: {web: {build: ., image: \"lab/web:1\"}}' >compose.yml", ct);
            await ci.IsRefusedAsync("--grant build:lab/web", "cluster", "stack", "git", "sync", Stack);

            (await lab.ClusterAsync(["cert", "revoke", "git-ci"], ct)).OrThrow();
            CommandResult sync = await lab.ClusterAsync(["stack", "git", "sync", Stack], ct);
            Assert.Contains("who made the stack follow Git, was revoked", sync.Errors, StringComparison.Ordinal);

            (await lab.ClusterAsync(["stack", "rm", Stack], ct)).OrThrow();
            Assert.DoesNotContain(
                Stack,
                (await lab.ClusterAsync(["secret", "ls"], ct)).Output,
                StringComparison.Ordinal
            );
            (await lab.ClusterAsync(["image", "rm", "--force", "staging-git-web:1"], ct)).OrThrow();
        });

    /// <summary>Both builds write to a cache mount with the same id. Returns the Compose file.</summary>
    private static async Task<string> WriteProjectAsync(CiMachine ci, string stack, string colour = "red")
    {
        await ci.WriteAsync($"{stack}/key.txt", $"key of {stack}");
        await ci.WriteAsync(
            $"{stack}/Dockerfile",
            $"""
            FROM lab/web:1
            RUN --mount=type=cache,id=scopes,target=/cache touch /cache/{stack} && ls /cache >/www/cached
            """
        );
        return await ci.WriteAsync(
            $"{stack}/stack.yml",
            $$$"""
            x-app: &app
              image: {{{stack}}}-web:1
              build: .
              secrets: [key]
              volumes: ["data:/data"]
            services:
              migrate:
                <<: *app
                entrypoint: [cp, /run/secrets/key, /data/migrated]
                deploy:
                  mode: replicated-job
                  placement: {constraints: [node.hostname == w1]}
              web:
                <<: *app
                environment: [COLOUR={{{colour}}}]
                x-cluster-routes: ["{{{stack}}}.test,port=80,tls=off"]
                depends_on:
                  migrate: {condition: service_completed_successfully}
                deploy:
                  placement: {constraints: [node.hostname == w1]}
                  update_config: {monitor: 1s}
                  rollback_config: {monitor: 1s}
            secrets:
              key: {file: key.txt}
            volumes:
              data: {}
            """
        );
    }

    private static async Task DeployStagingAsync(CiMachine ci, CancellationToken ct)
    {
        await ci.OkAsync(
            "cluster",
            "stack",
            "deploy",
            "--build",
            "-c",
            await WriteProjectAsync(ci, "staging"),
            "staging"
        );
        await Eventually.HoldsAsync(
            "the route serves an image whose build saw only its own cache",
            Eventually.Patience,
            async _ =>
            {
                CommandResult page = await ci.RunAsync(
                    "curl",
                    "-fsS",
                    "-H",
                    "Host: staging.test",
                    $"http://{Lab.AddressOf("w1")}/cached"
                );
                return page.Output == "staging" ? null : page.Output + page.Errors;
            },
            ct
        );

        Assert.Equal("key of staging", await ci.OkAsync("cluster", "exec", "staging_web.1", "cat", "/data/migrated"));
        Assert.Equal(
            "key of staging",
            await ci.OkAsync("cluster", "service", "run", "--entrypoint", "cat", "staging_web", "/run/secrets/key")
        );
        Assert.Contains(
            "key of staging",
            await ci.OkAsync("cluster", "volume", "cp", "staging_data:/migrated", "-"),
            StringComparison.Ordinal
        );

        await ci.OkAsync(
            "cluster",
            "stack",
            "deploy",
            "--build",
            "-c",
            await WriteProjectAsync(ci, "staging", "blue"),
            "staging"
        );
        Assert.Contains(
            "COLOUR=blue",
            await ci.OkAsync("cluster", "exec", "staging_web.1", "env"),
            StringComparison.Ordinal
        );
        await ci.OkAsync("cluster", "stack", "rollback", "staging");
        Assert.Contains(
            "COLOUR=red",
            await ci.OkAsync("cluster", "exec", "staging_web.1", "env"),
            StringComparison.Ordinal
        );
        await ci.OkAsync("cluster", "service", "update", "--label-add", "checked=yes", "staging_web");
        await ci.OkAsync("cluster", "service", "scale", "staging_web=1");
    }

    private static async Task SeeOnlyStagingAsync(CiMachine ci)
    {
        string[] commands =
        [
            "cluster stack ls",
            "cluster stack ps staging",
            "cluster stack services staging",
            "cluster stack logs staging",
            "cluster stack history staging",
            "cluster service ls",
            "cluster service logs staging_web",
            "cluster explain staging",
            "cluster secret ls",
            "cluster network ls",
            "cluster volume ls",
            "cluster image ls",
            "cluster route ls",
            "cluster node ps w1",
            "cluster events --since 1h --until 0s",
            "docker stack ls",
            "docker service ls",
            "docker secret ls",
            "docker network ls",
            "docker stack ps staging",
        ];
        List<string> wrong = [];
        foreach (string command in commands)
        {
            CommandResult result = await ci.RunAsync(command.Split(' '));
            string text = $"{result.Output}\n{result.Errors}";
            if (
                result.ExitCode != 0
                || !text.Contains("staging", StringComparison.Ordinal)
                || text.Contains("prod", StringComparison.Ordinal)
            )
            {
                wrong.Add($"{command} ended with {result.ExitCode}:\n{text}");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));

        // Its exit code depends on the load of the machine.
        string status = (await ci.RunAsync("cluster", "status")).Output;
        Assert.Contains("1 of 1", status, StringComparison.Ordinal);
        Assert.DoesNotMatch("prod(?!uction)", status);
    }

    private static async Task BeRefusedProdAsync(CiMachine ci)
    {
        string[] create = ["cluster", "service", "create", "--detach", "--name", "staging_thief"];
        await ci.IsRefusedAsync("prod_key", [.. create, "--secret", "prod_key", "lab/web:1"]);
        await ci.IsRefusedAsync(
            "--grant volume:prod_data",
            [.. create, "--mount", "source=prod_data,target=/d", "lab/web:1"]
        );
        await ci.IsRefusedAsync("--grant image:prod-web", [.. create, "prod-web:1"]);
        await ci.IsRefusedAsync(
            "--grant bind:/",
            [.. create, "--mount", "type=bind,source=/,target=/host", "lab/web:1"]
        );
        await ci.IsRefusedAsync("no such", "cluster", "secret", "inspect", "prod_key");
        await ci.IsRefusedAsync("no such", "cluster", "exec", "prod_web.1", "cat", "/run/secrets/key");
        await ci.IsRefusedAsync("prod_web", "cluster", "service", "logs", "prod_web");
        await ci.IsRefusedAsync("prod_data", "cluster", "volume", "cp", "--node", "w1", "prod_data:/migrated", "-");
        await ci.IsRefusedAsync(
            "--grant image:prod-web",
            "cluster",
            "image",
            "save",
            "-o",
            ci.PathOf("prod.tar"),
            "prod-web:1"
        );
        await ci.IsRefusedAsync("prod", "cluster", "stack", "rm", "prod");
        await ci.IsRefusedAsync(Limited, "cluster", "node", "update", "--availability", "drain", "w1");
    }

    private static async Task BeRefusedBuildsAsync(CiMachine ci)
    {
        (string Dockerfile, string Name, string Words)[] builds =
        [
            ("FROM prod-web:1", "staging-loot:1", "--grant image:prod-web"),
            ("FROM lab/web:1\nCOPY --from=prod-web:1 /www /loot", "staging-loot:1", "--grant image:prod-web"),
            ("FROM lab/web:1", "prod-web:1", "--grant build:prod-web"),
            ($"FROM lab/web:1\nADD http://{Lab.AddressOf("m1")}/ /loot", "staging-loot:1", "has a private address"),
        ];
        foreach ((string dockerfile, string name, string words) in builds)
        {
            await ci.WriteAsync("loot/Dockerfile", dockerfile);
            await ci.IsRefusedAsync(words, "cluster", "image", "build", "-t", name, ci.PathOf("loot"));
        }
    }

    private static async Task UseDockerAsync(CiMachine ci)
    {
        const string Stack = "staging-docker";
        const string Compose = """
            version: "3.8"
            services:
              web: {image: "staging-web:1", secrets: [key]}
            secrets:
              key: {file: ./staging/key.txt}
            """;
        await ci.OkAsync("docker", "stack", "deploy", "-c", await ci.WriteAsync("docker.yml", Compose), Stack);
        await ci.OkAsync("docker", "service", "scale", $"{Stack}_web=1");
        Assert.Equal(
            "key of staging",
            await ci.OkAsync("cluster", "exec", $"{Stack}_web.1", "cat", "/run/secrets/key")
        );

        await ci.IsRefusedAsync("prod_key", "docker", "service", "update", "--secret-add", "prod_key", $"{Stack}_web");
        await ci.IsRefusedAsync(
            "--grant bind:/etc",
            "docker",
            "service",
            "update",
            "--mount-add",
            "type=bind,src=/etc,dst=/x",
            $"{Stack}_web"
        );
        await ci.IsRefusedAsync("prod_web", "docker", "service", "logs", "prod_web");
        await ci.IsRefusedAsync("--stack prod", "docker", "stack", "deploy", "-c", ci.PathOf("docker.yml"), "prod");
        await ci.OkAsync("docker", "stack", "rm", Stack);
    }
}
