using Cluster.Api.V1;
using Cluster.Cli.Services;
using Cluster.Client.CommandLine;
using Cluster.Client.Connection;
using Cluster.Model.Ids;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class LogPrefixesTests
{
    [Fact]
    public async Task Names_a_node_that_joins_while_logs_are_followed()
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        CliContext context = new() { RawOutput = TextWriter.Null, RawError = TextWriter.Null };
        using DaemonConnection connection = new(context, daemon.Socket);
        LogPrefixes prefixes = new(connection, service: null, noTaskIds: true, noResolve: false, noTrunc: false);
        for (int number = 1; number <= 2; number++)
        {
            LogLine line = new() { TaskId = $"task{number}", NodeId = new NodeId((uint)number).ToString() };
            daemon.Control.Nodes.Add(Records.Node(line.NodeId, $"w{number}"));
            prefixes.Add(
                new()
                {
                    TaskId = line.TaskId,
                    ServiceName = "web",
                    Slot = number,
                }
            );

            Assert.Equal(
                $"web.{number}@w{number}    | ",
                (await prefixes.OfAsync(line, CancellationToken.None)).Prefix
            );
        }
    }
}
