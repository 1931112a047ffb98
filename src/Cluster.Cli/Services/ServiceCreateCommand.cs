using Cluster.Api.V1;
using Cluster.Cli.Services.Flags;
using Cluster.Client.Routes;
using Cluster.Client.Services;
using Cluster.Model.Naming;
using Cluster.Model.Specs;
using Cluster.Model.Validation;
using ContainerSpec = Cluster.Model.Specs.ContainerSpec;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;

namespace Cluster.Cli.Services;

/// <summary><c>service create</c>: prints the id, then waits until the tasks run.</summary>
internal sealed class ServiceCreateCommand : CliCommand
{
    private readonly ServiceFlags _spec;
    private readonly Option<string> _name;
    private readonly Option<bool> _detach;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Option<bool> _noResolve;
    private readonly Option<bool> _quiet;
    private readonly Argument<string[]> _command;

    public ServiceCreateCommand(CliContext context)
        : base(context, "create", "Create a service, such as: cluster service create --name web --replicas 3 lab/web:1")
    {
        _command = OneOrMore("IMAGE [COMMAND] [ARG...]", "Image, optionally followed by a command that replaces the image's");
        _command.CaptureRemainingTokens = true;
        _name = Text("--name", "Name of the service (default: derived from the image name)");
        _spec = new ServiceFlags(isUpdate: false, context.Environment);
        _spec.AddTo(this);
        _detach = Switch("--detach", "Do not wait until the tasks are running or, for a job, have succeeded", "-d");
        Add(_timeout);
        _noResolve = Switch(
            "--no-resolve-image",
            "Do not query the registry for the image digest; each node resolves the tag itself");
        _quiet = Switch("--quiet", "Print only the id, without progress", "-q");
        NoteRegistryAuth();
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ServiceSpec given = ReadArguments(flags);
        ServiceSpec spec = ApplyFlags(given, flags);
        if (!flags.GetValue(_noResolve))
            spec = spec.WithImages(await ImagePins.GetAsync(daemon, Context.Error.WriteLine, spec.Container.Images(), preferKnown: false, ct));

        CreateServiceRequest request = new() { Spec = spec.ToProto() };
        CreateServiceResponse response = await daemon.ChangeAsync(
            id => daemon.Control.CreateServiceAsync(new CreateServiceRequest(request) { RequestId = id }, daemon.Soon(ct)), ct);
        await Output.WriteLineAsync(response.Service.Id);
        await Output.FlushAsync(ct);
        await daemon.RemarkAsync(response.Warnings, [.. response.Notes, .. _spec.NotesOn(given, flags)]);
        if (flags.GetValue(_detach)) return;
        await ServiceWaiter.WaitAsync(daemon, Context, flags.GetValue(_quiet), [response.Service], flags.GetValue(_timeout), ct);
        await WarnOfAnonymousVolumesAsync(daemon, response.Service, ct);
        await ClosedPorts.WarnAsync(daemon, Context, [response.Service.ToModel()], ct);
        await Images.ImageCopyReport.WaitAsync(daemon, Context, [spec], ct);
    }

    /// <summary>The volumes of an image are known only when its tasks have started.</summary>
    private static async Task WarnOfAnonymousVolumesAsync(DaemonConnection daemon, Service service, CancellationToken ct)
    {
        IEnumerable<Model.Volumes.TaskData> reported = (await daemon.ListNodesAsync(ct))
            .SelectMany(static node => InventoryCodec.InventoryOf(node.Description ?? new()).TaskData)
            .Where(data => data.Service == service.Spec.Name);
        await daemon.WarnAsync(Model.Volumes.AnonymousData.Warnings(service.ToModel().Spec, reported));
    }

    private ServiceSpec ReadArguments(ParseResult flags)
    {
        string[] command = flags.GetRequiredValue(_command);
        if (command[0].StartsWith('-')) throw new CliException($"{UnknownWord.DescribeFlag(command[0], this)}; see 'cluster service create --help'");
        ContainerSpec container = new() { Image = command[0], Args = command.Skip(1).ToValueList() };
        string name = flags.GetValue(_name) ?? GeneratedName.Of(command[0], Context.Ids.Next(), "service");
        return new ServiceSpec { Name = name, Container = container };
    }

    private ServiceSpec ApplyFlags(ServiceSpec given, ParseResult flags)
    {
        ServiceSpec spec = _spec.Apply(given, flags);

        // Validate locally, so that catching a typo needs no cluster. The managers validate again.
        return ServiceSpecValidator.Validate(spec) is { } error ? throw new CliException(error.Message) : spec;
    }
}
