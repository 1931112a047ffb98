using System.Net;
using System.Text;
using Cluster.Compose;
using Cluster.Compose.Routes;
using Cluster.Control.Api;
using Cluster.Control.Releases;
using Cluster.Control.Routes;
using Cluster.Manager.Routes;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Proxy.Hosting;
using Cluster.Store;
using Cluster.Testing.Control;
using Cluster.Traefik;
using Google.Protobuf;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>A control plane that reads Traefik's labels and has a sample's stacks, and the proxy with its routes.</summary>
internal sealed class MigratedCluster(Sample sample, Sandbox sandbox) : IAsyncDisposable
{
    public static readonly IPAddress Address = IPAddress.Parse("127.0.0.2");

    private readonly ControlScene _scene = new();
    private readonly ProxyServer _proxy = new(static port => new IPEndPoint(Address, port), TimeProvider.System);

    /// <summary>The notes of the route table, and the errors of refused commands.</summary>
    public List<string> Warnings { get; } = [];

    public async Task StartAsync()
    {
        Run(static t =>
            RouteCommands.Configure(t, static settings =>
                settings with
                {
                    ReadsTraefikLabels = true,
                    IsTraefikExtended = true,
                }
            )
        );
        foreach (StackSpec stack in sample.ComposeFiles.Select(WithoutTraefik))
        {
            CreateExternalObjects(stack);
            ImagePortFinder images = new(
                static (_, _) => Task.FromResult<string[]?>([Sample.ImagePort]),
                TimeProvider.System
            );
            StackSpec complete = await images.CompleteAsync(
                _scene.State,
                stack,
                isDryRun: false,
                CancellationToken.None
            );
            if (!Run(t => new DeployOrder(complete, default).Apply(t, _scene.Ids)))
            {
                sample.Refused.Add(stack);
            }
        }

        RouteTable table = RouteCommands.TableOf(_scene.State);
        Warnings.AddRange(table.Notes.Select(static note => $"service {note.Service}: {note.Text}"));
        V1.ProxySecrets secrets = new();
        foreach (string host in table.CertifiedHosts)
        {
            secrets.Contents[SiteFile.NameOf(host)] = ByteString.CopyFromUtf8(sandbox.Issue(host));
        }

        IEnumerable<RouteSpec> served = table.Services.SelectMany(static service => service.Routes);
        foreach (string name in served.SelectMany(static route => new[] { route.Certificate, route.Key }))
        {
            if (_scene.State.FindSecretByName(SecretKind.Secret, name) is { } secret)
            {
                secrets.Contents[name] = ByteString.CopyFrom(secret.Content.AsSpan());
            }
        }

        ProxyAssignment assignment = ProxyAssignment.Default with { EntryPoints = table.EntryPoints };
        V1.ProxyRoutes routes = ProxySupervisor.Encode(table.Services.Concat(assignment.AsServices()).Select(WithTask));
        V1.ProxyStatus status = await _proxy.HandleAsync(new() { Routes = routes, Secrets = secrets });
        Warnings.AddRange(status.Problems);
    }

    public ValueTask DisposeAsync() => _proxy.DisposeAsync();

    private StackSpec WithoutTraefik(ComposeResult file)
    {
        StackSpec stack = TraefikService.WithStopped(
            file.Stack!,
            [.. file.Stack!.Services.Where(TraefikService.IsTraefik).Select(static service => service.Name)]
        );
        return StoppedTraefiks.ReadMounts(file with { Stack = stack }, sample.Services, Warnings.Add).Stack!;
    }

    private RoutedService WithTask(ServiceRoutes service)
    {
        bool runs = service.Proxy is null && service.Name != sample.Traefik.Name;
        NetworkAddress address = NetworkAddress.Parse(sample.AddressOf(service.Name).ToString());
        return new(service, runs ? [(new TaskId(service.Id.Value), address)] : []);
    }

    /// <summary>Creating an object again is refused, which does no harm.</summary>
    private void CreateExternalObjects(StackSpec stack)
    {
        IEnumerable<string> networks = stack
            .Services.SelectMany(static service => service.Networks)
            .Select(static network => network.Name);
        foreach (string name in networks.Except(stack.Networks.Select(static network => network.Name)))
        {
            _scene.Change(t => NetworkCommands.Create(t, new() { Name = name }, _scene.Ids));
        }

        var files = stack
            .Services.SelectMany(static service => service.Container.Secrets)
            .Select(static file => (file.Kind, file.Name));
        foreach (var (kind, name) in files.Except(stack.Secrets.Select(static file => (file.Kind, file.Name))))
        {
            SecretSpec spec = new()
            {
                Kind = kind,
                Name = name,
                Content = [.. Encoding.UTF8.GetBytes(Sample.ExternalContent(kind))],
            };
            _scene.Change(t => SecretCommands.Create(t, spec, _scene.Ids));
        }
    }

    private bool Run<T>(Func<WorkingTransaction, Result<T>> command)
    {
        // The scene would keep what a refused command has written.
        if (command(new WorkingTransaction(_scene.State, _scene.Now)).Error is { } error)
        {
            Warnings.Add($"refused: {error.Message}");
            return false;
        }

        _scene.Do(command);
        return true;
    }
}
