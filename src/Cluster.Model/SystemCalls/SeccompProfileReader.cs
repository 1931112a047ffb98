using System.Text;
using System.Text.Json;
using Cluster.Model.Parsing;

namespace Cluster.Model.SystemCalls;

/// <summary>
/// Parses a seccomp profile in Docker's format strictly. A field that has no effect here is rejected with its path, so
/// that the user does not rely on it.
/// </summary>
public static class SeccompProfileReader
{
    private const ulong MaxErrno = 4095, MaxArgument = 5;

    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    /// <summary>libseccomp's architectures, as the OCI runtime specification lists them.</summary>
    private static readonly string[] Architectures = [.. ((string[])
    [
        "X86_64", "X86", "X32", "ARM", "AARCH64", "MIPS", "MIPS64", "MIPS64N32", "MIPSEL", "MIPSEL64", "MIPSEL64N32", "PPC", "PPC64", "PPC64LE",
        "S390", "S390X", "PARISC", "PARISC64", "RISCV64", "LOONGARCH64", "M68K", "SH", "SHEB",
    ]).Select(static name => "SCMP_ARCH_" + name)];

    /// <summary>Go's architecture names, and older names that profiles mention.</summary>
    private static readonly string[] Platforms =
    [
        "amd64", "x86", "x32", "386", "arm", "arm64", "loong64", "mips", "mips64", "mips64le", "mips64n32", "mips64p32", "mips64p32le", "mipsle",
        "mipsel", "mipsel64", "mipsel64n32", "ppc", "ppc64", "ppc64le", "riscv64", "s390", "s390x",
    ];

    private static readonly string[] Flags = ["SECCOMP_FILTER_FLAG_LOG", "SECCOMP_FILTER_FLAG_SPEC_ALLOW", "SECCOMP_FILTER_FLAG_TSYNC"];

    public static Result<SeccompProfile> Read(string text)
    {
        ProfileProblem problem = new();
        try
        {
            using JsonDocument document = JsonDocument.Parse(text, Strict);
            SeccompProfile profile = Profile(new ProfileObject(document.RootElement, "", problem));
            return problem.First is { } wrong ? wrong : profile;
        }
        catch (JsonException e)
        {
            return ClusterError.Invalid($"seccomp profile: this is not JSON: {e.Message}");
        }
    }

    /// <summary>
    /// Returns the profile without white space, which does not change its meaning. <see cref="Read"/> reports its
    /// errors.
    /// </summary>
    public static Result<string> Compact(string text)
    {
        if (Read(text).Error is { } error) return error;
        using JsonDocument document = JsonDocument.Parse(text, Strict);
        using MemoryStream compact = new();
        using (Utf8JsonWriter writer = new(compact)) document.WriteTo(writer);
        return Encoding.UTF8.GetString(compact.ToArray());
    }

    private static SeccompProfile Profile(ProfileObject json)
    {
        string action = json.Word("defaultAction", FilterAction.All);
        SeccompProfile profile = new()
        {
            DefaultAction = action,
            DefaultErrno = Errno(json, "defaultErrnoRet", "defaultErrno", action),
            Architectures = json.Words("architectures", Architectures),
            ArchitectureMap = [.. json.Objects("archMap").Select(ArchitectureEntry)],
            Flags = json.Words("flags", Flags),
            Rules = [.. json.Objects("syscalls").Select(Rule)],
        };
        if (profile is { Architectures.Count: > 0, ArchitectureMap.Count: > 0 })
            json.Wrong("archMap", "this duplicates architectures: give one of them");
        json.Done();
        return profile;
    }

    private static (string Native, IReadOnlyList<string> Others) ArchitectureEntry(ProfileObject json)
    {
        (string, IReadOnlyList<string>) entry = (json.Word("architecture", Architectures), json.Words("subArchitectures", Architectures));
        json.Done();
        return entry;
    }

    private static ConditionalRule Rule(ProfileObject json)
    {
        IReadOnlyList<string> names = json.Texts("names");
        if (json.Text("name") is { } only)
        {
            if (names.Count > 0) json.Wrong("name", "this duplicates names: give one of them");
            names = [only];
        }

        if (names.Count == 0) json.Wrong("names", "it is missing: the system calls that the rule is for");
        foreach (string name in names)
            if (name.Length == 0 || !name.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '_'))
                json.Wrong("names", $"'{name}' is not a system call name, such as mkdirat");
        string action = json.Word("action", FilterAction.All);
        SystemCallRule rule = new(names, action, Errno(json, "errnoRet", "errno", action), [.. json.Objects("args").Select(Argument)]);
        json.Text("comment");
        ConditionalRule conditional = new(rule, Conditions(json.Object("includes")), Conditions(json.Object("excludes")));
        json.Done();
        return conditional;
    }

    /// <param name="word">The field in which some tools also write the errno's name.</param>
    private static uint? Errno(ProfileObject json, string number, string word, string action)
    {
        uint? errno = (uint?)json.Number(number, MaxErrno);
        if (errno is not null && !FilterAction.HasErrno(action)) json.Wrong(number, $"this has no effect with {action}: leave it out");
        if (json.Text(word) is not null && errno is null) json.Wrong(word, $"give the number, as {number}");
        return errno;
    }

    private static ArgumentCondition Argument(ProfileObject json)
    {
        ulong? index = json.Number("index", MaxArgument), value = json.Number("value");
        if (index is null) json.Wrong("index", "it is missing: the argument's number, from 0");
        if (value is null) json.Wrong("value", "it is missing: what the argument is compared with");
        ArgumentCondition condition = new(
            (uint)(index ?? 0), value ?? 0, json.Number("valueTwo") ?? 0, json.Word("op", ArgumentCondition.Comparisons));
        if (condition is { ValueTwo: not 0, Comparison: not ArgumentCondition.MaskedEqual })
            json.Wrong("valueTwo", $"this has no effect with {condition.Comparison}: leave it out");
        json.Done();
        return condition;
    }

    private static RuleConditions Conditions(ProfileObject json)
    {
        IReadOnlyList<string> capabilities = json.Texts("caps");
        foreach (string name in capabilities)
            if (CapabilityName.Normalise(name) is null or CapabilityName.All)
                json.Wrong("caps", $"'{name}' is not a capability, such as CAP_NET_ADMIN");
        Version? kernel = null;
        if (json.Text("minKernel") is { } text && !Version.TryParse(text, out kernel))
            json.Wrong("minKernel", $"'{text}' is not a version, such as 4.8");
        RuleConditions conditions = new(
            json.Words("arches", Platforms), [.. capabilities.Select(static name => "CAP_" + CapabilityName.Normalise(name))], kernel);
        json.Done();
        return conditions;
    }
}
