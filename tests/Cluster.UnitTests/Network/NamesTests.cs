using System.Net;
using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Network.Discovery;
using Cluster.Network.Dns;
using Xunit;

namespace Cluster.UnitTests.Network;

public sealed class NamesTests
{
    private static readonly IReadOnlyDictionary<NetworkId, DnsRecords> Names = DnsRecords.Read(NetworkTables.Sample());

    [Theory]
    [InlineData("web", "10.0.1.2")]
    [InlineData("www", "10.0.1.2 10.0.1.3")] // two services share the alias
    [InlineData("tasks.web", "10.0.1.11 10.0.1.12")]
    [InlineData("idle", "10.0.1.3")]
    [InlineData("tasks.idle", "")]
    [InlineData("db", null)] // on another network
    [InlineData("web.app", "10.0.1.2")]
    [InlineData("tasks.web.app", "10.0.1.11 10.0.1.12")]
    [InlineData("web.back", null)]
    [InlineData("app", null)]
    public void Names_stand_for_addresses(string name, string? addresses) =>
        Assert.Equal(addresses, Names[NetworkTables.App].Find(name) is { } found ? string.Join(' ', found) : null);

    [Fact]
    public void An_alias_that_was_made_private_does_not_share_the_name_of_a_service()
    {
        NetworkTable table = NetworkTables.Sample();
        ServiceEndpoint idle = table.Services.Single(static one => one.Name == "idle");
        ServiceEndpoint rival = idle with { Networks = [new("app", NetworkTables.App, ["web"])], PrivateNameOn = [NetworkTables.App] };

        DnsRecords names = DnsRecords.Read(table with { Services = [.. table.Services.Select(one => one == idle ? rival : one)] })[NetworkTables.App];

        Assert.Equal([IPAddress.Parse("10.0.1.2")], names.Find("web"));
    }

    [Fact]
    public void Each_task_is_found_by_its_name_and_its_host_name()
    {
        foreach (string end in (string[])["", ".app"])
        {
            Assert.Equal([IPAddress.Parse("10.0.1.12")], Names[NetworkTables.App].Find($"web.2.{NetworkTables.Task(2)}{end}"));
            Assert.Equal([IPAddress.Parse("10.0.1.13")], Names[NetworkTables.App].Find($"web.3.{NetworkTables.Task(3)}{end}")); // not active yet
        }

        TaskEndpoint task = NetworkTables.Sample().Tasks[0] with { Id = TaskId.Parse("0123456789abcdefghijklmno") };
        DnsRecords names = DnsRecords.Read(NetworkTables.Sample() with { Tasks = [task] })[NetworkTables.App];
        Assert.Equal([IPAddress.Parse("10.0.1.11")], names.Find("0123456789ab"));
    }

    /// <summary>Programs that form a cluster look for each other before they serve anybody.</summary>
    [Fact]
    public void Tasks_that_are_starting_are_found_by_who_asks_for_tasks()
    {
        NetworkTable table = NetworkTables.Sample();
        TaskEndpoint opening = table.Tasks[3] with { TakesConnections = false, IsOpening = true };
        DnsRecords names = DnsRecords.Read(table with { Tasks = [opening] })[NetworkTables.Back];
        Assert.Empty(names.Find("db")!);
        Assert.Equal([IPAddress.Parse("10.0.2.11")], names.Find("tasks.db"));
    }

    [Fact]
    public void A_member_that_is_not_ready_is_found_by_its_host_name_also_if_its_service_has_that_name()
    {
        NetworkTable table = NetworkTables.Sample();
        TaskEndpoint ready = table.Tasks[0] with { Hostname = "web", Role = Cluster.Model.Members.MemberRole.Peer };
        TaskEndpoint starting = ready with { TakesConnections = false, IsOpening = true };
        IPAddress own = IPAddress.Parse("10.0.1.11"), virtualIp = IPAddress.Parse("10.0.1.2");

        Assert.Equal([own], NamesWith(starting).Find("web"));
        Assert.DoesNotContain(own, NamesWith(starting).Find("www")!);
        Assert.Equal([virtualIp], NamesWith(ready).Find("web"));
        Assert.Equal([virtualIp], NamesWith(starting with { Role = default }).Find("web"));
        Assert.Equal("web", NamesWith(ready).FindName(own));

        DnsRecords NamesWith(TaskEndpoint task) => DnsRecords.Read(table with { Tasks = [task] })[NetworkTables.App];
    }

