using System.Globalization;
using Cluster.Model.Git;
using Cluster.Model.Parsing;

namespace Cluster.Manager.Git;

/// <summary>
/// Reads a branch with the <c>git</c> program. Git gets no configuration of the manager, so no hooks, filters or URL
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
    private const string SubmoduleMode = "160000";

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

    private string Reference => source.Branch.Length == 0 ? "HEAD" : $"refs/heads/{source.Branch}";

    /// <summary>Returns the branch's newest commit.</summary>
    public async Task<string> FindHeadAsync(CancellationToken ct)
    {
        string? head = null;
        await RunAsync(
            $"cannot read {source.Url}",
            ["ls-remote", "--", source.Url, Reference],
            limits.PollTimeout,
            Take,
            ct
        );
        string branch = source.Branch.Length == 0 ? "default branch" : $"branch {source.Branch}";
        return head ?? throw new GitException($"{source.Url} has no {branch}", mayBeTransient: true);

        void Take(string line)
        {
            // The pattern also matches references that merely end with it.
            if (line.Split('\t') is [{ Length: 40 or 64 } commit, var name] && name == Reference)
            {
                head = commit.All(char.IsAsciiHexDigitLower) ? commit : null;
            }
        }
    }

    /// <summary>Writes the commit's files to <see cref="CheckoutDirectory"/>.</summary>
    /// <returns>The commit's subject, or null if the branch has moved to another commit meanwhile.</returns>
    public async Task<string?> CheckOutAsync(string commit, CancellationToken ct)
    {
        Directory.CreateDirectory(CheckoutDirectory);
        string[] format = commit.Length == 64 ? ["--object-format=sha256"] : [];
        await RunLocallyAsync(["init", "--quiet", "--bare", "--template=", .. format], static _ => { }, ct);
        await FetchAsync(ct);
        string[] fetched = [];
        await RunLocallyAsync(["log", "-1", "--format=%H %s", "FETCH_HEAD"], line => fetched = line.Split(' ', 2), ct);
        if (fetched.FirstOrDefault() != commit)
        {
            return null;
        }

        List<string> attributeFiles = await CheckTreeAsync(commit, ct);
        foreach (string blob in attributeFiles)
        {
            await RunLocallyAsync(["cat-file", "blob", blob], RefuseLfs, ct);
        }

        await RunLocallyAsync(
            [$"--work-tree={CheckoutDirectory}", "read-tree", "--reset", "-u", commit],
            static _ => { },
            ct
        );
        return fetched.ElementAtOrDefault(1) ?? "";
    }

    private async Task FetchAsync(CancellationToken ct)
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
            Reference,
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
    /// <returns>The ids of the <c>.gitattributes</c> files.</returns>
    private async Task<List<string>> CheckTreeAsync(string commit, CancellationToken ct)
    {
        HashSet<string> attributeFiles = new(StringComparer.Ordinal);
        long bytes = 0;
        int files = 0;
        await RunLocallyAsync(["ls-tree", "-r", "-t", "-l", commit], Check, ct);
        return [.. attributeFiles];

        // A line is "MODE TYPE ID SIZE<tab>PATH". The size of a directory is "-".
        void Check(string line)
        {
            string[] halves = line.Split('\t', 2);
            string[] fields = halves[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (fields[0] == SubmoduleMode)
            {
                throw new GitException($"submodules are not supported, and {halves[1]} is one", mayBeTransient: false);
            }

            files++;
            bytes += long.TryParse(fields[3], CultureInfo.InvariantCulture, out long size) ? size : 0;
            if (files > limits.MaxFiles || bytes > limits.MaxBytes)
            {
                throw TooLarge();
            }

            if (fields[1] == "blob" && Path.GetFileName(halves[1].Trim('"')) == ".gitattributes")
            {
                attributeFiles.Add(fields[2]);
            }
        }
    }

    /// <summary>Without this, images would be built from the small pointer files that stand for the real ones.</summary>
    private static void RefuseLfs(string line)
    {
        if (!line.TrimStart().StartsWith('#') && line.Contains("filter=lfs", StringComparison.Ordinal))
        {
            throw new GitException($"Git LFS is not supported, and .gitattributes has '{line}'", mayBeTransient: false);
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
