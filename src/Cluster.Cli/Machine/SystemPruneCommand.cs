using Cluster.Api.V1;
using Cluster.Cli.Containers;

namespace Cluster.Cli.Machine;

/// <summary><c>system prune</c>: runs the prune commands of all kinds at once.</summary>
internal sealed class SystemPruneCommand : CliCommand
{
    private readonly Option<bool> _all;
    private readonly Option<bool> _volumes;
    private readonly Option<bool> _force;
    private readonly Option<string[]> _filter;

    public SystemPruneCommand(CliContext context)
        : base(context, "prune", "Remove unused data: stopped containers on this machine, networks, images "
            + "and the build cache")
    {
        _all = Switch("--all", "Also remove images that were built here, or loaded from archives", "-a");
        _volumes = Switch("--volumes", "Also remove anonymous volumes");
        _force = Added(ConfirmationFlag.OfDocker());
        _filter = Texts("--filter", "Only objects with " + ContainerPruneCommand.FilterHelp);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        if (daemon.IsRemote) throw daemon.OnlyHere();
        string[] filters = flags.GetValue(_filter) ?? [];
        ContainerPruneCommand.ReadFilter(filters);
        bool hasTime = filters.Any(static filter => filter.StartsWith("until", StringComparison.OrdinalIgnoreCase));
        if (flags.GetValue(_volumes) && hasTime)
            throw new CliException("--filter until cannot be combined with --volumes: a volume may be old and in use");
        if (!flags.GetValue(_force))
        {
            string volumes = flags.GetValue(_volumes) ? ", anonymous volumes" : "";
            await Confirmation.AskAsync(
                Context, $"This removes stopped containers, and unused networks, images{volumes} and build cache. Continue?", ct);
        }

        await PruneAsync("container");
        await PruneAsync("network");
        await PruneAsync("image", flags.GetValue(_all) ? ["--all"] : []);
        if (flags.GetValue(_volumes)) await PruneAsync("volume");
        if (filters.Length == 0) await daemon.CallAsync(() => daemon.Builds.PruneStepsAsync(new PruneStepsRequest(), cancellationToken: ct));

        async Task PruneAsync(string noun, params string[] more)
        {
            string[] filtered = [.. filters.SelectMany(static filter => (string[])["--filter", filter])];
            string[] command = [.. ConnectionChoice.Repeat(flags), noun, "prune", "--force", .. more, .. filtered];
            ExitCode = Math.Max(ExitCode, await CliProgram.RunAsync(command, Context, ct));
        }
    }
}
