using Cluster.Api.Codec;
using Cluster.Cli.Routes;
using Cluster.Model.Routes;
using Xunit;

namespace Cluster.UnitTests.Routes;

public sealed class RouteSyntaxTests
{
    [Theory]
    [InlineData("shop.example.org")]
    [InlineData("*.example.org/api*,port=8080,tls=required,scheme=h2c,strip,prefix=/v1")]
    [InlineData("*/,exact,redirect=https://example.org,permanent")]
    [InlineData("a.org,redirect-from=^https://a.org/(.*),redirect=https://b.org/${1}")]
    [InlineData("a.org,request-header=X-A:1,\"response-header=Cache-Control:a, \"\"b\"\"\",timeout=5s,max-body=1024")]
    [InlineData("a.org,auth=ann:$apr1$abcdefgh$0123456789012345678901,allow=10.0.0.0/8,deny=::1,sticky,cert=c,key=k")]
    [InlineData("a.org,tls=passthrough,proxy-protocol")]
    [InlineData("tcp:5432,port=5433,allow=10.1.2.3")]
    public void Keeps_every_option_through_text_and_protocol(string text) =>
        Assert.Equal(text, RouteSyntax.Format(RouteSyntax.Parse(text).Value.ToProto().ToModel()));

    [Theory]
    [InlineData("https://a.org", "without a scheme")]
    [InlineData("a.org:8080", "without a port")]
    [InlineData("", "the host must be")]
    [InlineData("a.org/a/../b", "must begin with '/'")]
    [InlineData("a.org,prot=80", "did you mean port?")]
    [InlineData("a.org,auth=ann:secret", "htpasswd")]
    [InlineData("a.org,auth=", "needs a value")]
    [InlineData("a.org,allow=10", "not an address")]
    [InlineData("a.org,strip", "no path to strip")]
    [InlineData("a.org,tls=yes", "optional, required, off, passthrough")]
    [InlineData("a.org,response-header=Content-Length:0", "none of")]
    [InlineData("a.org,redirect=/new", "not a URL")]
    [InlineData("a.org/x,tls=passthrough", "no path")]
    [InlineData("tcp:443", "HTTP routes")]
    [InlineData("tcp:5432,sticky", "only port, allow")]
    public void Refuses_with_the_reason(string text, string reason) =>
        Assert.Contains(reason, RouteSyntax.Parse(text).Error?.Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("3000:80", "127.0.0.1:3000", 80)]
    [InlineData("5432", "127.0.0.1:5432", 5432)]
    [InlineData(":80", "127.0.0.1:0", 80)]
    [InlineData("[::1]:3000:80", "[::1]:3000", 80)]
    public void Forwards_from_loopback_unless_told_otherwise(string text, string local, int remote) =>
        Assert.Equal((System.Net.IPEndPoint.Parse(local), remote), ForwardCommand.Parse(text));
}
