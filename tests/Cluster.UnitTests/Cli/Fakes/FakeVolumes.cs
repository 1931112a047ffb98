using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Model.Specs;

namespace Cluster.UnitTests.Cli.Fakes;

/// <summary>Volumes of a machine, by name, with the containers that have them.</summary>
internal sealed class FakeVolumes : IVolumeStore
{
    private readonly Dictionary<string, VolumeSettings> _settings = [];

    public SortedDictionary<string, string[]> All { get; } = new(StringComparer.Ordinal);

    public Task<IReadOnlyList<VolumeInfo>> ListAsync(bool withSize, CancellationToken ct) => Task.FromResult<IReadOnlyList<VolumeInfo>>(
        [.. All.Select(volume => new VolumeInfo(volume.Key, "/v/" + volume.Key, DateTimeOffset.UnixEpoch, volume.Value, withSize ? 5 : null)
        {
            Settings = SettingsOf(volume.Key),
        })]);

    public Task CreateAsync(string name, VolumeSettings settings, CancellationToken ct)
    {
        All[name] = [];
        _settings[name] = settings;
        return Task.CompletedTask;
    }

    public Task RemoveAsync(string name, CancellationToken ct) =>
        All.Remove(name) ? Task.CompletedTask : throw new RuntimeException("No such volume on this node: " + name, IsTemporary: false);

    public Task<IReadOnlyList<string>> PruneAsync(Func<string, Labels, bool> isMeant, CancellationToken ct) =>
        Task.FromResult<IReadOnlyList<string>>(
            [.. All.Where(volume => volume.Value.Length == 0 && isMeant(volume.Key, SettingsOf(volume.Key).Labels))
                .Select(volume => volume.Key).ToArray().Where(All.Remove)]);

    private VolumeSettings SettingsOf(string name) => _settings.GetValueOrDefault(name, VolumeSettings.None);
}
