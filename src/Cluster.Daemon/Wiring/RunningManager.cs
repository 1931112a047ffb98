using System.Collections.Immutable;
using System.Net.Security;
using Cluster.Manager;
using Cluster.Manager.Metrics;
using Cluster.Metrics;
using Cluster.Model;
using Cluster.Node.Roles;
using Cluster.Rpc.Server;

namespace Cluster.Daemon.Wiring;

internal sealed class RunningManager(ManagerRole role) : IManagerRole
{
    public Task Completion => role.Completion;

    public RpcServer Server => role.Server;

    public void UseDataKey(ImmutableArray<byte> dataKey) => role.UseDataKey(dataKey);

    public Task SaveSnapshotAsync(CancellationToken ct) => role.SaveSnapshotAsync(ct);

    public bool NeedsDataKey(ImmutableArray<byte> dataKey) => role.NeedsDataKey(dataKey);

    public Task PingAsync(CancellationToken ct) => role.PingAsync(ct);

    public Task WriteMetricsAsync(MetricsText text, CancellationToken ct) => role.WriteMetricsAsync(text, ct);

    public Task<Result<SslStreamCertificateContext>> CertifyAsync(IReadOnlyCollection<string> addresses, CancellationToken ct) =>
        role.CertifyAsync(addresses, ct);

    public Task<Result<ImmutableArray<ImmutableArray<byte>>>> CertifyItselfAsync(CancellationToken ct) => role.CertifyItselfAsync(ct);

    public Task<Api.V1.ResolvedImage?> FindNewestImageAsync(Model.Parsing.ImageReference image, CancellationToken ct) =>
        role.FindNewestImageAsync(image, ct);

    public SslStreamCertificateContext? FindDashboardCertificate() => role.FindDashboardCertificate();

    public IReadOnlyList<ScrapedNode> ListNodes() => role.ListNodes();

    public Task<(int Status, string Text)> RespondToWebhookAsync(Microsoft.AspNetCore.Http.HttpRequest request, CancellationToken ct) =>
        role.RespondToWebhookAsync(request, ct);

    public ValueTask DisposeAsync() => role.DisposeAsync();
}