    [Fact]
    public void A_host_name_does_not_stand_for_a_task_that_was_replaced()
    {
        NetworkTable table = NetworkTables.Sample();
        TaskEndpoint lost = table.Tasks[0] with { Hostname = "pg-2", TakesConnections = false, Absence = EndpointAbsence.Replaced };
        TaskEndpoint starting = table.Tasks[1] with { Hostname = "pg-2", TakesConnections = false };
        Assert.Equal([IPAddress.Parse("10.0.1.12")], DnsRecords.Read(table with { Tasks = [lost, starting] })[NetworkTables.App].Find("pg-2"));
    }

    [Fact]
    public void A_service_without_an_address_stands_for_its_tasks() =>
        Assert.Equal([IPAddress.Parse("10.0.2.11")], Names[NetworkTables.Back].Find("db"));

    [Fact]
    public void Addresses_have_names_too()
    {
        Assert.Equal("Web", Names[NetworkTables.App].FindName(IPAddress.Parse("10.0.1.2")));
        Assert.Equal($"Web.2.{NetworkTables.Task(2)}", Names[NetworkTables.App].FindName(IPAddress.Parse("10.0.1.12")));
        Assert.Null(Names[NetworkTables.App].FindName(IPAddress.Parse("10.0.2.11")));
        Assert.Equal(IPAddress.Parse("10.0.1.5"), TaskNameServer.ReverseAddress("5.1.0.10.in-addr.arpa"));
        Assert.Null(TaskNameServer.ReverseAddress("1.0.10.in-addr.arpa"));
        Assert.Null(TaskNameServer.ReverseAddress("web"));
    }

    [Fact]
    public async Task A_task_hears_of_its_own_networks_only_and_of_no_other_record_types()
    {
        // An address of which nobody answers stands for all other name servers.
        TaskNameServer server = new(
            NetworkTables.Task(1), [NetworkTables.App], () => [IPAddress.Parse("127.0.0.99")], () => Names,
            DnsTests.Forwarder(TimeProvider.System));
        Assert.Equal((0, 1), await AskAsync(server, "WEB", DnsType.Address));
        Assert.Equal((0, 0), await AskAsync(server, "web", DnsType.Ipv6Address)); // there is the name, and no such address
        Assert.Equal((0, 1), await AskAsync(server, "2.1.0.10.in-addr.arpa", DnsType.Pointer));
        Assert.Equal((2, 0), await AskAsync(server, "db", DnsType.Address));
        Assert.Null(await server.AnswerAsync(new byte[5], false, CancellationToken.None));
    }

    [Fact]
    public async Task Other_names_do_not_exist_for_a_task_on_internal_networks()
    {
        TaskNameServer server = new(NetworkTables.Task(1), [NetworkTables.App], () => [IPAddress.Parse("127.0.0.99")], () => Names, forwarder: null);
        Assert.Equal((0, 1), await AskAsync(server, "web", DnsType.Address));
        Assert.Equal(((int)DnsOutcome.NoSuchName, 0), await AskAsync(server, "example.com", DnsType.Address));
    }

    [Fact]
    public async Task Any_task_may_be_the_first_in_an_answer()
    {
        TaskNameServer server = new(
            NetworkTables.Task(1), [NetworkTables.App], () => [], () => Names, DnsTests.Forwarder(TimeProvider.System));
        HashSet<byte> first = [];
        while (first.Count < 2) first.Add(await LastNumberAsync(server, "tasks.web"));
        Assert.Equal([(byte)11, (byte)12], first.Order());
    }

