using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Cluster.Cli.Stacks;
using Cluster.Compose;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>A directory with a Traefik and its sites. Each <c>NAME.yml</c> is a stack, with variables in <c>NAME.env</c> or <c>.env</c>.</summary>
internal sealed class Sample
{
    /// <summary>Every user gets this password, because those of other people's hashes are unknown.</summary>
    public const string Password = "secret";

    /// <summary>Every image exposes it.</summary>
    public const string ImagePort = "8081/tcp";

    private const string Hash = "$apr1$abcdefgh$h9FWgUz3n9YxylKLlR5SQ/";

    /// <exception cref="InvalidDataException">A file does not load, or none has a Traefik.</exception>
    public Sample(string directory)
    {
        IEnumerable<ComposeResult> files = Directory
            .GetFiles(directory, "*.yml")
            .Order(StringComparer.Ordinal)
            .Select(Load);
        ComposeFiles = [.. files.OrderByDescending(static file => file.Stack!.Services.Any(IsTraefik))];
        Stacks = [.. ComposeFiles.Select(static file => file.Stack!)];
        Services = [.. Stacks.SelectMany(static stack => stack.Services)];
        Traefik = Services.Find(IsTraefik) ?? throw new InvalidDataException("no service has an image named traefik");
        AddMountedFiles(directory);
        AddConfigsAndSecrets();
        IEnumerable<string> configuration = Files.Values.Concat(Traefik.Container.Args).Concat(Traefik.Container.Env);
        Text = string.Join('\n', Services.Select(LabelsOf).Concat(configuration));
    }

    /// <summary>Traefik's stack is first.</summary>
    public List<ComposeResult> ComposeFiles { get; }

    /// <inheritdoc cref="ComposeFiles"/>
    public List<StackSpec> Stacks { get; }

    public List<ServiceSpec> Services { get; }

    public ServiceSpec Traefik { get; }

    /// <summary>The stacks that the cluster has refused. Traefik does not get them either.</summary>
    public List<StackSpec> Refused { get; } = [];

    public IEnumerable<ServiceSpec> Running =>
        Services.Where(service => !Refused.Exists(stack => stack.Services.Any(one => one.Name == service.Name)));

    /// <summary>The files in Traefik's container, by their absolute paths.</summary>
    public Dictionary<string, string> Files { get; } = [];

    /// <summary>All labels, and Traefik's arguments and files, as lines to search.</summary>
    public string Text { get; }

    public IEnumerable<string> Users => Find(Text, @"([\w.@-]+):" + Regex.Escape(Hash));

    public IEnumerable<string> Networks =>
        Services.SelectMany(static service => service.Networks).Select(static network => network.Name).Distinct();

    /// <summary>Returns the distinct values of the pattern's first group.</summary>
    public static IEnumerable<string> Find(string text, string pattern) =>
        Regex
            .Matches(text, pattern, RegexOptions.IgnoreCase | RegexOptions.Multiline)
            .Select(static match => match.Groups[1].Value)
            .Distinct();

    /// <summary>A secret may be a file of users, and Traefik panics if that is empty.</summary>
    public static string ExternalContent(SecretKind kind) => kind == SecretKind.Secret ? $"ann:{Hash}\n" : "\n";

    public static string LabelsOf(ServiceSpec service) =>
        string.Join(
            '\n',
            service
                .Labels.Items.Concat(service.Container.Labels.Items)
                .Select(static label => $"{label.Key}={label.Value}")
        );

    /// <summary>The ports that Docker would list for the service's container.</summary>
    public static IEnumerable<string> PortsOf(ServiceSpec service) =>
        service
            .Ports.Where(static port => port.Protocol == PortProtocol.Tcp)
            .Select(static port => $"{port.TargetPort}/tcp")
            .Concat(Find(LabelsOf(service), @"^cluster\.traefik\.expose=(\d+)").Select(static port => $"{port}/tcp"))
            .Append(ImagePort)
            .Distinct();

    /// <summary>The address of the service's only task.</summary>
    public IPAddress AddressOf(string service) =>
        IPAddress.Parse($"10.250.0.{Services.FindIndex(other => other.Name == service) + 1}");

    private static bool IsTraefik(ServiceSpec service) => Regex.IsMatch(service.Container.Image, "traefik(:|@|$)");

    private static ComposeResult Load(string file)
    {
        string variables = Path.ChangeExtension(file, "env");
        ComposeResult result = ComposeReader.Read(
            new ComposeInput
            {
                FileName = Path.GetFileName(file),
                Text = File.ReadAllText(file),
                Directory = Path.GetDirectoryName(file)!,
                StackName = Path.GetFileNameWithoutExtension(file),
                VariableFiles = File.Exists(variables) ? [variables] : [],
                HasFile = File.Exists,
                ListDirectory = StackFile.ListDirectory,
                ReadFile = static path =>
                    File.Exists(path) ? Encoding.UTF8.GetBytes(WithPassword(File.ReadAllText(path))) : null,
            }
        );
        StackSpec stack = result.Stack ?? throw new InvalidDataException(string.Join("; ", result.Errors));
        stack = stack with
        {
            Services = [.. stack.Services.Select(WithPassword)],
            Secrets = [.. stack.Secrets.Select(WithPassword)],
        };
        return result with { Stack = stack };
    }

    private static ServiceSpec WithPassword(ServiceSpec service) =>
        service with
        {
            Labels = WithPassword(service.Labels),
            Container = service.Container with { Labels = WithPassword(service.Container.Labels) },
        };

    private static Labels WithPassword(Labels labels) =>
        Labels.From(labels.Items.Select(static label => KeyValuePair.Create(label.Key, WithPassword(label.Value))));

    private static SecretSpec WithPassword(SecretSpec file) =>
        file with
        {
            Content = [.. Encoding.UTF8.GetBytes(WithPassword(TextOf(file)))],
        };

    private static string WithPassword(string text) =>
        Regex.Replace(text, @"(?<=:)\$(apr1|2[aby])\$[\w./$]+", static _ => Hash);

    private static string TextOf(SecretSpec file) => Encoding.UTF8.GetString(file.Content.AsSpan());

    private void AddMountedFiles(string directory)
    {
        string[] files = Directory.GetFiles(directory, "*", SearchOption.AllDirectories);
        foreach (Mount mount in Traefik.Container.Mounts.Where(static mount => mount.Type == MountType.Bind))
        {
            string source = mount.Source.TrimEnd('/');
            foreach (string file in files.Where(file => $"{file}/".StartsWith($"{source}/", StringComparison.Ordinal)))
            {
                Files[Path.GetFullPath(mount.Target + file[source.Length..], "/")] = WithPassword(
                    File.ReadAllText(file)
                );
            }
        }
    }

    private void AddConfigsAndSecrets()
    {
        foreach (SecretReference reference in Traefik.Container.Secrets)
        {
            SecretSpec? file = Stacks[0]
                .Secrets.FirstOrDefault(file => (file.Kind, file.Name) == (reference.Kind, reference.Name));
            string parent = reference.Kind == SecretKind.Secret ? "/run/secrets" : "/";
            Files[Path.GetFullPath(reference.Target, parent)] = file is null
                ? ExternalContent(reference.Kind)
                : TextOf(file);
        }
    }
}
