using Cluster.Model.Parsing;

namespace Cluster.Control.Exposure;

/// <summary>The part of <see cref="Opening.Find"/> that compares the published ports of one service.</summary>
internal static class PortOpenings
{
    /// <summary>Names a range of ports that change alike once.</summary>
    public static IEnumerable<Opening> Find(ServiceSpec service, ValueList<PortSpec> before)
    {
        ILookup<(PortProtocol, int), Reach> byNumber = before.ToLookup(NumberOf, Reach.Of);
        ILookup<(PortProtocol, int), Reach> byTarget = before
            .DistinctBy(static port => (TargetOf(port), Reach.Of(port)))
            .ToLookup(TargetOf, Reach.Of);
        return from port in service.Ports.Except(before)
            let reach = Reach.Of(port)
            let ofNumber = byNumber[NumberOf(port)]
            let ofTarget = byTarget[TargetOf(port)]
            let past = Opening.DescribePast("it", ofNumber, reach) ?? DescribeTarget(ofTarget, reach)
            where reach.IsOpen && (past is not null || !ofNumber.Any() || !ofTarget.Any())
            group port by (port.Protocol, Change: reach.AsChange + past, IsNew: past is null) into alike
            from range in RangesOf(alike)
            select new Opening(service.Name, $"port {NameOf(range)} {alike.Key.Change}", alike.Key.IsNew);
    }

    /// <summary>Returns names such as "port 80-81:80/tcp".</summary>
    public static IEnumerable<string> NamesOf(IEnumerable<PortSpec> ports) =>
        ports
            .GroupBy(static port => port.Protocol)
            .SelectMany(RangesOf)
            .Select(static range => $"port {NameOf(range)}");

    /// <summary>A port whose number the managers choose is known by its target.</summary>
    public static (PortProtocol, int) NumberOf(PortSpec port) =>
        (port.Protocol, port.PublishedPort > 0 ? port.PublishedPort : -port.TargetPort);

    private static (PortProtocol, int) TargetOf(PortSpec port) => (port.Protocol, port.TargetPort);

    /// <summary>Another number can open a program that was private.</summary>
    private static string? DescribeTarget(IEnumerable<Reach> earlier, Reach now)
    {
        string? past = Opening.DescribePast("its target", earlier, now);
        return past is not null && earlier.Skip(1).Any() ? " (its target was private)" : past;
    }

    private static List<List<PortSpec>> RangesOf(IEnumerable<PortSpec> ports)
    {
        List<List<PortSpec>> ranges = [];
        foreach (PortSpec port in ports.OrderBy(static port => (port.PublishedPort, port.TargetPort)))
        {
            if (ranges is [.., var range] && Continues(range, port))
            {
                range.Add(port);
            }
            else
            {
                ranges.Add([port]);
            }
        }

        return ranges;
    }

    /// <summary>The targets of a range are all the same, or a range too.</summary>
    private static bool Continues(List<PortSpec> range, PortSpec port)
    {
        int step = port.TargetPort - range[^1].TargetPort;
        return range[0].PublishedPort > 0
            && port.PublishedPort == range[^1].PublishedPort + 1
            && step is 0 or 1
            && port.TargetPort == range[0].TargetPort + (step * range.Count);
    }

    private static string NameOf(List<PortSpec> range)
    {
        PortSpec first = range[0];
        string published = first.PublishedPort == 0 ? "" : $"{Span(first.PublishedPort, range[^1].PublishedPort)}:";
        return $"{published}{Span(first.TargetPort, range[^1].TargetPort)}/{PortSyntax.Name(first.Protocol)}";

        static string Span(int from, int to) => from == to ? $"{from}" : $"{from}-{to}";
    }
}
