using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.Model.Ids;
using Cluster.Network.Discovery;
using Cluster.Network.Dns;
using Cluster.UnitTests.Manager.EventLoop;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Network;

public sealed class DnsTests
{
    private const string Header = "1234 0100 0001 0000 0000 0000", Web = "03 576562 00", Address = " 0001 0001",
        Options = " 00 0029 04d0 00000000 0000";

    [Fact]
    public void Reads_a_question()
    {
        Assert.Equal(new DnsQuestion("web", DnsType.Address, 21, 512, false), Parse(Bytes(Header + Web + Address)));
        Assert.Equal(
            new DnsQuestion("web", DnsType.Address, 21, 1232, true), Parse(Bytes("1234 0100 0001 0000 0000 0001" + Web + Address + Options)));
        Assert.Equal("", Parse(Bytes(Header + "00" + Address))!.Name);
        Assert.Equal((DnsType)28, Parse(Bytes(Header + Web + "001c 0001"))!.Type);
    }

    [Theory]
    [InlineData("1234 8100 0001 0000 0000 0000" + Web + Address)] // an answer
    [InlineData("1234 2900 0001 0000 0000 0000" + Web + Address)] // an update
    [InlineData("1234 0100 0002 0000 0000 0000" + Web + Address + Web + Address)] // two questions
    [InlineData(Header + "c00c" + Address)] // a pointer to itself
    public void Refuses_what_is_no_plain_query(string hex) => Assert.Null(Parse(Bytes(hex)));

    [Fact]
    public void Truncated_queries_are_none()
    {
        byte[] query = Bytes(Header + Web + Address);
        for (int length = 0; length < query.Length; length++) Assert.Null(Parse(query[..length]));
        Assert.Null(Parse([.. query[..12], .. Enumerable.Repeat((byte)1, 600)]));
    }

    [Fact]
    public void Answers_with_the_golden_bytes()
    {
        byte[] query = Bytes(Header + Web + Address);
        Assert.Equal(
            Bytes(
                "1234 8180 0001 0002 0000 0000" + Web + Address + "c00c 0001 0001 00000005 0004 0a000105" + "c00c 0001 0001 00000005 0004 0a000106"),
            DnsAnswer.Addresses(query, Parse(query)!, [IPAddress.Parse("10.0.1.5"), IPAddress.Parse("10.0.1.6")], 512));
        Assert.Equal(Bytes("1234 8180 0001 0000 0000 0000" + Web + Address), DnsAnswer.Addresses(query, Parse(query)!, [], 512));
        Assert.Equal(Bytes("1234 8182 0001 0000 0000 0000" + Web + Address), DnsAnswer.Failure(query, Parse(query)!));
        byte[] reverse = Bytes(Header + Web + "000c 0001"), modern = Bytes("1234 0100 0001 0000 0000 0001" + Web + Address + Options);
        Assert.Equal(
            Bytes("1234 8180 0001 0001 0000 0000" + Web + "000c 0001" + "c00c 000c 0001 00000005 0007 0161 0362 6364 00"),
            DnsAnswer.Pointer(reverse, Parse(reverse)!, "a.bcd"));
        Assert.Equal(Bytes("1234 8180 0001 0000 0000 0001" + Web + Address + Options), DnsAnswer.Addresses(modern, Parse(modern)!, [], 512));
    }

    [Fact]
    public void Says_when_not_all_addresses_fit()
    {
        byte[] query = Bytes(Header + Web + Address);
        IPAddress[] many = [.. Enumerable.Range(0, 100).Select(i => new IPAddress([10, 0, 1, (byte)i]))];
        byte[] answer = DnsAnswer.Addresses(query, Parse(query)!, many, 512);
        Assert.Equal(0x83, answer[2]);
        Assert.Equal((512 - 21) / 16, answer[7]);
        Assert.Equal(21 + answer[7] * 16, answer.Length);
        Assert.Equal(0x81, DnsAnswer.Addresses(query, Parse(query)!, many, ushort.MaxValue)[2]);
    }

