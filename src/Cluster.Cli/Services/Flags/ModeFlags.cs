using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Cli.Services.Flags;

/// <summary>How many tasks a service has, and its labels.</summary>
internal sealed class ScaleFlags : SpecFlags
{
    private readonly Option<string>? _mode;
    private readonly Option<int?> _replicas;
    private readonly Option<int?> _concurrent;
    private readonly ListFlag _labels;

    public ScaleFlags(bool isUpdate)
        : base(isUpdate)
    {
        _labels = List("--label", "Label of the service, key=value", "label", "its key", "-l");
        if (!isUpdate)
        {
            _mode = Text(
                "--mode",
                "replicated (default): as many tasks as --replicas says; global: one on each node that fits; replicated-job or global-job: "
                    + "as many, until each has succeeded once");
        }

        _replicas = Number("--replicas", "How many tasks to keep running; of a job: how many are to succeed" + (isUpdate ? "" : " (default: 1)"));
        _concurrent = Number("--max-concurrent", "How many tasks of a replicated job run at the same time (default: 0, all)");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        ServiceMode mode = _mode is null ? spec.Mode : ValueOr(flags, _mode, spec.Mode, text => PolicyNames.ParseMode(text).OrFail());
        if (mode.IsGlobal() && flags.GetValue(_replicas) is not null)
            throw new CliException("--replicas is for --mode replicated and replicated-job: a global service runs one task on each node");
        return spec with
        {
            Labels = _labels.Apply(flags, spec.Labels),
            Mode = mode,
            Replicas = NumberOr(flags, _replicas, spec.Replicas),
            MaxConcurrent = NumberOr(flags, _concurrent, spec.MaxConcurrent),
        };
    }
}
