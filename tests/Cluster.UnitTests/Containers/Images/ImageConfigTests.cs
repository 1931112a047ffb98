using Cluster.Containers.Images;
using Xunit;

namespace Cluster.UnitTests.Containers.Images;

public sealed class ImageConfigTests
{
    [Fact]
    public void Takes_as_much_as_a_service_may_say() => Assert.Equal(1000, Of(new ProcessDocument { Env = Variables(1000) }).Env.Count);

    /// <summary>Those for telephones do, and no container pays for it.</summary>
    [Fact]
    public void May_listen_on_any_number_of_ports() =>
        Assert.NotEmpty(Of(new ProcessDocument { Ports = Variables(10_001).ToDictionary(name => name, _ => (object?)null) }).Ports);

    [Fact]
    public void Refuses_lists_that_each_container_would_pay_for()
    {
        Assert.Equal("Env of the image's configuration has 1001 entries, more than 1000", Refusal(new ProcessDocument { Env = Variables(1001) }));
        Assert.StartsWith(
            "Volumes of",
            Refusal(new ProcessDocument { Volumes = Variables(1001).ToDictionary(name => name, _ => (object?)null) }),
            StringComparison.Ordinal);
        string text = new('x', 150_000);
        Assert.Equal(
            "the image's container configuration has 300000 characters, more than 262144",
            Refusal(new ProcessDocument { Command = [text], User = text }));
    }

    private static ImageConfig Of(ProcessDocument process) => ImageConfig.Of(new ConfigDocument { Config = process });

    private static string Refusal(ProcessDocument process) => Assert.Throws<ImageFormatException>(() => Of(process)).Message;

    private static List<string> Variables(int count) => [.. Enumerable.Range(0, count).Select(i => $"V{i}=1")];
}
