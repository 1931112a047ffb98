using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cluster.UnitTests.Routes.Middlewares;

public sealed class LimitTests : ScriptedSite
{
    [Theory]
    [InlineData("client", "X-Forwarded-For: 10.0.0.1", 429)]
    [InlineData("host", "Host: A.org.:80", 429)]
    [InlineData("host", "Host: b.org", 200)]
    [InlineData("header:X-Key", "X-Key: other", 200)]
    public async Task Refuses_requests_after_the_burst_of_their_key(string key, string header, int expected)
    {
        await RouteAsync($"rate-limit=1/h,rate-limit-burst=2,rate-limit-by={key}");
        await GetAsync("/");
        await GetAsync("/");

        // Neither the removal of idle keys nor a new task resets a limit.
        Advance(TimeSpan.FromMinutes(1));
        SiteTask++;
        await RouteAsync($"rate-limit=1/h,rate-limit-burst=2,rate-limit-by={key}");
        SiteResponse refused = await GetAsync("/");
        Assert.Equal((429, "3600", 2), (refused.Status, refused["Retry-After"], Requests));
        Assert.Equal(expected, (await GetAsync("/", header)).Status);
    }

    [Fact]
    public async Task Admits_requests_again_at_the_rate()
    {
        await RouteAsync("rate-limit=200/s,rate-limit-burst=1");
        for (int sent = 0; sent < 100_000 && Requests < 5; sent++)
        {
            await GetAsync("/");
        }

        Assert.Equal(5, Requests);
    }

    [Fact]
    public async Task Counts_a_request_until_its_response_has_ended()
    {
        TaskCompletionSource ending = new();
        Site = async context =>
        {
            await context.Response.WriteAsync("open");
            await ending.Task;
        };
        await RouteAsync("max-requests=1");
        await using Stream open = await Client.GetStreamAsync("http://a.org/");
        Assert.Equal(429, (await GetAsync("/")).Status);
        ending.SetResult();
        await open.CopyToAsync(Stream.Null);
        Assert.Equal("200 open", (await GetAsync("/")).Text);
    }
}
