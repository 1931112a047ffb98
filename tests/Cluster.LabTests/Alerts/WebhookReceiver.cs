using System.Net;
using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.Testing.Connections;

namespace Cluster.LabTests.Alerts;

/// <summary>An HTTP server on the lab's network, for <c>cluster alert add NAME --webhook URL</c> and the other HTTP formats.</summary>
internal sealed class WebhookReceiver(RecordingServer server) : IAsyncDisposable
{
    public string Url => $"{server.Url}/hook";

    /// <summary>Has the raw requests, and decides the responses.</summary>
    public RecordingServer Server => server;

    /// <summary>The messages of the webhook format, each once. Delivery is at least once, so receivers go by the id.</summary>
    public IReadOnlyList<WebhookMessage> Messages =>
        [
            .. server
                .Requests.Select(static request => new WebhookMessage(request.Json))
                .DistinctBy(static message => message.Id),
        ];

    public static async Task<WebhookReceiver> StartAsync(Lab lab)
    {
        using NamespaceThread lan = await NamespaceThread.StartAsync("webhook", lab.LanNamespace);
        return new(
            await lan.RunAsync(static () => Task.FromResult(new RecordingServer(IPAddress.Parse(Lab.LanAddress))))
        );
    }

    /// <summary>Returns the first message with the status <c>firing</c>, <c>resolved</c> or <c>test</c> that matches.</summary>
    public async Task<WebhookMessage> WaitForAsync(
        string status,
        Func<WebhookMessage, bool> matches,
        CancellationToken ct
    )
    {
        await Eventually.HoldsAsync(
            $"the webhook has a matching message with the status {status}",
            Eventually.Patience,
            _ => Task.FromResult(Messages.Any(IsAwaited) ? null : $"it has:\n{string.Join('\n', Messages)}"),
            ct
        );
        return Messages.First(IsAwaited);

        bool IsAwaited(WebhookMessage message) => message.Status == status && matches(message);
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();
}

/// <summary>A message in the webhook format of docs/alerts.md.</summary>
internal sealed record WebhookMessage(JsonNode Json)
{
    public string Id => (string)Json["id"]!;

    public string AlertId => (string)Json["alertId"]!;

    public string Status => (string)Json["status"]!;

    public string Kind => (string)Json["problem"]!["kind"]!;

    /// <summary>The name of the subject.</summary>
    public string Subject => (string)Json["problem"]!["subject"]!["name"]!;

    public string Reason => (string)Json["problem"]!["reason"]!;

    public string NextCommand => (string)Json["problem"]!["nextCommand"]!;

    public int RelatedCount => (int)Json["relatedCount"]!;

    public override string ToString() => $"{Status} {Kind} {Subject}: {Json["problem"]!["summary"]} ({Reason})";
}
