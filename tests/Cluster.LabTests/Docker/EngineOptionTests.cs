using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>What only a real runtime shows: the end of a container, its namespaces, and the options of a build.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class EngineOptionTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Name = "engine-options";
    private const string Image = "engine-options:1";
    private const string Base = "lab/web:1";

    private static readonly string Docker = Environment.GetEnvironmentVariable("CLUSTER_TEST_DOCKER") ?? "docker";

    [Fact]
    public async Task Commits_a_container_that_is_ending_and_keeps_its_output_as_it_was() =>
        await RunAsync(
            $$"""
            docker create --name {{Name}} --entrypoint sh {{Base}} -c 'sleep 0.05; printf abc' >/dev/null
            for round in 1 2 3; do
                docker start {{Name}} >/dev/null
                docker commit {{Name}} {{Image}} >/dev/null
                docker wait {{Name}} >/dev/null
                test "$(docker inspect -f '{{Field("Parent")}}' {{Image}})" = "$(docker inspect -f '{{Field(
                "Id"
            )}}' {{Base}})"
                docker rmi {{Image}} >/dev/null
            done
            docker logs {{Name}}; echo '|'
            """,
            ["abcabcabc|"]
        );

    [Fact]
    public async Task Shares_the_host_name_and_allows_devices_by_a_rule() =>
        await RunAsync(
            $$"""
            inside() { docker run --rm --entrypoint sh "$@"; }
            test "$(inside --uts host {{Base}} -c 'readlink /proc/self/ns/uts')" = "$(readlink /proc/self/ns/uts)"
            inside --cgroupns private {{Base}} -c 'cut -d: -f3 /proc/self/cgroup | sort -u'
            # No driver has this number, so the error tells whether the cgroup let the call through.
            open='mknod /dev/none c 60 7 && cat /dev/none 2>&1 | sed "s/.*: //"'
            inside {{Base}} -c "$open"
            inside --device-cgroup-rule 'c 60:* r' {{Base}} -c "$open"
            """,
            ["/", "Operation not permitted", "No such device or address"]
        );

    [Fact]
    public async Task Builds_with_hosts_a_network_shared_memory_and_a_cache_source() =>
        await RunAsync(
            $$"""
            docker network create {{Name}} >/dev/null
            docker run -d --name {{Name}} --network {{Name}} --stop-timeout 0 {{Base}} >/dev/null
            build() {
                docker build --network {{Name}} --add-host db:192.0.2.1 --shm-size 5m "$@" - <<END
            FROM {{Base}}
            ENV RUN=$$
            RUN until wget -qO /dev/null http://{{Name}}/; do sleep 0.2; done; grep -w db /etc/hosts | cut -f1 >/found
            RUN df /dev/shm | grep -o 5120 | head -n1 >>/found
            END
            }
            build -t {{Image}} >/dev/null
            docker run --rm --entrypoint cat {{Image}} /found
            build --cache-from {{Image}} | grep -c 'Using cache'
            build --cache-from engine-options:missing -t {{Image}} | grep -o -e 'Using cache' -e 'no cache is used'
            """,
            ["192.0.2.1", "5120", "3", "no cache is used"]
        );

    private static string Field(string name) => "{{." + name + "}}";

    private Task RunAsync(string script, string[] expected) => fixture.RunAsync(output, async (lab, ct) =>
        {
            const string Start = """export DOCKER_BUILDKIT=0; docker() { command "$0" "$@"; }; """;
            try
            {
                CommandResult result = await lab.ExecuteAsync(
                    lab.Managers[0],
                    ["bash", "-ec", Start + script, Docker],
                    ct
                );
                Assert.Equal(expected, result.OrThrow().Lines);
            }
            finally
            {
                const string CleanUp = $"docker rm -f {Name}; docker network rm {Name}; docker rmi {Image}";
                await lab.ExecuteAsync(lab.Managers[0], ["bash", "-c", Start + CleanUp, Docker], ct);
            }
        });
}
