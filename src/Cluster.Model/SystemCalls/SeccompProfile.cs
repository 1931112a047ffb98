namespace Cluster.Model.SystemCalls;

/// <summary>
/// A custom seccomp profile in Docker's format. Its rules can depend on the container's capabilities and on the node's
/// architecture and kernel.
/// </summary>
public sealed record SeccompProfile
{
    public required string DefaultAction { get; init; }

    public uint? DefaultErrno { get; init; }

    /// <summary>The architectures for every node, as an alternative to <see cref="ArchitectureMap"/>.</summary>
    public IReadOnlyList<string> Architectures { get; init; } = [];

    /// <summary>The additional architectures for each native architecture.</summary>
    public IReadOnlyList<(string Native, IReadOnlyList<string> Others)> ArchitectureMap { get; init; } = [];

    public IReadOnlyList<string> Flags { get; init; } = [];

    public IReadOnlyList<ConditionalRule> Rules { get; init; } = [];

    public SystemCallFilter For(FilterTarget target) => new(
        DefaultAction, DefaultErrno, ArchitecturesOn(target), Flags,
        [.. Rules.Where(rule => rule.Holds(target)).SelectMany(static rule => rule.Split())]);

    private IReadOnlyList<string> ArchitecturesOn(FilterTarget target)
    {
        if (Architectures.Count > 0) return Architectures;
        if (target.NativeArchitectures is not [var native, ..]) return [];
        return [.. ArchitectureMap.Where(entry => entry.Native == native).Take(1).SelectMany(static entry => entry.Others.Prepend(entry.Native))];
    }
}

/// <param name="Includes">Conditions that must all hold.</param>
/// <param name="Excludes">Conditions of which none may hold.</param>
public sealed record ConditionalRule(SystemCallRule Rule, RuleConditions Includes, RuleConditions Excludes)
{
    /// <summary>
    /// If the kernel version is unknown, rules that allow calls apply and rules that block them do not, so that a
    /// profile never looks safer than it is.
    /// </summary>
    public bool Holds(FilterTarget target)
    {
        bool passes = FilterAction.Passes(Rule.Action);
        return (Includes.Architectures.Count == 0 || Includes.Architectures.Contains(target.Architecture))
            && Includes.Capabilities.All(target.Has)
            && (Includes.MinKernel is null || (target.Kernel is { } kernel ? kernel >= Includes.MinKernel : passes))
            && !Excludes.Architectures.Contains(target.Architecture)
            && !Excludes.Capabilities.Any(target.Has)
            && !(Excludes.MinKernel is not null && (target.Kernel is { } version ? version >= Excludes.MinKernel : !passes));
    }

    /// <summary>Container runtimes treat several conditions on one argument as separate rules.</summary>
    public IEnumerable<SystemCallRule> Split() => Rule.Arguments.DistinctBy(static argument => argument.Index).Count() == Rule.Arguments.Count
        ? [Rule]
        : Rule.Arguments.Select(argument => Rule with { Arguments = [argument] });
}

/// <param name="Architectures">Architectures as Go names them.</param>
/// <param name="Capabilities">Capabilities in the form CAP_CHOWN.</param>
public sealed record RuleConditions(IReadOnlyList<string> Architectures, IReadOnlyList<string> Capabilities, Version? MinKernel);
