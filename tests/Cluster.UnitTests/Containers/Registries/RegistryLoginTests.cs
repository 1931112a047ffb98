using System.Net;
using Cluster.Agent.Runtime;
using Cluster.Containers.Images;
using Cluster.Containers.Registries;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Xunit;

namespace Cluster.UnitTests.Containers.Registries;

/// <summary>Which logins and scopes the client tries, and what it reports when none helps.</summary>
public sealed class RegistryLoginTests
{
    private const string Name = MockRegistry.Name;

    private static readonly CancellationToken Ct = CancellationToken.None;

    [Theory]
    [InlineData(false, HttpStatusCode.Unauthorized)]
    [InlineData(false, HttpStatusCode.Forbidden)]
    [InlineData(false, HttpStatusCode.NotFound)]
    [InlineData(true, HttpStatusCode.Unauthorized)]
    [InlineData(true, HttpStatusCode.Forbidden)]
    public async Task Tries_the_next_login_after_a_refusal(bool isBasic, HttpStatusCode refusal)
    {
        using MockRegistry registry = new() { IsBasic = isBasic, Insufficient = refusal };
        registry.Accounts["blog:pw"] = "blog";
        registry.Accounts["shop:pw"] = "shop";
        using RegistryClient client = registry.Connect(_ => Logins("expired", "blog", "shop"));

        Assert.Equal("{}"u8.ToArray(), await PullAsync(client, "shop/web"));

        registry.TokenRequests.Clear();
        await PullAsync(client, "shop/web");
        Assert.Empty(registry.TokenRequests);
    }

    [Fact]
    public async Task Pulls_a_public_image_despite_an_expired_login_but_rejects_that_login()
    {
        using MockRegistry registry = new();
        using RegistryClient client = registry.Connect(_ => Logins("job"));

        Assert.Equal("{}"u8.ToArray(), await PullAsync(client, "public/web"));

        RegistryException error = await Assert.ThrowsAsync<RegistryException>(() => client.EnterAsync(Name, Ct));
        Assert.Equal((true, " (expired)"), (error.IsForbidden, error.Quote));
    }

