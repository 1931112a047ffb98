using Cluster.Control.Alerts;
using Cluster.Model.Alerts;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Testing.Control;
using Cluster.UnitTests.Problems;
using Xunit;

namespace Cluster.UnitTests.Alerts;

public sealed class FilterWarningsTests
{
    private readonly ControlScene _scene = new ProblemScene().Control;

    public FilterWarningsTests()
    {
        AddStack("shop");
        AddStack("blog");
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("", "n1")]
    [InlineData("", "managers")]
    [InlineData("", "blog_web")]
    [InlineData("shop", "")]
    [InlineData("shop", "shop_web")]
    [InlineData("shop", "shop.example.org")]
    public void Accepts_a_silence_of_what_exists(string stack, string subject) =>
        Assert.Empty(FilterWarnings.Of(_scene.State, new SilenceSpec { Stack = stack, Subject = subject }));

    [Theory]
    [InlineData("", "web", "the cluster has no node")]
    [InlineData("shpo", "", "the silence selects stack 'shpo'")]
    [InlineData("shop", "n1", "stack shop has no")]
    [InlineData("shop", "blog_web", "stack shop has no")]
    [InlineData("shop", "blog.example.org", "stack shop has no")]
    public void Warns_of_a_silence_that_cannot_match(string stack, string subject, string warning)
    {
        SilenceSpec silence = new() { Stack = stack, Subject = subject };
        Assert.StartsWith(warning, Assert.Single(FilterWarnings.Of(_scene.State, silence)), StringComparison.Ordinal);
    }

    private void AddStack(string name) =>
        _scene.AddService($"{name}_web", 1, spec =>
            spec with
            {
                Labels = Labels.Empty.With(StackRecord.Label, name),
                Routes = [new RouteSpec { Host = $"{name}.example.org", Port = 80 }],
            }
        );
}
