using System.Globalization;
using System.Security.Cryptography;
using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Stacks;

/// <summary>The stack that <c>deploy/lab up</c> ends with: a page on a port of every host, and a counter that the page finds by name.</summary>
internal sealed class HelloStack(Lab lab)
{
    public const string Web = "hello_web", Counter = "hello_counter";

    private const string Name = "hello", Token = "counter_token";
    private const int Port = 8080;
    private static readonly TimeSpan Limit = Eventually.Patience;

    public static async Task<HelloStack> DeployAsync(Lab lab, CancellationToken ct)
    {
        var token = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(24));
        (await lab.ClusterWithInputAsync(lab.Managers[0], token, ["secret", "create", Token, "-"], ct)).OrThrow();
        (await lab.ClusterAsync(["stack", "deploy", "--detach", "-c", Lab.StackFile("hello.yml"), Name], ct)).OrThrow();
        var stack = new HelloStack(lab);
        await stack.RunsAsync(Counter, 1, ct);
        await stack.RunsAsync(Web, 3, ct);
        return stack;
    }

    public async Task ScaleAsync(int replicas, CancellationToken ct)
    {
        (await lab.ClusterAsync(["service", "scale", "--detach", string.Create(CultureInfo.InvariantCulture, $"{Web}={replicas}")], ct)).OrThrow();
        await RunsAsync(Web, replicas, ct);
    }

    /// <summary>Removes it; when the command returns nothing of it is left.</summary>
    public async Task RemoveAsync(CancellationToken ct)
    {
        (await lab.ClusterAsync(["stack", "rm", Name], ct)).OrThrow();
        Assert.DoesNotContain(await lab.ServicesAsync(ct), service => service.Name is Web or Counter);
        (await lab.ClusterAsync(["secret", "rm", Token], ct)).OrThrow();
    }

    /// <summary>Waits until every host has the page on its port, with the address of who asks and the number that the counter gave.</summary>
    public async Task AnswersOnEveryHostAsync(CancellationToken ct)
    {
        foreach (var host in lab.Hosts)
        {
            await Eventually.HoldsAsync($"{host} has the page for {Lab.LanAddress}", Limit, async token =>
            {
                var page = await lab.FetchAsync(host, Port, token);
                return page.Output.Split(' ') is [_, Lab.LanAddress, var count] && int.TryParse(count, CultureInfo.InvariantCulture, out _)
                    ? null
                    : page.Output + page.Errors;
            }, ct);
        }
    }

    /// <summary>Waits until every container of one service reaches the other service by its name, also over the network between hosts.</summary>
    public async Task FindEachOtherAsync(CancellationToken ct)
    {
        var containers = await lab.ContainersAsync(ct);
        var (web, counter) = (Of(await lab.TasksAsync(Web, ct)), Of(await lab.TasksAsync(Counter, ct)));
        Assert.Contains(web, container => container.Host != counter[0].Host);
        foreach (var container in web)
        {
            await ReachesAsync(container, "counter", ct);
        }

        await ReachesAsync(counter[0], "web", ct);
        await ReachesAsync(counter[0], "tasks.web", ct);

        List<ContainerRow> Of(IReadOnlyList<TaskRow> tasks) =>
            [.. containers.Where(container => tasks.Any(task => task.IsRunning && task.Id == container.Id))];
    }

    private async Task RunsAsync(string service, int replicas, CancellationToken ct) =>
        await Eventually.HoldsAsync($"{service} has {replicas} replicas", Limit, async token =>
        {
            var tasks = await lab.TasksAsync(service, token);
            return tasks.Count(task => task.IsRunning) == replicas ? null : string.Join('\n', tasks);
        }, ct);

    private static async Task ReachesAsync(ContainerRow container, string name, CancellationToken ct) =>
        await Eventually.HoldsAsync($"{container} reaches {name}", Limit, async token =>
        {
            var process = container.ProcessId.ToString(CultureInfo.InvariantCulture);
            var answer = await Command.RunAsync(
                "nsenter", ["--target", process, "--all", "timeout", "30", "wget", "-q", "-O", "-", $"http://{name}/cgi-bin/ready.cgi"], token);
            return answer.Output == "ready" ? null : answer.Output + answer.Errors;
        }, ct);
}
