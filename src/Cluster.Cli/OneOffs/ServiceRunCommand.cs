using Cluster.Api.V1;
using Cluster.Cli.Services.Flags;
using Grpc.Core;
using PinnedImage = Cluster.Model.Specs.PinnedImage;

namespace Cluster.Cli.OneOffs;

/// <summary><c>service run</c>: runs a command once in a new task of a service, and exits with its exit code.</summary>
internal sealed class ServiceRunCommand : CliCommand
{
    private readonly Option<string[]> _env;
    private readonly Option<string[]> _envFile;
    private readonly Option<string> _entrypoint;
    private readonly Option<string> _user;
    private readonly Option<string> _directory;
    private readonly Option<string> _image;
    private readonly Option<string[]> _constraints;
    private readonly Option<bool> _noTty;
    private readonly Option<bool> _noVolumes;
    private readonly Option<bool> _noInit;
    private readonly Option<bool> _tty;
    private readonly Argument<string> _service;
    private readonly Argument<string[]> _command;

    public ServiceRunCommand(CliContext context)
        : base(
            context,
            "run",
            "Run a command once in a new task with a service's image, environment, secrets and networks"
        )
    {
        CleansUp = true;
        _env = Texts("--env", "Set an environment variable, NAME=value, or NAME for this shell's value", "-e");
        _envFile = Texts("--env-file", "Read environment variables from a file, one per line");
        _entrypoint = Text("--entrypoint", "Override the entrypoint; '' removes it");
        _user = Text("--user", "Run as USER[:GROUP] instead of the service's user", "-u");
        _directory = Text("--workdir", "Working directory for the command", "-w");
        _image = Text("--image", "Use this image instead of the service's");
        _constraints = Texts("--constraint", "Add a placement constraint, such as node.hostname==w1");
        _noTty = Switch(
            "--no-tty",
            "Allocate no TTY (default: one if standard input and output are terminals)",
            "-T",
            "--no-TTY"
        );
        _tty = Switch("--tty", "Allocate a TTY even if standard output is not a terminal", "-t");
        _noVolumes = Switch("--no-volumes", "Leave out the service's named volumes, so that any node can run the task");
        _noInit = Switch("--no-init", "Run the command as process 1, without an init that forwards signals");
        Add(
            new Option<bool>("--interactive", "-i") { Hidden = true, Description = "Standard input is always attached" }
        );
        NotNeededSince("the task is always removed", "--rm");
        NotNeededSince("no other service is started", "--no-deps");
        NotBuiltSince("the task ends when its client exits; use a job for background work", "--detach", "-d");
        _service = One("SERVICE", "Name, id or id prefix of a service");
        _command = Added(
            new Argument<string[]>("COMMAND [ARG...]")
            {
                Description = "Command to run (default: the service's)",
                Arity = ArgumentArity.ZeroOrMore,
                CaptureRemainingTokens = true,
            }
        );
    }

    /// <summary>As in <c>docker run</c>, so that a script can tell it from the command's own failure.</summary>
    public override int FailureCode => 125;

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        CreateOneOffTaskRequest request = ReadRequest(flags);
        if (flags.GetValue(_image) is { } image)
        {
            request.Image = await ResolveAsync(daemon, image, ct);
        }

        Service job = await CreateAsync(daemon, request, ct);
        try
        {
            string taskId = await new OneOffWaiter(Context, daemon, job).WaitAsync(ct);
            ExitCode = await new OneOffAttachment(Context, daemon, taskId).RunAsync(request.Tty, ct);
        }
        finally
        {
            await RemoveAsync(daemon, job);
        }
    }

    private static async Task<Service> CreateAsync(
        DaemonConnection daemon,
        CreateOneOffTaskRequest request,
        CancellationToken ct
    )
    {
        try
        {
            CreateOneOffTaskResponse response = await daemon.ChangeAsync(
                id => daemon.Control.CreateOneOffTaskAsync(new(request) { RequestId = id }, daemon.Soon(ct)),
                ct
            );
            return response.Job;
        }
        catch (RpcException e) when (e.Status is { StatusCode: StatusCode.Unimplemented, Detail: "" })
        {
            throw new CliException(Model.FeatureLevels.TooLow("one-off tasks cannot run").Message);
        }
    }

    /// <summary>A failure must not replace the command's exit code. The managers then remove the job.</summary>
    private static async Task RemoveAsync(DaemonConnection daemon, Service job)
    {
        RemoveServiceRequest request = new() { RequestId = daemon.NewName(), ServiceId = job.Id };
        try
        {
            await daemon.Control.RemoveServiceAsync(request, deadline: daemon.Within(TimeSpan.FromSeconds(10)));
        }
        catch (RpcException)
        {
            // See above.
        }
    }

    private CreateOneOffTaskRequest ReadRequest(ParseResult flags)
    {
        IEnumerable<string> variables = (flags.GetValue(_envFile) ?? [])
            .SelectMany(ProcessFlags.ReadEnvironment)
            .Concat(flags.GetValue(_env) ?? []);
        CreateOneOffTaskRequest request = new()
        {
            Service = flags.GetRequiredValue(_service),
            Args = { flags.GetValue(_command) ?? [] },
            Env = { EnvironmentSyntax.Parse(variables, Context.Environment).OrFail() },
            User = flags.GetValue(_user) ?? "",
            WorkingDirectory = flags.GetValue(_directory) ?? "",
            Constraints = { flags.GetValue(_constraints) ?? [] },
            Tty = WantsTerminal(flags),
            NoVolumes = flags.GetValue(_noVolumes),
            NoInit = flags.GetValue(_noInit),
        };
        if (flags.GetValue(_entrypoint) is { } entrypoint)
        {
            request.Entrypoint.Add(ShellWords.Split(entrypoint).OrFail(_entrypoint));
            request.NoEntrypoint = request.Entrypoint.Count == 0;
        }

        return request;
    }

    /// <summary>A TTY would mix errors into redirected output, and change its line ends.</summary>
    private bool WantsTerminal(ParseResult flags)
    {
        bool isRefused = flags.GetValue(_noTty);
        if (!flags.GetValue(_tty))
        {
            return !isRefused && Context.IsInputTerminal && Context.IsOutputTerminal;
        }

        if (isRefused)
        {
            throw new CliException("give only one of --tty and --no-tty");
        }

        Terminals.TypedInput.Check(Context);
        return true;
    }

    private async Task<ResolvedImage> ResolveAsync(DaemonConnection daemon, string image, CancellationToken ct)
    {
        ImageReference.Parse(image).OrFail("--image");
        PinnedImage pinned = (
            await ImagePins.GetAsync(daemon, Context.Error.WriteLine, [image], preferKnown: false, ct)
        )[image];
        return new ResolvedImage
        {
            Reference = pinned.Reference,
            Platforms = { pinned.Platforms.Select(static platform => platform.ToProto()) },
        };
    }
}
