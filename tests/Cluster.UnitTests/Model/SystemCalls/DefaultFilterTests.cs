using Cluster.Model.SystemCalls;
using Xunit;

namespace Cluster.UnitTests.Model.SystemCalls;

public sealed class DefaultFilterTests
{
    [Theory]
    [InlineData("read")]
    [InlineData("clock_adjtime")]
    [InlineData("process_vm_readv")]
    public void Allows_ordinary_calls_without_capabilities(string call) => Assert.True(Allows([], call));

    [Theory]
    [InlineData("keyctl")]
    [InlineData("io_uring_setup")]
    [InlineData("kexec_load")]
    [InlineData("migrate_pages")]
    [InlineData("move_pages")]
    [InlineData("open_tree_attr")]
    [InlineData("call_of_a_future_kernel")]
    public void Denies_other_calls_with_all_capabilities(string call) =>
        Assert.False(Allows(ContainerCapabilities.All, call));

    [Theory]
    [InlineData("CAP_SYS_ADMIN", "mount")]
    [InlineData("CAP_SYS_ADMIN", "bpf")]
    [InlineData("CAP_SYS_ADMIN", "syslog")]
    [InlineData("CAP_SYS_ADMIN", "clone3")]
    [InlineData("CAP_SYS_ADMIN", "lsm_list_modules")]
    [InlineData("CAP_BPF", "bpf")]
    [InlineData("CAP_SYS_NICE", "mbind")]
    public void An_added_capability_allows_its_calls(string capability, string call)
    {
        Assert.False(Allows(ContainerCapabilities.Default, call));
        Assert.True(Allows([capability], call));
    }

    [Fact]
    public void Denies_crypto_and_vsock_sockets_whatever_the_upper_bits_are()
    {
        for (ulong family = 0; family <= 45; family++)
        {
            Assert.Equal(family is not (38 or 40), Allows(ContainerCapabilities.All, "socket", family));
            Assert.False(Allows(ContainerCapabilities.All, "socket", (1UL << 32) | family));
        }
    }

    [Fact]
    public void Denies_exactly_the_clone_flags_that_create_namespaces()
    {
        IEnumerable<int> denied = Enumerable.Range(0, 64).Where(bit => !Allows([], "clone", 1UL << bit));
        Assert.Equal([17, 25, 26, 27, 28, 29, 30], denied);
    }

    [Fact]
    public void Allows_only_harmless_personalities()
    {
        IEnumerable<int> allowed = Enumerable.Range(0, 64).Where(bit => Allows([], "personality", 1UL << bit));
        Assert.Equal([3, 17], allowed);
        Assert.True(Allows([], "personality", uint.MaxValue));
    }

    [Fact]
    public void Allows_no_privileged_call()
    {
        string profile = Profiles.Write(FilterFor(ContainerCapabilities.Default));
        Assert.Empty(Profiles.Container(profile).ExtraSystemCalls());
    }

    [Fact]
    public void A_custom_profile_that_allows_what_older_defaults_allowed_needs_no_privilege()
    {
        const string Profile = """
            {"defaultAction": "SCMP_ACT_ERRNO", "syscalls": [
              {"names": ["socketcall", "migrate_pages", "lsm_list_modules"], "action": "SCMP_ACT_ALLOW"},
              {"names": ["socket"], "action": "SCMP_ACT_ALLOW",
               "args": [{"index": 0, "value": 40, "op": "SCMP_CMP_NE"}]}]}
            """;
        Assert.Empty(Profiles.Container(Profile).NeededPrivileges());
    }

    private static SystemCallFilter FilterFor(IReadOnlyList<string> capabilities) =>
        DefaultFilter.For(new FilterTarget(capabilities, "amd64", new Version(6, 12)));

    private static bool Allows(IReadOnlyList<string> capabilities, string call, ulong argument = 0)
    {
        SystemCallFilter filter = FilterFor(capabilities);
        SystemCallRule? match = filter
            .Rules.Where(rule => rule.Names.Contains(call, StringComparer.Ordinal))
            .FirstOrDefault(rule => rule.Arguments.All(condition => Holds(condition, argument)));
        return FilterAction.Passes(match?.Action ?? filter.DefaultAction);
    }

    private static bool Holds(ArgumentCondition condition, ulong argument) =>
        condition.Comparison switch
        {
            ArgumentCondition.Equal => argument == condition.Value,
            ArgumentCondition.Less => argument < condition.Value,
            ArgumentCondition.MaskedEqual => (argument & condition.Value) == condition.ValueTwo,
            _ => throw new NotSupportedException(condition.Comparison),
        };
}
