using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>A router as Traefik's API reports it. Names end with their provider, as in <c>web@swarm</c>.</summary>
internal sealed record ReportedRouter(string Name, string? Rule, string? Service, string[]? Error)
{
    /// <summary>It is <c>disabled</c> if Traefik has dropped the router.</summary>
    public string? Status { get; init; }

    public string[] EntryPoints { get; init; } = [];

    /// <summary>The names that the user may have given it: an entry point with options prefixes its own.</summary>
    public IEnumerable<string> GivenNames() =>
        EntryPoints
            .Where(entryPoint => Name.StartsWith($"{entryPoint}-", StringComparison.Ordinal))
            .Select(entryPoint => Name[(entryPoint.Length + 1)..])
            .Append(Name)
            .Select(static name => name.Split('@')[0]);
}

/// <summary>Runs the <c>traefik</c> of the PATH in a root directory that has the files of a sample's Traefik.</summary>
internal sealed class RealTraefik : IAsyncDisposable
{
    /// <summary>The request header that identifies a request in the access log.</summary>
    public const string IdHeader = "Probe-Id";

    private const string ApiEndpoint = "127.0.0.3:8080";

    /// <summary>Added to the static file's name, because Traefik ignores its arguments if it finds that file.</summary>
    private const string MovedPrefix = "moved-";

    private static readonly string[] Providers = ["swarm", "docker", "file"];

