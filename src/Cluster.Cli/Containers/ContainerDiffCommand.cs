using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Containers;

/// <summary><c>diff</c>: lists the changes in a standalone container's file system.</summary>
internal sealed class ContainerDiffCommand : CliCommand
{
    private readonly Argument<string> _container;

    public ContainerDiffCommand(CliContext context)
        : base(context, "diff", "Show which files a container on this machine has added (A), changed (C) and deleted (D)") =>
        _container = One(ContainerText.Argument, ContainerText.Form);

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        CompareContainerFilesRequest request = new() { Container = flags.GetRequiredValue(_container) };
        using AsyncServerStreamingCall<CompareContainerFilesResponse> changes =
            daemon.Containers.CompareContainerFiles(request, cancellationToken: ct);
        await foreach (CompareContainerFilesResponse some in changes.ResponseStream.ReadAllAsync(ct))
            foreach (FileChange change in some.Changes)
                await Output.WriteLineAsync($"{LetterOf(change.Kind)} {Visible.Value(change.Path)}");
    }

    private static char LetterOf(FileChangeKind kind) => kind switch
    {
        FileChangeKind.Added => 'A',
        FileChangeKind.Removed => 'D',
        _ => 'C',
    };
}
