using System.Net;
using Cluster.Model.Addresses;
using Cluster.Model.Parsing;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Middlewares;

namespace Cluster.Control.Exposure;

/// <summary>Which clients get through a port or a route.</summary>
internal sealed record Reach
{
    /// <summary>Null for all addresses.</summary>
    private ListenAddress? Address { get; init; }

    /// <summary>A client must be on each of these lists.</summary>
    private ValueList<ValueList<string>> AllowLists { get; init; } = [];

    private ValueList<string> Deny { get; init; } = [];

    /// <summary>A rule that a request must match; empty for none. Two rules are compared only as text.</summary>
    private string Condition { get; init; } = "";

    private bool NeedsLogin { get; init; }

    private bool IsLoopback { get; init; }

    private bool IsClosed { get; init; }

    /// <summary>Whether any other machine gets through.</summary>
    public bool IsOpen => !IsLoopback && !IsClosed;

    /// <summary>Completes "the port …".</summary>
    public string AsChange => PublicText is null ? $"opens {this}" : $"becomes {this}";

    /// <summary>A subnet of length 0 restricts only the IP version. Null if the reach is not public.</summary>
    private string? PublicText =>
        (AdmitsAll("0.0.0.0/0"), AdmitsAll("::/0")) switch
        {
            (true, true) => "public",
            (true, false) => "public over IPv4",
            (false, true) => "public over IPv6",
            _ => null,
        };

    public static Reach Of(PortSpec port) =>
        new()
        {
            Address = port.Restriction?.Address,
            AllowLists = port.Restriction is { Allow: { IsEmpty: false } allow } ? [allow] : [],
            IsLoopback = port.IsLoopbackOnly,
        };

    public static Reach Of(RouteSpec route) =>
        new()
        {
            Address = route.Address,
            AllowLists = [.. route.AllowLists()],
            Deny = route.Deny,
            Condition = route.Condition,
            NeedsLogin = !route.Users.IsEmpty || route.Middlewares.Any(static step => step is BasicAuth or ForwardAuth),
            IsClosed = !route.ReachesTasks(),
        };

    /// <summary>Whether all that connects at the narrow address also connects at the wide one. Null means all.</summary>
    public static bool Covers(ListenAddress? wide, ListenAddress? narrow)
    {
        if (wide is null || wide == narrow)
        {
            return true;
        }

        return wide.Subnet is not null && narrow?.Subnet is not null && Contains([wide.Text], [narrow.Text]);
    }

    /// <summary>Whether every client of the other reach gets through here too. In doubt, it does not.</summary>
    public bool Covers(Reach other)
    {
        if (!IsOpen || (NeedsLogin && !other.NeedsLogin))
        {
            return false;
        }

        if (Condition.Length > 0 && Condition != other.Condition)
        {
            return false;
        }

        return Covers(Address, other.Address)
            && Contains(other.Deny, Deny)
            && AllowLists.All(wide => other.AllowLists.Any(narrow => Contains(wide, narrow)));
    }

    /// <summary>Completes "the port was …".</summary>
    public override string ToString()
    {
        if (!IsOpen)
        {
            return IsLoopback ? $"on {PortSyntax.Loopback}" : "closed";
        }

        string text = $"on {Address?.Text ?? "all addresses"}";
        if (!AllowLists.IsEmpty)
        {
            text += $" for {string.Join(" and of these ", AllowLists.Select(static list => string.Join(", ", list)))}";
        }

        if (PublicText is { } label)
        {
            text = Address is null && AllowLists.IsEmpty ? label : $"{label}, {text}";
        }

        string denied = Deny.IsEmpty ? "" : $", except for {string.Join(", ", Deny)}";
        string condition = Condition.Length == 0 ? "" : $", if {Condition}";
        return text + denied + condition + (NeedsLogin ? ", behind a login" : "");
    }

    private bool AdmitsAll(string everybody) =>
        IsOpen && Covers(Address, new(everybody)) && AllowLists.All(list => Contains(list, [everybody]));

    private static bool Contains(ValueList<string> wide, ValueList<string> narrow)
    {
        IPNetwork[] outers = SubnetsOf(wide);
        return SubnetsOf(narrow)
            .All(inner =>
                outers.Any(outer => outer.PrefixLength <= inner.PrefixLength && outer.Contains(inner.BaseAddress))
            );
    }

    private static IPNetwork[] SubnetsOf(ValueList<string> list) =>
        [.. list.Select(RouteValidator.ParseSubnet).OfType<IPNetwork>()];
}
