using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Threading.Channels;
using Cluster.Api.V1;
using Cluster.Model.Certificates;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Dashboard;

/// <summary>
/// Connects the page's terminal with a command in a task. A GET opens the stream of output, and starts nothing: it only
/// tells the page a secret key. The command and all input come as POSTs with that key, so they pass the same checks as
/// other changes. The command runs with the viewer's rights, and ends with the stream.
/// </summary>
internal static class PageShell
{
    private const int MaxForViewer = 16, MaxBodyBytes = 32 << 10, MaxWaitingInputs = 64, MaxSize = 1000;

    private const string UsualShell = "if command -v bash >/dev/null 2>&1; then exec bash; else exec sh; fi";

    /// <summary>The server of <c>cluster dashboard</c> notices a closed page only when it writes.</summary>
    private static readonly TimeSpan BeatPeriod = TimeSpan.FromSeconds(2), StartTimeout = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The open streams by their keys. Input may arrive on any connection, so they belong to the process.
    /// </summary>
    private static readonly ConcurrentDictionary<string, Session> Sessions = new(StringComparer.Ordinal);

    public static async Task RunAsync(
        ClusterConnection daemon, EventStream events, UserIdentity? viewer, CancellationToken ct)
    {
        string key = RandomNumberGenerator.GetHexString(32);
        Session session = Sessions[key] = new Session(viewer, Channel.CreateBounded<ExecInput>(MaxWaitingInputs));
        try
        {
            if (Sessions.Values.Count(other => other.Viewer == viewer) > MaxForViewer)
            {
                await FailAsync(events, $"you have {MaxForViewer} shells open: close one", ct);
                return;
            }

            await events.SendAsync("key", new JsonObject { ["key"] = key }, ct);
            using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
            await EventStream.RunUntilOneEndsAsync(
                [
                    ExecuteAsync(daemon, events, session.Input.Reader, ending.Token),
                    BeatAsync(events, daemon.Clock, ending.Token),
                    session.Closed.Task.WaitAsync(ending.Token),
                ],
                ending);
        }
        finally
        {
            Sessions.TryRemove(key, out _);
        }
    }

    /// <summary>
    /// Takes a JSON object with the key and one of <c>task</c>, <c>data</c>, <c>columns</c> and <c>close</c>.
    /// </summary>
    public static async Task TakeInputAsync(PageExchange exchange, UserIdentity? viewer, CancellationToken ct)
    {
        byte[] body = new byte[MaxBodyBytes];
        int length = await exchange.Body.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, ct);
        (HttpStatusCode status, string? error) = Take(body.AsMemory(0, length), viewer);
        await (error is null
            ? exchange.SendAsync(status, PageFile.Json, "{}"u8.ToArray(), ct)
            : exchange.RefuseAsync(status, error, ct));
    }

    private static (HttpStatusCode, string?) Take(ReadOnlyMemory<byte> body, UserIdentity? viewer)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(body);
            JsonElement given = document.RootElement;
            if (!Sessions.TryGetValue(Text(given, "key"), out Session? session) || session.Viewer != viewer)
                return (HttpStatusCode.NotFound, "this shell is closed: open a new one");
            if (given.TryGetProperty("close", out _)) session.Closed.TrySetResult();
            else if (!session.Input.Writer.TryWrite(InputOf(given)))
                return (HttpStatusCode.TooManyRequests, "the command is not reading its input");
            return (HttpStatusCode.OK, null);
        }
        catch (Exception e)
            when (e is JsonException or FormatException or InvalidOperationException or KeyNotFoundException)
        {
            return (HttpStatusCode.BadRequest, "the page sent invalid input for the shell: reload it");
        }
    }

    private static ExecInput InputOf(JsonElement given)
    {
        if (given.TryGetProperty("data", out _))
            return new ExecInput { Data = ByteString.FromBase64(Text(given, "data")) };
        TerminalSize size = new()
        {
            Columns = Math.Clamp(given.GetProperty("columns").GetUInt32(), 1, MaxSize),
            Rows = Math.Clamp(given.GetProperty("rows").GetUInt32(), 1, MaxSize),
        };
        if (Text(given, "task") is not { Length: > 0 } task) return new ExecInput { Terminal = size };
        string[] command = Text(given, "command").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return new ExecInput
        {
            Start = new ExecStart
            {
                TaskId = task,
                Command = { command.Length > 0 ? command : ["sh", "-c", UsualShell] },
                User = Text(given, "user"),
                Env = { "TERM=xterm-256color" },
                Interactive = true,
                Terminal = size,
            },
        };
    }

    private static string Text(JsonElement given, string name) =>
        given.TryGetProperty(name, out JsonElement value) ? value.GetString() ?? "" : "";

    private static async Task ExecuteAsync(
        ClusterConnection daemon, EventStream events, ChannelReader<ExecInput> input, CancellationToken ct)
    {
        Task<bool> told = input.WaitToReadAsync(ct).AsTask();
        if (await Task.WhenAny(told, Task.Delay(StartTimeout, daemon.Clock, ct)) != told || !await told) return;
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = daemon.Exec.Run(cancellationToken: ending.Token);
        Task typing = TypeAsync(input, call.RequestStream, ending.Token);
        try
        {
            await foreach (ExecOutput output in call.ResponseStream.ReadAllAsync(ct))
            {
                foreach (ByteString data in new[] { output.Stdout, output.Stderr }.Where(static data => !data.IsEmpty))
                    await events.SendAsync("output", new JsonObject { ["data"] = data.ToBase64() }, ct);
                if (output.Error.Length > 0) await FailAsync(events, output.Error, ct);
                else if (output.HasExitCode)
                    await events.SendAsync("exit", new JsonObject { ["code"] = output.ExitCode }, ct);
            }
        }
        finally
        {
            await ending.CancelAsync();

            // The output tells why input could not be sent.
            await typing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task TypeAsync(
        ChannelReader<ExecInput> input, IClientStreamWriter<ExecInput> command, CancellationToken ct)
    {
        await foreach (ExecInput next in input.ReadAllAsync(ct)) await command.WriteAsync(next, ct);
    }

    private static async Task BeatAsync(EventStream events, TimeProvider time, CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(BeatPeriod, time, ct);
            await events.SendAsync("beat", new JsonObject(), ct);
        }
    }

    private static Task FailAsync(EventStream events, string error, CancellationToken ct) =>
        events.SendAsync("trouble", new JsonObject { ["error"] = error }, ct);

    private sealed record Session(UserIdentity? Viewer, Channel<ExecInput> Input)
    {
        public TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
