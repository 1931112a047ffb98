using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Identities;

[Collection(QuorumLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class RevokedShellTests(QuorumLabFixture fixture, ITestOutputHelper output) : IDisposable
{
    private const string Service = "shells";

    /// <summary>
    /// Ann and Bob have shells through the second manager, each fed by a named pipe. Root revokes Ann on the first.
    /// The script has no time limits of its own, because the test's limit ends it.
    /// </summary>
    private const string Script = """
        set -eu
        cd "$1"
        for user in ann bob; do
            cluster cert issue "shell-$user" -o "$user.pem"
            mkfifo "$user.in" "$user.out"
        done
        cluster --identity ann.pem --host "$2" exec -i shells.1 sh <ann.in >ann.out 2>ann.errors & ann=$!
        exec 3>ann.in 4<ann.out
        cluster --identity bob.pem --host "$2" exec -i shells.1 sh <bob.in >bob.out & bob=$!
        exec 5>bob.in 6<bob.out
        echo 'echo ann is in' >&3; read -r line <&4; echo "$line"
        echo 'echo bob is in' >&5; read -r line <&6; echo "$line"

        started=$(date +%s%3N)
        cluster cert revoke shell-ann
        wait "$ann" || echo "ann's shell ended: $(cat ann.errors)"
        echo "after $(($(date +%s%3N) - started)) ms"

        echo 'echo bob is still in; exit' >&5; read -r line <&6; echo "$line"
        wait "$bob"
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("identities-").FullName;

    [Fact]
    public Task Ends_the_shell_of_a_revoked_user_and_no_other() => fixture.RunAsync(output, async (lab, ct) =>
        {
            (await lab.ClusterAsync(["service", "create", "--name", Service, "lab/web:1"], ct)).OrThrow();

            string[] script = ["bash", "-c", Script, "bash", _directory, Lab.AddressOf(lab.Managers[1])];
            CommandResult result = (await lab.ExecuteAsync(lab.Managers[0], script, ct)).OrThrow();
            output.WriteLine(result.Output);
            Assert.Contains("ann is in", result.Lines);
            Assert.Matches("ann's shell ended: .*the certificate of user shell-ann was revoked", result.Output);
            Assert.Contains("bob is still in", result.Lines);

            await TrailShowsAsync(lab, "shell-ann", $"exec task {Service}.1.", ct);
            await TrailShowsAsync(lab, "root", "identity.revoke user shell-ann", ct);
            (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        });

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private static Task TrailShowsAsync(Lab lab, string user, string entry, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"the third manager's audit trail has '{entry}'",
            Eventually.Patience,
            async token =>
            {
                string[] audit = ["audit", "--user", user, "--format", "{{.Action}} {{.Target}}"];
                CommandResult trail = await lab.ClusterAsync(lab.Managers[2], audit, token);
                return trail.Output.Contains(entry, StringComparison.Ordinal) ? null : trail.Output + trail.Errors;
            },
            ct
        );
}
