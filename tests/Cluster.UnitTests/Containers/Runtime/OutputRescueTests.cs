using System.Diagnostics;
using System.Text;
using Cluster.Containers.Runtime;
using Xunit;

namespace Cluster.UnitTests.Containers.Runtime;

public sealed class OutputRescueTests
{
    [Fact]
    public async Task Keeps_the_order_of_an_output_that_is_taken_several_times()
    {
        using TemporaryDirectory temporary = new();
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(2));
        string log = temporary.File("stdout");
        byte[] lines = Encoding.ASCII.GetBytes(string.Join('\n', Enumerable.Range(0, 1_000_000)));
        // It holds the pipe without reading it, as a shim that has given up.
        using Process shim = Process.Start(new ProcessStartInfo("sleep", "600") { RedirectStandardInput = true })!;
        try
        {
            await using Stream pipe = shim.StandardInput.BaseStream;
            for (int i = 0; i < 4; i++) OutputRescue.Take($"/proc/{shim.Id}/fd/0", log);
            foreach (byte[] part in lines.Chunk(1000)) await pipe.WriteAsync(part, timeout.Token);
        }
        finally
        {
            shim.Kill();
        }

        while (new FileInfo(log).Length < lines.Length) await Task.Delay(20, timeout.Token);
        byte[] stored = await File.ReadAllBytesAsync(log, timeout.Token);
        Assert.Equal(lines.Length, lines.AsSpan().CommonPrefixLength(stored));
    }
}
