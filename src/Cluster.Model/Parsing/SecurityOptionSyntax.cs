using Cluster.Model.SystemCalls;

namespace Cluster.Model.Parsing;

/// <summary>
/// Parses Docker's <c>--security-opt</c> and Compose's <c>security_opt</c>: <c>NAME=VALUE</c>, or the older form with a
/// colon.
/// </summary>
public static class SecurityOptionSyntax
{
    /// <summary>The option whose value is a profile's path or its text.</summary>
    public const string Seccomp = "seccomp";

    private const string Unconfined = "unconfined";

    /// <summary>Returns the privileges with the option applied.</summary>
    /// <param name="readFile">Returns a profile's text, or null if there is none, in which case the callback has
    /// already reported why.</param>
    public static Result<Privileges> Apply(Privileges privileges, string option, Func<string, string?> readFile)
    {
        (string name, string value) = Split(option);
        switch (name, value)
        {
            case ("no-new-privileges", "" or "true"):
                return privileges with { NoNewPrivileges = true };
            case ("no-new-privileges", "false"):
                return privileges with { NoNewPrivileges = false };
            case ("label", "disable"):
                return privileges; // Containers have no label of SELinux.
            case (Seccomp, "builtin"):
                return privileges with { IsUnconfined = false, SeccompProfile = "" };
            case (Seccomp, Unconfined):
                return privileges with { IsUnconfined = true, SeccompProfile = "" };
            case (Seccomp, { Length: > 0 }):
                if ((IsText(value) ? value : readFile(value)) is not { } text) return privileges;
                Result<string> profile = SeccompProfileReader.Compact(text);
                return profile.IsOk ? privileges with { IsUnconfined = false, SeccompProfile = profile.Value } : profile.Error!;
            case ("apparmor", { Length: > 0 }):
                return privileges with { AppArmorProfile = value };
            default:
                return ClusterError.Unsupported(
                    $"security option '{option}' is not supported: you can use no-new-privileges, seccomp=FILE, seccomp=unconfined, apparmor=PROFILE "
                        + "and apparmor=unconfined");
        }
    }

    /// <summary>Returns the file that the option names, or null if there is none.</summary>
    public static string? FileOf(string option) =>
        Split(option) is (Seccomp, { Length: > 0 } value) && value is not ("builtin" or Unconfined) && !IsText(value) ? value : null;

    /// <summary>Whether the value is an inline profile, as Docker's API requires.</summary>
    private static bool IsText(string value) => value.StartsWith('{');

    private static (string Name, string Value) Split(string option)
    {
        int end = option.AsSpan().IndexOfAny('=', ':');
        return end < 0 ? (option, "") : (option[..end], option[(end + 1)..]);
    }
}
