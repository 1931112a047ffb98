using System.Globalization;
using System.IO.Enumeration;
using Cluster.Model.Templates;
using Cluster.Model.Validation;

namespace Cluster.Model.Volumes;

/// <summary>
/// The local volumes that services name in their mounts, for any slot and on any node. The number of replicas does not
/// matter, because a service may be scaled up again. A name with a task's id belongs to that task alone. Pure.
/// </summary>
public sealed class ServiceVolumeNames
{
    private const string Wildcard = "*";

    /// <summary>Stands for every slot in a name, because no real slot has this number.</summary>
    private const int AnySlot = 1_987_654_321;

    /// <summary>A template may treat the first slots specially, as for a primary and its standbys.</summary>
    private const int FirstSlots = 9;

    private const int MaxSlotDigits = 7;
    private const int MaxTemplateWork = 16 * 1024;

    private static readonly string AnySlotText = AnySlot.ToString(CultureInfo.InvariantCulture);
    private static readonly NodeId AnyNode = new(UInt128.MaxValue);
    private static readonly TaskId NoTask = new(UInt128.One);

    private readonly ILookup<string, PlaceUser> _literal;
    private readonly UserPattern[] _patterns;

    /// <param name="counts">Selects the mounts. Null selects all.</param>
    public ServiceVolumeNames(IEnumerable<ServiceRecord> services, Func<Mount, bool>? counts = null)
    {
        UserPattern[] all =
        [
            .. from service in services
            where !service.Removing
            from mount in service.Spec.Container.Mounts
            where mount is { Type: MountType.Volume, Source.Length: > 0 } && counts?.Invoke(mount) != false
            from pattern in PatternsOf(mount.Source, service.Spec, service.Id).Distinct(StringComparer.Ordinal)
            select new UserPattern(new PlaceUser(service.Spec.Name, mount.Target, mount.ReadOnly), pattern),
        ];
        _patterns = Array.FindAll(all, static one => !one.IsLiteral);
        _literal = all.Where(static one => one.IsLiteral).ToLookup(static one => one.Pattern, static one => one.User);
    }

    /// <summary>Whether a mount's source names the volume, for a service that has no id yet.</summary>
    public static bool Names(ServiceSpec spec, string source, string volume) =>
        PatternsOf(source, spec, id: default).Any(pattern => Matches(pattern, volume));

    /// <summary>Returns the names of the services that name the volume, sorted and joined by commas.</summary>
    public string ServicesOf(string volume) =>
        string.Join(',', UsersOf(volume).Select(static user => user.Service).Distinct().Order(StringComparer.Ordinal));

    /// <summary>Returns the mounts that name the volume.</summary>
    public ValueList<PlaceUser> UsersOf(string volume) =>
        _patterns
            .Where(candidate => Matches(candidate.Pattern, volume))
            .Select(static candidate => candidate.User)
            .Union(_literal[volume])
            .ToValueList();

    private static IEnumerable<string> PatternsOf(string source, ServiceSpec spec, ServiceId id)
    {
        if (!source.Contains(TextRules.Placeholder, StringComparison.Ordinal))
        {
            yield return source;
            yield break;
        }

        if (GoTemplate.Parse(source) is not { IsOk: true, Value: var template })
        {
            yield break;
        }

        IEnumerable<int> slots = spec.Mode.IsGlobal() ? [0] : Enumerable.Range(1, FirstSlots).Append(AnySlot);
        foreach (int slot in slots)
        {
            PlaceholderValues values = new(
                NoTask,
                slot,
                id,
                spec.Name,
                spec.Labels,
                AnyNode,
                NodeName: Wildcard,
                Os: Wildcard,
                Architecture: Wildcard
            );
            if (template.Render(values.ToData() with { MaxWork = MaxTemplateWork }) is { IsOk: true, Value: var name })
            {
                yield return name.Replace(AnyNode.ToString(), Wildcard, StringComparison.Ordinal);
            }
        }
    }

    private static bool Matches(string pattern, string volume)
    {
        if (!MatchesWithSlot(pattern, Wildcard, volume))
        {
            return false;
        }

        bool hasSlot = pattern.Contains(AnySlotText, StringComparison.Ordinal);
        return !hasSlot || NumbersIn(volume).Any(slot => MatchesWithSlot(pattern, slot, volume));
    }

    private static bool MatchesWithSlot(string pattern, string slot, string volume) =>
        FileSystemName.MatchesSimpleExpression(
            pattern.Replace(AnySlotText, slot, StringComparison.Ordinal),
            volume,
            ignoreCase: false
        );

    /// <summary>Returns every sequence of digits, because the text beside a slot may have digits too.</summary>
    private static IEnumerable<string> NumbersIn(string text)
    {
        for (int start = 0; start < text.Length; start++)
        {
            int limit = Math.Min(text.Length, start + MaxSlotDigits);
            for (int end = start; end < limit && char.IsAsciiDigit(text[end]); end++)
            {
                yield return text[start..(end + 1)];
            }
        }
    }

    private readonly record struct UserPattern(PlaceUser User, string Pattern)
    {
        public bool IsLiteral =>
            !Pattern.Contains(Wildcard, StringComparison.Ordinal)
            && !Pattern.Contains(AnySlotText, StringComparison.Ordinal);
    }
}
