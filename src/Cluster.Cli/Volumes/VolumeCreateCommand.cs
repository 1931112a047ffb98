using Cluster.Api.V1;
using Cluster.Cli.Csi;
using Cluster.Model.Volumes;
using Labels = Cluster.Model.Specs.Labels;
using VolumeStorage = Cluster.Model.Volumes.VolumeStorage;

namespace Cluster.Cli.Volumes;

/// <summary>
/// <c>volume create</c>: creates a volume so that it can be filled in advance. A service's mount otherwise creates its
/// volume itself.
/// </summary>
internal sealed class VolumeCreateCommand : CliCommand
{
    private const string Local = "local";

    private readonly Option<string> _driver;
    private readonly CsiCreateFlags _csi;
    private readonly Option<string[]> _labels;
    private readonly Option<string[]> _options;
    private readonly Argument<string> _name;
    private readonly VolumeCopyFlags _copies;

    public VolumeCreateCommand(CliContext context)
        : base(context, "create",
            "Create a volume on this machine, to populate or configure it in advance; services create their own volumes where they run")
    {
        _name = One("NAME", "Name of the volume, as used in mounts");
        _driver = Text("--driver", $"{Local} (default), or a CSI driver for a volume in other storage, such as nfs.csi.k8s.io", "-d");
        _labels = Texts("--label", "Label for the volume, key=value");
        _options = Texts(
            "--opt", "A size limit, size=10G; mount options, as in mount(8): type=nfs, o=addr=10.0.0.9,rw, device=:/export "
                + "(default: a directory); or options for a CSI driver", "-o");
        _copies = new VolumeCopyFlags(this, isUpdate: false);
        _csi = new CsiCreateFlags(this);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_name);
        Labels labels = LabelSyntax.Parse(flags.GetValue(_labels) ?? []).OrFail();
        if (flags.GetValue(_driver) is { } driver and not Local)
        {
            if (_copies.AreGiven(flags)) throw new CliException(CsiUpdateFlags.NoCopies);
            await new CsiVolumeActions(daemon).CreateAsync(_csi.Read(flags, name, driver, labels, flags.GetValue(_options) ?? []), ct);
            await Output.WriteLineAsync(name);
            return;
        }

        _csi.RefuseAll(flags);
        LocalVolumeOptions options = LocalVolumeOptions.Parse(labels, flags.GetValue(_options) ?? []).OrFail();
        VolumeStorage? storage = options.Storage;
        labels = options.Labels;
        if (VolumeValidator.Validate(labels, storage) is { } wrong) throw new CliException(wrong.Message);
        CreateVolumeRequest request = new() { Name = name, Labels = { labels.Items }, Storage = storage?.ToProto() };
        if (_copies.AreGiven(flags))
        {
            await _copies.CreateAsync(request, flags, daemon, Context, ct);
            return;
        }

        await daemon.CallAsync(() => daemon.Volumes.CreateVolumeAsync(request, daemon.Soon(ct)));
        await Output.WriteLineAsync(name);
    }
}