    [Fact]
    public async Task Names_each_refused_login_with_the_reason()
    {
        using MockRegistry registry = new() { Accounts = { ["blog:pw"] = "blog" } };
        RegistryLogin job = Login("job") with { Service = "web" };
        using RegistryClient client = registry.Connect(_ => new(null, [Login("blog"), job], "the helper failed"));

        RegistryException error = await Assert.ThrowsAsync<RegistryException>(() => PullAsync(client, "shop/web"));

        Assert.Equal(
            $"{Name} does not have it, or not for blog (denied) or job of service web (expired); the helper failed",
            error.Message
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Has_a_refused_login_of_a_credential_helper_renewed_once(bool isBasic)
    {
        using MockRegistry registry = new() { IsBasic = isBasic, Accounts = { ["new:pw"] = "shop" } };
        RegistryLogin old = Login("old") with { CredentialHelper = "cloud" };
        int renewals = 0;
        using RegistryClient client = registry.Connect(query =>
        {
            if (query.Refused.IsEmpty)
            {
                return new(null, [old]);
            }

            Assert.Equal(old.Fingerprint(), Assert.Single(query.Refused));
            renewals++;
            return new(null, [old with { User = "new" }]);
        });

        await PullAsync(client, "shop/web");
        RegistryException error = await Assert.ThrowsAsync<RegistryException>(() => PullAsync(client, "blog/web"));

        Assert.Equal(2, renewals);
        Assert.Contains("new from docker-credential-cloud (denied)", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tries_the_login_of_the_request_first()
    {
        using MockRegistry registry = new() { Accounts = { ["own:pw"] = "shop", ["shop:pw"] = "shop" } };
        using RegistryClient client = registry.Connect(_ => Logins("shop"));
        RequestLogins.Use([
            new Registry
            {
                Name = Name,
                User = "own",
                Password = "pw",
            },
        ]);

        await PullAsync(client, "shop/web");

        Assert.StartsWith("own:pw ", Assert.Single(registry.TokenRequests), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", " ?scope=repository:public:pull")]
    [InlineData(",service=\"s\",scope=\"*\"", " ?service=s&scope=repository:public:pull&scope=*")]
    public async Task Asks_for_the_scope_of_a_pull_whatever_the_challenge_says(string challenge, string expected)
    {
        using MockRegistry registry = new() { Challenge = challenge };
        using RegistryClient client = registry.Connect(_ => RegistryAccess.None);

        await PullAsync(client, "public");

        Assert.Equal(expected, Assert.Single(registry.TokenRequests));
    }

    [Fact]
    public async Task Checks_a_login_without_the_placeholder_scope()
    {
        using MockRegistry registry = new() { Challenge = ",scope=\"repository:user/image:pull\"" };
        registry.Accounts["shop:pw"] = "shop";
        using RegistryClient client = registry.Connect(_ => Logins("shop"));

        await client.EnterAsync(Name, Ct);

        Assert.Equal("shop:pw ", Assert.Single(registry.TokenRequests));
    }

    [Fact]
    public async Task Pushes_with_a_token_of_its_own_after_a_pull()
    {
        using MockRegistry registry = new()
        {
            Insufficient = HttpStatusCode.Forbidden,
            Accounts = { ["shop:pw"] = "shop" },
        };
        using RegistryClient client = registry.Connect(_ => Logins("shop"));

        await PullAsync(client, "shop/web");
        await PushAsync(client);

        Assert.Equal(
            [
                "shop:pw ?service=mock&scope=repository:shop/web:pull",
                "shop:pw ?service=mock&scope=repository:shop/web:pull,push",
            ],
            registry.TokenRequests
        );
    }

    [Fact]
    public async Task Names_the_user_whose_push_is_forbidden()
    {
        using MockRegistry registry = new() { Accounts = { ["shop:pw"] = "shop" } };
        registry.Intercept = request =>
            request.Method == HttpMethod.Post ? MockRegistry.Error(HttpStatusCode.Forbidden, "quota") : null;
        using RegistryClient client = registry.Connect(_ => Logins("shop"));

        RegistryException error = await Assert.ThrowsAsync<RegistryException>(() => PushAsync(client));

        Assert.Equal($"{Name} does not allow the push for shop (quota)", error.Message);
    }

    [Theory]
    [InlineData(HttpStatusCode.TooManyRequests, 0, 3, null)]
    [InlineData(HttpStatusCode.BadGateway, null, 1, null)]
    [InlineData(HttpStatusCode.ServiceUnavailable, 0, 4, "responded with 503 (busy), and asks to retry in 0 s")]
    [InlineData(HttpStatusCode.TooManyRequests, 3600, 1, "responded with 429 (busy), and asks to retry in 3600 s")]
    [InlineData(HttpStatusCode.OK, null, 1, "sent no token")]
    public async Task Retries_or_quotes_a_failing_token_server(
        HttpStatusCode status,
        int? seconds,
        int failures,
        string? reason
    )
    {
        using MockRegistry registry = new();
        registry.Intercept = request =>
        {
            if (request.RequestUri!.AbsolutePath != "/token" || failures-- <= 0)
            {
                return null;
            }

            HttpResponseMessage response = MockRegistry.Error(status, "busy");
            response.Headers.RetryAfter = seconds is { } pause ? new(TimeSpan.FromSeconds(pause)) : null;
            return response;
        };
        using RegistryClient client = registry.Connect(_ => RegistryAccess.None);

        Exception? error = await Record.ExceptionAsync(() => PullAsync(client, "public"));

        Assert.Equal(reason is null ? null : $"the token server of {Name} {reason}", error?.Message);
    }

    [Theory]
    [InlineData(true, "HEAD")]
    [InlineData(false, "HEAD GET")]
    public async Task Resolves_a_tag_with_get_only_where_head_fails(bool supportsHead, string expected)
    {
        using MockRegistry registry = new();
        List<HttpMethod> methods = [];
        registry.Intercept = request =>
        {
            if (request.Headers.Authorization is null)
            {
                return null;
            }

            methods.Add(request.Method);
            return !supportsHead && request.Method == HttpMethod.Head ? new(HttpStatusCode.NotImplemented) : null;
        };
        using RegistryClient client = registry.Connect(_ => RegistryAccess.None);

        Assert.Equal(BlobDigest.Of("{}"u8), await client.DigestAsync(Image("public"), Ct));
        Assert.Equal(expected, string.Join(' ', methods));
    }

    private static RegistryLogin Login(string user) => new() { User = user, Password = "pw" };

    private static RegistryAccess Logins(params string[] users) => new(null, [.. users.Select(Login)]);

    private static ImageReference Image(string repository) => ImageReference.Parse($"{Name}/{repository}:1").Value;

    private static async Task<byte[]> PullAsync(RegistryClient client, string repository) =>
        (await client.ManifestAsync(Image(repository), null, Ct)).Content;

    private static Task PushAsync(RegistryClient client) =>
        new RegistryUpload(client).PutBlobAsync(Image("shop/web"), "sha256:a", 1, send => send(new byte[1]), Ct);
}
