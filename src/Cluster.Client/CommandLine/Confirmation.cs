namespace Cluster.Client.CommandLine;

/// <summary>Asks for confirmation before removing objects that the user did not name.</summary>
internal static class Confirmation
{
    public static Task AskAsync(CliContext context, string question, CancellationToken ct) => AskAsync(context, question, "removed", ct);

    /// <param name="verb">What does not happen without a confirmation, such as "removed".</param>
    public static async Task AskAsync(CliContext context, string question, string verb, CancellationToken ct)
    {
        await context.Error.WriteAsync($"{question} [y/N] ");
        await context.Error.FlushAsync(ct);
        using StreamReader input = new(context.OpenInput());
        string? answer = await input.ReadLineAsync(ct);
        if (answer is null) throw new CliException($"no confirmation was given, so nothing was {verb}: use --yes to skip the prompt");
        if (!IsYes(answer)) throw new CliException($"nothing was {verb}");
    }

    /// <summary>Whether somebody sees a question and can reply. A command that scripts run without a prompt asks only then.</summary>
    public static bool CanAsk(CliContext context) => context is { IsInputTerminal: true, IsTerminal: true };

    public static bool IsYes(string answer) => answer.Trim().ToLowerInvariant() is "y" or "yes";
}
