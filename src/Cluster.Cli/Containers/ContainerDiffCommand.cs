using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Containers;

/// <summary><c>diff</c>: lists the changes in a standalone container's file system.</summary>
internal sealed class ContainerDiffCommand : CliCommand
{
    private readonly Argument<string> _container;

    public ContainerDiffCommand(CliContext context)
        : base(context, "diff", "Show which files a container on this machine has added (A), changed (C) and deleted (D)")
    {
        FormatsReport("{{.Action}} {{.Path}}");
        _container = One(ContainerText.Argument, ContainerText.Form);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        CompareContainerFilesRequest request = new() { Container = flags.GetRequiredValue(_container) };
        using AsyncServerStreamingCall<CompareContainerFilesResponse> changes =
            daemon.Containers.CompareContainerFiles(request, cancellationToken: ct);
        await foreach (CompareContainerFilesResponse some in changes.ResponseStream.ReadAllAsync(ct))
            foreach (FileChange change in some.Changes)
                await WriteAsync(ActionOf(change.Kind), change.Path);
    }

    private Task WriteAsync(string action, string path) =>
        Report.WriteAsync(new() { ["Action"] = action, ["Path"] = path }, $"{char.ToUpperInvariant(action[0])} {Visible.Value(path)}");

    private static string ActionOf(FileChangeKind kind) => kind switch
    {
        FileChangeKind.Added => "added",
        FileChangeKind.Removed => "deleted",
        _ => "changed",
    };
}
