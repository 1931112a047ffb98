using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;
using Cluster.Model.Login;
using Cluster.Testing;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Login;

/// <summary><c>cluster login</c>, <c>logout</c> and <c>auth</c> against a real manager.</summary>
public sealed class LoginCommandTests : LoginScene
{
    private static readonly string[] ListServices = ["service", "ls"];

    [Fact]
    public async Task Logs_in_with_a_browser_and_again_after_logging_out()
    {
        await AddPeopleAsync();
        Assert.Contains(
            "Logged in as corp:alice@example.com (operator)",
            await BrowseAsync(Login),
            StringComparison.Ordinal
        );
        Assert.Equal(0, (await UserAsync(ListServices)).ExitCode);
        string context = Path.Combine(UserVariable("XDG_CONFIG_HOME")!, "cluster", "contexts", "127.0.0.1.pem");
        File.Copy(context, context + ".copy");

        Assert.Equal(0, (await UserAsync(["logout"])).ExitCode);

        AssertRefused(await UserAsync(ListServices), "run 'cluster login'");
        AssertRefused(await UserAsync(["--identity", context + ".copy", .. ListServices]), "revoked");
        await BrowseAsync(["login"]);
        Assert.Equal(0, (await UserAsync(ListServices)).ExitCode);
        Clock.Ahead = TimeSpan.FromHours(9);
        AssertRefused(await UserAsync(ListServices), "run 'cluster login'");
    }

