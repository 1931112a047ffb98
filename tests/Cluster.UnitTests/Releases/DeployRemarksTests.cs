using Cluster.Control.Api;
using Cluster.Control.Releases;
using Xunit;
using static Cluster.UnitTests.Releases.ReleaseScene;

namespace Cluster.UnitTests.Releases;

public sealed class DeployRemarksTests
{
    private readonly ReleaseScene _scene = new();

    [Theory]
    [InlineData("", "^app_db sets no health check")]
    [InlineData("healthcheck: {disable: true}", "^the health check of app_db is turned off")]
    [InlineData("healthcheck: {test: pg_isready}", "^$")]
    [InlineData("x-cluster-readiness: {tcp: 5432}", "^$")]
    public void Notes_an_awaited_service_without_a_check(string keys, string pattern)
    {
        DeployRemarks remarks = Deploy(
            Entry("db:1", keys),
            Entry("web:1", "depends_on: {db: {condition: service_healthy}}")
        );
        Assert.Matches(pattern, string.Concat(remarks.Notes));
    }

    [Theory]
    [InlineData("volumes: ['data:/data']", "^$")]
    [InlineData("volumes: ['data:/data'], deploy: {replicas: 2}", "app_data")]
    [InlineData("x-cluster-routes: ['a.test,forward-auth=http://auth']", "^service app_web: .*auth")]
    public void Warns_of_split_volumes_and_closed_routes(string keys, string pattern) =>
        Assert.Matches(pattern, string.Concat(Deploy(Entry("web:1", keys)).Warnings));

    [Fact]
    public void A_deployment_without_changes_names_the_services_that_are_down()
    {
        _scene.Deploy(Entry("web:1"));
        _scene.Problems.Crash = static _ => Exit;
        _scene.Run();

        Assert.Equal($"service app_web is down: {Exit}", Assert.Single(Deploy(Entry("web:1")).Warnings));
    }

    private DeployRemarks Deploy(params string[] entries)
    {
        DeployOrder order = _scene.Order(entries);
        StackDeployment deployed = _scene.Apply(order);
        return DeployRemarks.Of(_scene.Control.State, order.Spec, deployed, seesAll: true);
    }
}
