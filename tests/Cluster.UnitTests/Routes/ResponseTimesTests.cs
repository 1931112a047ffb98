using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cluster.UnitTests.Routes;

/// <summary>Whether a client that leaves after five seconds has timed out, or has cancelled a long poll.</summary>
public sealed class ResponseTimesTests
{
    private readonly ResponseTimes _times = new();

    [Theory]
    [InlineData("/items/7?page=1", true)]
    [InlineData("/items/42?page=last", true)]
    [InlineData("/items/7?page=1&wait=30", false)]
    [InlineData("/events", false)]
    public void Only_requests_like_those_that_were_quick_time_out(string target, bool isOverdue)
    {
        Respond("/items/7?page=1", seconds: 0.1, count: 3);
        Assert.Equal(isOverdue, IsOverdue(target));
    }

    [Theory]
    [InlineData("/", "*/*", true)]
    [InlineData("/shop", "text/html,*/*", true)]
    [InlineData("/?wait=30", "*/*", false)]
    public void A_page_times_out_even_if_it_was_never_served(string target, string accept, bool isOverdue) =>
        Assert.Equal(isOverdue, IsOverdue(target, accept));

    [Fact]
    public void A_long_poll_that_is_sometimes_quick_does_not_time_out()
    {
        Respond("/events", seconds: 0.1, count: 2);
        Assert.False(IsOverdue("/events"));

        Respond("/events", seconds: 30, count: 1);
        Respond("/events", seconds: 0.1, count: 20);
        Assert.False(IsOverdue("/events"));
    }

    [Fact]
    public void One_slow_response_is_forgotten()
    {
        Respond("/items", seconds: 30, count: 1);
        Respond("/items", seconds: 0.1, count: 200);
        Assert.True(IsOverdue("/items"));
    }

    private static HttpRequest RequestOf(string target, string accept = "*/*")
    {
        string path = target.Split('?')[0];
        DefaultHttpContext context = new()
        {
            Request =
            {
                Method = "GET",
                Path = path,
                QueryString = new(target[path.Length..]),
            },
        };
        context.Request.Headers.Accept = accept;
        return context.Request;
    }

    private void Respond(string target, double seconds, int count)
    {
        for (int response = 0; response < count; response++)
        {
            _times.Add(RequestOf(target), TimeSpan.FromSeconds(seconds));
        }
    }

    private bool IsOverdue(string target, string accept = "*/*") =>
        _times.IsOverdue(RequestOf(target, accept), TimeSpan.FromSeconds(5));
}
