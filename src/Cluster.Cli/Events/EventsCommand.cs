using Cluster.Api.V1;
using Cluster.DockerFormat.Events;
using Cluster.Model.Time;
using Grpc.Core;

namespace Cluster.Cli.Events;

/// <summary>
/// <c>events</c>: shows changes in the cluster and their actors, live or as far back as the managers keep them.
/// </summary>
internal sealed class EventsCommand : CliCommand
{
    private readonly Option<string> _since;
    private readonly Option<string> _until;
    private readonly Option<string[]> _filter;
    private readonly Option<string> _format;

    public EventsCommand(CliContext context)
        : base(context, "events", "Show changes in the cluster and who requested them: in real time, or past events "
            + "with --since")
    {
        _since = Text("--since", $"Show events since this time: {PointInTime.Forms}");
        _until = Text("--until", "Show events until this time, then exit");
        _filter = Texts(
            "--filter",
            "Show only events with key=value: type (cluster, config, network, node, secret, service, stack, task, volume), event (create, update, "
                + "remove), node, service, by",
            "-f");
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Type}} {{.Action}} {{.By}}'");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListFilter filter = ListFilter.Parse(flags.GetValue(_filter) ?? [], "type", "event", "node", "service", "by")
            .Only("type", "cluster", "config", "network", "node", "secret", "service", "stack", "task", "volume")
            .Only("event", "create", "update", "remove");
        ClusterTime since = PointInTime.Parse("--since", flags.GetValue(_since), Context.Time);
        ClusterTime until = PointInTime.Parse("--until", flags.GetValue(_until), Context.Time);
        if (!until.IsNone && until < since) throw new CliException("--until is before --since");

        EventReader reader = await EventReader.OfAsync(daemon, ct);
        WatchRequest request = new() { SinceTicks = since.Ticks, UntilTicks = until.Ticks, WithPrevious = true,
            WithVolumes = true };
        await PrintAsync(ending => PrintAsync(daemon, request, reader, filter, flags.GetValue(_format), ending), isEndless: true, ct);
    }

    private async Task PrintAsync(
        DaemonConnection daemon, WatchRequest request, EventReader reader, ListFilter filter, string? format, CancellationToken ct)
    {
        using AsyncServerStreamingCall<WatchBatch> watch = daemon.Watch.Watch(request, cancellationToken: ct);
        try
        {
            while (await watch.ResponseStream.MoveNext(ct))
            {
                WatchBatch batch = watch.ResponseStream.Current;
                if (batch.Incomplete) await Context.Error.WriteLineAsync("cluster: some events in this time range are no longer retained");
                foreach (ClusterEvent one in reader.Read(batch).Where(one => IsWanted(one, filter)))
                    await Output.WriteLineAsync(ObjectFormat.Render(format, one.ToJson()) ?? Line(one));
                await Output.FlushAsync(ct);
            }
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw daemon.Explain(e);
        }
    }

    private static bool IsWanted(ClusterEvent one, ListFilter filter) =>
        filter.Allows("type", type => type == one.Type)
        && filter.Allows("event", action => action == one.Action)
        && filter.Allows("by", by => one.By == by || one.ByName == by || one.By.EndsWith(":" + by, StringComparison.Ordinal)
            || (by == "managers" && ActorText.IsOfManagers(one.By)))
        && filter.Allows("node", node => (one.Type == "node" && IsNamed(one, node))
        || (one.Type is "task" or "volume" && one.Attribute("node") == node))
        && filter.Allows("service", service => (one.Type == "service" && IsNamed(one, service))
            || (one.Type == "task" && one.Attribute("name").StartsWith(service + ".", StringComparison.Ordinal)));

    private static string Line(ClusterEvent one)
    {
        IEnumerable<string> told = one.Attributes.Append(new("by", one.ByName))
            .Select(pair => Visible.Value($"{pair.Key}={pair.Value.ReplaceLineEndings(" ")}"));
        return $"{one.Time} {one.Type} {one.Action} {one.Id} ({string.Join(", ", told)})";
    }

    private static bool IsNamed(ClusterEvent one, string name) => one.Attribute("name") == name || one.Id.StartsWith(name, StringComparison.Ordinal);
}
