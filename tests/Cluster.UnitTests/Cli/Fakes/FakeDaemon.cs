using System.Text;
using Cluster.Agent.Volumes;
using Cluster.Api.V1;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;
using Cluster.Rpc.Server;
using Cluster.UnitTests.Agent.Standalone;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Fakes;

/// <summary>A daemon without anything behind it, on a unix socket of its own, and the command line that talks to it.</summary>
internal sealed class FakeDaemon : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("cli-").FullName;
    private readonly RpcServer _server;

    private FakeDaemon(Grpc.Core.ServerServiceDefinition[] more) => _server = new RpcServer(new RpcServerOptions
    {
        Endpoints = [RpcEndpoint.Unix(Socket)],
        Services =
        [
            Cluster.Api.V1.Control.BindService(Control), LocalNode.BindService(Node), Cluster.Api.V1.Images.BindService(Images),
            VolumeServices.Bind(Volumes, Local.Containers), Cluster.Agent.Standalone.StandaloneContainers.Bind(Local.Containers),
            Cluster.Api.V1.Usage.BindService(Usage),
            Cluster.Api.V1.Insight.BindService(Insight), ClusterStatus.BindService(Status),
            Cluster.Api.V1.CsiVolumes.BindService(CsiVolumes),
            Cluster.Api.V1.Logs.BindService(Logs), Cluster.Api.V1.Watch.BindService(Watch), Cluster.Api.V1.Exec.BindService(Exec),
            Cluster.Api.V1.Managers.BindService(Managers), Cluster.Api.V1.Builds.BindService(Builds),
            Cluster.Agent.Standalone.StandaloneContainers.BindNetworks(Local.Containers), .. more,
        ],
    });

    public FakeControl Control { get; } = new();

    public FakeNode Node { get; } = new();

    public FakeImages Images { get; } = new();

    public FakeBuilds Builds { get; } = new();

    /// <summary>With the containers that people run on it.</summary>
    public LocalMachine Local { get; } = new();

    public FakeUsage Usage { get; } = new();

    public FakeInsight Insight { get; } = new();

    public FakeClusterStatus Status { get; } = new();

    public Csi.FakeCsiVolumes CsiVolumes { get; } = new();

    public FakeManagers Managers { get; } = new();

    public FakeVolumes Volumes { get; } = new();

    public FakeLogs Logs { get; } = new();

    public FakeWatch Watch { get; } = new();

    public FakeExec Exec { get; } = new();

    /// <summary>What is typed in when a command asks for secrets, a line for each.</summary>
    public string? Secret { get; set; }

    /// <summary>Standard input.</summary>
    public string Input { get; set; } = "";

    /// <summary>Nothing is sent to standard input.</summary>
    public bool IsInputTerminal { get; set; }

    /// <summary>Standard error is a terminal.</summary>
    public bool IsTerminal { get; set; }

    /// <summary>Cancelled as Ctrl-C does it.</summary>
    public CancellationToken Interrupt { get; set; }

    /// <summary>The command line's; null: the machine's.</summary>
    public TimeProvider? Time { get; set; }

    public string Socket => Path.Combine(_directory, "d.sock");

    public static async Task<FakeDaemon> StartAsync(params Grpc.Core.ServerServiceDefinition[] more)
    {
        FakeDaemon daemon = new(more);
        await daemon._server.StartAsync(CancellationToken.None);
        return daemon;
    }

    public Task<CliResult> RunAsync(params string[] arguments) =>
        CliResult.OfAsync(FromShell, Secret, ["--socket", Socket, .. arguments], Input, IsInputTerminal, Interrupt, Time, IsTerminal);

    /// <summary>Runs and expects success; the lines of stdout.</summary>
    public async Task<string> OkAsync(params string[] arguments)
    {
        CliResult result = await RunAsync(arguments);
        return result.ExitCode == 0 ? result.Output : throw new InvalidOperationException($"exit code {result.ExitCode}: {result.Error}");
    }

    /// <summary>Runs and expects failure; stderr.</summary>
    public async Task<string> FailAsync(params string[] arguments)
    {
        CliResult result = await RunAsync(arguments);
        int failure = arguments[0] is "run" or "create" ? 125 : 1; // as Docker tells its own failures from a container's
        return result.ExitCode == failure ? result.Error : throw new InvalidOperationException($"exit code {result.ExitCode}: {result.Output}");
    }

    private static string? FromShell(string name) => name == "FROM_SHELL" ? "yes" : null;

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await Local.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }
}

internal sealed record CliResult(int ExitCode, string Output, string Error)
{
    public static Task<CliResult> OfAsync(params string[] arguments) => OfAsync(name => name == "FROM_SHELL" ? "yes" : null, arguments);

    public static Task<CliResult> OfAsync(Func<string, string?> environment, params string[] arguments) =>
        OfAsync(environment, secret: null, arguments);

    public static async Task<CliResult> OfAsync(
        Func<string, string?> environment, string? secret, string[] arguments, string input = "", bool isInputTerminal = false,
        CancellationToken interrupt = default, TimeProvider? time = null, bool isTerminal = false)
    {
        StringWriter output = new(), error = new();
        StringReader typed = new(secret ?? "");
        CliContext context = new()
        {
            RawOutput = output,
            RawError = error,
            Environment = environment,
            ReadSecret = _ => typed.ReadLine(),
            IsTerminal = isTerminal,
            IsInputTerminal = isInputTerminal,
            IsOutputTerminal = isInputTerminal,
            Time = time ?? TimeProvider.System,
            OpenOutput = () => new TextFileDecoder(output),
            OpenError = () => new TextFileDecoder(error),
            TakeTerminal = _ => new FakeTerminal(input),
            OpenInput = () => new MemoryStream(Encoding.UTF8.GetBytes(input)),
        };
        int code = await CliProgram.RunAsync(arguments, context, interrupt);
        return new CliResult(code, output.ToString(), error.ToString());
    }
}
