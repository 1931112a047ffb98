using System.Net;
using Cluster.Agent.Hosting;
using Cluster.Agent.Networking;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Network;
using Cluster.Network.Bridge;
using Cluster.Network.Encryption;
using Cluster.Network.Overlay;
using Xunit;

namespace Cluster.UnitTests.Network;

public sealed class EncryptionTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("cluster-keys-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    /// <summary>RFC 7748, section 6.1.</summary>
    [Fact]
    public void Makes_the_public_key_of_the_standard()
    {
        NodeKey key = new(
            Convert.FromHexString("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a"), 4790, DateTimeOffset.UnixEpoch);
        Assert.Equal(
            "8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a", Convert.ToHexStringLower(key.Public.ToBytes()));
        Assert.Equal("hSDwCYkwp1R0i33ctD73Wg2/Og0mOBr066SpjqqbTmo=", key.Public.ToString());
        Assert.Equal("***", key.ToString());
    }

    [Fact]
    public void An_address_is_made_of_the_key_and_names_the_device()
    {
        TunnelKey key = Key(1);
        IPAddress address = InnerAddress.Of(key);
        Assert.True(InnerAddress.All.Contains(address));
        Assert.NotEqual(address, InnerAddress.Of(Key(2)));
        Assert.Equal(address, InnerAddress.Of(key with { Port = 1 }));
        string name = InnerAddress.DeviceNameOf(key);
        Assert.True(InnerAddress.IsDeviceName(name) && name.Length <= 15 && !TaskDevice.IsName(name));
        Assert.False(InnerAddress.IsDeviceName(TaskDevice.NameOf(new TaskId(UInt128.MaxValue))));
    }

    [Fact]
    public void A_peer_may_send_from_its_own_address_only()
    {
        WireGuardPeer[] peers = [.. Enumerable.Range(1, 3).Select(number => new WireGuardPeer(Key(number), IPAddress.Parse($"192.0.2.{number}")))];
        HashSet<string> known = [peers[0].Key.ToString(), peers[1].Key.ToString()];
        string[][] changes = [.. WireGuardPeer.Changes(known, peers[..2].ToHashSet(), peers[1..].ToHashSet())];
        Assert.Equal(
            [
                ["peer", peers[0].Key.ToString(), "remove"],
                ["peer", peers[2].Key.ToString(), "endpoint", "192.0.2.3:4790", "allowed-ips", $"{InnerAddress.Of(peers[2].Key)}/128"],
            ],
            changes);
        Assert.Equal(3, WireGuardPeer.Changes(known, new HashSet<WireGuardPeer>(), peers[1..].ToHashSet()).Count()); // after a restart
        Assert.Empty(WireGuardPeer.Changes(known, peers[..2].ToHashSet(), peers[..2].ToHashSet()));
    }

    [Fact]
    public void Peers_are_the_keys_of_others_that_have_an_address()
    {
        NetworkTable table = WithKeys();
        HashSet<WireGuardPeer> peers = WireGuardPeer.In(table, table.Nodes[0].TunnelKeys, _ => false);
        Assert.Equal([new(Key(20), IPAddress.Parse("192.0.2.2")), new(Key(21), IPAddress.Parse("192.0.2.2"))], peers.OrderBy(peer => peer.Key.Low));
    }

    [Fact]
    public void Tasks_on_an_encrypted_network_are_behind_the_newest_key_of_their_node()
    {
        NetworkTable table = WithKeys();
        Assert.Equal(
            [InnerAddress.Of(Key(21))], RemoteTask.In(table, table.Networks[0]).Select(task => task.Node).Distinct());
        NetworkTable without = table with { Nodes = [] };
        Assert.Empty(RemoteTask.In(without, table.Networks[0])); // never at the address that all can read
        Assert.NotEmpty(RemoteTask.In(without, table.Networks[0] with { IsEncrypted = false }));
    }

    [Fact]
    public void Leaves_room_for_what_is_around_a_packet()
    {
        Underlay underlay = new(IPAddress.Parse("192.0.2.1"), 4789, 1500);
        Assert.Equal((1450, 1440, 1370), (underlay.InnerMtu, underlay.Encrypted.Mtu, underlay.Encrypted.InnerMtu));
        Assert.Equal((IPAddress.IPv6Any, 4793), (underlay.Encrypted.Address, underlay.Encrypted.Port));
        Assert.Equal(1280, (underlay with { Mtu = 1300 }).Encrypted.Mtu);
    }

    [Fact]
    public void Finds_programs_where_the_system_does()
    {
        Assert.True(Tool.IsInstalled("sh"));
        Assert.False(Tool.IsInstalled("no-such-program"));
    }

    [Fact]
    public void Only_wireguard_carries_what_is_for_the_port()
    {
        string rules = EncryptionRules.Render(4793);
        Assert.StartsWith(EncryptionRules.Removal, rules, StringComparison.Ordinal);
        Assert.Contains("\t\tudp dport 4793 fib daddr type != unicast drop\n\t}\n", rules, StringComparison.Ordinal);
        Assert.EndsWith("\t\tip6 daddr fd63:6c75:7374::/48 drop\n\t\tudp dport 4793 drop\n\t}\n}\n", rules, StringComparison.Ordinal);
    }

    [Fact]
    public void Keys_outlive_the_daemon_and_belong_to_one_node()
    {
        WireGuardKeys keys = new(_directory, () => 4790, TimeProvider.System);
        TunnelKey first = Assert.Single(keys.Of(new NodeId(1))).Public;
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(_directory, "keys")));
        keys.Add(keys.Create());
        WireGuardKeys later = new(_directory, () => 4790, TimeProvider.System);
        Assert.Empty(later.Current);
        Assert.Equal(keys.Current.Select(key => key.Public), later.Of(new NodeId(1)).Select(key => key.Public));
        Assert.Equal(first, later.Current[0].Public);
        Assert.DoesNotContain(first, later.Of(new NodeId(2)).Select(key => key.Public));
        later.Forget();
        Assert.Empty(Directory.EnumerateFileSystemEntries(_directory));
    }

    [Fact]
    public void A_new_key_takes_the_place_of_the_oldest_on_a_port_that_neither_has()
    {
        WireGuardKeys keys = new(_directory, () => 4790, TimeProvider.System);
        keys.Of(new NodeId(1));
        List<int> ports = [keys.Current[0].Public.Port];
        for (int i = 0; i < 4; i++)
        {
            NodeKey newest = keys.Current[^1];
            keys.Add(keys.Create());
            Assert.Equal(2, keys.Current.Count);
            Assert.Same(newest, keys.Current[0]);
            ports.Add(keys.Current[^1].Public.Port);
        }

        Assert.Equal([4790, 4791, 4792, 4790, 4791], ports);
    }

    private static TunnelKey Key(int number) => new(0, (UInt128)number, 4790);

    /// <summary>The first network is encrypted. Node 1, this one, has the key 10; node 2 has 20 and 21; node 4 has one and no address.</summary>
    private static NetworkTable WithKeys()
    {
        NetworkTable table = NetworkTables.Sample();
        return table with
        {
            Networks = [table.Networks[0] with { IsEncrypted = true }, .. table.Networks.Skip(1)],
            Nodes = [
                table.Nodes[0] with { TunnelKeys = [Key(10)] }, table.Nodes[1] with { TunnelKeys = [Key(20), Key(21)] }, table.Nodes[2],
                table.Nodes[3] with { TunnelKeys = [Key(40)] }],
        };
    }
}
