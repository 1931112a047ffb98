using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags that say what a health or readiness check does. They exclude each other.</summary>
internal sealed class CheckTestFlags(Option<string> command, Option<string>? http, Option<string>? tcp)
{
    /// <summary>Returns null if none is given, and an empty test for an empty value.</summary>
    public ValueList<string>? Read(ParseResult flags)
    {
        Option<string>[] given =
        [
            .. new[] { command, http, tcp }.OfType<Option<string>>().Where(one => flags.GetValue(one) is not null),
        ];
        if (given is [var first, var second, ..])
        {
            throw new CliException($"{first.Name} and {second.Name} cannot be combined");
        }

        if (given is not [var flag])
        {
            return null;
        }

        return flags.GetValue(flag) is { Length: > 0 } value ? [KindOf(flag), value] : [];
    }

    private string KindOf(Option<string> flag)
    {
        if (flag == command)
        {
            return "CMD-SHELL";
        }

        return flag == http ? NetworkCheck.Http : NetworkCheck.Tcp;
    }
}
