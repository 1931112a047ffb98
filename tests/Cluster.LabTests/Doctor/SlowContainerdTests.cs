using Cluster.Agent.Doctor;
using Cluster.Containers;
using Cluster.LabTests.Containers;
using Cluster.Model.Doctor;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.LabTests.Doctor;

/// <summary>The checks of an engine whose containerd starts only when the test lets it.</summary>
[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class SlowContainerdTests
{
    private static readonly CheckScope Quick = new() { IsQuick = true };

    [Fact]
    public async Task A_containerd_that_is_still_starting_is_no_fault()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(5), TimeProvider.System);
        CancellationToken ct = limit.Token;
        ContainerEngineOptions options = EngineFixture.NewOptions();
        string program = Path.Combine(options.StateDirectory, "slow-containerd");
        string gate = Path.Combine(options.StateDirectory, "gate");
        Directory.CreateDirectory(options.StateDirectory);
        await File.WriteAllTextAsync(
            program,
            $"#!/bin/sh\nuntil [ -e {gate} ]; do sleep 0.2; done\nexec containerd \"$@\"\n",
            ct
        );
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        using ContainerEngine engine = new(
            options with
            {
                ContainerdBinary = program,
            },
            TimeProvider.System,
            NullLoggerFactory.Instance
        );
        Task running = engine.RunAsync(ct);
        try
        {
            Task start = engine.WaitForStartAsync(ct);
            Assert.Null(await engine.Checks.FindTaskObstacleAsync(ct));
            Finding slow = Assert.Single(await engine.Checks.CheckAsync(Quick, ct), IsOfContainerd);
            Assert.False(slow.IsFailure, slow.Problem);
            Assert.False(start.IsCompleted);

            await File.WriteAllTextAsync(gate, "", ct);
            await start;
            Assert.DoesNotContain(await engine.Checks.CheckAsync(Quick, ct), IsOfContainerd);
        }
        finally
        {
            await File.WriteAllTextAsync(gate, "", ct);
            await engine.WaitReadyAsync(ct);
            await engine.DestroyAsync(ct);
            await limit.CancelAsync();
            await Task.WhenAny(running); // it ends by cancellation, which must not throw here
            foreach (string directory in new[] { options.StateDirectory, options.RunDirectory }.Where(Directory.Exists))
            {
                Directory.Delete(directory, recursive: true);
            }
        }
    }

    private static bool IsOfContainerd(Finding finding) => finding.Check == Checks.Containerd;
}
