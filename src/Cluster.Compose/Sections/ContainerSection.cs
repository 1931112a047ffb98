using System.Globalization;

namespace Cluster.Compose.Sections;

/// <summary>Reads the keys of a service that configure its containers.</summary>
internal sealed class ContainerSection(
    EnvironmentSection environment, ServiceMounts volumes, PrivilegeSection privileges, SecretSection files, StackNames names)
{
    public Declarations Configs => files.Configs;

    public ContainerSpec Read(FieldMap service)
    {
        (ValueList<string> entrypoint, ValueList<string> args) = Program(service["entrypoint"], service["command"]);
        return ReadRest(service).WithProgram(entrypoint, args);
    }

    private ContainerSpec ReadRest(FieldMap service) => new()
    {
        Image = "", // BuildSection reads it
        Env = environment.Read(service["env_file"], service["environment"]),
        Hostname = Hostname(service["hostname"], service["domainname"], service["uts"]),
        WorkingDirectory = NotEmpty(service["working_dir"]),
        User = User(service["user"]),
        Groups = service["group_add"].SortedTexts(),
        Labels = names.Mark(environment.Labels(service["label_file"], service["labels"])),
        Mounts = volumes.Read(service["volumes"], service["tmpfs"], service["shm_size"]),
        ReadOnlyRoot = service["read_only"].Flag() ?? false,
        Init = service["init"].Flag(),
        Tty = service["tty"].Flag() ?? false,
        OpenStdin = service["stdin_open"].Flag() ?? false,
        StopSignal = NotEmpty(service["stop_signal"]),
        StopGracePeriod = service["stop_grace_period"].Duration(),
        DrainPeriod = service["x-cluster-drain"].Duration(),
        CapabilityAdd = service["cap_add"].SortedTexts(),
        CapabilityDrop = service["cap_drop"].SortedTexts(),
        Privileges = privileges.Read(service),
        Hosts = Hosts(service["extra_hosts"]).Order(StringComparer.Ordinal).ToValueList(),
        Dns = new DnsSpec { Servers = Texts(service["dns"]), Search = Texts(service["dns_search"]), Options = Texts(service["dns_opt"]) },
        Sysctls = service["sysctls"].Pairs(),
        Ulimits = service["ulimits"].Named().Select(limit => Limit(limit.Name, limit.Value))
            .OrderBy(limit => limit.Name, StringComparer.Ordinal).ToValueList(),
        OomScoreAdj = service["oom_score_adj"].Number(least: -1000, most: 1000) ?? 0,
        Secrets = ServiceSecrets.Read(service["secrets"], service["configs"], files),
        HealthCheck = HealthCheckSection.Read(service["healthcheck"]),
        Readiness = HealthCheckSection.ReadPassive(service["x-cluster-readiness"]),
        PrimaryCheck = HealthCheckSection.ReadPassive(service["x-cluster-primary"]),
    };

    /// <summary>An empty entrypoint clears the image's entrypoint and command.</summary>
    private static (ValueList<string> Program, ValueList<string> Args) Program(Field entrypoint, Field command)
    {
        ValueList<string>? program = Words(entrypoint), args = Words(command);
        if (program is [] or [""])
        {
            if (args is { IsEmpty: false } words) return (ContainerProgram.NoEntrypoint, words);
            entrypoint.Error("an empty entrypoint clears the image's: name a program here, or under command");
            return ([], []);
        }

        if (args is { IsEmpty: true } && program is null && command.IsList)
            command.Warn(
                "this has no effect: as with Docker, the image's command runs unless entrypoint names a program");
        return (program ?? [], args ?? []);
    }

    /// <summary>
    /// Splits a string as a shell does, and takes a list as it is. Returns null if the value is absent or invalid.
    /// </summary>
    private static ValueList<string>? Words(Field field) =>
        !field.IsPresent ? null : field.IsList ? field.Texts() : field.Parse(ShellWords.Split);

    private static ValueList<string> Texts(Field field) => field.OneOrMore().Select(item => item.Text()).OfType<string>().ToValueList();

    /// <summary>An unset variable leaves an empty string, which means the image's value.</summary>
    private static string? NotEmpty(Field field) => field.Text() is { Length: > 0 } text ? text : null;

    /// <summary>
    /// <c>${UID}:${GID}</c> gives a colon alone, since shells do not export these. Docker then runs as root.
    /// </summary>
    private static string? User(Field field)
    {
        string? user = NotEmpty(field);
        if (user is not [':', .. var group]) return user;
        field.Warn($"'{user}' names no user, so the containers run as root; for ${{UID}}:${{GID}}, run this first: "
            + "export UID GID=$(id -g)");
        return group.Length == 0 ? "0" : "0" + user;
    }

    /// <param name="names">With the value <c>host</c>, a container gets its node's name.</param>
    private static string? Hostname(Field host, Field domain, Field names)
    {
        string? name = names.Choice(("host", true)) == true && !host.IsPresent ? "{{.Node.Hostname}}" : NotEmpty(host);
        if (NotEmpty(domain) is not { } rest) return name;
        if (name is null) domain.Error("hostname is missing: the name within this domain");
        return $"{name}.{rest}";
    }

    /// <summary>Reads a map, or a list of <c>name:address</c> or <c>name=address</c>.</summary>
    public static ValueList<string> Hosts(Field field)
    {
        if (!field.IsList)
            return field.Named().SelectMany(host => Texts(host.Value).Select(address => $"{host.Name}:{Bare(address)}")).ToValueList();
        List<string> hosts = [];
        foreach (Field item in field.Items())
        {
            if (item.Text() is not { } text) continue;
            int separator = text.AsSpan().IndexOfAny('=', ':');
            if (separator > 0) hosts.Add($"{text[..separator]}:{Bare(text[(separator + 1)..])}");
            else item.Error($"'{text}' is not name:address, such as db:10.0.0.5");
        }

        return hosts.ToValueList();
    }

    private static string Bare(string address) => address.StartsWith('[') && address.EndsWith(']') ? address[1..^1] : address;

    private static Ulimit Limit(string name, Field field)
    {
        if (!field.IsMap)
        {
            long both = Limit(field);
            return new Ulimit(name, both, both);
        }

        FieldMap map = field.Map();
        Field soft = map["soft"], hard = map["hard"];
        map.Done();
        if (!soft.IsPresent || !hard.IsPresent) field.Error("a map needs both soft and hard");
        return new Ulimit(name, Limit(soft), Limit(hard));
    }

    private static long Limit(Field field) => field.Parse<long>(text => text == "unlimited" ? -1
        : long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long limit) && limit >= -1 ? limit
        : ClusterError.Invalid($"'{text}' is not a limit: a whole number, or -1 for none")) ?? 0;
}
