using System.Globalization;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.DockerFormat.Reading;

/// <summary>Reads a task's container from Docker's ContainerSpec.</summary>
public static class ContainerReader
{
    public static ContainerSpec Read(JsonFields json)
    {
        json.Only("Isolation", "default");
        JsonFields dns = json.Object("DNSConfig");
        return ReadProgram(json, "Command", "Args") with
        {
            Labels = json.Map("Labels"),
            Hostname = NotEmpty(json.Text("Hostname")),
            // Clients send the name alone when their own environment lacks the variable.
            Env = [.. json.Texts("Env").Where(static variable => variable.Contains('=', StringComparison.Ordinal))],
            WorkingDirectory = NotEmpty(json.Text("Dir")),
            User = NotEmpty(json.Text("User")),
            Groups = json.Texts("Groups"),
            Init = json.FlagOrNull("Init"),
            Tty = json.Flag("TTY"),
            OpenStdin = json.Flag("OpenStdin"),
            ReadOnlyRoot = json.Flag("ReadOnly"),
            Mounts = ReadMounts(json),
            StopSignal = NotEmpty(json.Text("StopSignal")),
            StopGracePeriod = json.Span("StopGracePeriod"),
            DrainPeriod = json.Span("DrainPeriod"),
            Hosts = [.. json.Texts("Hosts").SelectMany(Hosts)],
            Dns = new DnsSpec { Servers = dns.Texts("Nameservers"), Search = dns.Texts("Search"), Options = dns.Texts("Options") },
            Sysctls = json.Map("Sysctls"),
            CapabilityAdd = json.Texts("CapabilityAdd"),
            CapabilityDrop = json.Texts("CapabilityDrop"),
            Ulimits = UlimitsOf(json),
            OomScoreAdj = json.Count("OomScoreAdj"),
            Privileges = PrivilegeReader.Read(json.Object("Privileges")),
            Secrets =
            [
                .. json.Objects("Secrets").Select(file => SecretOf(file, SecretKind.Secret)),
                .. json.Objects("Configs").Select(file => SecretOf(file, SecretKind.Config)),
            ],
            HealthCheck = HealthCheckOf(json.ObjectOrNull("Healthcheck")),
            Readiness = HealthCheckOf(json.ObjectOrNull("Readiness")),
            PrimaryCheck = HealthCheckOf(json.ObjectOrNull("PrimaryCheck")),
        };
    }

    /// <summary>Reads the image and what it runs. Services and containers use different field names.</summary>
    internal static ContainerSpec ReadProgram(JsonFields json, string entrypointField, string argsField)
    {
        ContainerSpec container = new ContainerSpec { Image = json.Text("Image") }.WithProgram(json.Texts(entrypointField), json.Texts(argsField));
        return container.LacksProgram()
            ? throw ApiException.Invalid($"No command specified: {entrypointField} is empty, and there is no {argsField}")
            : container;
    }

    public static ValueList<Ulimit> UlimitsOf(JsonFields json) =>
        [.. json.Objects("Ulimits").Select(static limit => new Ulimit(limit.Text("Name"), limit.Number("Soft"), limit.Number("Hard")))];

    private static string? NotEmpty(string text) => text.Length > 0 ? text : null;

    /// <summary>Parses a line as in /etc/hosts: an address, then names.</summary>
    private static IEnumerable<string> Hosts(string line)
    {
        string[] words = line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return words.Length > 1
            ? words.Skip(1).Select(name => $"{name}:{words[0]}")
            : throw ApiException.Invalid($"Hosts '{line}' is not an address and a name, such as '192.0.2.1 db'");
    }

    private static SecretReference SecretOf(JsonFields json, SecretKind kind)
    {
        string id = json.Text($"{kind}ID"), name = json.Text($"{kind}Name");
        JsonFields file = json.ObjectOrNull("File") ?? throw json.Wrong("File", "a target in the container");
        string target = file.Text("Name");
        return new SecretReference(
            kind, name.Length > 0 ? name : id, SecretId.TryParse(id, out SecretId known) ? known : default, target.Length > 0 ? target : name,
            Owner(file, "UID"), Owner(file, "GID"), file.CountOrNull("Mode") ?? SecretReference.DefaultMode);
    }

    private static int Owner(JsonFields file, string name) => file.Text(name) switch
    {
        "" => 0,
        var text when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) => number,
        _ => throw file.Wrong(name, "a number as a string"),
    };

    public static HealthCheck? HealthCheckOf(JsonFields? json) => json is null ? null : new HealthCheck
    {
        Test = json.Texts("Test"),
        Interval = Given(json.Span("Interval")),
        Timeout = Given(json.Span("Timeout")),
        Retries = json.CountOrNull("Retries") is > 0 and var retries ? retries : null,
        StartPeriod = Given(json.Span("StartPeriod")),
        StartInterval = Given(json.Span("StartInterval")),
    };

    /// <summary>Zero means the image's value.</summary>
    private static TimeSpan? Given(TimeSpan? span) => span is { Ticks: not 0 } ? span : null;

    private static ValueList<Mount> ReadMounts(JsonFields json)
    {
        string uses = json.Text(Model.Volumes.MountData.FieldName);
        return [.. json.Objects("Mounts").Select(mount => Model.Volumes.MountData.Apply(uses, MountReader.Read(mount)))];
    }
}
