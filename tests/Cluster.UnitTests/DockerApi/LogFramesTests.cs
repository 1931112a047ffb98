using System.Text;
using Cluster.Api.V1;
using Cluster.DockerApi.Streams;
using Google.Protobuf;
using Xunit;

namespace Cluster.UnitTests.DockerApi;

public sealed class LogFramesTests
{
    /// <summary>Programs read them, JSON say.</summary>
    [Fact]
    public void Parts_of_a_long_line_are_one_line()
    {
        LogFrames frames = new(serviceId: "", isTty: true, withTimes: true, withDetails: false);
        string text = string.Concat(new[] { Line("{", goesOn: true), Line("}", goesOn: false), Line("next", goesOn: false) }
            .Select(line => Encoding.UTF8.GetString(frames.Of(line))));
        const string at = "0001-01-01T00:00:00.000000000Z ";
        Assert.Equal($"{at}{{}}\n{at}next\n", text);
    }

    [Theory]
    [InlineData("", "abc")]
    [InlineData("web", "abc\n")]
    public void Only_the_log_of_a_service_adds_a_missing_line_feed(string serviceId, string expected)
    {
        LogLine line = Line("abc", goesOn: false);
        line.Unterminated = true;
        LogFrames frames = new(serviceId, isTty: true, withTimes: false, withDetails: false);
        Assert.Equal(expected, Encoding.UTF8.GetString(frames.Of(line)));
    }

    private static LogLine Line(string text, bool goesOn) => new() { TaskId = "a", Data = ByteString.CopyFromUtf8(text), GoesOn = goesOn };
}
