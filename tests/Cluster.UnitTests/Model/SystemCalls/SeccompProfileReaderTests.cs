using Cluster.Model.SystemCalls;
using Xunit;

namespace Cluster.UnitTests.Model.SystemCalls;

public sealed class SeccompProfileReaderTests
{
    /// <summary>All that Docker's files have, with what it writes for nothing.</summary>
    [Fact]
    public void Reads_dockers_form()
    {
        SeccompProfile profile = Profiles.Read("""
            {"defaultAction": "SCMP_ACT_ERRNO", "defaultErrnoRet": 1, "defaultErrno": "EPERM", "flags": ["SECCOMP_FILTER_FLAG_LOG"],
             "archMap": [{"architecture": "SCMP_ARCH_X86_64", "subArchitectures": ["SCMP_ARCH_X86"]},
                         {"architecture": "SCMP_ARCH_RISCV64", "subArchitectures": null}],
             "syscalls": [
               {"name": "read", "action": "SCMP_ACT_ALLOW", "args": null, "comment": "", "includes": {}, "excludes": {}},
               {"names": ["clone"], "action": "SCMP_ACT_TRACE", "errnoRet": 7,
                "args": [{"index": 0, "value": 18446744073709551615, "valueTwo": 1, "op": "SCMP_CMP_MASKED_EQ"}],
                "excludes": {"caps": ["CAP_SYS_ADMIN"], "arches": ["s390x"], "minKernel": "4.8"}}]}
            """);
        Assert.Equal(("SCMP_ACT_ERRNO", 1u, 2, 2), (profile.DefaultAction, profile.DefaultErrno, profile.ArchitectureMap.Count, profile.Rules.Count));
        ConditionalRule clone = profile.Rules[1];
        Assert.Equal(new ArgumentCondition(0, ulong.MaxValue, 1, "SCMP_CMP_MASKED_EQ"), Assert.Single(clone.Rule.Arguments));
        Assert.Equal(("CAP_SYS_ADMIN", "s390x", new Version(4, 8)),
            (clone.Excludes.Capabilities[0], clone.Excludes.Architectures[0], clone.Excludes.MinKernel));
    }

    [Theory]
    [InlineData("[]", "all of it: an object is required")]
    [InlineData("{", "this is not JSON: ")]
    [InlineData("""{"defaultAction": "SCMP_ACT_ALLOW", "defaultAction": "SCMP_ACT_ALLOW"}""", "this is not JSON: ")]
    [InlineData("""{"defaultAction": "SCMP_ACT_NOTIFY"}""", "defaultAction: 'SCMP_ACT_NOTIFY' is not allowed: SCMP_ACT_ALLOW, ")]
    [InlineData("""{"defaultAction": "SCMP_ACT_ALLOW", "defaultErrnoRet": 1}""", "defaultErrnoRet: this has no effect with SCMP_ACT_ALLOW")]
    [InlineData("""{"defaultAction": "SCMP_ACT_ERRNO", "defaultErrnoRet": -1}""", "defaultErrnoRet: a whole number from 0 to 4095 is required")]
    [InlineData("""{"defaultAction": "SCMP_ACT_ALLOW", "listenerPath": "/a"}""", "listenerPath: unknown key; you can use defaultAction, ")]
    [InlineData("""{"defaultAction": "SCMP_ACT_ALLOW", "architectures": ["x86"]}""", "architectures: 'x86' is not allowed: SCMP_ARCH_X86_64, ")]
    [InlineData("""{"defaultAction": "SCMP_ACT_ALLOW", "syscalls": {}}""", "syscalls: a list is required")]
    public void Names_what_is_wrong_with_the_whole(string text, string message) => AssertRefused(text, message);

    [Theory]
    [InlineData("{}", "names: it is missing")]
    [InlineData("""{"names": ["mk dir"]}""", "names: 'mk dir' is not a system call name")]
    [InlineData("""{"names": ["mkdir"]}""", "action: it is missing")]
    [InlineData("""{"names": ["mkdir"], "name": "mkdir"}""", "name: this duplicates names")]
    [InlineData("""{"names": ["mkdir"], "action": "SCMP_ACT_ERRNO", "errno": "EPERM"}""", "errno: give the number, as errnoRet")]
    [InlineData("""{"names": ["mkdir"], "action": "SCMP_ACT_ERRNO", "args": [{"index": 6}]}""", "args[0].index: a whole number from 0 to 5")]
    [InlineData("""{"names": ["mkdir"], "action": "SCMP_ACT_ERRNO", "args": [{"index": 1, "value": 1, "op": "EQ"}]}""", "args[0].op: 'EQ' is not")]
    [InlineData("""{"names": ["mkdir"], "action": "SCMP_ACT_ERRNO", "includes": {"caps": ["ALL"]}}""", "includes.caps: 'ALL' is not a capability")]
    [InlineData("""{"names": ["mkdir"], "action": "SCMP_ACT_ERRNO", "excludes": {"arches": ["x86_64"]}}""", "excludes.arches: 'x86_64' is not")]
    [InlineData("""{"names": ["mkdir"], "action": "SCMP_ACT_ERRNO", "excludes": {"minKernel": "new"}}""", "excludes.minKernel: 'new' is no")]
    public void Names_what_is_wrong_with_a_rule(string rule, string message) => AssertRefused(
        $$"""{"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [{"names": ["a"], "action": "SCMP_ACT_LOG"}, {{rule}}]}""", "syscalls[1]." + message);

    private static void AssertRefused(string text, string message) =>
        Assert.StartsWith("seccomp profile: " + message, SeccompProfileReader.Read(text).Error?.Message, StringComparison.Ordinal);
}
