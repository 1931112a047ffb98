using System.Buffers;
using System.Buffers.Text;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Model.Git;

/// <summary>Validates a <see cref="GitSource"/>. Its texts become arguments of programs, so the rules are strict.</summary>
public static class GitSourceValidator
{
    private const int MaxBranchLength = 250;
    private const int MaxTextLength = 64 << 10;

    private static readonly SearchValues<char> NotInBranch = SearchValues.Create(" ~^:?*[\\");
    private static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(7);

    public static ClusterError? Validate(GitSource source)
    {
        Result<GitUrl> url = GitUrl.Parse(source.Url);
        return url.Error
            ?? CheckSize(source)
            ?? CheckBranch(source)
            ?? CheckFiles(source)
            ?? CheckVariables(source.Variables)
            ?? CheckTransport(source, url.Value)
            ?? CheckDuration("--git-interval", source.Interval)
            ?? CheckDuration("--git-deploy-timeout", source.DeployTimeout);
    }

    /// <summary>Whether the text is an SSH public key in the form <c>TYPE BASE64</c>.</summary>
    public static bool IsHostKey(string key) =>
        key.Split(' ') is [var type, { Length: > 0 } data]
        && type.Split('-')[0] is "ssh" or "ecdsa"
        && !TextRules.HasControlCharacter(key)
        && Base64.IsValid(data);

    /// <summary>Whether a branch or tag may have this name, by the rules of git-check-ref-format(1).</summary>
    public static bool IsReferenceName(string name)
    {
        bool hasBadCharacter = TextRules.HasControlCharacter(name) || name.AsSpan().ContainsAny(NotInBranch);
        bool hasBadSequence =
            name.Contains("..", StringComparison.Ordinal) || name.Contains("@{", StringComparison.Ordinal);
        bool hasBadPart = name.Split('/').Any(static part => part is "" or ['.', ..]);
        bool hasBadEnd = name is ['-', ..] or [.., '.'] || name.EndsWith(".lock", StringComparison.Ordinal);
        return !(hasBadCharacter || hasBadSequence || hasBadPart || hasBadEnd || name.Length > MaxBranchLength);
    }

    private static ClusterError? CheckSize(GitSource source)
    {
        string[] texts =
        [
            .. source.Files,
            .. source.VariableFiles,
            .. source.Variables,
            .. source.Profiles,
            .. source.HostKeys,
            source.CaCertificates,
        ];
        return texts.Sum(static text => text.Length + 1L) > MaxTextLength
            ? ClusterError.Invalid($"the paths, variables, keys and certificates exceed {MaxTextLength >> 10} KiB")
            : null;
    }

    private static ClusterError? CheckBranch(GitSource source)
    {
        bool isValid = source.Tags is { } tags
            ? tags.Text.Replace('*', '0').Split(',').All(IsReferenceName)
            : source.Branch.Length == 0 || IsReferenceName(source.Branch);
        return isValid && source.Branch.Length <= MaxBranchLength
            ? null
            : ClusterError.Invalid(
                $"--branch: '{TextRules.Printable(source.Branch)}' is not a valid branch name, nor a pattern of tags such as 'v*'"
            );
    }

    private static ClusterError? CheckFiles(GitSource source)
    {
        if (source.Files.IsEmpty)
        {
            return ClusterError.Invalid("no Compose file specified: use --compose-file with a path in the repository");
        }

        return CheckPaths("--compose-file", source.Files) ?? CheckPaths("--env-file", source.VariableFiles);
    }

    private static ClusterError? CheckPaths(string flag, ValueList<string> paths)
    {
        foreach (string path in paths)
        {
            bool leavesRepository = path.StartsWith('/') || path.Split('/').Contains("..");
            if (leavesRepository || path is "" or "-" || TextRules.HasControlCharacter(path))
            {
                return ClusterError.Invalid(
                    $"{flag}: '{TextRules.Printable(path)}' is not allowed with --git: "
                        + "give a path relative to the top of the repository, without '..'"
                );
            }
        }

        return null;
    }

    private static ClusterError? CheckVariables(ValueList<string> variables)
    {
        foreach (string variable in variables)
        {
            string[] parts = variable.Split('=', 2);
            string? problem = parts.Length < 2 ? "it has no value" : EnvironmentSyntax.NameProblem(parts[0]);
            if (problem is not null)
            {
                return ClusterError.Invalid($"--env: variable '{TextRules.Printable(parts[0])}': {problem}");
            }
        }

        return null;
    }

    private static ClusterError? CheckTransport(GitSource source, GitUrl url)
    {
        if (source.Secret.Length > 0 && !url.IsSsh && !url.IsHttps)
        {
            return ClusterError.Invalid($"--git-secret needs an SSH or HTTPS URL: {url.Scheme}:// is not encrypted");
        }

        // Without a secret, the user name may be the token itself, and readers see the URL.
        if (url.HttpUser.Length > 0 && source.Secret.Length == 0)
        {
            return ClusterError.Invalid("a user name in the Git URL needs --git-secret: a secret with the token");
        }

        if (url.IsSsh && source.Secret.Length == 0)
        {
            return ClusterError.Invalid("an SSH URL needs --git-secret: the name of a secret with the private key");
        }

        if (!source.HostKeys.IsEmpty && !url.IsSsh)
        {
            return ClusterError.Invalid("--git-host-key needs an SSH URL");
        }

        if (!source.HostKeys.All(IsHostKey))
        {
            return ClusterError.Invalid("--git-host-key: give a public key, such as 'ssh-ed25519 AAAAC3Nz...'");
        }

        if (source.CaCertificates.Length == 0)
        {
            return null;
        }

        if (!url.IsHttps)
        {
            return ClusterError.Invalid("--git-ca-cert needs an HTTPS URL");
        }

        bool hasCertificate = source.CaCertificates.Contains("BEGIN CERTIFICATE", StringComparison.Ordinal);
        bool hasKey = source.CaCertificates.Contains("PRIVATE KEY", StringComparison.Ordinal);
        return hasCertificate && !hasKey
            ? null
            : ClusterError.Invalid("--git-ca-cert: the file must contain certificates in PEM, and no private key");
    }

    private static ClusterError? CheckDuration(string flag, TimeSpan duration) =>
        duration < MinDuration || duration > MaxDuration
            ? ClusterError.Invalid($"{flag}: must be between 1s and {MaxDuration.TotalHours}h")
            : null;
}
