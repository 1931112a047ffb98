using System.Diagnostics;
using Cluster.Agent.Hosting;

namespace Cluster.Network.NameServer;

/// <summary>
/// clusterd's handle on one name server process. Disposing it leaves the process running. Methods throw an
/// <see cref="IOException"/> if the process has exited or hangs.
/// </summary>
internal sealed class NameServerProcess(int id, NameServerConnection connection, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StartPause = TimeSpan.FromMilliseconds(5);

    public int Id => id;

    /// <summary>Identifies the binary that the process runs.</summary>
    public string Program { get; private set; } = "";

    /// <summary>What the process serves.</summary>
    public NameServerState State { get; private set; } = NameServerState.Empty;

    /// <summary>
    /// Connects to the name server that is in charge, if one runs. The caller owns the sockets in its state.
    /// </summary>
    public static async Task<NameServerProcess?> FindAsync(
        NameServerDirectory directory,
        TimeProvider time,
        CancellationToken ct
    ) => directory.ReadCurrent() is { } id ? await TryConnectAsync(id, directory, time, ct) : null;

    /// <summary>Starts a name server, which serves nothing yet and is not in charge.</summary>
    public static async Task<NameServerProcess> StartAsync(
        DetachedProcess command,
        NameServerDirectory directory,
        TimeProvider time,
        CancellationToken ct
    )
    {
        directory.Create();
        using Process process = command.Start();
        long startedAt = time.GetTimestamp();
        while (!process.HasExited && time.GetElapsedTime(startedAt) < StartTimeout)
        {
            if (await TryConnectAsync(process.Id, directory, time, ct) is { } started)
            {
                return started;
            }

            await Task.Delay(StartPause, time, ct);
        }

        process.Kill();
        throw new IOException($"its process did not start; see {directory.LogFile}");
    }

    /// <summary>Sends what has changed, and returns the warnings of the process.</summary>
    public Task<IReadOnlyList<string>> UpdateAsync(NameServerState state, CancellationToken ct) =>
        KillIfHungAsync(
            async token =>
            {
                await connection.SendUpdateAsync(state.Since(State), token);
                State = state;
                return await connection.ReceiveReplyAsync(token);
            },
            ct
        );

    /// <summary>The process sends nothing unasked, so its connection becomes readable only when it exits.</summary>
    public Task WaitForExitAsync(CancellationToken ct) => connection.WaitUntilReadableAsync(ct);

    public void Dispose() => connection.Dispose();

    private static async Task<NameServerProcess?> TryConnectAsync(
        int id,
        NameServerDirectory directory,
        TimeProvider time,
        CancellationToken ct
    )
    {
        if (await NameServerConnection.TryOpenAsync(directory.SocketOf(id), time, ct) is not { } connection)
        {
            return null;
        }

        NameServerProcess process = new(id, connection, time);
        try
        {
            NameServerUpdate all = await process.KillIfHungAsync(connection.ReceiveUpdateAsync, ct);
            process.Program = all.Program;
            process.State = NameServerState.Of(all);
            return process;
        }
        catch
        {
            process.Dispose();
            throw;
        }
    }

    /// <summary>A process that hangs might later take queries from its successor.</summary>
    private async Task<T> KillIfHungAsync<T>(Func<CancellationToken, Task<T>> exchange, CancellationToken ct)
    {
        try
        {
            return await new HangDetector(time).WatchAsync(id, exchange, ct);
        }
        catch (TimeoutException e)
        {
            // The connection is still open, so the id is still that of the name server.
            using Process process = Process.GetProcessById(id);
            process.Kill();
            throw new IOException($"{e.Message}, and was killed", e);
        }
    }
}
