using System.Globalization;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Tables;

namespace Cluster.LabTests.Disorder;

/// <summary>Who is on an overlay network: a service with replicas, and one with a container on each host. Knows whether all reach all.</summary>
internal sealed class Replicas(Lab lab)
{
    public const string Network = "back", Replicated = "web", Everywhere = "each";

    private static readonly TimeSpan Limit = Eventually.Patience;

    /// <summary>
    /// A page begins with the first digits of the id of the task that answers. With few processes, since they are slow in virtual machines.
    /// </summary>
    private const string Ask = """
        ask() { timeout 10 wget -q -O - "http://$1/" | { read -r id rest; [ -z "$id" ] || echo "$1 $2${3:+$id}"; }; }
        for address in "$@"; do ask "$address" "is " id; done
        for name in web each; do
            ask "$name" answers
            nslookup -type=a "tasks.$name" | sed -n "s/^Address: /tasks.$name has /p"
        done
        """;

    /// <summary>Waits until so many replicas, and one on each host, find and reach each other by address and by name, from every host.</summary>
    public async Task ReachEachOtherAsync(int replicas, CancellationToken ct) =>
        await Eventually.HoldsAsync($"{replicas} replicas, and one on each host, reach each other", Limit, async token =>
        {
            IReadOnlyList<ManagedService> services = (await ManagedNetwork.ListAsync(lab, token)).Single(network => network.Name == Network).Services;
            List<ManagedEndpoint> tasks = [.. services.SelectMany(service => service.Tasks)];
            if (services.Select(service => (service.Name, service.Tasks.Count)).ToHashSet() is var counts
                && !counts.SetEquals([(Replicated, replicas), (Everywhere, lab.Hosts.Count)]))
                return string.Join(' ', counts);
            IReadOnlyList<ContainerRow> containers = await lab.ContainersAsync(token);
            if (!containers.Select(container => container.Id).ToHashSet(StringComparer.Ordinal).SetEquals(tasks.Select(task => task.Id)))
                return $"managers have {string.Join(' ', tasks)}, the hosts {string.Join(' ', containers)}";

            HashSet<string> expected = [
                .. tasks.Select(task => $"{task.Address} is {task.Id[..12]}"),
                .. services.Select(service => $"{service.Name} answers"),
                .. services.SelectMany(service => service.Tasks.Select(task => $"tasks.{service.Name} has {task.Address}"))];
            string[] failures = await Task.WhenAll(containers.Select(async container =>
            {
                string process = container.ProcessId.ToString(CultureInfo.InvariantCulture);
                string[] ask = ["nsenter", "--target", process, "--all", "sh", "-c", Ask, "ask"];
                CommandResult answers = await lab.ExecuteAsync(container.Host, [.. ask, .. tasks.Select(task => task.Address)], token);
                string missing = string.Join(", ", expected.Except(answers.Lines)), wrong = string.Join(", ", answers.Lines.Except(expected));
                return missing.Length + wrong.Length == 0 ? "" : $"{container} misses {missing}; has {wrong}\n";
            }));
            string all = string.Concat(failures);
            return all.Length > 0 ? all : null;
        }, ct);
}
