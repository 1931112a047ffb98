using System.Globalization;
using Cluster.Model.Git;
using Cluster.Model.Parsing;

namespace Cluster.Manager.Git;

/// <summary>
/// Reads a branch or tag with the <c>git</c> program. Git gets no configuration of the manager, so no hooks, filters or URL
/// rewrites apply. Each checkout starts from an empty repository, so the branch's history does not matter.
/// </summary>
/// <param name="directory">Receives the repository and the checkout. The caller removes it.</param>
internal sealed class GitRemote(
    GitSource source,
    GitCredentials credentials,
    string directory,
    GitLimits limits,
    TimeProvider time
)
{
    private const int MaxErrorLines = 4;
    private const string Head = "HEAD";
    private const string BranchPrefix = "refs/heads/";

    private static readonly string[] Settings =
    [
        "core.hooksPath=/dev/null",
        "gc.auto=0",
        "maintenance.auto=false",
        // The download stays in one file, to which the limit on the file size applies.
        "fetch.unpackLimit=1",
    ];

    private static readonly string[] ProxyVariables =
    [
        "http_proxy",
        "https_proxy",
        "HTTPS_PROXY",
        "no_proxy",
        "NO_PROXY",
    ];

    /// <summary>Git's advice after any failure of SSH, which adds nothing to the cause.</summary>
    private static readonly string[] Boilerplate =
    [
        "fatal: Could not read from remote repository.",
        "Please make sure you have the correct access rights",
        "and the repository exists.",
    ];

    /// <summary>The files of the commit. It has no <c>.git</c>.</summary>
    public string CheckoutDirectory => Path.Combine(directory, "checkout");

    private string RepositoryDirectory => Path.Combine(directory, "repository");

    private string BranchReference =>
        source.Branch switch
        {
            "" => Head,
            _ when source.Branch.StartsWith(BranchPrefix, StringComparison.Ordinal) => source.Branch,
            _ => BranchPrefix + source.Branch,
        };

    /// <summary>Returns the commit that the source asks for.</summary>
    /// <param name="recent">What a recent poll of this source has found, if any.</param>
    public async Task<GitHead> FindHeadAsync(GitHead? recent, CancellationToken ct)
    {
        if (source.Tags is { } tags)
        {
            return await FindTagAsync(tags, ct)
                ?? throw Missing(tags.IsOneTag ? $"tag {tags.Text}" : $"tag with a version that matches {tags.Text}");
        }

        if (source.Branch.Length > 0)
        {
            return new(await FindBranchAsync(BranchReference, ct) ?? throw await MissingBranchAsync(ct));
        }

        // Git cannot ask for HEAD without receiving all references, so it is asked only when its branch has moved.
        if (recent is { DefaultBranch.Length: > 0 } && await FindBranchAsync(recent.DefaultBranch, ct) == recent.Commit)
        {
            return recent;
        }

        return await FindDefaultBranchAsync(ct) ?? throw Missing("default branch");
    }

    /// <summary>Writes the commit's files to <see cref="CheckoutDirectory"/>. A submodule becomes an empty directory.</summary>
    /// <returns>The commit's subject, or null if the branch or tag has moved to another commit meanwhile.</returns>
    public async Task<string?> CheckOutAsync(string commit, string tag, CancellationToken ct)
    {
        Directory.CreateDirectory(CheckoutDirectory);
        string[] format = commit.Length == 64 ? ["--object-format=sha256"] : [];
        await RunLocallyAsync(["init", "--quiet", "--bare", "--template=", .. format], static _ => { }, ct);
        await FetchAsync(tag.Length > 0 ? GitTagPattern.Prefix + tag : BranchReference, ct);
        string[] fetched = [];
        await RunLocallyAsync(
            ["log", "-1", "--format=%H %s", "FETCH_HEAD^{commit}"],
            line => fetched = line.Split(' ', 2),
            ct
        );
        if (fetched.FirstOrDefault() != commit)
        {
            return null;
        }

        await CheckTreeAsync(commit, ct);
        await RunLocallyAsync(
            [$"--work-tree={CheckoutDirectory}", "read-tree", "--reset", "-u", commit],
            static _ => { },
            ct
        );
        return fetched.ElementAtOrDefault(1) ?? "";
    }

    private static bool IsObjectId(string text) => text.Length is 40 or 64 && text.All(char.IsAsciiHexDigitLower);

    private GitException Missing(string what) => new($"{source.Url} has no {what}", mayBeTransient: true);

    /// <summary>A tag never stands in for a branch, because other people may be allowed to create it.</summary>
    private async Task<GitException> MissingBranchAsync(CancellationToken ct)
    {
        bool isTag = await FindTagAsync(new(source.Branch), ct) is not null;
        string advice = isTag ? $": for the tag of that name, give --branch {GitTagPattern.Prefix}{source.Branch}" : "";
        return Missing($"branch {source.Branch}{advice}");
    }

    private async Task<string?> FindBranchAsync(string reference, CancellationToken ct)
    {
        string? commit = null;
        await ListAsync("--heads", Take, ct);
        return commit;

        void Take(string target, string name)
        {
            if (name == reference && IsObjectId(target))
            {
                commit = target;
            }
        }
    }

    private async Task<GitHead?> FindDefaultBranchAsync(CancellationToken ct)
    {
        string? commit = null;
        string branch = "";
        await ListAsync("--symref", Take, ct);
        return commit is null ? null : new(commit) { DefaultBranch = branch };

        void Take(string target, string name)
        {
            if (name == Head && IsObjectId(target))
            {
                commit = target;
            }
            else if (name == Head && target.Split(' ') is ["ref:", var reference])
            {
                branch = reference;
            }
        }
    }

    private async Task<GitHead?> FindTagAsync(GitTagPattern pattern, CancellationToken ct)
    {
        GitHead? best = null;
        await ListAsync("--tags", Take, ct);
        return best;

        void Take(string target, string name)
        {
            if (!IsObjectId(target) || !name.StartsWith(GitTagPattern.Prefix, StringComparison.Ordinal))
            {
                return;
            }

            // The line after an annotated tag has its commit.
            string tag = name[GitTagPattern.Prefix.Length..];
            if (best is not null && tag == best.Tag + "^{}")
            {
                best = best with { Commit = target };
            }
            else if (GitSourceValidator.IsReferenceName(tag) && pattern.Prefers(tag, best?.Tag))
            {
                best = new(target) { Tag = tag };
            }
        }
    }

    /// <param name="option">Only <c>--heads</c> and <c>--tags</c> keep the server from sending all references; a pattern does not.</param>
    /// <param name="onReference">Receives the target and the name of each.</param>
    private Task ListAsync(string option, Action<string, string> onReference, CancellationToken ct)
    {
        return RunAsync(
            $"cannot read {source.Url}",
            ["ls-remote", option, "--", source.Url],
            limits.PollTimeout,
            Take,
            ct
        );

        void Take(string line)
        {
            if (line.Split('\t') is [var target, var name])
            {
                onReference(target, name);
            }
        }
    }

    private async Task FetchAsync(string reference, CancellationToken ct)
    {
        string[] fetch =
        [
            "fetch",
            "--quiet",
            "--depth=1",
            "--no-tags",
            "--no-recurse-submodules",
            "--",
            source.Url,
            reference,
        ];
        try
        {
            await RunAsync($"cannot fetch from {source.Url}", fetch, limits.FetchTimeout, static _ => { }, ct);
        }
        catch (GitException) when (HasReachedSizeLimit())
        {
            throw TooLarge();
        }
    }

    private bool HasReachedSizeLimit() =>
        new DirectoryInfo(RepositoryDirectory)
            .EnumerateFiles("*", SearchOption.AllDirectories)
            .Any(file => file.Length >= limits.MaxBytes);

    /// <summary>A small download can describe a huge tree, so the tree is measured before it is written.</summary>
    private async Task CheckTreeAsync(string commit, CancellationToken ct)
    {
        long bytes = 0;
        int files = 0;
        await RunLocallyAsync(["ls-tree", "-r", "-t", "-l", commit], Check, ct);

        // A line is "MODE TYPE ID SIZE<tab>PATH". The size of a directory or submodule is "-".
        void Check(string line)
        {
            string[] fields = line.Split('\t', 2)[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            files++;
            bytes += long.TryParse(fields[3], CultureInfo.InvariantCulture, out long size) ? size : 0;
            if (files > limits.MaxFiles || bytes > limits.MaxBytes)
            {
                throw TooLarge();
            }
        }
    }

    private GitException TooLarge() =>
        new(
            $"the commit is too large: the limits are {limits.MaxBytes >> 20} MiB and {limits.MaxFiles} files",
            mayBeTransient: false
        );

    private Task RunLocallyAsync(string[] arguments, Action<string> onLine, CancellationToken ct) =>
        RunAsync("cannot check out the commit", arguments, limits.FetchTimeout, onLine, ct);

    /// <param name="failure">The start of the error message.</param>
    private async Task RunAsync(
        string failure,
        string[] arguments,
        TimeSpan timeout,
        Action<string> onLine,
        CancellationToken ct
    )
    {
        string[] command =
        [
            "prlimit",
            $"--fsize={limits.MaxBytes}",
            $"--data={limits.MaxMemoryBytes}",
            "--core=0",
            "git",
            .. Settings.Concat(credentials.Settings).SelectMany(static setting => (string[])["-c", setting]),
            .. arguments,
        ];
        Queue<string> errors = new();
        int? exitCode = await new ChildProcess(command, Variables(), credentials.Home, timeout).RunAsync(
            onLine,
            Keep,
            time,
            ct
        );
        if (exitCode == 0)
        {
            return;
        }

        string cause = exitCode switch
        {
            null => $"git did not finish within {GoDuration.Format(timeout)}",
            ChildProcess.NotFound => "git is not installed on the leader: install it on all managers",
            _ when errors.Contains("Host key verification failed.") =>
                "the server's host key is not the known one: if it was replaced, deploy again with --git-host-key",
            _ when errors.Count == 0 => $"git exited with code {exitCode}",
            _ => string.Join(" ", errors),
        };
        throw new GitException($"{failure}: {cause}", mayBeTransient: true);

        void Keep(string line)
        {
            if (string.IsNullOrWhiteSpace(line) || Boilerplate.Contains(line))
            {
                return;
            }

            errors.Enqueue(credentials.Redact(line.Trim()));
            if (errors.Count > MaxErrorLines)
            {
                errors.Dequeue();
            }
        }
    }

    private Dictionary<string, string> Variables()
    {
        Dictionary<string, string> variables = new(credentials.Variables, StringComparer.Ordinal)
        {
            ["GIT_DIR"] = RepositoryDirectory,
            ["GIT_CONFIG_NOSYSTEM"] = "1",
            ["GIT_ATTR_NOSYSTEM"] = "1",
            ["GIT_TERMINAL_PROMPT"] = "0",
            ["LC_ALL"] = "C",
        };
        foreach (string name in ProxyVariables)
        {
            if (Environment.GetEnvironmentVariable(name) is { } value)
            {
                variables[name] = value;
            }
        }

        return variables;
    }
}
