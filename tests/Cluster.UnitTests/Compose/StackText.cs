using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using System.Text;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.UnitTests.Compose;

/// <summary>
/// A stack as lines for people, one for each member: all properties in which it differs from one that the file says nothing of. None can be
/// forgotten, as they are found by reflection.
/// </summary>
internal static class StackText
{
    private const string ImageLabel = "com.docker.stack.image", DefaultNetwork = "default";

    public static IEnumerable<string> Of(StackSpec stack) =>
        stack.Services.Select(service => Line(service.Name, Of(service, stack.Name)))
            .Concat(stack.Networks.Select(network => Line(
                $"network {network.Name}",
                Differences(network with { Labels = Unmarked(network.Labels) }, new NetworkSpec { Name = network.Name }))))
            .Where(line => line != $"network {stack.Name}_{DefaultNetwork}")
            .Concat(stack.CsiVolumes.Select(volume => Line(
                $"volume {volume.Name}",
                Differences(
                    volume with { Labels = Unmarked(volume.Labels) }, new Cluster.Model.Csi.CsiVolumeSpec { Name = volume.Name, Driver = "" }))))
            .Concat(stack.Secrets.Select(file => Line(
                $"{Text(file.Kind)} {file.Name}",
                Differences(file with { Labels = Unmarked(file.Labels) }, new SecretSpec { Kind = file.Kind, Name = file.Name, Content = [] }))));

    private static string Line(string name, IEnumerable<string> properties) => $"{name}: {string.Join("; ", properties)}".TrimEnd(' ', ':');

    private static IEnumerable<string> Of(ServiceSpec service, string stack)
    {
        string own = service.Name[(stack.Length + 1)..];
        ServiceSpec plain = service with
        {
            Labels = Unmarked(service.Labels),
            Container = service.Container with
            {
                Labels = Unmarked(service.Container.Labels),
                Mounts = service.Container.Mounts.Select(static mount => mount with { VolumeLabels = Unmarked(mount.VolumeLabels) }).ToValueList(),
            },
            Networks = service.Networks.Select(network => network with { Aliases = network.Aliases.Where(alias => alias != own).ToValueList() })
                .ToValueList(),
        };
        return Differences(plain, new ServiceSpec
        {
            Name = service.Name,
            Container = new ContainerSpec { Image = "" },
            Networks = [new NetworkAttachment($"{stack}_{DefaultNetwork}", default, [])],
        }).OrderBy(property => !property.StartsWith("image ", StringComparison.Ordinal));
    }

    private static Labels Unmarked(Labels labels) => labels.Without(StackRecord.Label).Without(ImageLabel);

    private static IEnumerable<string> Differences(object value, object usual, string path = "")
    {
        foreach (PropertyInfo property in value.GetType().GetProperties().Where(property => property.CanWrite))
        {
            object? now = property.GetValue(value), then = property.GetValue(usual);
            if (Equals(now, then)) continue;
            string name = path + char.ToLowerInvariant(property.Name[0]) + property.Name[1..];
            if (now is ContainerSpec) name = "";
            then ??= now is HealthCheck or VolumeStorage or JobSchedule ? Activator.CreateInstance(now.GetType()) : null;
            if (now is not null && then is not null && IsGroup(now))
                foreach (string part in Differences(now, then, name.Length == 0 ? "" : name + ".")) yield return part;
            else
                yield return now is true ? name : now is int mode && name.EndsWith("ode", StringComparison.Ordinal)
                    ? $"{name} {Convert.ToString(mode, toBase: 8)}"
                    : $"{name} {Text(now)}";
        }
    }

    /// <summary>Whether each of its properties is worth a word of its own.</summary>
    private static bool IsGroup(object value) => value is ContainerSpec or Resources or HealthCheck or VolumeStorage or JobSchedule or UpdatePolicy
        or RestartPolicy or Placement or ResourceRequirements or Privileges or DnsSpec or CgroupLimits;

    private static string Text(object? value) => value switch
    {
        null or "" => "''",
        string text => text.Any(c => char.IsWhiteSpace(c) || c == ';') ? $"'{text.ReplaceLineEndings("\\n")}'" : text,
        TimeSpan duration => GoDuration.Format(duration),
        Enum word => word.ToString().ToLowerInvariant(),
        Labels labels => string.Join(' ', labels.Items.Select(pair => Text($"{pair.Key}={pair.Value}"))),
        ImmutableArray<byte> content => Text(Encoding.UTF8.GetString(content.AsSpan())),
        PortSpec port => With(PortSyntax.Format(port), port, new PortSpec(port.Protocol, port.TargetPort, port.PublishedPort, PublishMode.Ingress)),
        Mount mount => With(
            $"{Text(mount.Type)}:{mount.Source}:{mount.Target}",
            mount,
            new Mount { Type = mount.Type, Source = mount.Source, Target = mount.Target }),
        NetworkAttachment network => With(network.Name, network, new NetworkAttachment(network.Name, default, [])),
        SecretReference file => With(
            $"{file.Name}:{file.Target}", file, new SecretReference(file.Kind, file.Name, default, file.Target, 0, 0, SecretReference.DefaultMode)),
        ServiceDependency other => $"{other.Service}:{Text(other.Condition)}",
        RouteSpec route => RouteSyntax.Format(route),
        ScalingPolicy range =>
            With(ScalingSyntax.FormatRange(range), range, new ScalingPolicy { Min = range.Min, Max = range.Max }),
        ScalingTargets targets => ScalingSyntax.Format(targets),
        ScheduledReplicas entry => Text(ScalingSyntax.Format(entry)),
        Ulimit limit => $"{limit.Name}={limit.Soft}:{limit.Hard}",
        DeviceRate rate => $"{Text(rate.Kind)}:{rate.Device}={rate.Rate}",
        LogDriver log => $"{log.Name} {Text(log.Options)}".TrimEnd(),
        AuxiliaryAddress other => $"{other.Name}={other.Address}",
        IEnumerable list => list.Cast<object>().Any() ? string.Join(' ', list.Cast<object>().Select(Text)) : "none",
        _ => string.Create(CultureInfo.InvariantCulture, $"{value}"),
    };

    private static string With(string head, object value, object usual)
    {
        string rest = string.Join(", ", Differences(value, usual));
        return rest.Length == 0 ? head : $"{head}({rest})";
    }
}
