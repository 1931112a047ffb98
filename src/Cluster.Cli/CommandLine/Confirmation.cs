namespace Cluster.Cli.CommandLine;

/// <summary>Asks for confirmation before removing objects that the user did not name.</summary>
internal static class Confirmation
{
    public static async Task AskAsync(CliContext context, string question, CancellationToken ct)
    {
        await context.Error.WriteAsync($"{question} [y/N] ");
        await context.Error.FlushAsync(ct);
        using StreamReader input = new(context.OpenInput());
        string? answer = await input.ReadLineAsync(ct);
        if (answer is null) throw new CliException("no confirmation was given, so nothing was removed: use --force to skip the prompt");
        if (answer.Trim().ToLowerInvariant() is not ("y" or "yes")) throw new CliException("nothing was removed");
    }
}
