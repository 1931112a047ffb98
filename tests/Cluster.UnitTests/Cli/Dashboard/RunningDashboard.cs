using System.Text;
using System.Text.Json.Nodes;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;
using Cluster.UnitTests.Cli.Fakes;

namespace Cluster.UnitTests.Cli.Dashboard;

/// <summary><c>cluster dashboard</c> as it runs, and a browser that shows nothing.</summary>
internal sealed class RunningDashboard : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _ctrlC = new();
    private readonly PrintedAddress _output = new();
    private readonly Task<int> _command;

    private RunningDashboard(FakeDaemon daemon) => _command = CliProgram.RunAsync(
        ["--socket", daemon.Socket, "dashboard"], new CliContext { RawOutput = _output, RawError = TextWriter.Null }, _ctrlC.Token);

    /// <summary>Asks below the address that was printed.</summary>
    public HttpClient Browser { get; } = new() { Timeout = WaitTimeout };

    public static async Task<RunningDashboard> StartAsync(FakeDaemon daemon)
    {
        RunningDashboard dashboard = new(daemon);
        dashboard.Browser.BaseAddress = new Uri(await dashboard._output.Text.WaitAsync(WaitTimeout));
        return dashboard;
    }

    public async Task<(int Status, JsonNode Answer)> PostAsync(string action, JsonObject given)
    {
        using StringContent content = new(given.ToJsonString(), Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await Browser.PostAsync(new Uri(action, UriKind.Relative), content);
        return ((int)response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync())!);
    }

    /// <summary>The next event of that name on a stream.</summary>
    public static async Task<JsonNode> ReadEventAsync(StreamReader stream, string name)
    {
        using CancellationTokenSource timeout = new(WaitTimeout);
        while (await stream.ReadLineAsync(timeout.Token) is { } line)
        {
            if (line != $"event: {name}") continue;
            string data = (await stream.ReadLineAsync(timeout.Token))!;
            return JsonNode.Parse(data["data: ".Length..])!;
        }

        throw new InvalidOperationException($"the stream ended without {name}");
    }

    /// <returns>The exit code.</returns>
    public async Task<int> InterruptAsync()
    {
        await _ctrlC.CancelAsync();
        return await _command.WaitAsync(WaitTimeout);
    }

    public async ValueTask DisposeAsync()
    {
        await InterruptAsync();
        Browser.Dispose();
        _ctrlC.Dispose();
        await _output.DisposeAsync();
    }

    private sealed class PrintedAddress : StringWriter
    {
        private readonly TaskCompletionSource<string> _text = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Text => _text.Task;

        public override void Flush() => _text.TrySetResult(ToString().TrimEnd());

        public override Task FlushAsync()
        {
            Flush();
            return Task.CompletedTask;
        }

        public override Task FlushAsync(CancellationToken cancellationToken) => FlushAsync();
    }
}
