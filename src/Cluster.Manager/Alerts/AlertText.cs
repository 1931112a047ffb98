using System.Globalization;
using System.Text;
using Cluster.Model.Alerts;
using Cluster.Model.Time;
using Cluster.Model.Validation;

namespace Cluster.Manager.Alerts;

/// <summary>
/// Words a message for people. Names and reasons come from users and containers, so they keep no control characters, and
/// cannot start a line that would pass for one of ours.
/// </summary>
internal static class AlertText
{
    private const int MaxTitle = 200;

    /// <summary>Returns one line, such as <c>[prod] CRITICAL: Node w1 is down</c>.</summary>
    public static string TitleOf(AlertMessage message)
    {
        string status = message.Status == MessageStatus.Firing ? message.Content.Severity : message.Status.ToString();
        return TextRules.Truncate(
            OneLine($"[{message.ClusterName}] {status.ToUpperInvariant()}: {message.Content.Summary}"),
            MaxTitle
        );
    }

    /// <summary>The related problems come last, because some formats cut long texts.</summary>
    public static string BodyOf(AlertMessage message) => string.Join('\n', LinesOf(message).Select(OneLine));

    private static IEnumerable<string> LinesOf(AlertMessage message)
    {
        AlertContent content = message.Content;
        bool isResolved = message.Status == MessageStatus.Resolved;
        yield return $"{(isResolved ? "Resolved" : "Problem")}: {content.Summary}";
        if (!isResolved && content.Reason.Length > 0)
        {
            yield return $"Reason: {content.Reason}";
        }

        if (!isResolved && content.NextCommand.Length > 0)
        {
            yield return $"Next: {content.NextCommand}";
        }

        yield return $"Since: {TextOf(content.Since)}";
        if (isResolved)
        {
            yield return $"Until: {TextOf(message.Alert.ResolvedAt)}";
        }

        if (content.Stack.Length > 0)
        {
            yield return $"Stack: {content.Stack}";
        }

        string name = message.Receiver.ClusterName;
        yield return name.Length > 0 ? $"Cluster: {name} ({message.ClusterId})" : $"Cluster: {message.ClusterId}";
        if (isResolved)
        {
            yield break;
        }

        if (message.Alert.IsFlapping)
        {
            yield return "This problem keeps coming back. Its resolution waits until it stays away.";
        }

        if (content.RelatedCount > 0)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"Related problems: {content.RelatedCount}");
        }

        foreach (string related in content.Related)
        {
            yield return $"- {related}";
        }
    }

    /// <summary>Replaces line breaks, control characters and the overrides of text direction with spaces.</summary>
    public static string OneLine(string text)
    {
        StringBuilder line = new(text.Length);
        foreach (Rune rune in text.EnumerateRunes())
        {
            bool changesLayout =
                Rune.IsControl(rune) || rune.Value is (>= 0x2028 and <= 0x202e) or (>= 0x2066 and <= 0x2069);
            line.Append(changesLayout ? " " : rune.ToString());
        }

        return line.ToString();
    }

    private static string TextOf(ClusterTime time) =>
        time.ToUtc().ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
}
