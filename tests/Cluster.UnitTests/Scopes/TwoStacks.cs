using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Node.Lifecycle;
using Google.Protobuf;
using Xunit;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Scopes;

/// <summary>
/// The stacks <c>staging</c> and <c>canary</c>, with the same members. Everything of the second has its name in it, and no
/// answer to an identity of the first may contain that name.
/// </summary>
internal sealed class TwoStacks(ControlClient root)
{
    public const string Own = "staging";
    public const string Foreign = "canary";
    public const string Label = "com.docker.stack.namespace";

    private string _foreignState = "";

    public static string NextRequest => NodeDaemon.NextRequest();

    public ControlClient Root => root;

    /// <summary>The ids of the objects of <see cref="Foreign"/>, by kind.</summary>
    public Dictionary<string, string> ForeignIds { get; } = new(StringComparer.Ordinal);

    public static async Task<TwoStacks> DeployAsync(ControlClient root)
    {
        TwoStacks stacks = new(root);
        StackSpec foreign = StackOf(Foreign);
        foreign.Services[0].Ports.Add(new PortSpec { TargetPort = 80, PublishedPort = 8080 });
        foreign
            .Services[0]
            .Routes.Add(
                new Route
                {
                    Host = "canary.example",
                    Port = 80,
                    Tls = RouteTlsMode.Off,
                }
            );
        foreign.CsiVolumes.Add(
            new CsiVolumeSpec
            {
                Name = "canary_disk",
                Driver = "test.csi",
                Labels = { [Label] = Foreign },
            }
        );
        Stack deployed = (await root.DeployStackAsync(new() { RequestId = NextRequest, Spec = foreign })).Stack;
        await root.DeployStackAsync(new() { RequestId = NextRequest, Spec = StackOf(Own) });

        stacks.ForeignIds["stack"] = deployed.Id;
        stacks.ForeignIds["service"] = (await stacks.GetAsync("canary_web")).Id;
        stacks.ForeignIds["task"] = await stacks.TaskOfAsync("canary_web");
        stacks.ForeignIds["network"] = (await root.GetNetworkAsync(new() { Network = "canary_net" })).Network.Id;
        stacks.ForeignIds["secret"] = (await root.GetSecretAsync(new() { Secret = "canary_key" })).Secret.Id;
        stacks.ForeignIds["config"] = (await root.GetConfigAsync(new() { Config = "canary_conf" })).Config.Id;
        stacks._foreignState = await stacks.ReadForeignAsync();
        return stacks;
    }

    public static StackSpec StackOf(string name)
    {
        ServiceSpec web = ServiceOf(name, "web");
        web.Networks.Add(new NetworkAttachment { Name = $"{name}_net", Aliases = { "web" } });
        web.Container.Mounts.Add(
            new Mount
            {
                Type = MountType.Volume,
                Source = $"{name}_data",
                Target = "/data",
            }
        );
        web.Container.Files.Add(
            new FileReference
            {
                Kind = FileKind.Secret,
                Name = $"{name}_key",
                Target = "key",
            }
        );
        web.Container.Files.Add(
            new FileReference
            {
                Kind = FileKind.Config,
                Name = $"{name}_conf",
                Target = "/conf",
            }
        );
        return new StackSpec
        {
            Name = name,
            Networks =
            {
                new NetworkSpec { Name = $"{name}_net", Labels = { [Label] = name } },
            },
            Files = { FileOf(FileKind.Secret, name, "key"), FileOf(FileKind.Config, name, "conf") },
            Services = { web },
        };
    }

    public static ServiceSpec ServiceOf(string stack, string name) =>
        new()
        {
            Name = $"{stack}_{name}",
            Labels = { [Label] = stack },
            Replicas = 1,
            Container = new() { Image = $"{stack}-{name}:1", Env = { $"STAGE={stack}" } },
        };

    public static FileSpec FileOf(FileKind kind, string stack, string name) =>
        new()
        {
            Kind = kind,
            Name = $"{stack}_{name}",
            Labels = { [Label] = stack },
            Content = ByteString.CopyFromUtf8($"content of {stack}"),
        };

    /// <summary>Issues a certificate for the user <c>ci</c>.</summary>
    public async Task<X509Certificate2> IssueAsync(UserRole role, string? stack = "staging*", params string[] grants)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        IssueUserCertificateRequest request = new()
        {
            CsrDer = ByteString.CopyFrom(RunningManager.Csr(key)),
            Name = "ci",
            Role = role,
            Stacks = { new[] { stack }.OfType<string>() },
            Grants = { grants },
        };
        return RunningManager.CertificateOf((await root.IssueUserCertificateAsync(request)).CertificateDer.Span, key);
    }

    public async Task<Service> GetAsync(string service) =>
        (await root.GetServiceAsync(new() { Service = service })).Service;

    /// <summary>Waits for a task of the service, and returns its id.</summary>
    public async Task<string> TaskOfAsync(string service)
    {
        ListTasksRequest request = new() { ServiceId = (await GetAsync(service)).Id };
        await NodeDaemon.UntilAsync(async () => (await root.ListTasksAsync(request)).Tasks.Count > 0);
        return (await root.ListTasksAsync(request)).Tasks[0].Id;
    }

    /// <summary>Fails if the answer has a name or id of <see cref="Foreign"/> that the question did not have.</summary>
    public void AssertNoLeak(string question, string answer)
    {
        foreach (
            string secret in ForeignIds
                .Values.Append(Foreign)
                .Where(one => !question.Contains(one, StringComparison.Ordinal))
        )
        {
            Assert.False(answer.Contains(secret, StringComparison.Ordinal), $"{question} shows {secret}: {answer}");
        }
    }

    public async Task AssertForeignIsUnchangedAsync() => Assert.Equal(_foreignState, await ReadForeignAsync());

    private async Task<string> ReadForeignAsync()
    {
        Service service = await GetAsync("canary_web");
        Stack stack = (await root.GetStackAsync(new() { Stack = Foreign })).Stack.Stack;
        return string.Join(
            '\n',
            service.Spec,
            service.Update?.State,
            stack.Removing,
            stack.Git,
            stack.Revision,
            (await root.GetNetworkAsync(new() { Network = "canary_net" })).Network.Spec,
            (await root.GetSecretAsync(new() { Secret = "canary_key" })).Secret,
            (await root.GetConfigAsync(new() { Config = "canary_conf" })).Config,
            (await root.ListNodesAsync(new())).Nodes[0].Spec
        );
    }
}