    private static readonly string[] OwnArguments =
    [
        "--global.checkNewVersion=false",
        "--global.sendAnonymousUsage=false",
        "--log.level=DEBUG",
        "--log.format=json",
        "--accessLog.format=json",
        "--accessLog.addInternals=true",
        $"--accessLog.fields.headers.names.{IdHeader}=keep",
        "--api.insecure=true",
        "--providers.rest.insecure=true",
        "--providers.providersThrottleDuration=1ms",
        "--serversTransport.insecureSkipVerify=true",
    ];

    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromMinutes(10));
    private readonly Channel<string> _log = Channel.CreateUnbounded<string>();
    private readonly HttpClient _api = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = new($"http://{ApiEndpoint}"),
    };
    private readonly StaticConfiguration _configuration;
    private readonly Process _process;
    private volatile string? _panic;

    public RealTraefik(Sample sample, Sandbox sandbox)
    {
        _configuration = new(sample);
        ConfigureEntryPoints(sample.Traefik);
        ConfigureProviders();
        const string Script = """
            program=$(command -v traefik) || { echo "Traefik 3 is not in the PATH"; exit 1; }
            # Even a static build may need the loader.
            cp --parents /lib*/ld-*.so.* $(ldd "$program" 2>&1 | grep -o "/[^ ]*") .
            mount --bind "$program" .traefik && exec chroot . /.traefik "$@" 2>&1
            """;
        IEnumerable<string> arguments = _configuration.Settings.Select(static setting =>
            $"--{setting.Key}={setting.Value}"
        );
        ProcessStartInfo start = new("sh", ["-c", Script, "sh", .. arguments, .. OwnArguments])
        {
            WorkingDirectory = CreateRoot(sample, sandbox),
            RedirectStandardOutput = true,
        };

        // Templates in Traefik's files read the service's variables. The shell and the loader must not get others.
        start.Environment.Clear();
        foreach (string name in Sample.Find(sample.Text, @"\benv +\\?[""`](?!LD_)(\w+)"))
        {
            start.Environment[name] = Sample
                .Find(string.Join('\n', sample.Traefik.Container.Env), $"^{name}=(.*)")
                .FirstOrDefault();
        }

        start.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => OnOutput(line.Data);
        _process.BeginOutputReadLine();
    }

    /// <summary>Where Traefik listens for each published port.</summary>
    public Dictionary<int, IPEndPoint> Ports { get; } = [];

    /// <summary>The HTTP and TCP routers, including those with errors.</summary>
    public List<ReportedRouter> Routers { get; } = [];

    /// <exception cref="InvalidDataException">Traefik rejects the configuration.</exception>
    public async Task WaitUntilConfiguredAsync()
    {
        HashSet<string> awaited = [.. Providers.Where(_configuration.HasProvider), "internal"];
        while (awaited.Count > 0)
        {
            JsonNode entry = await ReadLogAsync(
                "Configuration received|Skipping empty|Cannot start the provider|Error while building configuration"
            );
            awaited.Remove(
                (string?)entry["providerName"] ?? throw new InvalidDataException($"Traefik: {entry.ToJsonString()}")
            );
        }

        // Configurations are applied in order, one entry point at a time. Once the second shows, the first is complete.
        await ApplyMarkerAsync("first");
        await ApplyMarkerAsync("second");
        Routers.AddRange((await _api.GetFromJsonAsync<ReportedRouter[]>("/api/http/routers?per_page=10000"))!);
        Routers.AddRange((await _api.GetFromJsonAsync<ReportedRouter[]>("/api/tcp/routers?per_page=10000"))!);
    }

    /// <summary>Returns the router that took a request to which Traefik has responded, or null if none did.</summary>
    public async Task<ReportedRouter?> FindRouterAsync(int id)
    {
        JsonNode entry = await ReadLogAsync($"\"request_{IdHeader}\":\"{id}\"");
        return Routers.Find(router => router.Name == (string?)entry["RouterName"]);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _api.Dispose();
        _timeout.Dispose();
    }

    private void ConfigureEntryPoints(ServiceSpec traefik)
    {
        Dictionary<string, string> settings = _configuration.Settings;
        const string AddressKey = @"^(entrypoints\.[^.]+\.address)$";
        if (!Sample.Find(string.Join('\n', settings.Keys), AddressKey).Any())
        {
            settings["entrypoints.http.address"] = ":80";
        }

        settings.Remove("entrypoints.traefik.address");
        foreach (string key in Sample.Find(string.Join('\n', settings.Keys), AddressKey))
        {
            // On all addresses, Traefik would take its ports from the proxy and the stand-ins.
            settings[key] = "127.0.0.1:" + settings[key].Split(':')[^1].Replace("/tcp", "", StringComparison.Ordinal);
            if (IPEndPoint.TryParse(settings[key], out IPEndPoint? endpoint))
            {
                Publish(traefik, endpoint);
            }
        }

        settings["entrypoints.traefik.address"] = ApiEndpoint;
    }

    private void Publish(ServiceSpec traefik, IPEndPoint endpoint)
    {
        if (traefik.Network == NetworkMode.Host)
        {
            Ports[endpoint.Port] = endpoint;
        }

        foreach (PortSpec port in traefik.Ports.Where(port => port.TargetPort == endpoint.Port))
        {
            if (port is { Protocol: PortProtocol.Tcp, IsLoopbackOnly: false, PublishedPort: > 0 })
            {
                Ports[port.PublishedPort] = endpoint;
            }
        }
    }

    private void ConfigureProviders()
    {
        Dictionary<string, string> settings = _configuration.Settings;
        foreach (string provider in Providers.Where(_configuration.HasProvider))
        {
            settings[$"providers.{provider}.watch"] = "false";
            if (provider != "file")
            {
                settings[$"providers.{provider}.endpoint"] = $"tcp://{FakeDockerApi.Endpoint}";
            }
        }

        if (settings.TryGetValue("providers.file.filename", out string? file))
        {
            settings["providers.file.filename"] = PlaceOf(file);
        }
    }

    private string PlaceOf(string path) =>
        path == _configuration.File
            ? Path.Join(Path.GetDirectoryName(path), MovedPrefix + Path.GetFileName(path))
            : path;

    private string CreateRoot(Sample sample, Sandbox sandbox)
    {
        string root = sandbox.CreateDirectory();
        Dictionary<string, string> files = new(sample.Files)
        {
            ["/.traefik"] = "",
            ["/etc/hosts"] = File.ReadAllText(sandbox.HostsFile),
            ["/etc/nsswitch.conf"] = "hosts: files\n",
            ["/etc/ssl/cert.pem"] = File.ReadAllText(sandbox.RootFile),
        };
        foreach ((string path, string text) in files)
        {
            Directory.CreateDirectory(root + Path.GetDirectoryName(path));
            File.WriteAllText(root + PlaceOf(path), _configuration.ForVersion3(text));
        }

        string watched = _configuration.Settings.GetValueOrDefault("providers.file.directory", "/");
        Directory.CreateDirectory(root + Path.GetFullPath(watched, "/"));
        Directory.CreateDirectory(root + "/tmp");
        return root;
    }

    private void OnOutput(string? line)
    {
        if (line is null)
        {
            _log.Writer.TryComplete();
            return;
        }

        if (line.Contains("Stack: goroutine", StringComparison.Ordinal))
        {
            _panic = line;
        }

        _log.Writer.TryWrite(line);
    }

    private async Task<JsonNode> ReadLogAsync(string alternatives)
    {
        string[] wanted = alternatives.Split('|');
        string last = "";
        await foreach (string line in _log.Reader.ReadAllAsync(_timeout.Token))
        {
            if (wanted.Any(text => line.Contains(text, StringComparison.Ordinal)))
            {
                return JsonNode.Parse(line)!;
            }

            last = line;
        }

        throw new InvalidDataException($"Traefik has exited: {last}");
    }

    private async Task ApplyMarkerAsync(string name)
    {
        Dictionary<string, object> middlewares = new() { [name] = new { compress = new { } } };
        while (_panic is null)
        {
            using HttpResponseMessage put = await _api.PutAsJsonAsync(
                "/api/providers/rest",
                new { http = new { middlewares } }
            );
            using HttpResponseMessage shown = await _api.GetAsync($"/api/http/middlewares/{name}@rest");
            if (shown.IsSuccessStatusCode)
            {
                return;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, _timeout.Token);
        }

        throw new InvalidDataException($"Traefik has panicked: {_panic}");
    }
}
