using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags for a service's mode and labels.</summary>
internal sealed class ModeFlags : SpecFlags
{
    private readonly Option<string>? _mode;
    private readonly Option<int?> _concurrent;
    private readonly ListFlag _labels;

    public ModeFlags(bool isUpdate)
        : base(isUpdate)
    {
        _labels = List("--label", "Service label, key=value", "label", "its key", "-l");
        if (!isUpdate)
        {
            _mode = Text(
                "--mode",
                "replicated (default): the number of tasks set by --replicas; global: one task on each eligible "
                    + "node; replicated-job or global-job: the same, "
                    + "but each task runs until it has succeeded once");
        }

        _concurrent = Number("--max-concurrent", "Number of tasks of a replicated job to run concurrently (default: 0, all)");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        ServiceMode mode = _mode is null ? spec.Mode : ValueOr(flags, _mode, spec.Mode, text => PolicyNames.ParseMode(text).OrFail());
        return spec with
        {
            Labels = _labels.Apply(flags, spec.Labels),
            Mode = mode,
            MaxConcurrent = NumberOr(flags, _concurrent, spec.MaxConcurrent),
        };
    }
}
