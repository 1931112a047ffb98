using Grpc.Core;

namespace Cluster.Containers.Containerd;

/// <summary>
/// Classifies a failed containerd call, once, at the boundary. An error from runc about the container is the task's
/// fault, unless its text shows that the machine ran out of a resource. All other errors are temporary.
/// </summary>
internal static class ContainerdFailure
{
    private static readonly string[] RuntimeMarks =
        ["OCI runtime create failed", "OCI runtime start failed", "runc create failed", "runc did not terminate"];

    private static readonly string[] PassingMarks =
    [
        "cannot allocate memory", "resource temporarily unavailable", "no space left on device", "too many open files", "context deadline exceeded",
        "context canceled", "ttrpc: closed", "device or resource busy", "interrupted system call", "input/output error",
    ];

    private static readonly string[] Prefixes =
    [
        "failed to create shim task: ", "OCI runtime create failed: ", "OCI runtime start failed: ", "OCI runtime exec failed: ", "exec failed: ",
        "runc create failed: ", "unable to start container process: ", "error during container init: ", "container_linux.go:380: ",
    ];

    public static RuntimeException Of(string operation, RpcException cause)
    {
        string detail = cause.Status.Detail;
        bool isRuntimes = Array.Exists(RuntimeMarks, mark => detail.Contains(mark, StringComparison.Ordinal));
        bool isPassing = Array.Exists(PassingMarks, mark => detail.Contains(mark, StringComparison.OrdinalIgnoreCase));
        if (isRuntimes && !isPassing) return new RuntimeException(Essence(detail), IsTemporary: false, cause);
        return new RuntimeException($"{operation}: containerd: {detail} ({cause.StatusCode})", IsTemporary: true, cause);
    }

    public static bool IsNotFound(RpcException exception) => exception.StatusCode == StatusCode.NotFound;

    public static bool IsAlreadyThere(RpcException exception) => exception.StatusCode == StatusCode.AlreadyExists;

    /// <summary>Returns whether containerd did not answer, for example while it restarts.</summary>
    public static bool IsUnavailable(RpcException exception) =>
        exception.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Aborted
        || exception.StatusCode is StatusCode.Unknown or StatusCode.Internal or StatusCode.Cancelled
            && exception.Status.Detail.Contains("ttrpc", StringComparison.Ordinal);

    /// <summary>
    /// Returns the part of an error that the user can act on, without the prefixes of the programs that it passed
    /// through.
    /// </summary>
    internal static string Essence(string detail)
    {
        if (detail.Contains("weight: no such file", StringComparison.Ordinal))
            return "this node's kernel does not support I/O weights: leave out the blkio weight, or limit rates, as with --device-read-bps";
        if (detail.Contains("cpuset", StringComparison.Ordinal))
            return $"this node cannot apply the cpuset: name only its CPUs 0-{Environment.ProcessorCount - 1}; "
                + "if you have, its kernel lacks the cgroup controller cpuset";
        if (detail.Contains("io.max", StringComparison.Ordinal) || detail.Contains("blkio.throttle", StringComparison.Ordinal))
            return "this node cannot limit I/O rates on that device: name a whole disk, and use a kernel with CONFIG_BLK_DEV_THROTTLING";
        string text = detail.EndsWith(": unknown", StringComparison.Ordinal) ? detail[..^": unknown".Length] : detail;
        bool shortened = true;
        while (shortened)
        {
            shortened = false;
            foreach (string prefix in Prefixes)
            {
                if (!text.StartsWith(prefix, StringComparison.Ordinal)) continue;
                text = text[prefix.Length..];
                shortened = true;
            }
        }

        return text;
    }
}
