using Cluster.Api.V1;
using Cluster.Model;

namespace Cluster.Cli.Production;

/// <summary>Asks the managers what a change of the cluster's settings would do, and the user whether to make it.</summary>
internal static class SettingsPreview
{
    /// <summary>Has the managers check the change. Nothing is stored.</summary>
    public static async Task<IReadOnlyList<string>> ReadAsync(
        DaemonConnection daemon,
        Action<ClusterSpec> change,
        CancellationToken ct
    )
    {
        // Older managers would ignore the field, and apply the change.
        await daemon.RequireFeatureLevelAsync(FeatureLevels.Fourth, "--production and --dry-run cannot be used", ct);
        return (await Nodes.ClusterChange.SendAsync(daemon, change, isDryRun: true, ct)).Effects;
    }

    /// <summary>Prints the effects. Fails unless the user agrees, or there are none.</summary>
    public static async Task ConfirmAsync(
        CliContext context,
        TextWriter output,
        IReadOnlyList<string> effects,
        bool isConfirmed,
        CancellationToken ct
    )
    {
        await WriteAsync(output, effects);
        if (effects.Count > 0 && !isConfirmed)
        {
            await output.FlushAsync(ct);
            await Confirmation.AskAsync(context, "Apply these changes?", "changed", ct);
        }
    }

    public static async Task WriteAsync(TextWriter output, IReadOnlyList<string> effects)
    {
        foreach (string effect in effects)
        {
            await output.WriteLineAsync($"- {effect}");
        }
    }
}
