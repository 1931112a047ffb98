using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>A Compose file as tutorials have them, for images that everybody knows: it works as it stands.</summary>
[Collection(ManualLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class ShopTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Stack = "shop";
    private const int Port = 8085;
    private static readonly TimeSpan Limit = Eventually.Patience, ForImages = TimeSpan.FromMinutes(10);

    private static readonly string File =
        Path.Combine(Path.GetDirectoryName(Lab.Script)!, "..", "tests", "Cluster.LabTests", "Stacks", "Shop", "docker-compose.yml");

    [Fact]
    public async Task Runs_as_it_stands() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.RunAsync(["images"], ct)).OrThrow();
        (await lab.ClusterAsync(["stack", "deploy", "-c", File, Stack], ct)).OrThrow();
        foreach (var host in lab.Hosts)
        {
            await AnswersAsync($"the page through {host}", "The shop is open", token => lab.FetchAsync(host, Port, token));
        }

        const string query = "PGPASSWORD=$(cat /run/secrets/db_password) psql -h db -U clerk -t -c 'SELECT current_database()' shop";
        await AnswersAsync("the API behind the page", "Directory listing", token => InAsync("proxy", "wget -q -O - http://127.0.0.1/api/", token));
        await AnswersAsync("the cache", "PONG", token => InAsync("cache", "redis-cli -h cache ping", token));
        await AnswersAsync("the database with the password of the secret", "shop", token => InAsync("db", query, token));

        (await lab.ClusterAsync(["stack", "rm", Stack], ct)).OrThrow();
        foreach (var host in lab.Hosts) (await lab.ClusterAsync(host, ["volume", "prune", "--all", "--force"], ct)).OrThrow();

        Task<CommandResult> InAsync(string service, string command, CancellationToken token) =>
            lab.ClusterAsync(["task", "exec", $"{Stack}_{service}.1", "sh", "-c", command], token);

        async Task AnswersAsync(string who, string expected, Func<CancellationToken, Task<CommandResult>> ask) =>
            await Eventually.HoldsAsync($"{who} answers", Limit, async token =>
            {
                var answer = await ask(token);
                return answer.Output.Contains(expected, StringComparison.Ordinal) ? null : answer.Output + answer.Errors;
            }, ct);
    }, ForImages);
}
