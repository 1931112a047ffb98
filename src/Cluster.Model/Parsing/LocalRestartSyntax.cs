using System.Globalization;

namespace Cluster.Model.Parsing;

/// <summary>Docker's restart policies: <c>no</c>, <c>on-failure[:N]</c>, <c>always</c>, <c>unless-stopped</c>.</summary>
public static class LocalRestartSyntax
{
    private const string OnFailure = "on-failure";

    /// <returns>The policy, and the maximum number of restarts after a failure; 0 is unlimited.</returns>
    public static Result<(LocalRestart Restart, int Attempts)> Parse(string text)
    {
        string[] parts = text.Split(':');
        int attempts = 0;
        bool isNumber = parts.Length == 1
            || (parts.Length == 2 && parts[0] == OnFailure && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out attempts));
        LocalRestart? restart = parts[0] switch
        {
            "" or "no" => LocalRestart.Never,
            OnFailure => LocalRestart.OnFailure,
            "always" => LocalRestart.Always,
            "unless-stopped" => LocalRestart.UnlessStopped,
            _ => null,
        };
        return isNumber && restart is { } known
            ? (known, attempts)
            : ClusterError.Invalid($"unknown restart policy '{text}': you can use no, {OnFailure}, {OnFailure}:5, always and unless-stopped");
    }

    public static string Name(LocalRestart restart) => restart switch
    {
        LocalRestart.OnFailure => OnFailure,
        LocalRestart.Always => "always",
        LocalRestart.UnlessStopped => "unless-stopped",
        _ => "no",
    };
}
