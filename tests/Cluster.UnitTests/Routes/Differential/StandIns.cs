using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cluster.Model.Specs;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>
/// Takes the place of every server that a sample names: its tasks, external servers, and Docker. Each responds with
/// what it received, or as an authentication server if it gets a forward auth request.
/// </summary>
internal sealed class StandIns(Sample sample, Sandbox sandbox) : IAsyncDisposable
{
    public const string Session = "session=valid";

    /// <summary>The request header that selects the status of a task's response.</summary>
    public const string StatusHeader = "Probe-Status";

    public static readonly string[] IdentityHeaders =
    [
        "Remote-User",
        "X-Forwarded-User",
        "X-Auth-Request-User",
        "X-Authentik-Username",
    ];

    private const int CompressibleLength = 2048;

    private readonly Dictionary<IPEndPoint, (string Name, string Scheme)> _servers = [];
    private readonly Dictionary<string, IPAddress> _hosts = [];
    private readonly FakeDockerApi _docker = new(sample);
    private WebApplication? _server;

    public async Task StartAsync()
    {
        sample.Services.ForEach(AddTask);
        foreach (string text in Sample.Find(sample.Text, @"^[^#\n]*(?:address|url)\W+((?:https?|h2c)://[\w.:-]+)"))
        {
            AddServer(text);
        }

        sample.Services.ForEach(AddExposedPorts);
        await File.WriteAllLinesAsync(sandbox.HostsFile, _hosts.Select(static host => $"{host.Value} {host.Key}"));
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilder(TimeSpan.Zero);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPEndPoint.Parse(FakeDockerApi.Endpoint));
            foreach ((IPEndPoint endpoint, (string name, string scheme)) in _servers)
            {
                kestrel.Listen(endpoint, listen => Configure(listen, name, scheme));
            }
        });
        _server = builder.Build();
        _server.Run(RespondAsync);
        await _server.StartAsync();
    }

    public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static void Authenticate(HttpContext context, string server)
    {
        IHeaderDictionary given = context.Request.Headers;
        if (given.Cookie != Session && context.Request.Path == "/oauth2/auth")
        {
            context.Response.StatusCode = StatusCodes.Status401Unauthorized;
            return;
        }

        if (given.Cookie != Session)
        {
            string wanted = $"{given["X-Forwarded-Proto"]}://{given["X-Forwarded-Host"]}{given["X-Forwarded-Uri"]}";
            context.Response.Redirect(
                $"https://login.test/{server}{context.Request.Path}?method={given["X-Forwarded-Method"]}&to={wanted}"
            );
            return;
        }

        foreach (string header in IdentityHeaders)
        {
            context.Response.Headers[header] = "ann";
        }
    }

    private void AddTask(ServiceSpec service)
    {
        string labels = Sample.LabelsOf(service);
        bool isPassedTls = labels.Contains("passthrough=true", StringComparison.OrdinalIgnoreCase);
        foreach (
            GroupCollection label in Regex
                .Matches(labels, @"(?im)^(traefik\.(\w+)\..*\.server)\.port=(\d+)$")
                .Select(static match => match.Groups)
        )
        {
            string usual = isPassedTls && label[2].Value == "tcp" ? "https" : "http";
            string scheme = Sample.Find(labels, Regex.Escape(label[1].Value) + @"\.scheme=(\w+)").FirstOrDefault(usual);
            if (IPEndPoint.TryParse($"{sample.AddressOf(service.Name)}:{label[3]}", out IPEndPoint? endpoint))
            {
                _servers[endpoint] = (service.Name, scheme);
            }
        }
    }

    /// <summary>These come last, because a label or a URL knows the scheme of its port better.</summary>
    private void AddExposedPorts(ServiceSpec service)
    {
        string scheme = Sample.Find(Sample.LabelsOf(service), @"\.server\.scheme=(\w+)").FirstOrDefault("http");
        foreach (string port in Sample.PortsOf(service))
        {
            IPEndPoint endpoint = IPEndPoint.Parse($"{sample.AddressOf(service.Name)}:{port.Split('/')[0]}");
            _servers.TryAdd(endpoint, (service.Name, scheme));
        }
    }

    private void AddServer(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? url) || url is { IsLoopback: true } or { Port: <= 0 })
        {
            return;
        }

        ServiceSpec? service = sample.Services.Find(service =>
            HasName(service, Regex.Replace(url.Host, @"^tasks\.", ""))
        );
        if (!IPAddress.TryParse(url.Host, out IPAddress? address))
        {
            // A name without a dot can only be a service.
            if (service is null && !url.Host.Contains('.', StringComparison.Ordinal))
            {
                return;
            }

            _hosts.TryAdd(
                url.Host,
                service is null ? IPAddress.Parse($"198.51.100.{_hosts.Count + 1}") : sample.AddressOf(service.Name)
            );
            address = _hosts[url.Host];
        }

        _servers.TryAdd(new(address, url.Port), (service?.Name ?? url.Host, url.Scheme));
    }

    /// <summary>Whether Swarm's DNS would resolve the name to this service for Traefik.</summary>
    private bool HasName(ServiceSpec service, string name) =>
        service
            .Networks.Where(network => sample.Traefik.Networks.Any(own => own.Name == network.Name))
            .SelectMany(network => network.Aliases.Append(service.Name).Append(service.Container.Hostname))
            .Contains(name, StringComparer.OrdinalIgnoreCase);

    private void Configure(ListenOptions listen, string name, string scheme)
    {
        listen.Protocols = scheme == "h2c" ? HttpProtocols.Http2 : HttpProtocols.Http1;
        if (scheme == "https")
        {
            string pem = sandbox.Issue(name.Replace('_', '-'));
            listen.UseHttps(X509Certificate2.CreateFromPem(pem, pem));
        }
    }

    private async Task RespondAsync(HttpContext context)
    {
        IPEndPoint local = new(context.Connection.LocalIpAddress!, context.Connection.LocalPort);
        if (!_servers.TryGetValue(local, out var server))
        {
            await _docker.RespondAsync(context);
            return;
        }

        HttpRequest request = context.Request;
        if (request.Headers.ContainsKey("X-Forwarded-Uri"))
        {
            Authenticate(context, $"{server.Name}:{local.Port}");
            return;
        }

        using StreamReader body = new(request.Body);
        Dictionary<string, string> received = request.Headers.ToDictionary(
            static header => Outcome.RequestHeader + header.Key.ToLowerInvariant(),
            static header => header.Value.ToString()
        );
        received[Outcome.ServerField] = $"{server.Name}:{local.Port}";
        received["target"] = $"{request.Method} {context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget}";
        received["body"] = $"{(await body.ReadToEndAsync()).Length} bytes";
        context.Response.StatusCode = int.Parse(
            request.Headers[StatusHeader].FirstOrDefault() ?? "200",
            CultureInfo.InvariantCulture
        );
        context.Response.ContentType = "text/html";
        context.Response.Headers.XPoweredBy = "stand-in";
        string text = JsonSerializer.Serialize(received).PadRight(CompressibleLength);
        context.Response.ContentLength = text.Length;
        await context.Response.WriteAsync(text);
    }
}
