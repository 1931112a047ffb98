using System.Text.Json.Nodes;
using Cluster.Api.Codec;
using Cluster.Compose.Export;
using Cluster.DockerApi.Http;
using Cluster.DockerApi.Services;
using Cluster.DockerFormat;
using Cluster.DockerFormat.Reading;
using Cluster.Model.Specs;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Compose;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Readiness;

/// <summary>Readiness, HTTP and TCP checks in flags, Compose files and Docker's API.</summary>
public sealed class CheckSettingTests
{
    private const string Both = "healthcheck: {x-cluster-tcp: 81}\nx-cluster-readiness: {http: /up, retries: 2}";

    private readonly ComposeDirectory _directory = new();

    [Theory]
    [InlineData(Both, "--health-tcp 81 --readiness-http /up --readiness-retries 2", "TCP 81|HTTP /up")]
    [InlineData("healthcheck: {x-cluster-http: '81/a?b=1'}", "--health-http 81/a?b=1", "HTTP 81/a?b=1|")]
    [InlineData("x-cluster-readiness: {tcp: 81, timeout: 2s}", "--readiness-tcp 81 --readiness-timeout 2s", "|TCP 81")]
    [InlineData(
        "x-cluster-readiness: {test: up, interval: 1s}",
        "--readiness-cmd up --readiness-interval 1s",
        "|CMD-SHELL up"
    )]
    public async Task Keys_their_export_and_flags_give_the_same_checks(string keys, string flags, string tests)
    {
        StackSpec stack = _directory.Stack(ComposeDirectory.Around(keys));
        ContainerSpec read = stack.Services[0].Container;
        Assert.Equal(tests, TestsOf(read));
        Assert.Equal(stack, _directory.Stack(ComposeWriter.Write(stack)));

        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        await daemon.OkAsync(["service", "create", "-d", .. flags.Split(' '), "lab/web:1"]);
        ContainerSpec sent = Assert
            .IsType<V1.CreateServiceRequest>(Assert.Single(daemon.Control.Changes))
            .Spec.ToModel()
            .Container;
        Assert.Equal((read.HealthCheck, read.Readiness), (sent.HealthCheck, sent.Readiness));
    }

    [Theory]
    [InlineData("--readiness-interval", "1s", "TCP 81|HTTP /up")]
    [InlineData("--readiness-tcp", "82", "TCP 81|TCP 82")]
    [InlineData("--readiness-cmd", "", "TCP 81|")]
    [InlineData("--health-cmd", "up", "CMD-SHELL up|HTTP /up")]
    public async Task An_update_changes_only_what_it_names(string flag, string value, string tests)
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        daemon.Control.Services.Add(Records.Service(_directory.Service(Both).ToProto()));
        daemon.Control.Counts.Add(new());

        await daemon.OkAsync("service", "update", "-d", flag, value, "app_web");

        Assert.Equal(
            tests,
            TestsOf(
                Assert.IsType<V1.UpdateServiceRequest>(Assert.Single(daemon.Control.Changes)).Spec.ToModel().Container
            )
        );
    }

    [Theory]
    [InlineData("--readiness-http / --readiness-tcp 80")]
    [InlineData("--health-cmd up --health-http /")]
    public async Task Refuses_two_kinds_of_one_check(string flags)
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        string error = await daemon.FailAsync(["service", "create", "-d", .. flags.Split(' '), "lab/web:1"]);
        Assert.Contains("cannot be combined", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("x-cluster-readiness: {interval: 1s}", "needs one of the keys")]
    [InlineData("x-cluster-readiness: {http: /, tcp: 80}", "give only one")]
    [InlineData("x-cluster-readiness: {http: 'http://web.test/'}", "without a host")]
    [InlineData("x-cluster-readiness: {http: '/a b'}", "or spaces")]
    [InlineData("x-cluster-readiness: {tcp: 0}", "1 to 65535")]
    [InlineData("x-cluster-readiness: {tcp: 80, start_period: 1s}", "start_period")]
    [InlineData("healthcheck: {x-cluster-tcp: 65536}", "1 to 65535")]
    [InlineData("healthcheck: {test: up, x-cluster-http: /}", "give only one")]
    public void Refuses_bad_keys(string keys, string error) =>
        Assert.Contains(
            error,
            string.Concat(_directory.Read(ComposeDirectory.Around(keys)).Errors),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("{}", "TCP 81|HTTP /up")]
    [InlineData("""{"Healthcheck":{"Retries":5}}""", "TCP 81|HTTP /up")]
    [InlineData("""{"Healthcheck":{"Test":["NONE"]}}""", "NONE|HTTP /up")]
    [InlineData("""{"Readiness":null}""", "TCP 81|")]
    public void A_Docker_update_keeps_the_checks_that_it_does_not_name(string container, string tests)
    {
        JsonObject body = new() { ["TaskTemplate"] = new JsonObject { ["ContainerSpec"] = JsonNode.Parse(container) } };
        FieldHistory.Keep(body, ServiceJson.Of(_directory.Service(Both)), new ApiVersion(44));

        Assert.Equal(tests, TestsOf(ServiceReader.Read(body, 1).Container));
    }

    private static string TestsOf(ContainerSpec container) =>
        $"{TestOf(container.HealthCheck)}|{TestOf(container.Readiness)}";

    private static string TestOf(HealthCheck? check) => check is null ? "" : string.Join(' ', check.Test);
}
