using Cluster.Client.Ssh;
using Cluster.Import.Planning;
using Cluster.Import.Progress;
using Cluster.Import.Source;

namespace Cluster.Import;

/// <summary>What the parts of one command share: both sides, the journal, and the user.</summary>
internal sealed record ImportSession(
    CliContext Context,
    ImportOptions Options,
    DaemonConnection Daemon,
    SourceHosts Hosts,
    ImportJournal Journal
)
{
    private readonly Lock _noting = new();

    /// <summary>The period is short, because some waits are downtime.</summary>
    public Polling Polling => new(Context, Options.Timeout) { Period = TimeSpan.FromMilliseconds(50) };

    public ImportReport Report { get; init; } = new();

    /// <summary>Adds what happens to stacks of the journal to the report, and prints it.</summary>
    public Task PrintStepAsync(
        ImportAction action,
        ImportRecord record,
        string title,
        params IEnumerable<string> details
    )
    {
        Findings findings = new();
        findings.Actions.AddRange(details);
        Report.Steps.Add(new(action, record, findings));
        return PrintAsync(title, findings.Actions);
    }

    /// <summary>Prints a line, and indented ones below it.</summary>
    public async Task PrintAsync(string line, params IEnumerable<string> details)
    {
        await Context.Output.WriteLineAsync(Visible.Value(line));
        foreach (string detail in details)
        {
            await Context.Output.WriteLineAsync($"  {Visible.Value(detail)}");
        }

        await Context.Output.FlushAsync(CancellationToken.None);
    }

    /// <summary>Prints a line on standard error, from any thread.</summary>
    public void Note(string line)
    {
        lock (_noting)
        {
            Context.Error.WriteLine(line);
        }
    }

    /// <summary>Returns false in a dry run.</summary>
    /// <exception cref="CliException">The user has not agreed.</exception>
    public async Task<bool> ConfirmAsync(string question, CancellationToken ct)
    {
        if (Options.IsDryRun)
        {
            return false;
        }

        if (Options.IsConfirmed)
        {
            return true;
        }

        if (!Context.IsInputTerminal)
        {
            throw new CliException("there is no terminal to confirm the plan, so nothing was changed: use --yes");
        }

        await Confirmation.AskAsync(Context, question, "changed", ct);
        return true;
    }
}
