using System.Globalization;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>The application of deploy/stacks/voting: front ends, a queue, workers and a database, as people build them.</summary>
[Collection(ManualLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class VotingTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Stack = "voting", Choice = "Tea", Question = "And what when it is done?";
    private const int VotePort = 8000, ResultsPort = 8001;
    private static readonly TimeSpan Limit = Eventually.Patience, ForImages = TimeSpan.FromMinutes(10);

    [Fact]
    public async Task Counts_every_vote_that_it_thanked_for() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        await AnswerOnThisMachineAsync((await lab.RunAsync(["stack", Stack], ct)).OrThrow(), ct);

        var (thanked, asked) = (0, 0);
        foreach (var victim in (string[])["worker", "vote", "worker"])
        {
            await VoteAsync();
            await KillContainerAsync(lab, $"{Stack}_{victim}", ct);
            await VoteAsync();
        }

        // One that got no answer may count or not.
        Assert.InRange(thanked, 1, asked);
        await Eventually.HoldsAsync($"{thanked} to {asked} votes are counted", Limit, async token =>
        {
            var results = await lab.FetchAsync(lab.Workers[0], ResultsPort, token);
            var line = results.Lines.FirstOrDefault(line => line.StartsWith(Choice, StringComparison.Ordinal));
            return line is not null && int.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture) is var count && count >= thanked && count <= asked
                ? null
                : results.Output + results.Errors;
        }, ct);

        await ChangeQuestionAsync(lab, ct);
        await lab.CheckWithScriptAsync(ct); // with tasks, overlays, volumes and a build cache
        await RemoveAsync(lab, ct);

        async Task VoteAsync()
        {
            foreach (var host in lab.Hosts)
            {
                asked++;
                var url = string.Create(CultureInfo.InvariantCulture, $"http://{Lab.AddressOf(host)}:{VotePort}/");
                var answer = await lab.ExecuteAsync("lan", ["curl", "-sS", "--max-time", "30", "-d", $"choice={Choice}", url], ct);
                if (answer.Output.StartsWith("Thank you", StringComparison.Ordinal)) thanked++;
            }
        }
    }, ForImages);

    /// <summary>The addresses that the command ends with: here is no network of the lab.</summary>
    private static async Task AnswerOnThisMachineAsync(CommandResult printed, CancellationToken ct)
    {
        using HttpClient client = new() { Timeout = Limit };
        foreach (var title in (string[])["Vote:", "Results:"])
        {
            var line = printed.Lines.Single(line => line.StartsWith(title, StringComparison.Ordinal));
            Assert.Contains(Choice, await client.GetStringAsync(new Uri(line.Split(' ')[^1]), ct), StringComparison.Ordinal);
        }
    }

    private static async Task KillContainerAsync(Lab lab, string service, CancellationToken ct)
    {
        var task = (await lab.TasksAsync(service, ct)).First(task => task.IsRunning);
        var container = (await lab.ContainersAsync(task.Host, ct)).Single(container => container.Id == task.Id);
        var process = container.ProcessId.ToString(CultureInfo.InvariantCulture);
        (await lab.ExecuteAsync(task.Host, ["kill", "-KILL", process], ct)).OrThrow();
    }

    /// <summary>Deploys the same files with another question: the front ends are replaced, and the queue is not.</summary>
    private static async Task ChangeQuestionAsync(Lab lab, CancellationToken ct)
    {
        var queue = await lab.TasksAsync($"{Stack}_queue", ct);
        var directory = Directory.CreateTempSubdirectory("voting").FullName;
        foreach (var file in Directory.GetFiles(Lab.StackFile(Stack))) File.Copy(file, Path.Combine(directory, Path.GetFileName(file)));
        var poll = Path.Combine(directory, "poll.txt");
        await File.WriteAllLinesAsync(poll, [Question, .. (await File.ReadAllLinesAsync(poll, ct)).Skip(1)], ct);
        (await lab.ClusterAsync(["stack", "deploy", "-c", Path.Combine(directory, "stack.yml"), Stack], ct)).OrThrow();
        Directory.Delete(directory, recursive: true);

        foreach (var host in lab.Hosts)
        {
            Assert.Equal(Question, (await lab.FetchAsync(host, VotePort, ct)).OrThrow().Lines[0]);
        }

        Assert.Equal(queue.Select(task => task.Id), (await lab.TasksAsync($"{Stack}_queue", ct)).Select(task => task.Id));
    }

    private static async Task RemoveAsync(Lab lab, CancellationToken ct)
    {
        (await lab.ClusterAsync(["stack", "rm", Stack], ct)).OrThrow();
        (await lab.ClusterAsync(["volume", "rm", $"{Stack}_queue", $"{Stack}_votes"], ct)).OrThrow();
        (await lab.ClusterAsync(["secret", "rm", "database_password"], ct)).OrThrow();
    }
}
