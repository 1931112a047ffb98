using Cluster.Api.RouteLogs;
using Cluster.Proxy.RouteLogs;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.RouteLogs;

public sealed class AccessLogStorageTests : IDisposable
{
    private static readonly string LongPath = new('x', 1000);

    private readonly StoredLog _log = new();

    private SegmentDirectory Successes => new(_log.Location, default);

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_flood_stays_within_its_limit_and_displaces_no_other_kind()
    {
        _log.Add("/failed", 502);
        V1.RouteLogBatch before = await _log.ReadAsync();
        EntryBuffer flood = _log.Open(V1.RouteLogKind.ClientError);
        for (int count = 1; count <= 20_000; count++)
        {
            flood.Add(new() { Path = LongPath, Status = 404 });
            if (count % 500 == 0)
            {
                flood.Flush();
            }
        }

        Assert.InRange(
            new DirectoryInfo(_log.Location).GetFiles("*", SearchOption.AllDirectories).Sum(file => file.Length),
            14 << 20,
            16 << 20
        );
        V1.RouteLogBatch failures = await _log.ReadAsync(
            new()
            {
                Selection = new() { Statuses = { "5xx" }, SinceTicks = 1 },
            }
        );
        Assert.Equal("/failed", StoredLog.PathsOf(failures));
        Assert.Empty(failures.Warnings);
        V1.RouteLogBatch since = await _log.ReadAsync(new() { Selection = new() { SinceTicks = 1 } });
        Assert.Matches("^client errors before .* are no longer stored$", Assert.Single(since.Warnings));
        V1.RouteLogBatch resumed = await _log.ReadAsync(new() { Positions = { before.Positions } });
        Assert.Equal(
            "some client errors were displaced by newer ones before they were read",
            Assert.Single(resumed.Warnings)
        );
    }

    [Fact]
    public async Task Accounts_for_every_entry_while_the_files_cannot_be_written()
    {
        _log.Add("/first");
        EntryBuffer buffer = _log.Open();
        using (File.OpenHandle(Path.Combine(Successes.Location, "lock"), share: FileShare.None))
        {
            buffer.Add(new() { Path = "/second" });
            Assert.Throws<IOException>(buffer.Flush);
            Parallel.For(2, 5000, _ => buffer.Add(new() { Path = LongPath }));
        }

        buffer.Flush();
        V1.RouteLogBatch all = await _log.ReadAsync();
        Assert.Equal("/second", all.Entries[1].Path);
        Assert.StartsWith($"{5000 - all.Entries.Count} entries were dropped", Assert.Single(all.Warnings));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_reader_that_resumes_gets_each_entry_of_two_proxies_once(int seed)
    {
        Random random = new(seed);
        EntryBuffer[] proxies = [_log.Open(), _log.Open(), _log.Open(V1.RouteLogKind.ServerError)];
        V1.SubscribeRouteLogsRequest request = new();
        RouteLogPositions positions = new();
        List<long> seen = [];
        for (int number = 0; number < 200; number++)
        {
            proxies[random.Next(proxies.Length)].Add(new() { Bytes = number });
            proxies[random.Next(proxies.Length)].Flush();
            if (random.Next(4) == 0)
            {
                await ReadAsync(limit: random.Next(8));
            }
        }

        Array.ForEach(proxies, proxy => proxy.Flush());
        await ReadAsync(int.MaxValue);
        Assert.Equal(Enumerable.Range(0, 200).Select(number => (long)number), seen.Order());

        async Task ReadAsync(int limit)
        {
            V1.RouteLogBatch received = new() { Entries = { (await _log.ReadAsync(request)).Entries.Take(limit) } };
            seen.AddRange(received.Entries.Select(entry => entry.Bytes));
            positions.Advance(received);
            positions.Resume(request, beganTicks: 0);
        }
    }

    [Theory]
    [InlineData(new byte[] { 40 })]
    [InlineData(new byte[] { 40, 0, 9, 1 })]
    [InlineData(new byte[] { 0, 0, 0, 0 })]
    [InlineData(new byte[] { 2, 0, 255, 255 })]
    public async Task Reads_past_what_a_crash_has_left(byte[] rest)
    {
        _log.Add("/before");
        await File.AppendAllBytesAsync(Successes.PathOf(0), rest);
        Assert.Equal("/before", StoredLog.PathsOf(await _log.ReadAsync()));
        _log.Add("/after");
        V1.RouteLogBatch all = await _log.ReadAsync();
        Assert.Equal("/before /after", StoredLog.PathsOf(all));
        Assert.Contains("a file is damaged", Assert.Single(all.Warnings));
    }

    [Theory]
    [InlineData("A.org.", "502", true)]
    [InlineData("*.org", "5xx", true)]
    [InlineData("*", "error", true)]
    [InlineData("", "500-502", true)]
    [InlineData("*.a.org", "502", false)]
    [InlineData("tcp:80", "502", false)]
    [InlineData("a.org", "4xx", false)]
    public void Selects_by_host_and_status(string host, string status, bool matches)
    {
        RouteLogFilter filter = RouteLogFilter
            .Of(
                new()
                {
                    Selection = new() { Host = host, Statuses = { status } },
                }
            )
            .Value;
        Assert.Equal(
            matches,
            filter.Matches(
                new()
                {
                    Host = "a.ORG",
                    Status = 502,
                    Kind = V1.RouteLogKind.ServerError,
                }
            )
        );
    }
}
