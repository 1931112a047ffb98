using System.IO.Pipelines;
using System.Net;
using System.Text;
using Cluster.Proxy.Edge;
using Cluster.UnitTests.Containers;
using Xunit;

namespace Cluster.UnitTests.Routes.Edge;

public sealed class ProxyHeaderParserTests
{
    public static TheoryData<int> Seeds => [1, 2, 3, 4];

    [Theory]
    [InlineData("PROXY TCP4 192.0.2.1 192.0.2.2 0 65535\r\nGET", "40 192.0.2.1:0 192.0.2.2:65535")]
    [InlineData("PROXY TCP6 2001:DB8::1 ::1 1 2\r\n", "32 [2001:db8::1]:1 [::1]:2")]
    [InlineData("PROXY UNKNOWN\r\n", "15")]
    [InlineData("PROXY UNKNOWN ::1 ::1 1 2\r\n", "27")]
    [InlineData("PRO", "Incomplete")]
    [InlineData("PROPFIND /", "Absent")]
    [InlineData("PROXY \n", "Refused")]
    [InlineData("PROXY TCP4 192.0.2.1 192.0.2.2 1 2\n", "Refused")]
    [InlineData("PROXY TCP4 192.0.2.1 192.0.2.2 1 2 \r\n", "Refused")]
    [InlineData("PROXY TCP4 192.0.2.1 192.0.2.2 1 65536\r\n", "Refused")]
    [InlineData("PROXY TCP4 192.0.2.1 192.0.2.2 +1 2\r\n", "Refused")]
    [InlineData("PROXY TCP4 012.0.2.1 192.0.2.2 1 2\r\n", "Refused")]
    [InlineData("PROXY TCP4 10.1 192.0.2.2 1 2\r\n", "Refused")]
    [InlineData("PROXY TCP4 ::1 ::1 1 2\r\n", "Refused")]
    [InlineData("PROXY TCP6 fe80::1%1 ::1 1 2\r\n", "Refused")]
    public void Reads_version_1(string text, string expected) =>
        Assert.Equal(expected, Describe(Encoding.ASCII.GetBytes(text)));

    [Theory]
    [InlineData("2111000CC0000201C0000202010001BB47", "28 192.0.2.1:256 192.0.2.2:443")]
    [InlineData("2011000CC0000201C0000202010001BB", "28")]
    [InlineData("20000000", "16")]
    [InlineData("21000000", "16")]
    [InlineData("2111000CC0", "Incomplete")]
    [InlineData("2121000CC0000201C0000202010001BB", "Refused")]
    [InlineData("2112000CC0000201C0000202010001BB", "Refused")]
    [InlineData("31110000", "Refused")]
    [InlineData("22110000", "Refused")]
    [InlineData("21110FF0", "Incomplete")]
    [InlineData("21110FF1", "Refused")]
    public void Reads_version_2(string hex, string expected) =>
        Assert.Equal(expected, Describe(Convert.FromHexString(ProxyHeaders.Signature + hex)));

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Fuzzed_bytes_get_one_result_however_many_have_arrived(int seed)
    {
        Random random = new(seed);
        HashSet<Type> kinds = [];
        for (int round = 0; round < 3000; round++)
        {
            byte[] bytes = [.. Mutate(Generate(random, out _), random), .. new byte[ProxyHeaderParser.MaxBytes]];
            int count = 0;
            while (ProxyHeaderParser.Parse(bytes.AsSpan(0, count)) is ProxyHeader.Incomplete)
            {
                count++;
            }

            ProxyHeader first = ProxyHeaderParser.Parse(bytes.AsSpan(0, count));
            Assert.InRange(count, 1, ProxyHeaderParser.MaxBytes);
            Assert.Equal(first, ProxyHeaderParser.Parse(bytes));
            Assert.Equal(count, (first as ProxyHeader.Complete)?.Length ?? count);
            if (
                first is ProxyHeader.Complete { Source: { } from, Destination: { } to }
                && bytes.AsSpan().StartsWith("PROXY TCP4"u8)
            )
            {
                // Such a line has only one spelling.
                Assert.Equal(ProxyHeaders.Of(1, from, to, padding: 0), bytes[..count]);
            }

            kinds.Add(first.GetType());
        }

        Assert.Equal(3, kinds.Count);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_header_in_any_pieces_is_read_and_leaves_the_rest(int seed)
    {
        Random random = new(seed);
        for (int round = 0; round < 200; round++)
        {
            byte[] header = Generate(random, out ProxyHeader expected);
            bool isSent = round % 4 > 0;
            byte[] bytes = [.. isSent ? header : [], .. "PROPFIND"u8];
            Pipe pipe = new(
                new(readerScheduler: PipeScheduler.Inline, minimumSegmentSize: 16, useSynchronizationContext: false)
            );
            Task<ProxyHeader> reading = ProxyHeaderReader.ReadAsync(pipe.Reader, TimeProvider.System);
            foreach (byte[] piece in bytes.Chunk(random.Next(1, 20)))
            {
                await pipe.Writer.WriteAsync(piece);
                await Task.Yield();
            }

            await pipe.Writer.CompleteAsync();
            Assert.Equal(isSent ? expected : new ProxyHeader.Absent(), await reading);
            Assert.Equal("PROPFIND", Encoding.ASCII.GetString((await pipe.Reader.ReadAsync()).Buffer));
        }
    }

    [Fact]
    public async Task A_peer_that_stalls_is_refused_and_one_that_closes_is_not()
    {
        Pipe pipe = new();
        await pipe.Writer.WriteAsync("PROXY TCP4"u8.ToArray());
        Assert.IsType<ProxyHeader.Refused>(await ProxyHeaderReader.ReadAsync(pipe.Reader, new FastTime()));
        await pipe.Writer.CompleteAsync();
        Assert.IsType<ProxyHeader.Incomplete>(await ProxyHeaderReader.ReadAsync(pipe.Reader, TimeProvider.System));
    }

    private static string Describe(byte[] bytes) =>
        ProxyHeaderParser.Parse(bytes) switch
        {
            ProxyHeader.Complete header => $"{header.Length} {header.Source} {header.Destination}".Trim(),
            var other => other.GetType().Name,
        };

    private static byte[] Generate(Random random, out ProxyHeader expected)
    {
        byte[] address = new byte[random.Next(2) == 0 ? 4 : 16];
        IPEndPoint from = NextEndPoint();
        IPEndPoint to = NextEndPoint();
        byte[] header = ProxyHeaders.Of(random.Next(1, 3), from, to, random.Next(100));
        expected = new ProxyHeader.Complete(header.Length, from, to);
        return header;

        IPEndPoint NextEndPoint()
        {
            random.NextBytes(address);
            return new(new IPAddress(address), random.Next(1 << 16));
        }
    }

    private static byte[] Mutate(byte[] bytes, Random random)
    {
        for (int left = random.Next(1, 4); left > 0; left--)
        {
            int at = random.Next(bytes.Length);
            byte[] inserted =
                random.Next(2) == 0 ? [(byte)random.Next(256)] : random.GetItems(" \r\n\0.:%+-09x"u8, random.Next(3));
            bytes = [.. bytes[..at], .. inserted, .. bytes[(at + random.Next(2))..]];
        }

        return bytes;
    }
}
