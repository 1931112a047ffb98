using Cluster.Model.Specs;
using Cluster.Model.SystemCalls;
using Xunit;

namespace Cluster.UnitTests.Model.SystemCalls;

/// <summary>A profile that is weaker than the default one needs the same word of its node as none.</summary>
public sealed class ExtraSystemCallsTests
{
    private const string Clone = """{"names": ["clone"], "action": "SCMP_ACT_ALLOW", "args": [{"index": 0, "op": "SCMP_CMP_MASKED_EQ", "value": """;

    private static string Default =>
        Profiles.Write(PrivilegedCalls.For(new FilterTarget(ContainerCapabilities.Default, "amd64", new Version(6, 12))));

    [Fact]
    public void A_list_of_what_is_forbidden_alone_lets_the_rest_pass()
    {
        ContainerSpec container = Profiles.Container(
            """{"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [{"names": ["mkdir"], "action": "SCMP_ACT_ERRNO"}]}""");
        Assert.Superset(new HashSet<string> { "mount", "bpf", "clone", "socket", "personality", "keyctl" }, container.ExtraSystemCalls().ToHashSet());
        Assert.Equal(["privileged"], container.NeededPrivileges());
    }

    [Fact]
    public void A_profile_that_denies_the_privileged_calls_and_more_needs_nothing()
    {
        const string Rules = "\"syscalls\":[", Rule = """{"names": ["mkdir"], "action": "SCMP_ACT_KILL"},""";
        ContainerSpec container = Profiles.Container(Default.Replace(Rules, Rules + Rule, StringComparison.Ordinal));
        Assert.Empty(container.ExtraSystemCalls());
        Assert.Empty(container.NeededPrivileges());
        Assert.Equal(["mount"], Profiles.Container(Default.Replace("\"mount\"", "\"other\"", StringComparison.Ordinal)).ExtraSystemCalls());
    }

    [Theory]
    [InlineData("""{"names": ["read", "clone3x"], "action": "SCMP_ACT_ALLOW"}""", "")]
    [InlineData("""{"names": ["mount", "bpf"], "action": "SCMP_ACT_LOG"}""", "bpf mount")]
    [InlineData("""{"names": ["mount"], "action": "SCMP_ACT_ALLOW", "includes": {"caps": ["CAP_SYS_ADMIN"]}}""", "")]
    [InlineData("""{"names": ["mount"], "action": "SCMP_ACT_ALLOW", "includes": {"minKernel": "9.0"}}""", "mount")]
    [InlineData("""{"names": ["mount"], "action": "SCMP_ACT_ALLOW", "excludes": {"arches": ["amd64"]}}""", "mount")]
    [InlineData("""{"names": ["mount"], "action": "SCMP_ACT_ALLOW", "includes": {"arches": ["s390x"]}}""", "")]
    [InlineData("""{"names": ["socket"], "action": "SCMP_ACT_ALLOW", "args": [{"index": 0, "value": 40, "op": "SCMP_CMP_NE"}]}""", "")]
    [InlineData("""{"names": ["socket"], "action": "SCMP_ACT_ALLOW", "args": [{"index": 0, "value": 40, "op": "SCMP_CMP_LT"}]}""", "")]
    [InlineData("""{"names": ["socket"], "action": "SCMP_ACT_ALLOW", "args": [{"index": 0, "value": 40, "op": "SCMP_CMP_LE"}]}""", "socket")]
    [InlineData("""{"names": ["socket"], "action": "SCMP_ACT_ALLOW", "args": [{"index": 1, "value": 1, "op": "SCMP_CMP_EQ"}]}""", "socket")]
    [InlineData("""{"names": ["personality"], "action": "SCMP_ACT_ALLOW", "args": [{"index": 0, "value": 4294967295, "op": "SCMP_CMP_EQ"}]}""", "")]
    [InlineData(
        """{"names": ["personality"], "action": "SCMP_ACT_ALLOW", "args": [{"index": 0, "value": 262144, "op": "SCMP_CMP_EQ"}]}""", "personality")]
    [InlineData(Clone + """2114060288}]}""", "")]
    [InlineData(Clone + """268435456}]}""", "clone")]
    public void Looks_at_each_call_that_a_list_of_what_is_allowed_has(string rule, string opened)
    {
        ContainerSpec container = Profiles.Container($$"""{"defaultAction": "SCMP_ACT_ERRNO", "syscalls": [{{rule}}]}""");
        Assert.Equal(opened, string.Join(' ', container.ExtraSystemCalls()));
    }

    [Fact]
    public void Says_which_calls_they_are()
    {
        const string Rules = """[{"names": ["bpf", "mount", "setns", "unshare", "acct"], "action": "SCMP_ACT_ALLOW"}]""";
        Assert.Equal(
            ", and the service's seccomp profile allows acct, bpf, mount and 2 more, which the default one forbids",
            ExtraSystemCalls.Explain(Profiles.Container($$"""{"defaultAction": "SCMP_ACT_ERRNO", "syscalls": {{Rules}}}""")));
        Assert.Equal("", ExtraSystemCalls.Explain(new ContainerSpec { Image = "lab/web:1", Privileges = new Privileges { IsUnconfined = true } }));
    }
}