    [Fact]
    public void Knows_the_answer_to_its_own_question()
    {
        byte[] query = Bytes(Header + Web + Address), answer = DnsAnswer.Failure(query, Parse(query)!);
        Assert.True(DnsAnswer.Fits(query, Parse(query)!, answer));
        Assert.Equal(DnsOutcome.ServerFailure, DnsAnswer.OutcomeOf(answer));
        Assert.False(DnsAnswer.Fits(query, Parse(query)!, query));
        Assert.False(DnsAnswer.Fits(query, Parse(query)!, answer[..20]));
        Assert.False(DnsAnswer.Fits(query, Parse(query)!, [0x12, 0x35, .. answer[2..]]));
        answer[13] = (byte)'x';
        Assert.False(DnsAnswer.Fits(query, Parse(query)!, answer));
    }

    [Fact]
    public async Task Askers_that_go_away_do_not_use_up_the_forwarder()
    {
        using Socket server = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        DnsForwarder forwarder = Forwarder(new StoppedTime(), ((IPEndPoint)server.LocalEndPoint!).Port);
        byte[] query = Bytes(Header + Web + Address), buffer = new byte[100];
        using CancellationTokenSource gone = new();
        Task<byte[]?>[] asked = [.. Enumerable.Range(0, DnsQuota.MaxOfTask)
            .Select(_ => forwarder.AskAsync([IPAddress.Loopback], query, Parse(query)!, false, gone.Token))];
        Assert.Null(await forwarder.AskAsync([IPAddress.Loopback], query, Parse(query)!, false, default)); // one too many
        await gone.CancelAsync();
        foreach (Task<byte[]?> one in asked) await Assert.ThrowsAnyAsync<OperationCanceledException>(() => one);
        while (server.Available > 0) await server.ReceiveAsync(buffer);
        Task<byte[]?> next = forwarder.AskAsync([IPAddress.Loopback], query, Parse(query)!, false, default);
        EndPoint asker = (await server.ReceiveFromAsync(buffer, new IPEndPoint(IPAddress.Any, 0))).RemoteEndPoint;
        await server.SendToAsync(DnsAnswer.Failure(query, Parse(query)!), asker);
        Assert.NotNull(await next);
    }

    [Fact]
    public async Task Nobody_waits_again_for_a_server_that_was_silent()
    {
        IPAddress first = IPAddress.Parse("127.0.0.2");
        using Socket server = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        int port = ((IPEndPoint)server.LocalEndPoint!).Port;
        DnsForwarder forwarder = Forwarder(new StoppedTime(), port);
        await AskAsync(); // nobody is at the first address
        using Socket silent = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        silent.Bind(new IPEndPoint(first, port));
        await AskAsync();
        Assert.Equal(0, silent.Available);

        async Task AskAsync()
        {
            byte[] query = Bytes(Header + Web + Address), answer = [.. query];
            (answer[2], answer[3]) = (0x81, 0x80);
            Task<byte[]?> asking = forwarder.AskAsync([first, IPAddress.Loopback], query, Parse(query)!, false, default);
            SocketReceiveFromResult asker = await server.ReceiveFromAsync(new byte[100], new IPEndPoint(IPAddress.Any, 0));
            await server.SendToAsync(answer, asker.RemoteEndPoint);
            Assert.Equal(answer, await asking);
        }
    }

    [Fact]
    public async Task A_task_has_a_limited_number_of_connections()
    {
        using CancellationTokenSource ending = new();
        using DnsListener listener = new();
        Task running = listener.RunAsync((_, _, _) => Task.FromResult<byte[]?>(null), new StoppedTime(), ending.Token);
        List<Socket> open = [];
        for (int i = 0; i <= DnsListener.MaxConnections; i++)
        {
            open.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
            await open[i].ConnectAsync(DnsListener.Address, listener.TcpPort);
        }

        Assert.Equal(0, await open[^1].ReceiveAsync(new byte[1])); // closed
        Assert.False(open[0].Poll(0, SelectMode.SelectRead));
        foreach (Socket socket in open) socket.Dispose();
        await ending.CancelAsync();
        await running;
    }

