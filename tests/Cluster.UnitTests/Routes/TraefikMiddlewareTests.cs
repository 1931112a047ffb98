using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Xunit;
using static Cluster.UnitTests.Routes.TraefikCluster;

namespace Cluster.UnitTests.Routes;

public sealed class TraefikMiddlewareTests
{
    /// <summary>The password is "secret".</summary>
    public const string Users = "basicauth.users=ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";

    /// <summary>Returns a site for a.org whose router has the middlewares in order. Spaces separate the options of one.</summary>
    public static ServiceSpec SiteWith(string[] middlewares, params string[] labels) =>
        Site([
            "http.routers.site.middlewares=" + string.Join(',', middlewares.Select(static (_, index) => $"m{index}")),
            .. middlewares.SelectMany(LabelsOf),
            .. labels,
        ]);

    [Theory]
    [InlineData("compress=true", "compress=gzip,compress=br,compress-type=*/*")]
    [InlineData(
        "compress.encodings=zstd,br includedContentTypes=text/css minResponseBodyBytes=9",
        "compress=br,compress-min=9,compress-type=text/css"
    )]
    [InlineData("ratelimit.average=6 period=10", "rate-limit=6/10s,rate-limit-burst=1")]
    [InlineData(
        "ratelimit.average=6 burst=6 sourceCriterion.requestHeaderName=Key",
        "rate-limit=6/1s,rate-limit-by=header:Key"
    )]
    [InlineData("inflightreq.amount=3", "max-requests=3,max-requests-by=host")]
    [InlineData("ipallowlist.sourcerange=::2,::3 ipstrategy.depth=0", "allow=::2,allow=::3")]
    [InlineData(
        "forwardauth.address=http://sso:9091/api trustForwardHeader=true maxResponseBodySize=8192 authResponseHeaders=A,B",
        "forward-auth=http://sso:9091/api,forward-auth-header=A,forward-auth-header=B"
    )]
    [InlineData("ratelimit.average=0", "")]
    [InlineData("chain.middlewares=", "")]
    [InlineData("headers.allowedhosts=b.org,A.org stsseconds=0", "")]
    public void Translates_options(string middleware, string options)
    {
        TraefikCluster cluster = new(isExtended: true, SiteWith([middleware]));
        Assert.Equal("", cluster.Notes);
        Assert.Equal(
            $"a.org,port=80,timeout=24h0m0s,{options}".TrimEnd(','),
            RouteSyntax.Format(Assert.Single(cluster.Table.Services[0].Routes))
        );
    }

    [Theory]
    [InlineData("forwardauth.address=http://localhost:4181", "own container")]
    [InlineData("forwardauth.address=http://[::ffff:127.0.0.2]", "own container")]
    [InlineData("forwardauth.address=http://0.0.0.0", "own container")]
    [InlineData("forwardauth.address=sso:4181", "needs a URL")]
    [InlineData("forwardauth.address=https://sso", "insecureSkipVerify")]
    [InlineData("forwardauth.address=http://sso forwardBody=true", "forwardbody")]
    [InlineData("forwardauth.address=http://sso tls.ca=/ca.pem", "tls.ca")]
    [InlineData("forwardauth.address=http://sso authResponseHeader=A", "authResponseHeader ")]
    [InlineData("ipallowlist.sourcerange=", "is missing")]
    [InlineData("ipallowlist.sourcerange=0.0.0.0/0 ipstrategy.depth=2", "trusted proxy")]
    [InlineData("basicauth.usersfile=/users", "/users")]
    [InlineData("headers.allowedhosts=b.org", "every host")]
    [InlineData("headers.framedeny=yes", "true or false")]
    [InlineData("ratelimit.average=many", "whole number")]
    [InlineData("errors.service=missing status=404", "missing")]
    [InlineData("redirectregex.regex=(?!a) replacement=/", "regular expression")]
    [InlineData("ipallowlist.sourcerange[0]=::1", "with commas")]
    [InlineData("chain.middlewares[0]=login", "middlewares[0]")]
    [InlineData("compress=false", "not true")]
    [InlineData("digestauth.users=a:b:c", "digestauth.users")]
    public void Closes_the_router_and_names_what_is_not_understood(string middleware, string note)
    {
        TraefikCluster cluster = new(isExtended: true, SiteWith([middleware]));
        Assert.True(Assert.Single(cluster.Table.Services[0].Routes).IsClosed);
        Assert.Contains(note, cluster.Notes, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("site site", "compress=true", "stripprefix.prefixes=/a", "headers.framedeny=true addvaryheader=true")]
    [InlineData("401 401", Users, "ratelimit.average=5", "redirectregex.regex=/a replacement=/b")]
    [InlineData("30x 401", Users, "redirectscheme.scheme=https")]
    [InlineData("401 401", Users + " realm=Staff")]
    [InlineData("403 403", Users, Users)]
    [InlineData("403 403", Users + " headerfield=User")]
    [InlineData("403 403", "forwardauth.address=http://sso")]
    [InlineData("403 403", "replacepath.path=/x")]
    public void Older_workers_serve_what_the_basic_translation_does(string expected, params string[] middlewares)
    {
        ServiceSpec site = SiteWith(middlewares);
        Assert.Equal(expected, new TraefikCluster(site).VisitBoth("a.org"));
        Assert.Equal(expected, new TraefikCluster(isExtended: true, site).OnOlderWorker().VisitBoth("a.org"));
    }

    private static IEnumerable<string> LabelsOf(string middleware, int index)
    {
        string type = middleware.Split('.')[0];
        return middleware
            .Replace(" ", $" {type}.", StringComparison.Ordinal)
            .Split(' ')
            .Select(option => $"http.middlewares.m{index}.{option}");
    }
}
