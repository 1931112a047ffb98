using System.Text.RegularExpressions;
using Cluster.Model.Parsing;

namespace Cluster.Backups.Catalog;

/// <summary>
/// The content of <see cref="Credential.Settings"/>. A team can write it for its own jobs, so it admits nothing that
/// names a program, a file or another repository.
/// </summary>
internal sealed partial class ResticSettings
{
    private const string RolePrefix = "RESTIC_AWS_ASSUME_ROLE_";

    private static readonly string[] AllowedVariables =
    [
        "AWS_DEFAULT_REGION",
        "AWS_SESSION_TOKEN",
        "RESTIC_COMPRESSION",
        "RESTIC_FEATURES",
        "RESTIC_PACK_SIZE",
        "RESTIC_READ_CONCURRENCY",
        "HTTPS_PROXY",
        "HTTP_PROXY",
        "NO_PROXY",
        "GOGC",
        "GOMAXPROCS",
        "GOMEMLIMIT",
    ];

    public Dictionary<string, string> Variables { get; } = new(StringComparer.Ordinal);

    /// <summary>The values for restic's <c>--option</c>, by their names.</summary>
    public Dictionary<string, string> Options { get; } = new(StringComparer.Ordinal);

    /// <exception cref="CliException">A line is not allowed. The message has no value, which may be confidential.</exception>
    public static ResticSettings Parse(byte[] content)
    {
        ResticSettings settings = new();
        foreach (SettingLine line in SettingLine.Parse(TextFileDecoder.DecodeSecret(content)))
        {
            settings.Add(line);
        }

        return settings;
    }

    private void Add(SettingLine line)
    {
        string place = $"{Credential.Settings.Flags}, line {line.Number}";
        string name = line.Name;

        // No setting of restic contains this, so it begins a comment also without quotes.
        string value = line.Value.Split(" #")[0].TrimEnd();
        if (
            AllowedVariables.Contains(name, StringComparer.Ordinal)
            || name.StartsWith(RolePrefix, StringComparison.Ordinal)
        )
        {
            Variables[name] = value;
        }
        else if (AllowedOption().IsMatch($"{name}={value}"))
        {
            Options[name] = value;
        }
        else if (value.TrimEnd('=').Length == 0)
        {
            // What looks like a name may be a token in Base64, with its padding.
            throw new CliException($"{place}: expected NAME=VALUE");
        }
        else
        {
            throw new CliException(
                $"{place}: {name} is not allowed. The variables are {string.Join(", ", AllowedVariables)} and {RolePrefix}*. "
                    + "The options are s3.*, sftp.connections and local.connections, with one word as their value"
            );
        }
    }

    /// <summary>restic splits the argument of <c>--option</c> at commas, so a value with one could add any other option.</summary>
    [GeneratedRegex(
        @"\A(s3\.[a-z0-9-]+|(sftp|local)\.connections)=[A-Za-z0-9_.-]+\z",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex AllowedOption();
}
