using Cluster.DockerApi.Streams;
using Cluster.DockerFormat.Reading;
using Xunit;

namespace Cluster.UnitTests.DockerApi;

public sealed class DetachKeysTests
{
    [Fact]
    public void Parses_each_kind_of_key() =>
        Assert.Equal(
            [0, 1, 26, 27, 28, 31, 127, 113],
            DetachKeys.Parse("keys", @"ctrl-@,ctrl-a,ctrl-z,ctrl-[,ctrl-\,ctrl-_,DEL,q")
        );

    [Theory]
    [InlineData("ctrl-1")]
    [InlineData("ctrl-")]
    [InlineData("a,,b")]
    [InlineData("escape")]
    public void Refuses_what_is_no_key(string text)
    {
        ApiException error = Assert.Throws<ApiException>(() => DetachKeys.Parse("keys", text));
        Assert.Contains("is not a key", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Passes_on_held_keys_when_a_different_one_follows()
    {
        DetachKeys keys = new("pq"u8.ToArray());
        Assert.Equal("a"u8.ToArray(), keys.Filter("ap"u8));
        Assert.Equal("p"u8.ToArray(), keys.Held);
        Assert.Equal("pb"u8.ToArray(), keys.Filter("b"u8));
        Assert.False(keys.ArePressed);
    }

    [Fact]
    public void Finds_the_keys_across_reads_and_after_a_false_start()
    {
        DetachKeys keys = new("pq"u8.ToArray());
        Assert.Equal("p"u8.ToArray(), keys.Filter("pp"u8));
        Assert.Empty(keys.Filter("qrest"u8));
        Assert.True(keys.ArePressed);
    }
}
