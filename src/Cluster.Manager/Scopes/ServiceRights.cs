using Cluster.Api.Codec;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.Placement;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Middlewares;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.SystemCalls;
using Cluster.Model.Validation;

namespace Cluster.Manager.Scopes;

/// <summary>
/// Decides whether a scope may run a service. The whole spec counts, not what a request changes in it: whoever can set
/// the image gets all that the other fields give. <see cref="ImageRights"/> checks the images. Pure.
/// </summary>
internal static class ServiceRights
{
    /// <summary>Checks a spec that a request or a rollback would store.</summary>
    /// <param name="present">The service that has the spec's name, if any.</param>
    public static ClusterError? Check(this ScopedView view, ServiceSpec spec, ServiceRecord? present)
    {
        bool isOwn = view.Owns(present);
        if (isOwn && BackupJobRights.CheckChange(present!.Spec, spec) is { } changed)
        {
            return changed.In($"service {spec.Name}");
        }

        if (Control.Teams.TeamBackups.IsOfTeam(spec))
        {
            bool isUnchanged = isOwn && present!.Spec == spec;
            return isUnchanged ? null : BackupJobRights.Check(view, spec, isNew: !isOwn).In($"service {spec.Name}");
        }

        if (isOwn && IsOnlyScaled(present!.Spec, spec))
        {
            return null;
        }

        ValueList<RouteSpec> served = isOwn ? present!.Spec.Routes : [];
        ClusterError? error = CheckStack(view, spec, isOwn)
            ?? FieldAllowlist.Check(spec.ToProto(), view.AllowsHost)
            ?? CheckContainer(view, spec.Container, spec.Name, spec.Network, spec.LogDriver)
            ?? spec.Networks.FirstError(attachment => CheckAttachment(view, spec, attachment))
            ?? spec.Ports.FirstError(port => CheckPort(view, port.PublishedPort))
            ?? spec.Routes.SelectMany(UpstreamResolver.Upstreams)
                .FirstError(upstream => CheckUpstream(view, spec, upstream))
            ?? spec.Routes.FirstError(route => CheckRoute(view, route, served))
            ?? view.CheckTraefik(spec)
            ?? CheckPriority(view, spec.Placement.Priority)
            ?? NamedServices(spec).FirstError(name => CheckNeighbour(view, name));
        return error.In($"service {spec.Name}");
    }

    /// <summary>Checks a container in which the caller would run a command, or whose files it would replace.</summary>
    public static ClusterError? CheckEntry(this ScopedView view, TaskTemplate template, string service) =>
        FieldAllowlist.Check(template.ToProto(), view.AllowsHost)
        ?? CheckContainer(view, template.Container, service, template.Network, logDriver: null)
        ?? template.Networks.FirstError(attachment => view.FindUsable(attachment).Error);

    private static bool IsOnlyScaled(ServiceSpec before, ServiceSpec after) =>
        before with { Replicas = after.Replicas } == after;

    private static ClusterError? CheckStack(ScopedView view, ServiceSpec spec, bool isOwn)
    {
        if (spec.Container.OneOff is not null)
        {
            return view.Covers(view.StackOf(spec)) ? null : Denial.Of("its service does not belong to these stacks");
        }

        return view.CheckMembership(spec.Labels)
            ?? (isOwn ? null : view.CheckNewName(spec.Name, spec.Labels, grant: null));
    }

    private static ClusterError? CheckContainer(
        ScopedView view,
        ContainerSpec container,
        string service,
        NetworkMode network,
        LogDriver? logDriver
    )
    {
        if (!view.AllowsHost && FindHostSetting(container, network, logDriver) is { } setting)
        {
            return Denial.OfHost(setting);
        }

        if (container.Labels.Get(StackRecord.Label) is { } stack && !view.Covers(stack))
        {
            return Denial.OfStack(stack);
        }

        return view.CheckReservedLabels(container.Labels.Items.Keys)
            ?? container.Mounts.FirstError(mount => view.Check(mount, container.OneOff?.Service ?? service))
            ?? container.Secrets.FirstError(file => view.CheckFileUse(file.Kind, file.Name, file.Id));
    }

    /// <summary>Finds the values that reach the host in fields that are otherwise allowed. Nodes accept only namespaced sysctls.</summary>
    private static string? FindHostSetting(ContainerSpec container, NetworkMode network, LogDriver? logDriver)
    {
        if (network is not (NetworkMode.Bridge or NetworkMode.None))
        {
            return "the host network";
        }

        if (
            ContainerCapabilities.Of(container).Except(ContainerCapabilities.Default).FirstOrDefault() is { } capability
        )
        {
            return $"the capability {capability}";
        }

        if (container.OomScoreAdj < 0)
        {
            return "a negative oom_score_adj";
        }

        bool keepsLogsOnNode = logDriver?.Name is null or "" or LogDriver.JsonFile or LogDriver.Local or LogDriver.None;
        return keepsLogsOnNode ? null : $"the log driver {logDriver!.Name}";
    }

