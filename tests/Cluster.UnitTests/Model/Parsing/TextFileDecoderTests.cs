using System.Text;
using Cluster.Model.Parsing;
using Xunit;

namespace Cluster.UnitTests.Model.Parsing;

public sealed class TextFileDecoderTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void Reads_text_with_and_without_its_mark(string name)
    {
        Encoding encoding = Encoding.GetEncoding(name);
        byte[] text = encoding.GetBytes("PASSWORD=grün 🌱\r\n");
        Assert.Equal("PASSWORD=grün 🌱\r\n", TextFileDecoder.Decode([.. encoding.GetPreamble(), .. text], "a").Value);
        Assert.Equal(name == "utf-8", TextFileDecoder.Decode(text, "a").IsOk);
    }

    [Theory]
    [InlineData(new byte[] { (byte)'a', (byte)'\n', (byte)'g', 0xFC, (byte)'n' }, 2)]
    [InlineData(new byte[] { 0xC3 }, 1)]
    [InlineData(new byte[] { 0xED, 0xA0, 0x80 }, 1)]
    [InlineData(new byte[] { 0xFF, 0xFE, (byte)'a', 0, (byte)'\r', 0, 0, 0xD8, (byte)'a', 0 }, 2)]
    [InlineData(new byte[] { 0xFF, 0xFE, (byte)'a' }, 1)]
    [InlineData(new byte[] { (byte)'a', 0, (byte)'b', 0 }, 1)]
    public void Names_the_line_that_is_no_text(byte[] content, int line) =>
        Assert.Equal($"a.env, line {line}: {TextFileDecoder.Advice}", TextFileDecoder.Decode(content, "a.env").Error!.Message);

    [Fact]
    public void Nothing_is_a_text_too() => Assert.Equal("", TextFileDecoder.Decode([], "a").Value);
}
