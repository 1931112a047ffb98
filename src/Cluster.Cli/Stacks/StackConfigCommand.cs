using Cluster.Compose;

namespace Cluster.Cli.Stacks;

/// <summary><c>stack config</c>: prints the merged result of one or more Compose files. Needs no cluster.</summary>
internal sealed class StackConfigCommand : CliCommand
{
    private readonly Option<string[]> _file = StackFile.CreateOption();
    private readonly Option<string[]> _variables = StackFile.CreateVariablesOption();
    private readonly Option<string[]> _profiles;
    private readonly Option<bool> _skipInterpolation;

    public StackConfigCommand(CliContext context)
        : base(context, "config", "Check Compose files, and print the merged result")
    {
        Add(_file);
        Add(_variables);
        _profiles = Texts("--profile", "Include services of this profile (also: COMPOSE_PROFILES)");
        _skipInterpolation = Switch("--skip-interpolation", "Do not interpolate variables");
        FormatsReport(ComposeOutput.Example);
    }

    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        DocumentForm form = flags.GetValue(_skipInterpolation) ? DocumentForm.WithVariables : DocumentForm.Replaced;
        string document = StackFile.Print(Context, flags.GetValue(_file), flags.GetValue(_profiles) ?? [], form, flags.GetValue(_variables));
        return ComposeOutput.WriteAsync(Report, document);
    }
}
