using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Agent.Insight;
using Cluster.Agent.Metrics;
using Cluster.Control.Routes;
using Cluster.Manager.Routes;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Store;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Compatibility;

public sealed class SecondReleaseDataTests() : SecondLevelDataTests("d3ed8b64");

/// <summary>Opens what releases store from feature level 2 on: routes, certificates and metrics.</summary>
public abstract class SecondLevelDataTests(string release) : StoredDataTests(release)
{
    [Fact]
    public void Routes_keep_their_options()
    {
        StoreSnapshot state = Stored.Log();
        string[] routes = [.. state.FindServiceByName("site")!.Spec.Routes.Select(RouteSyntax.Format)];
        Assert.Contains("acme.example.test,tls=required", routes);
        Check("routes", new JsonArray([.. routes.Select(route => JsonValue.Create(route))]));

        // The route of blog.example.test comes from Traefik labels.
        Assert.Equal(
            ["acme.example.test", "blog.example.test", "shop.example.test"],
            RouteCommands.TableOf(state).CertifiedHosts.Order(StringComparer.Ordinal)
        );
    }

    [Theory]
    [InlineData("shop.example.test", "")]
    [InlineData("acme.example.test", "https://127.0.0.1:14000/dir")]
    public void Site_certificates_keep_their_keys_and_issuers(string host, string issuer)
    {
        SecretRecord secret = FindSecret(SiteFile.NameOf(host));
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(TextOf(secret), TextOf(secret));
        Assert.True(certificate.MatchesHostname(host));

        SiteValidity validity = SiteValidity.Of(secret)!;
        Assert.Equal(issuer, validity.Issuer);
        Assert.InRange(Stored.MadeAt, validity.NotBefore, validity.RenewAt);
    }

    [Fact]
    public void A_users_certificate_matches_its_key()
    {
        RouteSpec route = Stored
            .Log()
            .FindServiceByName("site")!
            .Spec.Routes.Single(route => route.Certificate.Length > 0);
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(
            TextOf(FindSecret(route.Certificate)),
            TextOf(FindSecret(route.Key))
        );
        Assert.True(certificate.MatchesHostname("own.example.test"));
    }

    [Fact]
    public void The_site_CA_verifies_stored_and_newly_issued_certificates()
    {
        RouteSettings settings = Stored.Log().Cluster!.Routes;
        using X509Certificate2 root = X509Certificate2.CreateFromPem(settings.SiteRoot);
        using X509Chain chain = new();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.Add(root);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.VerificationTime = Stored.MadeAt.UtcDateTime;

        using X509Certificate2 stored = X509Certificate2.CreateFromPem(
            TextOf(FindSecret(SiteFile.NameOf("shop.example.test")))
        );
        using X509Certificate2 issued = X509Certificate2.CreateFromPem(
            SiteRoot.Issue(settings, "new.example.test", Stored.MadeAt)
        );
        Assert.True(chain.Build(stored));
        Assert.True(chain.Build(issued));
    }

    [Fact]
    public void Metrics_samples_survive_the_next_append()
    {
        MetricsHistory files = new(Stored.PathOf("state/agent/figures"));

        // The first append truncates whatever it cannot read.
        files.Append(new V1.FigureSample { AtTicks = Stored.MadeAt.UtcTicks });

        Check("metrics", new JsonObject { ["node"] = ReadSeries(files, ""), ["site"] = ReadSeries(files, "site") });
    }

    [Fact]
    public void Task_timelines_survive_the_agents_start()
    {
        StoreSnapshot state = Stored.Log();
        TaskRecord task = state.TasksOfService(state.FindServiceByName("site")!.Id).First();
        TimelineFiles files = new(Stored.PathOf("state/agent/timelines"), TimeProvider.System);
        files.KeepOnly([task.Id]);

        V1.RecordedStatus[] steps = [.. files.Read(task.Id)];
        Assert.Contains(steps, step => step.Status.State == V1.TaskState.Running);
        Check("timeline", new JsonArray([.. steps.Select(StoredData.Json)]));
    }

    private static string TextOf(SecretRecord secret) => Encoding.UTF8.GetString(secret.Content.AsSpan());

    private SecretRecord FindSecret(string name) => Stored.Log().Secrets.Single(secret => secret.Name == name);

    private JsonArray ReadSeries(MetricsHistory files, string service)
    {
        V1.SeriesQuestion lastHour = new()
        {
            ServiceName = service,
            FromTicks = Stored.MadeAt.AddHours(-1).UtcTicks,
            StepSeconds = 60,
            Steps = 60,
        };
        V1.FigurePoint[] points = [.. files.Read(lastHour, open: null)];
        Assert.Contains(points, point => point.Figures.MemoryBytes > 0);
        return new JsonArray([.. points.Select(StoredData.Json)]);
    }
}
