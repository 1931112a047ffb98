using Cluster.Api.V1;

namespace Cluster.Cli.Alerts;

/// <summary><c>alert test</c>: sends a message to each receiver, and reports its response.</summary>
internal sealed class AlertTestCommand : CliCommand
{
    private readonly Argument<string[]> _names;

    public AlertTestCommand(CliContext context)
        : base(context, "test", "Send a test message from the leader, and print the receiver's response")
    {
        FormatsReport("{{.Name}} {{.Delivered}}");
        _names = OneOrMore("RECEIVER", "Receiver name");
    }

    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        ForEachAsync(flags.GetRequiredValue(_names), name => TestAsync(daemon, name, ct), ct);

    private async Task TestAsync(DaemonConnection daemon, string name, CancellationToken ct)
    {
        TestReceiverResponse result = await daemon.Alerts.TestAsync(name, ct);
        await daemon.WarnAsync(result.Warnings);
        bool isDelivered = result.Error.Length == 0;
        JsonObject json = new()
        {
            ["Name"] = name,
            ["Delivered"] = isDelivered,
            ["Response"] = result.Response,
            ["Error"] = result.Error,
        };
        await Report.WriteAsync(json);
        string response = result.Response.Length > 0 ? $" ({result.Response})" : "";
        if (!isDelivered)
        {
            throw new CliException($"{name}: {result.Error}{response}");
        }

        await Report.Text.WriteLineAsync($"{name}: delivered{response}");
    }
}
