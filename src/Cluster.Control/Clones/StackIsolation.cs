using Cluster.Control.Api;
using Cluster.Model.Identities;
using Cluster.Model.Parsing;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Middlewares;

namespace Cluster.Control.Clones;

/// <summary>A spec that a clone may have.</summary>
/// <param name="Notes">What was left out.</param>
/// <param name="ExternalData">The secrets and configs that were copied from outside the source.</param>
internal sealed record IsolatedStack(StackSpec Spec, IReadOnlyList<string> Notes, IReadOnlyList<Grant> ExternalData);

/// <summary>
/// Rewrites a stack for a clone, and adds a private network, secret or config for each external one. The spec may have
/// the names of the source or of the clone. Pure.
/// </summary>
internal sealed class StackIsolation
{
    private readonly IsolationContext _clone;
    private readonly List<NetworkSpec> _networks = [];
    private readonly List<SecretSpec> _files = [];
    private readonly List<Grant> _externalData = [];

    private StackIsolation(IsolationContext clone) => _clone = clone;

    public static Result<IsolatedStack> Apply(StoreView view, StackRecord clone, StackSpec spec) =>
        new StackIsolation(new IsolationContext(view, clone, spec.Services)).Apply(spec);

    private Result<IsolatedStack> Apply(StackSpec spec)
    {
        _networks.AddRange(spec.Networks.Select(OwnNetwork));
        _files.AddRange(spec.Secrets.Select(OwnFile));
        List<ServiceSpec> services = [];
        foreach (ServiceSpec original in spec.Services.Select(WithAddedRoutes))
        {
            if (new ServiceIsolation(_clone).Apply(original) is { } service)
            {
                AddNetworksOf(service);
                AddFilesOf(original, service);
                services.Add(service);
            }
        }

        if (_clone.Error is { } error)
        {
            return error;
        }

        StackSpec isolated = new()
        {
            Name = _clone.Stack.Name,
            Networks = [.. _networks],
            Secrets = [.. _files],
            Services = [.. services],
        };
        return new IsolatedStack(isolated, _clone.Notes, _externalData);
    }

    private ServiceSpec WithAddedRoutes(ServiceSpec service)
    {
        RouteSpec[] added =
        [
            .. _clone
                .Info.Routes.Where(own => own.Service == _clone.Names.Of(service.Name))
                .Select(static own => own.Route),
        ];
        return service with { Routes = [.. service.Routes.Where(route => !added.Any(route.ConflictsWith)), .. added] };
    }

    /// <summary>Lists what a substitute inherits. The original keeps its addresses.</summary>
    private NetworkSpec OwnNetwork(NetworkSpec network) =>
        new()
        {
            Name = _clone.Names.Of(network.Name),
            Labels = network.Labels.With(StackRecord.Label, _clone.Stack.Name),
            IsInternal = network.IsInternal || !_clone.Info.Allowances.Outbound,
            IsDualStack = network.IsDualStack,
            IsEncrypted = network.IsEncrypted,
            IsAttachable = network.IsAttachable,
            Mtu = network.Mtu,
        };

    private SecretSpec OwnFile(SecretSpec file)
    {
        // The production file has secrets that are encrypted for the source. The deployment opens all others.
        SecretSpec ofSource = file with { Labels = file.Labels.With(StackRecord.Label, _clone.Info.Source) };
        if (file.IsEncrypted && SecretEncryption.Open(_clone.View, ofSource) is { IsOk: true } opened)
        {
            file = opened.Value;
        }

        return file with
        {
            Name = _clone.Names.Of(file.Name),
            Labels = file.Labels.With(StackRecord.Label, _clone.Stack.Name),
        };
    }

    private void AddNetworksOf(ServiceSpec service)
    {
        foreach (string name in service.Networks.Select(static one => one.Name).Where(_clone.Names.IsOwn))
        {
            string original = _clone.Names.OriginalOf(name);
            NetworkSpec? model = _clone.Info.IsFromBackup ? null : _clone.View.FindNetworkByName(original)?.Spec;
            bool isShared = model is not null && !StackMembers.IsOf(_clone.Info.Source, model.Labels);
            if (isShared && !_clone.Info.Allowances.Networks.Contains(original))
            {
                _clone.Note(service, $"no shared network {original}: it gets the private network {name}");
                model = model! with { Labels = Labels.Empty };
            }

            if (!_networks.Exists(network => network.Name == name))
            {
                _networks.Add(
                    OwnNetwork(_clone.View.FindNetworkByName(name)?.Spec ?? model ?? new NetworkSpec { Name = name })
                );
            }
        }
    }

    /// <summary>Copies only what the original spec names, because that is what the caller's rights were checked for.</summary>
    private void AddFilesOf(ServiceSpec original, ServiceSpec isolated)
    {
        foreach (SecretReference file in original.Container.Secrets)
        {
            AddFile(isolated, file.Kind, file.Name);
        }

        string[] shown = [.. isolated.Routes.SelectMany(UpstreamResolver.PageConfigs)];
        IEnumerable<string> pages = original.Routes.SelectMany(UpstreamResolver.PageConfigs);
        foreach (string page in pages.Where(page => shown.Contains(_clone.Names.Of(page))))
        {
            AddFile(isolated, SecretKind.Config, page);
        }
    }

    private void AddFile(ServiceSpec service, SecretKind kind, string originalName)
    {
        string name = _clone.Names.Of(originalName);
        bool isDeclared = _files.Exists(file => file.Kind == kind && file.Name == name);
        if (isDeclared || _clone.View.FindSecretByName(kind, name) is not null)
        {
            return;
        }

        if (_clone.Info.IsFromBackup || _clone.View.FindSecretByName(kind, originalName) is not { } original)
        {
            string problem = _clone.Info.IsFromBackup ? "is not in the backup" : "does not exist";
            _clone.Refuse(service, $"{SecretReferenceSyntax.Name(kind)} {originalName} {problem}");
            return;
        }

        _files.Add(OwnFile(original.ToSpec()));
        if (!StackMembers.IsOf(_clone.Info.Source, original.Labels))
        {
            _externalData.Add(new Grant(kind == SecretKind.Secret ? GrantKind.Secret : GrantKind.Config, originalName));
        }
    }
}
