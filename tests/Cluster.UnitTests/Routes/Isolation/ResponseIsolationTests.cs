using System.Security.Cryptography;
using Cluster.Model.Routes.Middlewares;
using Cluster.UnitTests.Routes.Middlewares;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cluster.UnitTests.Routes.Isolation;

/// <summary>
/// Visitors share the cache, the compressors, and the connections to tasks and to the authentication server. Each must
/// get the response that the task would give to that visitor alone, although the task calls everything public.
/// </summary>
public sealed class ResponseIsolationTests : ScriptedSite
{
    private const int Visitors = 8;
    private const int Rounds = 100;

    private static readonly string[] Credentials = ["Cookie", "Authorization", "X-Api-Key"];

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(4, true)]
    public async Task Every_visitor_gets_only_their_own_response(int seed, bool hasLogin)
    {
        Side = static context =>
        {
            string user = UserOf(context);
            return Responding(
                IsRefused(user) ? 403 : 200,
                $"for {user}",
                $"Remote-User: is-{user}",
                $"Set-Cookie: sso={user}"
            )(context);
        };
        Site = static context =>
        {
            IHeaderDictionary given = context.Request.Headers;
            string body = BodyOf(
                given.Host,
                TargetOf(context),
                given.AcceptLanguage,
                UserOf(context),
                given["Remote-User"]
            );
            return Responding(
                200,
                body,
                "Content-Type: text/plain",
                "Cache-Control: public, max-age=600",
                "Vary: Accept-Language"
            )(context);
        };

        // A spec cannot have a cache behind a login. The proxy does not rely on that.
        string login = $",forward-auth={SideUrl},forward-auth-header=Remote-User,forward-auth-cookie=sso";
        await RouteAsync("compress" + (hasLogin ? login : ""), new Caching());
        List<SiteResponse>[] responses = await Task.WhenAll(
            Enumerable
                .Range(0, Visitors)
                .Select(number => VisitAsync(new Random((seed * Visitors) + number), $"visitor{number}", hasLogin))
        );

        Assert.Contains(responses.SelectMany(static own => own), static response =>
            response["Age"] is not null && response["Content-Encoding"] is not null
        );
    }

    [Fact]
    public async Task Uploads_with_early_and_late_responses_never_mix()
    {
        Site = static async context =>
        {
            if (context.Request.Path == "/early")
            {
                await context.Response.Body.FlushAsync();
            }

            await context.Response.Body.WriteAsync(await SHA256.HashDataAsync(context.Request.Body));
        };
        await RouteAsync("");
        await Task.WhenAll(Enumerable.Range(0, Visitors).Select(seed => UploadAsync(new Random(seed))));
    }

    private static string UserOf(HttpContext context) =>
        string.Concat(Credentials.Select(name => context.Request.Headers[name]));

    private static bool IsRefused(string user) => user.EndsWith('3');

    private static string BodyOf(params string?[] parts) =>
        string.Concat(Enumerable.Repeat(string.Join('|', parts), 200));

    private async Task UploadAsync(Random random)
    {
        for (int round = 0; round < Rounds / 2; round++)
        {
            byte[] body = new byte[1 << random.Next(20)];
            random.NextBytes(body);
            using HttpRequestMessage request = new(
                HttpMethod.Post,
                random.Next(3) == 0 ? "http://a.org/early" : "http://a.org/late"
            )
            {
                Content = new ByteArrayContent(body),
            };
            request.Headers.TransferEncodingChunked = random.Next(2) == 0;
            using HttpResponseMessage response = await Client.SendAsync(request);
            Assert.Equal(SHA256.HashData(body), await response.Content.ReadAsByteArrayAsync());
        }
    }

    private async Task<List<SiteResponse>> VisitAsync(Random random, string visitor, bool hasLogin)
    {
        List<SiteResponse> responses = [];
        for (int round = 0; round < Rounds; round++)
        {
            string host = Pick("a.org", "b.org", "a.org:81");
            string target = Pick("/a", "/A", "/a?b", "/a%3Fb");
            string language = Pick("de", "en");
            string encoding = Pick("br", "gzip", "identity");
            string user = Pick("", visitor);
            string[] personal = user.Length == 0 ? [] : [$"{Pick(Credentials)}: {user}", $"Remote-User: {user}"];
            SiteResponse response = await GetAsync(
                target,
                [$"Host: {host}", $"Accept-Language: {language}", $"Accept-Encoding: {encoding}", .. personal]
            );
            responses.Add(response);

            Assert.Equal(hasLogin ? $"sso={user}" : null, response["Set-Cookie"]);
            if (hasLogin && IsRefused(user))
            {
                Assert.Equal($"403 for {user}", response.Text);
                continue;
            }

            Assert.Equal(BodyOf(host, target, language, user, hasLogin ? $"is-{user}" : user), response.Body);
            Assert.Equal(encoding, response["Content-Encoding"] ?? "identity");
        }

        return responses;

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }
}