    private static ClusterError? CheckAttachment(ScopedView view, ServiceSpec spec, NetworkAttachment attachment)
    {
        Result<NetworkRecord?> found = view.FindUsable(attachment);
        if (!found.IsOk || found.Value is not { } network)
        {
            return found.Error;
        }

        bool isShared = !view.Owns(network.Spec.Labels) || !view.Store.ServicesOfNetwork(network.Id).All(view.Owns);
        IEnumerable<string> names = attachment
            .Aliases.Append(spec.Container.Hostname ?? "")
            .Where(static name => name.Length > 0);
        return isShared && names.FirstOrDefault(name => !IsOwnDnsName(view, spec, name)) is { } foreign
            ? Denial.Of(
                $"the name {foreign} on the shared network {network.Spec.Name} could take the traffic of other stacks: "
                    + $"use an alias or host name that begins with {view.StackOf(spec)}_, and not with the name of another stack"
            )
            : null;
    }

    /// <summary>Compose gives each service its short name as an alias, which other stacks resolve after their own.</summary>
    private static bool IsOwnDnsName(ScopedView view, ServiceSpec spec, string name)
    {
        string pattern = MountRights.PatternOf(name, spec.Name);
        if (pattern.Contains(TextRules.Placeholder, StringComparison.Ordinal))
        {
            return false;
        }

        if (view.Prefixes.OwnerOf(pattern) is not null)
        {
            return true;
        }

        bool isShortName = spec.Name == $"{view.StackOf(spec)}_{name}";
        return isShortName
            && !view.Prefixes.IsForeignName(name)
            && !view.ForeignServices.Any(other => other.Spec.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>A port that the managers choose is taken from nobody.</summary>
    private static ClusterError? CheckPort(ScopedView view, int port)
    {
        string text = port.ToString(System.Globalization.CultureInfo.InvariantCulture);
        return port == 0 || view.Scope.Allows(GrantKind.Port, text)
            ? null
            : Denial.Needing(GrantKind.Port, text, $"port {text} of the nodes is shared by all stacks");
    }

    private static ClusterError? CheckPriority(ScopedView view, int priority)
    {
        string text = priority.ToString(System.Globalization.CultureInfo.InvariantCulture);
        return priority <= 0 || view.Scope.Allows(GrantKind.Priority, text)
            ? null
            : Denial.Needing(GrantKind.Priority, text, $"priority {text} can stop the tasks of other stacks");
    }

    private static ClusterError? CheckRoute(ScopedView view, RouteSpec route, ValueList<RouteSpec> served)
    {
        IEnumerable<string> secrets = new[] { route.Certificate, route.Key }.Where(static name => name.Length > 0);
        return route.CertificateDomains.FirstError(domain => view.CheckHost(domain, served))
            ?? (route.TcpPort > 0 ? CheckPort(view, route.TcpPort) : view.CheckHost(route.Host, served))
            ?? secrets.FirstError(name => view.CheckFileUse(SecretKind.Secret, name));
    }

    /// <summary>The proxy sends these requests from the host's network, and shows the responses to clients.</summary>
    public static ClusterError? CheckUpstream(this ScopedView view, ServiceSpec spec, Upstream upstream)
    {
        if (upstream.IsConfig)
        {
            return view.CheckFileUse(SecretKind.Config, upstream.Address);
        }

        if (upstream.Url is null || view.AllowsHost)
        {
            return null;
        }

        // A short name could come to mean a service outside any stack.
        bool isOwn = !upstream.IsExternal && view.OwnsServiceName(upstream.Host);
        return isOwn
            ? null
            : Denial.OfHost($"the server {upstream.Host}, which is not named {view.StackOf(spec)}_SERVICE,");
    }

    /// <summary>A dependency delays the removal of a service, and both kinds of reference show its state.</summary>
    private static IEnumerable<string> NamedServices(ServiceSpec spec) =>
        spec
            .Placement.Constraints.SelectMany(static text =>
                ConstraintExpression.Parse(text) is { IsOk: true, Value: { IsAboutService: true } one }
                    ? one.Values
                    : []
            )
            .Concat(spec.DependsOn.Select(static dependency => dependency.Service));

    private static ClusterError? CheckNeighbour(ScopedView view, string service) =>
        view.OwnsServiceName(service)
            ? null
            : Denial.Of($"it refers to service {service}, which does not belong to these stacks");
}