    [Fact]
    public async Task Logs_in_by_the_device_flow_with_the_scopes_of_the_highest_role()
    {
        await AddPeopleAsync();
        await AdminAsync("auth rule add a --provider corp --group a --role operator --stack a*");
        await AdminAsync("auth rule add b --provider corp --group b --role operator --stack b --grant secret:key");
        await AdminAsync("auth rule add all --provider corp --email *@example.com --role reader");
        Provider.User = FakeProvider.Person("bob", "a", "b");

        CliResult login = await UserAsync([.. Login, "--device"]);

        Assert.Contains("confirm the code ABCD", login.Error, StringComparison.Ordinal);
        Assert.Contains("(operator, stack:a* stack:b secret:key)", login.Error, StringComparison.Ordinal);
        Assert.Contains(
            "(reader)",
            (await UserAsync(["login", "--device", "--rule", "all"])).Error,
            StringComparison.Ordinal
        );
        AssertRefused(await UserAsync(["login", "--device", "--rule", "devs"]), "no rule named 'devs' admits");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Logs_in_at_a_provider_that_takes_the_secret_in_one_place_and_requires_pkce(bool isInForm)
    {
        Provider.WantsSecretInForm = isInForm;
        Provider.RequiresDevicePkce = true;
        await AddPeopleAsync();

        Assert.Contains("Logged in as corp:alice@", await BrowseAsync(Login), StringComparison.Ordinal);
        CliResult device = await UserAsync([.. Login, "--device"]);
        Assert.Contains("Logged in as corp:alice@", device.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unverified_address_gives_no_name_and_no_rights_unless_the_provider_is_trusted()
    {
        await AddPeopleAsync();
        await AdminAsync("auth rule add boss --provider corp --email alice@example.com --role administrator");
        Provider.User["email_verified"] = false;
        Provider.User["preferred_username"] = "Alice@example.com";
        Regex named = new(
            @"Logged in as corp:alice-[0-9a-f]{12} \(operator\)",
            RegexOptions.None,
            TimeSpan.FromMinutes(1)
        );
        string first = await BrowseAsync(Login);
        Provider.User["sub"] = "another-account";
        string second = await BrowseAsync(Login);

        Assert.Matches(named, first);
        Assert.Matches(named, second);
        Assert.NotEqual(named.Match(first).Value, named.Match(second).Value);
        AssertRefused(await UserAsync(["login", "--device", "--rule", "boss"]), "no verified email address");

        string[] client =
        [
            "--issuer",
            Provider.Issuer,
            "--client-id",
            FakeProvider.ClientId,
            "--client-secret-file",
            "-",
        ];
        await RootAsync(
            ["auth", "provider", "add", "corp", "--replace", "--trust-email", .. client],
            FakeProvider.ClientSecret
        );
        Assert.Equal("true", await AdminAsync("auth provider ls --format {{.TrustEmail}}"));
        Assert.Contains(
            "as corp:alice@example.com (administrator)",
            await BrowseAsync(Login),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Rules_match_claims_within_objects()
    {
        await AddPeopleAsync();
        await AdminAsync("auth rule add path --provider corp --claim access.shop.roles=ops --role reader");
        await AdminAsync("auth rule add member --provider corp --claim urn:roles=ops --role reader");
        await AdminAsync("auth rule add denied --provider corp --claim urn:roles=boss --role administrator");
        await AdminAsync("auth rule add hidden --provider corp --claim a.b=inner --role administrator");
        Provider.User["access"] = JsonNode.Parse("""{"shop": {"roles": ["ops"]}}""");
        Provider.User["urn:roles"] = JsonNode.Parse("""{"ops": {"1": "example.com"}, "boss": false}""");
        Provider.User["a.b"] = "own";
        Provider.User["a"] = JsonNode.Parse("""{"b": "inner"}""");

        Assert.Contains("(reader)", await BrowseAsync([.. Login, "--rule", "path"]), StringComparison.Ordinal);
        Assert.Contains("(reader)", await BrowseAsync([.. Login, "--rule", "member"]), StringComparison.Ordinal);
        Assert.Contains("(operator)", await BrowseAsync(Login), StringComparison.Ordinal);
        AssertRefused(
            await RootAsync("auth rule add wide --provider corp --claim address.country=DE --role reader".Split(' ')),
            "could admit anybody"
        );
    }

    [Fact]
    public async Task A_refusal_names_the_missing_claim_but_not_the_client_secret()
    {
        await AddPeopleAsync();
        Provider.User["error"] = "invalid_token";
        AssertRefused(await UserAsync([.. Login, "--device"]), "the ID token has no usable claim 'groups', and http");

        Provider.TokenResponse = static request =>
            new()
            {
                ["error"] = "invalid_client",
                ["error_description"] = $"{request.Headers.Authorization} has {FakeProvider.ClientSecret}",
            };
        AssertRefused(await UserAsync([.. Login, "--device"]), "responds: invalid_client Basic *** has ***");
    }

    [Theory]
    [InlineData("CLUSTER_SOCKET")]
    [InlineData("CLUSTER_CONTEXT")]
    public async Task Warns_of_a_variable_that_overrides_the_login(string variable)
    {
        await AddJobsAsync();
        string value = variable == "CLUSTER_SOCKET" ? Daemon.Socket : "default";
        string warning =
            $"warning: {variable}={value} overrides the current context, shop: unset {variable}, or give --context shop";
        CliResult plain = await JobAsync(Provider.Sign(Provider.Job()), "--name", "shop");
        Assert.DoesNotContain("warning", plain.Error, StringComparison.Ordinal);

        CliResult login = await RunAsync("--context shop login --token-file -", Provider.Sign(Provider.Job()));

        Assert.Equal((0, "shop\n"), (login.ExitCode, login.Output));
        Assert.Contains(warning, login.Error, StringComparison.Ordinal);
        Assert.Contains(warning, (await RunAsync("context use shop")).Error, StringComparison.Ordinal);
        Assert.Contains(warning, (await RunAsync("context ls")).Error, StringComparison.Ordinal);
        Assert.Contains(warning, (await RunAsync("logout")).Error, StringComparison.Ordinal);
        Assert.Equal("", (await RunAsync("context use default")).Error);

        Task<CliResult> RunAsync(string line, string input = "") =>
            CliResult.OfAsync(name => name == variable ? value : UserVariable(name), null, line.Split(' '), input);
    }

    [Fact]
    public async Task A_job_exchanges_its_token_once()
    {
        await AddJobsAsync();
        string token = Provider.Sign(Provider.Job());

        CliResult[] attempts = await Task.WhenAll(JobAsync(token, "--name", "a"), JobAsync(token, "--name", "b"));

        CliResult login = Assert.Single(attempts, static attempt => attempt.ExitCode == 0);
        Assert.Contains("Logged in as ci:shop (operator)", login.Error, StringComparison.Ordinal);
        Assert.Equal(0, (await UserAsync(ListServices)).ExitCode);
        await RestartAsync();
        AssertRefused(await JobAsync(token), "already used");
    }

    [Fact]
    public async Task Refuses_faulty_tokens_and_those_of_other_jobs()
    {
        await AddJobsAsync();
        (string Fault, string Reason)[] faults =
        [
            ("expired", "has expired"),
            ("no expiry", "has expired"),
            ("not yet valid", "not valid yet"),
            ("unsigned", "is not signed"),
            ("no signature", "signature"),
            ("HMAC with the public key", "is not signed"),
            ("another key", "signature"),
            ("wrong audience", "audience is not"),
            ("wrong issuer", "is not a provider for CI jobs"),
            ("not a token", "not a JSON Web Token"),
        ];
        foreach ((string fault, string reason) in faults)
        {
            AssertRefused(await JobAsync(Provider.Spoil(fault, Provider.Job())), reason);
        }

        AssertRefused(await JobAsync(Provider.Sign(Provider.Job("acme/shop2"))), "no rule admits repo:acme/shop2");
        AssertRefused(await JobAsync(Provider.Sign(Provider.Job(reference: "refs/heads/x"))), "no rule admits");
        await AdminAsync("auth rule add any --provider ci --claim repository=acme/* --role operator --stack test");
        string token = Provider.Sign(Provider.Job());
        AssertRefused(await JobAsync(token), "several rules match this job (any, shop)");
        Assert.Contains(
            "ci:any (operator, stack:test)",
            (await JobAsync(token, "--rule", "any")).Error,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_link_works_once_and_only_its_digest_is_stored()
    {
        string link = await AdminAsync("auth link create guest --role reader --session 1h");
        Assert.Equal("guest=reader", await AdminAsync("auth link ls --format {{.Name}}={{.Role}}"));
        using Grpc.Core.AsyncServerStreamingCall<Cluster.Api.V1.CreateBackupResponse> backup =
            Daemon.Control.CreateBackup(new());
        StringBuilder state = new();
        while (await backup.ResponseStream.MoveNext(CancellationToken.None))
        {
            state.Append(Encoding.Latin1.GetString(backup.ResponseStream.Current.Data.Span));
        }

        Assert.DoesNotContain(LoginLinkText.Parse(link)!.Secret, state.ToString(), StringComparison.Ordinal);
        Assert.Contains(
            "Logged in as guest (reader)",
            (await UserAsync(["login", "-"], link + "\n")).Error,
            StringComparison.Ordinal
        );
        Assert.Equal(0, (await UserAsync(ListServices)).ExitCode);
        AssertRefused(await UserAsync(["login", link]), "already used");
        Assert.Empty(await AdminAsync("auth link ls -q"));
    }

    [Fact]
    public async Task A_link_ends_with_its_validity_its_removal_and_its_issuer()
    {
        await UserAsync(["login", await AdminAsync("auth link create ann --role administrator")]);
        string ofAnn = (await UserAsync(["auth", "link", "create", "friend", "--role", "administrator"])).Output;
        string removed = await AdminAsync("auth link create bob --role reader");
        string expired = await AdminAsync("auth link create eve --role reader");

        await UserAsync(["logout"]);
        await AdminAsync("auth link rm bob");

        Assert.Equal("eve", await AdminAsync("auth link ls -q"));
        AssertRefused(await UserAsync(["login", ofAnn]), "ann was revoked");
        AssertRefused(await UserAsync(["login", removed]), "was removed");
        Clock.Ahead = TimeSpan.FromMinutes(16);
        AssertRefused(await UserAsync(["login", expired]), "has expired");
    }

    [Fact]
    public async Task Trusts_no_cluster_without_its_fingerprint()
    {
        string link = await AdminAsync("auth link create guest --role reader");
        string wrong = CaFingerprint.Of([1]);

        AssertRefused(await UserAsync(["login", Daemon.Address]), "--ca-fingerprint");
        AssertRefused(await UserAsync(["login", Origin]), "cannot verify localhost");
        AssertRefused(
            await UserAsync([.. Login, "--manager", $"127.0.0.1:{FreePorts.Next()}"]),
            "a login needs that port"
        );
        AssertRefused(await UserAsync(["login", Daemon.Address, "--ca-fingerprint", wrong]), "expected fingerprint");
        AssertRefused(
            await UserAsync(["login", link.Replace(Login[^1], wrong, StringComparison.Ordinal)]),
            "expected fingerprint"
        );
        AssertRefused(await UserAsync(["login", link, "--name", "default"]), "not a valid context name");

        Assert.Equal(0, (await UserAsync(["login", link])).ExitCode);
        Assert.Contains(string.Join(' ', Login), await AdminAsync("auth info"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Checks_providers_and_never_shows_their_secret()
    {
        await AddPeopleAsync();
        (string Line, string Reason)[] refusals =
        [
            ($"provider add x --audience a --issuer {Provider.Issuer}/", $"must be exactly '{Provider.Issuer}'"),
            ($"provider add x --audience a --issuer http://127.0.0.1:{FreePorts.Next()}", "cannot reach"),
            ("provider add x --audience a --issuer http://id.invalid", "plain http is allowed only on loopback"),
            ($"provider add x --issuer {Provider.Issuer}", "either a client ID"),
            ($"provider add X:y --audience a --issuer {Provider.Issuer}", "lower-case letters"),
            ($"provider add corp --client-id a --issuer {Provider.Issuer}", "--replace"),
            ($"provider add corp --replace --audience a --issuer {Provider.Issuer}", "remove the provider first"),
            ($"provider add x --audience a --trust-email --issuer {Provider.Issuer}", "trust-email: only for"),
            ("rule add x --provider corp --role reader", "needs 1 to"),
            ("rule add x --provider corp --group * --role reader", "could admit anybody"),
            ("rule add x --provider corp --group a --role administrator --stack a", "cannot be limited"),
            ("rule add x --provider other --group a --role reader", "provider other not found"),
            ("rule rm x", "rule x not found"),
            ("link create corp:alice@example.com --role reader", "not a valid user name"),
            ("link create bob --role reader --expiry 48h", "24 hours"),
        ];
        foreach ((string line, string reason) in refusals)
        {
            AssertRefused(await RootAsync(["auth", .. line.Split(' ')]), reason);
        }

        string shown =
            await AdminAsync("auth provider ls --format json")
            + await AdminAsync("auth rule ls")
            + string.Concat(await AuditAsync());
        Assert.Contains("group=dev", shown, StringComparison.Ordinal);
        Assert.Contains("auth.rule.add", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", shown, StringComparison.Ordinal);
    }

    /// <summary>Runs <c>cluster login</c>, follows its URL as a browser would, and returns its messages.</summary>
    private async Task<string> BrowseAsync(string[] command)
    {
        using UrlWriter messages = new();
        CliContext context = new()
        {
            RawOutput = TextWriter.Null,
            RawError = messages,
            Environment = UserVariable,
        };
        string port = FreePorts.Next().ToString(CultureInfo.InvariantCulture);
        Task<int> login = CliProgram.RunAsync([.. command, "--port", port], context, CancellationToken.None);
        await Task.WhenAny(login, messages.Url);
        Assert.False(login.IsCompleted, messages.ToString());
        using HttpClient browser = new(new SocketsHttpHandler { UseProxy = false });
        string stranger = $"http://localhost:{port}/login/corp/callback?code=x&state=y";
        Assert.Equal(System.Net.HttpStatusCode.NotFound, await StatusAsync(browser, stranger));
        Assert.Contains("close this tab", await browser.GetStringAsync(await messages.Url), StringComparison.Ordinal);
        Assert.True(await login == 0, messages.ToString());
        return messages.ToString();
    }

    private sealed class UrlWriter : TextWriter
    {
        private readonly StringBuilder _text = new();
        private readonly TaskCompletionSource<string> _url = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override Encoding Encoding => Encoding.UTF8;

        public Task<string> Url => _url.Task;

        public override void Write(char value)
        {
            if (value == '\n' && ToString().Split('\n')[^1] is ['h', 't', 't', 'p', ..] url)
            {
                _url.TrySetResult(url);
            }

            _text.Append(value);
        }

        public override string ToString() => _text.ToString();
    }
}
