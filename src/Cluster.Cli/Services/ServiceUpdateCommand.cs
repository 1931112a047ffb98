using Cluster.Api.V1;
using Cluster.Cli.Services.Flags;
using Cluster.Client.Routes;
using Cluster.Client.Services;
using Cluster.Model.Validation;
using PinnedImage = Cluster.Model.Specs.PinnedImage;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;

namespace Cluster.Cli.Services;

/// <summary>
/// <c>service update</c>: applies the flags and waits until the tasks are replaced. Without flags it resumes an update
/// that a failure has paused.
/// </summary>
internal sealed class ServiceUpdateCommand : CliCommand
{
    private readonly ServiceFlags _spec;
    private readonly Option<string> _image;
    private readonly Option<bool> _force;
    private readonly Option<bool> _releaseVolumes;
    private readonly Option<bool> _rollback;
    private readonly Option<bool> _pause, _resume, _abort;
    private readonly Option<bool> _detach;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Option<bool> _noResolve;
    private readonly Option<bool> _quiet;
    private readonly Argument<string> _service;

    public ServiceUpdateCommand(CliContext context)
        : base(context, "update", "Update a service, such as: cluster service update --image lab/web:2 web")
    {
        _image = Text("--image", "New image");
        _spec = new ServiceFlags(isUpdate: true, context.Environment);
        _spec.AddTo(this);
        _force = Switch("--force", "Replace all tasks even if nothing changed; a job runs now");
        _releaseVolumes = Switch(
            "--release-volumes",
            "Allow tasks that are waiting for their volume's node to start on another node, "
                + "with that node's volume of the same name or an empty one. The data stays on its node");
        _rollback = Switch("--rollback", "Roll back to the last revision that has not failed, like 'cluster service rollback'");
        _pause = Switch("--pause", "Pause the running update; a canary keeps its share of requests");
        _resume = Switch("--resume", "Resume a paused update, or skip the pause of a canary or blue-green update", "--continue");
        _abort = Switch("--abort", "Abort the update in progress and roll it back");
        _detach = Switch("--detach", "Do not wait until the tasks are replaced", "-d");
        Add(_timeout);
        _noResolve = Switch(
            "--no-resolve-image",
            "Do not query the registry for the image digest; each node resolves the tag itself");
        _quiet = Switch("--quiet", "Suppress progress output", "-q");
        NoteRegistryAuth();
        _service = One("SERVICE", "Service name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_service);
        Option<bool>? action = FindAction(flags);
        Service changed = await (action is null ? UpdateAsync(flags, daemon, name, ct)
            : action == _rollback ? ServiceChange.RollBackAsync(daemon, name, revision: 0, ct)
            : action == _pause ? ServiceChange.SteerAsync(daemon, name, UpdateAction.Pause, ct)
            : action == _abort ? ServiceChange.SteerAsync(daemon, name, UpdateAction.Abort, ct)
            : ServiceChange.SteerAsync(daemon, name, UpdateAction.Continue, ct));
        await Output.WriteLineAsync(name);
        await Output.FlushAsync(ct);
        if (flags.GetValue(_detach) || action == _pause) return;
        await ServiceWaiter.WaitAsync(daemon, Context, flags.GetValue(_quiet), [changed], flags.GetValue(_timeout), ct);
        if (_spec.PublishesPorts(flags)) await ClosedPorts.WarnAsync(daemon, Context, [changed.ToModel()], ct);
        await Images.ImageCopyReport.WaitAsync(daemon, Context, [changed.Spec.ToModel()], ct);
    }

    /// <summary>Returns the given flag that acts on an update instead of changing the spec, or null.</summary>
    private Option<bool>? FindAction(ParseResult flags)
    {
        Option<bool>[] all = [_rollback, _pause, _resume, _abort], actions = Array.FindAll(all, flags.GetValue);
        if (actions.Length == 0) return null;
        Option[] own = [.. actions.Skip(1), _image, _force, _releaseVolumes];
        Option? other = own.FirstOrDefault(option => SpecFlags.IsGiven(flags, option)) ?? _spec.FirstGiven(flags);
        return other is null
            ? actions[0]
            : throw new CliException(
                $"{actions[0].Name} cannot be combined with other changes: give {other.Name} in a separate update");
    }

    private async Task<Service> UpdateAsync(ParseResult flags, DaemonConnection daemon, string name, CancellationToken ct)
    {
        string? image = flags.GetValue(_image);
        string[] images = [.. _spec.MountedImages(flags).Concat(image is null ? [] : [image])];
        IReadOnlyDictionary<string, PinnedImage> pins = images.Length == 0 || flags.GetValue(_noResolve)
            ? new Dictionary<string, PinnedImage>()
            : await ImagePins.GetAsync(daemon, Context.Error.WriteLine, images, preferKnown: false, ct);
        string[] notes = [];
        Service updated = await ServiceChange.UpdateAsync(daemon, name, Change, ct, flags.GetValue(_releaseVolumes));
        await daemon.RemarkAsync([], notes);
        return updated;

        ServiceSpec Change(ServiceSpec spec)
        {
            notes = [.. _spec.NotesOn(spec, flags)];
            return Apply(spec, image, flags, pins);
        }
    }

    private ServiceSpec Apply(ServiceSpec spec, string? image, ParseResult flags, IReadOnlyDictionary<string, PinnedImage> pins)
    {
        if (image is not null) spec = spec.WithImage(image);
        if (flags.GetValue(_force)) spec = spec with { ForceUpdate = spec.ForceUpdate + 1 };
        spec = _spec.Apply(spec, flags);
        spec = spec.WithImages(pins);
        return ServiceSpecValidator.Validate(spec) is { } error ? throw new CliException(error.Message) : spec;
    }
}
