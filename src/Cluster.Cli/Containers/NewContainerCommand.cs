using Cluster.Api.V1;
using Cluster.Cli.Terminals;
using Cluster.Client.Images;
using Cluster.Model.Validation;
using Grpc.Core;
using StandaloneSpec = Cluster.Model.Specs.StandaloneSpec;

namespace Cluster.Cli.Containers;

/// <summary>
/// The base of <c>run</c> and <c>create</c>: declares the flags of a new standalone container, and creates it.
/// </summary>
internal abstract class NewContainerCommand : CliCommand
{
    /// <summary>The exit code that <c>docker run</c> uses for its own failures.</summary>
    private const int NotRun = 125;

    private const string Missing = "missing", Always = "always", Never = "never";

    private readonly RunFlags _spec;
    private readonly Option<string> _name;
    private readonly Option<bool> _interactive;
    private readonly Option<string> _idFile;
    private readonly Option<string> _pull;
    private readonly Argument<string[]> _command;

    protected NewContainerCommand(CliContext context, string name, string description)
        : base(context, name, description)
    {
        _command = OneOrMore(ContainerText.ImageAndCommand, "Image, optionally followed by a command that replaces the image's");
        _command.CaptureRemainingTokens = true;
        _name = Text("--name", "Name of the container (default: derived from the image name)");
        _interactive = Switch("--interactive", "Attach standard input; with --tty, attach this terminal", "-i");
        _idFile = Text("--cidfile", "Write the container id to this new file");
        _pull = Text("--pull", "When to pull the image: missing (default), always or never");
        _spec = new RunFlags(context.Environment);
        _spec.AddTo(this);
        RefuseImpossible();
    }

    public override int FailureCode => NotRun;

    protected bool IsInteractive(ParseResult flags) => flags.GetValue(_interactive);

    /// <summary>Creates the container without starting it.</summary>
    /// <param name="flags">The parsed flags.</param>
    /// <param name="daemon">The local daemon.</param>
    /// <param name="isAttached">Whether a client shows the output from the start.</param>
    /// <param name="isInputOnce">Whether stdin closes when the first client's input ends.</param>
    /// <param name="ct">Cancels the call.</param>
    protected async Task<LocalContainer> CreateAsync(
        ParseResult flags, DaemonConnection daemon, bool isAttached, bool isInputOnce, CancellationToken ct)
    {
        string[] command = flags.GetRequiredValue(_command);
        if (command[0].StartsWith('-')) throw new CliException($"unknown flag {command[0]}; see 'cluster {Name} --help'");
        StandaloneSpec spec = _spec.Read(flags.GetValue(_name) ?? "", command[0], command.Skip(1), flags);
        if (StandaloneSpecValidator.Validate(spec) is { } error) throw new CliException(error.Message);
        bool isInteractive = IsInteractive(flags);
        if (isInteractive && isAttached && spec.Container.Tty) TypedInput.Check(Context);
        spec = spec with { IsInteractive = isInteractive, IsInteractiveOnce = isInteractive && isInputOnce, IsAttached = isAttached };
        string? idFile = flags.GetValue(_idFile);
        if (File.Exists(idFile)) throw new CliException($"the file '{idFile}' already exists: --cidfile needs a new file");
        LocalContainer container = await CreateAsync(daemon, new CreateContainerRequest { Spec = spec.ToProto() }, flags.GetValue(_pull), ct);
        if (idFile is not null) await File.WriteAllTextAsync(idFile, container.Id, ct);
        return container;
    }

    private async Task<LocalContainer> CreateAsync(DaemonConnection daemon, CreateContainerRequest request, string? pull, CancellationToken ct)
    {
        if (pull is not (null or Missing or Always or Never)) throw new CliException($"--pull '{pull}': you can use {Missing}, {Always} and {Never}");
        if (pull == Always) await PullAsync(daemon, request.Spec.Container.Image, ct);
        try
        {
            return (await daemon.CallAsync(() => daemon.Containers.CreateContainerAsync(request, daemon.Soon(ct)))).Container;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound && pull is null or Missing)
        {
            await PullAsync(daemon, request.Spec.Container.Image, ct);
            return (await daemon.CallAsync(() => daemon.Containers.CreateContainerAsync(request, daemon.Soon(ct)))).Container;
        }
    }

    private async Task PullAsync(DaemonConnection daemon, string image, CancellationToken ct)
    {
        using AsyncServerStreamingCall<PullImageResponse> pulling =
            daemon.Images.PullImage(new PullImageRequest { Reference = image }, cancellationToken: ct);
        await ImageProgress.FollowAsync(Context, daemon, pulling, isQuiet: false, ct);
    }

    /// <summary>Rejects unsupported Docker flags, each with its alternative.</summary>
    private void RefuseImpossible()
    {
        const string OwnCgroup = "each container has a cgroup of its own, with its own limits";
        NotBuiltSince("all output is shown, or none with --detach: use 2>FILE to redirect standard error", "--attach", "-a");
        NotBuiltSince(OwnCgroup, "--cgroup-parent", "--cgroupns");
        NotBuiltSince("Ctrl-P Ctrl-Q detaches from a container that uses this terminal", "--detach-keys");
        NotBuiltSince("name the devices themselves, with --device", "--device-cgroup-rule");
        NotBuiltSince("the IPv6 address is derived from the IPv4 address, which --ip sets", "--ip6");
        NotBuiltSince("containers on one network find each other by name: 'cluster network create --driver bridge'", "--link");
        NotBuiltSince("it is derived from the container's address, which --ip sets", "--mac-address");
        NotBuiltSince("the kernel decides what it swaps: --memory-swap sets the limit", "--memory-swappiness");
        NotBuiltSince("the kernel may kill any container that is out of memory: --oom-score-adj sets the priority", "--oom-kill-disable");
        NotBuiltSince("a machine stores only the image variant for its own platform", "--platform");
        NotBuiltSince("runc runs all containers", "--runtime");
        NotBuiltSince("Ctrl-C always stops the container; --detach leaves it running", "--sig-proxy");
        NotBuiltSince("containers share the user ids of this machine: --user sets one", "--userns");
        NotBuiltSince("each container has a host name of its own: --hostname sets it", "--uts");
        NotBuiltSince("'cluster volume create' creates other kinds of volumes, which --volume can mount", "--volume-driver");
    }
}

/// <summary><c>create</c>: creates a container for <c>start</c> to run later.</summary>
internal sealed class ContainerCreateCommand(CliContext context)
    : NewContainerCommand(context, "create", "Create a container on this machine and print its id; 'cluster start' runs it")
{
    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        await Output.WriteLineAsync((await CreateAsync(flags, daemon, isAttached: false, isInputOnce: true, ct)).Id);
}
