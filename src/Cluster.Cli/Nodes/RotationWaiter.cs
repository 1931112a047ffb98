using System.Globalization;
using Cluster.Api.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Cli.Nodes;

/// <summary>
/// Waits for a root rotation to finish, and shows its progress and the nodes that it waits for. A terminal is updated
/// in place; other output gets a line per change.
/// </summary>
internal sealed class RotationWaiter(DaemonConnection daemon, CliContext context, bool isQuiet)
{
    private const int MaxNamed = 10;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);

    private readonly TextWriter _progress = isQuiet ? TextWriter.Null : context.Error;
    private readonly TextWriter _cursor = isQuiet ? TextWriter.Null : context.RawError;
    private string _last = "";
    private int _linesOnScreen;

    public async Task WaitAsync(ByteString newRoot, CancellationToken ct)
    {
        while (!await LookAsync(newRoot, ct)) await Task.Delay(PollPeriod, context.Time, ct);
    }

    private async Task<bool> LookAsync(ByteString newRoot, CancellationToken ct)
    {
        DescribeAuthorityResponse authority;
        try
        {
            authority = await daemon.CallAsync(() => daemon.Control.DescribeAuthorityAsync(new DescribeAuthorityRequest(), daemon.Soon(ct)));
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            // Another manager or leader will take over shortly.
            return false;
        }

        if (authority.RootCertificateDer.Equals(newRoot))
        {
            Show(["the root CA has been rotated"]);
            return true;
        }

        if (!authority.NextRootCertificateDer.Equals(newRoot)) throw new CliException("the rotation was superseded by another one");
        Show([string.Create(CultureInfo.InvariantCulture, $"rotated {authority.Rotated} of {authority.Nodes} nodes"), .. Pending(authority)]);
        return false;
    }

    private static IEnumerable<string> Pending(DescribeAuthorityResponse authority)
    {
        List<PendingNode> awaited = [.. authority.Pending.Where(node => node.Awaited)];
        foreach (PendingNode node in awaited.Take(MaxNamed)) yield return $"  waiting for {node.Hostname} ({node.NodeId}): {node.Reason}";
        if (awaited.Count > MaxNamed) yield return string.Create(CultureInfo.InvariantCulture, $"  and {awaited.Count - MaxNamed} others");
        int away = authority.Pending.Count - awaited.Count;
        if (away > 0)
            yield return string.Create(CultureInfo.InvariantCulture, $"  not waiting for {away} that are down: they switch when they return");
    }

    private void Show(List<string> lines)
    {
        string text = string.Join('\n', lines.Select(context.Fit));
        if (text == _last) return;
        _last = text;
        if (context.IsTerminal && _linesOnScreen > 0) _cursor.Write($"\e[{_linesOnScreen.ToString(CultureInfo.InvariantCulture)}A\e[J");
        _progress.Write(text + "\n");
        _progress.Flush();
        _linesOnScreen = lines.Count;
    }
}
