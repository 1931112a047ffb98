using Cluster.Api.V1;
using Cluster.Client.Stacks;
using Cluster.Compose.Export;

namespace Cluster.Cli.Stacks;

/// <summary><c>stack export</c>: prints a Compose file that reproduces the current stack.</summary>
internal sealed class StackExportCommand : CliCommand
{
    private readonly Argument<string> _stack;

    public StackExportCommand(CliContext context)
        : base(context, "export", "Print a stack as a Compose file: cluster stack export app > app.yml")
    {
        FormatsReport(ComposeOutput.Example);
        _stack = One("STACK", "Stack name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        Stack stack = await daemon.GetStackAsync(flags.GetRequiredValue(_stack), ct);
        string text = ComposeWriter.Write(await daemon.ReadStackSpecAsync(stack.Name, ct));
        string note = text.Contains("external: true", StringComparison.Ordinal)
            ? " External objects must already exist: all secrets, and configs that are not plain text."
            : "";
        await Output.WriteLineAsync($"# Stack {stack.Name}, revision {stack.Revision?.Number ?? 1}.{note}");
        await ComposeOutput.WriteAsync(Report, text);
    }
}
