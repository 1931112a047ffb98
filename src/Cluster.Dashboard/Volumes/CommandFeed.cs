using System.Text;
using System.Threading.Channels;

namespace Cluster.Dashboard.Volumes;

/// <summary>
/// Runs a command while the browser listens. Each line of standard error becomes a <c>progress</c> event, and the
/// event <c>exit</c> has the exit code and standard output.
/// </summary>
internal static class CommandFeed
{
    /// <summary>A slow browser misses the oldest progress, but never holds the command up.</summary>
    private const int MaxWaitingLines = 200;

    public static async Task RunAsync(CommandRunner run, string[] arguments, EventStream events, CancellationToken ct)
    {
        Channel<string> progress = Channel.CreateBounded<string>(
            new BoundedChannelOptions(MaxWaitingLines) { FullMode = BoundedChannelFullMode.DropOldest }
        );
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        await using StringWriter output = new();
        Task<int> command = RunCommandAsync(run, arguments, output, progress.Writer, ending.Token);
        try
        {
            await foreach (string line in progress.Reader.ReadAllAsync(ct))
            {
                await events.SendAsync("progress", JsonValue.Create(line), ct);
            }

            JsonObject exit = new() { ["code"] = await command, ["output"] = output.ToString() };
            await events.SendAsync("exit", exit, ct);
        }
        finally
        {
            // The browser may have gone. An interrupted restore still has to start the tasks that it stopped.
            await ending.CancelAsync();
            await ((Task)command).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task<int> RunCommandAsync(
        CommandRunner run,
        string[] arguments,
        TextWriter output,
        ChannelWriter<string> progress,
        CancellationToken ct
    )
    {
        try
        {
            await using LineWriter errors = new(progress);
            return await run(arguments, output, errors, ct);
        }
        finally
        {
            progress.Complete();
        }
    }

    private sealed class LineWriter(ChannelWriter<string> lines) : TextWriter
    {
        private readonly Lock _lock = new();
        private readonly StringBuilder _line = new();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value)
        {
            lock (_lock)
            {
                if (value != '\n')
                {
                    _line.Append(value);
                    return;
                }

                lines.TryWrite(_line.ToString());
                _line.Clear();
            }
        }
    }
}
