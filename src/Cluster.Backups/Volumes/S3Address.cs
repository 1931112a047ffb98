using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace Cluster.Backups.Volumes;

/// <summary>The address of a repository on an S3 server.</summary>
internal static partial class S3Address
{
    /// <summary>Drops <c>KEY:SECRET@</c>. restic ignores it, and every reader of the cluster sees a job's address.</summary>
    /// <param name="address">Any repository, as the user gave it.</param>
    [return: NotNullIfNotNull(nameof(address))]
    public static string? WithoutLogin(string? address) =>
        address is null ? null : Login().Replace(address, "${start}");

    /// <summary>A secret key can contain a slash. A port before the first slash is not the start of one.</summary>
    [GeneratedRegex(
        @"\A(?<start>s3:https?://)([^/]*|\w+:[0-9]*[^0-9/][^@]*)@",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex Login();
}
