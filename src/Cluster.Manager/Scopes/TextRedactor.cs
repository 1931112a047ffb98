using System.Text.RegularExpressions;
using Cluster.Control.Routes;
using Cluster.Store;

namespace Cluster.Manager.Scopes;

/// <summary>
/// Removes the names of other stacks' objects from sentences that the cluster has written, such as "port 80 is published
/// by prod_web".
/// </summary>
internal sealed partial class TextRedactor
{
    public const string Mark = "[hidden]";

    private readonly ScopedView _view;
    private readonly HashSet<string> _hidden;

    public TextRedactor(ScopedView view)
    {
        _view = view;
        StoreView store = view.Store;
        ILookup<bool, string> hosts = RouteCommands
            .TableOf(store)
            .Services.SelectMany(static service => service.Routes, static (service, route) => (service.Id, route.Host))
            .ToLookup(route => view.Owns(store.GetService(route.Id)), static route => route.Host.TrimStart('*', '.'));
        IEnumerable<string> volumes = store
            .Nodes.SelectMany(static node => node.Description.Inventory.Names)
            .Concat(store.VolumeClaims.Select(static claim => claim.Key.Volume))
            .Distinct(StringComparer.Ordinal);
        _hidden =
        [
            .. view.ForeignServices.Select(static service => service.Spec.Name),
            .. store.Networks.Where(network => !view.Sees(network)).Select(static network => network.Spec.Name),
            .. store.Secrets.Where(file => !view.Sees(file)).Select(static file => file.Name),
            .. store.CsiVolumes.Where(volume => !view.Sees(volume)).Select(static volume => volume.Name),
            .. volumes.Where(volume => !view.SeesVolume(volume)),
            .. hosts[false].Except(hosts[true], StringComparer.Ordinal),
        ];
    }

    public string Redact(string text, Func<string, bool>? isOwnText) =>
        Name()
            .Replace(text, match =>
                IsHidden(text, match) && isOwnText?.Invoke(match.Value) != true ? Mark : match.Value
            );

    [GeneratedRegex(@"[A-Za-z0-9](?:[A-Za-z0-9_.-]*[A-Za-z0-9])?")]
    private static partial Regex Name();

    private bool IsHidden(string text, Match match)
    {
        // Stacks are often named with ordinary words.
        bool isStack =
            text.AsSpan(0, match.Index).EndsWith("stack ", StringComparison.Ordinal)
            && _view.Store.FindStackByName(match.Value) is not null;
        if (isStack)
        {
            return !_view.Covers(match.Value);
        }

        // The name of a task is that of its service, a dot and a slot.
        return _hidden.Contains(match.Value)
            || (match.Value.Split('.') is [var service, [>= '0' and <= '9', ..], ..] && _hidden.Contains(service));
    }
}
