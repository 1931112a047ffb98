using System.Text;
using Cluster.Network.Bridge;
using Cluster.Network.Rules;

namespace Cluster.Network.Discovery;

/// <summary>
/// Sends the retransmitted SYN of a connection to a virtual IP to another task. The kernel does this alone, so it works
/// before the probes have a verdict, and while the daemon is down. A refusal counts as silence while another task may
/// accept, because a task without a check gets connections before it listens. Part of <see cref="TaskRuleset"/>, which
/// keeps the index of the chosen task in the connection mark.
/// </summary>
internal static class ConnectRetries
{
    private const string SynTimeoutFile = "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_syn_sent";

    /// <summary>The tasks that have yet to accept a connection that was sent to them.</summary>
    private const string Unanswered = "cl_unanswered";

    /// <summary>A task that has just accepted one is not tracked, so a high rate of connections adds no elements.</summary>
    private const string Answered = "cl_answered";

    /// <summary>The ports of virtual IPs that have recently accepted a connection. Any other is refused at once.</summary>
    private const string Served = "cl_served";

    /// <summary>The virtual IPs for which a task has just been chosen from several.</summary>
    private const string Balanced = "cl_balanced";

    /// <summary>The last choice stands, so no task is excluded, and one that works again is soon found.</summary>
    private const int MaxNewChoices = 3;

    /// <summary>
    /// Makes the calling thread's namespace forget an unanswered SYN just before TCP repeats it, after one second. The
    /// kernel may lack the setting until NAT rules exist.
    /// </summary>
    public static void Enable() => File.WriteAllText(SynTimeoutFile, "1");

    /// <summary>Renders the sets, and the chain that sees the answers after their source is the virtual IP again.</summary>
    public static void Render(StringBuilder text, IpVersion ip)
    {
        const string options = "flags dynamic,timeout; size 4096";
        string portType = $"{ip.AddressType} . inet_service";
        NftText.Elements(text, "set", Unanswered, $"{portType} . mark; {options}; timeout 10s", []);
        NftText.Elements(text, "set", Answered, $"{portType} . mark; {options}; timeout 200ms", []);
        NftText.Elements(text, "set", Served, $"{portType}; {options}; timeout 10s", []);
        NftText.Elements(text, "set", Balanced, $"{ip.AddressType}; {options}; timeout 1s", []);

        const string isAccepted = "tcp flags & (syn | ack) == (syn | ack) ct status dnat";
        string port = $"{ip.Name} saddr . tcp sport";
        string task = $"{{ {port} . ct mark }}";
        string hasAlternative = $"{ip.Name} saddr @{Balanced} {port} @{Served}";
        string[] rules =
        [
            $"{isAccepted} update @{Answered} {task} update @{Served} {{ {port} }} delete @{Unanswered} {task}",
            $"{DeadBackendRules.Refusal} {hasAlternative} add @{Unanswered} {task} drop",
        ];
        NftText.Chain(text, "cl_answers", "type filter hook input priority 110; policy accept;", rules);
    }

    /// <summary>Returns the rules that follow the first choice of a task.</summary>
    /// <param name="ip">The version of the table.</param>
    /// <param name="choose">The statement that chooses a task.</param>
    public static string[] RulesAfter(IpVersion ip, string choose)
    {
        string task = $"{ip.Name} daddr . tcp dport . ct mark";
        return
        [
            .. Enumerable.Repeat($"{task} @{Unanswered} {choose}", MaxNewChoices),
            $"{task} != @{Answered} add @{Unanswered} {{ {task} }}",
            $"update @{Balanced} {{ {ip.Name} daddr }}",
        ];
    }
}