    [Theory]
    [InlineData("1234 2900 0001 0000 0000 0000" + Web + Address, "1234 a984 0000 0000 0000 0000")] // an update: NOTIMP
    [InlineData("1234 0100 0000 0000 0000 0000", "1234 8181 0000 0000 0000 0000")] // no question: FORMERR
    [InlineData(Header + Web + "0010 0003", "1234 8185 0001 0000 0000 0000" + Web + "0010 0003")] // CH TXT: REFUSED
    [InlineData("1234 8100 0001 0000 0000 0000" + Web + Address, null)] // a response
    [InlineData("1234 01", null)]
    public async Task Answers_an_unusual_query_at_once(string query, string? expected)
    {
        TaskNameServer server =
            new(new TaskId(1), [], () => [], () => new Dictionary<NetworkId, DnsRecords>(), forwarder: null);
        Assert.Equal(
            expected is null ? null : Bytes(expected), await server.AnswerAsync(Bytes(query), overTcp: false, default));
    }

    [Fact]
    public void Takes_a_bare_format_error_of_a_server_without_edns()
    {
        byte[] query = Bytes(Header + Web + Address);
        Assert.True(DnsAnswer.Fits(query, Parse(query)!, Bytes("1234 8101 0000 0000 0000 0000")));
        Assert.False(DnsAnswer.Fits(query, Parse(query)!, Bytes("1234 8103 0000 0000 0000 0000")));
    }

    [Fact]
    public void Busy_tasks_share_a_reserve_and_leave_each_other_task_its_share()
    {
        DnsQuota quota = new(new StoppedTime(), NullLogger.Instance);
        int[] taken = [.. Enumerable.Range(1, 11)
            .Select(task => Enumerable.Range(0, 2000).Count(_ => quota.TryTake(new((UInt128)task))))];
        Assert.Equal([.. Enumerable.Repeat(1024, 9), 256, 128], taken);
        quota.Release(new TaskId(1));
        Assert.Equal([true, false], new[] { quota.TryTake(new TaskId(11)), quota.TryTake(new TaskId(11)) });
    }

    [Fact]
    public async Task One_visit_to_a_namespace_opens_all_waiting_sockets_or_fails_them()
    {
        List<(Func<bool> Work, TaskCompletionSource Done)> visits = [];
        SocketOpener opener = new(work =>
        {
            visits.Add((work, new TaskCompletionSource()));
            return visits[^1].Done.Task;
        });
        Task<Socket>[] sockets = [Open(), Open(), Open()];
        Assert.Single(visits).Work();
        Assert.DoesNotContain(sockets, socket => socket.IsCompleted); // the thread in the namespace must not complete tasks
        visits[0].Done.SetResult();
        foreach (Socket socket in await Task.WhenAll(sockets)) socket.Dispose();
        sockets = [Open(), Open()];
        visits[1].Done.SetException(new IOException("the namespace is gone"));
        foreach (Task<Socket> socket in sockets) await Assert.ThrowsAsync<IOException>(() => socket);

        Task<Socket> Open() => opener.OpenAsync(() => new Socket(SocketType.Dgram, ProtocolType.Udp));
    }

    internal static DnsForwarder Forwarder(TimeProvider time, int port = DnsListener.Port) =>
        new(new TaskId(1), new DnsQuota(time, NullLogger.Instance), time, port);

    internal static byte[] Query(string name, DnsType type) =>
        [
            .. Bytes(Header), .. name.Split('.').SelectMany(label => (byte[])[(byte)label.Length, .. Encoding.ASCII.GetBytes(label)]), 0, 0,
            (byte)type, 0, 1,
        ];

    private static DnsQuestion? Parse(byte[] message) => DnsQuestion.TryParse(message, out DnsQuestion question) ? question : null;

    private static byte[] Bytes(string hex) => Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));
}