    [Theory]
    [InlineData("es-1 ES-2 es-3", "es-2", "10.0.1.12")]
    [InlineData("es-1 es-2 es-3", "es-3.app", "10.0.1.13")] // before it takes connections
    [InlineData("es es es", "es", "10.0.1.11 10.0.1.12")] // of equals, those that take connections
    [InlineData("idle b c", "idle", "10.0.1.3")] // a service keeps its name
    [InlineData("a.example.org b c", "a.example.org", "10.0.1.11")]
    public void Host_names_of_tasks_resolve(string hostnames, string name, string addresses)
    {
        NetworkTable table = NetworkTables.Sample();
        table = table with
        {
            Tasks = [.. table.Tasks.Zip(hostnames.Split(' '), (task, host) => task with { Hostname = host })],
        };
        IReadOnlyDictionary<NetworkId, DnsRecords> names = DnsRecords.Read(table);
        Assert.Equal(addresses, string.Join(' ', names[NetworkTables.App].Find(name)!));
        Assert.Null(names[NetworkTables.Back].Find(name));
    }

    /// <summary>Of two stacks that share a network, and both call a service "db".</summary>
    [Fact]
    public async Task Who_asks_means_the_service_of_its_own_stack()
    {
        NetworkTable table = NetworkTables.Sample();
        ServiceEndpoint web = table.Services[0];
        ServiceEndpoint[] services = [.. new[] { "a_web", "a_db", "b_web", "b_db" }.Select((name, i) => web with
        {
            Id = new ServiceId((UInt128)(i + 1)),
            Name = name,
            Networks = [new NetworkAttachment("app", NetworkTables.App, [name[2..], name[2..] + "-alias"])],
            Addresses = [new AttachedAddress(NetworkTables.App, NetworkAddress.Parse($"10.0.1.{i + 2}"))],
        })];
        IReadOnlyDictionary<NetworkId, DnsRecords> names = DnsRecords.Read(table with
        {
            Services = [.. services],
            Tasks = [.. services.Select((service, i) => table.Tasks[0] with { Id = NetworkTables.Task(i + 1), ServiceId = service.Id })],
        });
        foreach ((int asker, byte db) in ((int, byte)[])[(1, 3), (3, 5)])
        {
            TaskNameServer server = new(NetworkTables.Task(asker), [NetworkTables.App], () => [], () => names, forwarder: null);
            foreach (string name in (string[])["db", "DB", "db-alias", "db.app"]) Assert.Equal((db, 1), await AskAsync(name));
            Assert.Equal((3, 1), await AskAsync("a_db")); // by its whole name everybody finds it

            async Task<(byte, int)> AskAsync(string name) =>
                (await LastNumberAsync(server, name), (await NamesTests.AskAsync(server, name, DnsType.Address)).Records);
        }
    }

    [Fact]
    public void Renders_the_golden_rules_of_a_task()
    {
        string golden = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Network", "task.golden.nft"));
        Assert.Equal(golden, TaskRuleset.Render(40001, 40002, Names[NetworkTables.App].Services, [0, 1, 2], isDualStack: false));
    }

    /// <summary>Of the first address.</summary>
    private static async Task<byte> LastNumberAsync(TaskNameServer server, string name)
    {
        byte[] query = DnsTests.Query(name, DnsType.Address);
        return (await server.AnswerAsync(query, false, default))![query.Length + 15];
    }

    /// <summary>How it ended, and with how many records.</summary>
    private static async Task<(int Outcome, int Records)> AskAsync(TaskNameServer server, string name, DnsType type)
    {
        byte[] answer = (await server.AnswerAsync(DnsTests.Query(name, type), false, CancellationToken.None))!;
        return (answer[3] & 0x0f, answer[7]);
    }
}
