using System.Text.Json;
using Cluster.Model.Specs;
using Cluster.Model.SystemCalls;

namespace Cluster.UnitTests.Model.SystemCalls;

internal static class Profiles
{
    public static SeccompProfile Read(string text) =>
        SeccompProfileReader.Read(text) is var profile && profile.IsOk ? profile.Value : throw new FormatException(profile.Error!.Message);

    public static ContainerSpec Container(string profile) => new() { Image = "lab/web:1", Privileges = new Privileges { SeccompProfile = profile } };

    /// <summary>A filter as somebody would write it down.</summary>
    public static string Write(SystemCallFilter filter) => JsonSerializer.Serialize(new
    {
        defaultAction = filter.DefaultAction,
        syscalls = filter.Rules.Select(rule => new
        {
            names = rule.Names, action = rule.Action, errnoRet = rule.Errno,
            args = rule.Arguments.Select(one => new { index = one.Index, value = one.Value, valueTwo = one.ValueTwo, op = one.Comparison }),
        }),
    });
}
