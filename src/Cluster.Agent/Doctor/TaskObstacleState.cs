using Cluster.Model.Doctor;

namespace Cluster.Agent.Doctor;

/// <summary>
/// Decides from a series of samples whether a node cannot start tasks. It ignores short outages, such as a restart of
/// containerd. An obstacle that returns soon must stay away for longer each time, so the node does not flap. Pure.
/// </summary>
internal sealed class TaskObstacleState
{
    public const int SamplesToRaise = 4;
    public const int MinSamplesToClear = 3;
    public const int MaxSamplesToClear = 60;

    /// <summary>After this many good samples, an earlier obstacle is forgotten.</summary>
    public const int SamplesToForget = 120;

    private int _bad;
    private int _good = SamplesToForget;
    private int _samplesToClear;

    /// <summary>Null while the node can start tasks.</summary>
    public Finding? Obstacle { get; private set; }

    /// <summary>Whether the next samples may change <see cref="Obstacle"/>.</summary>
    public bool IsUnsettled => _bad > 0 || Obstacle is not null;

    /// <param name="found">Null for a good sample.</param>
    public void Add(Finding? found)
    {
        if (found is null)
        {
            _bad = 0;
            _good = Math.Min(_good + 1, SamplesToForget);
            if (_good >= _samplesToClear)
            {
                Obstacle = null;
            }

            return;
        }

        _bad = Math.Min(_bad + 1, SamplesToRaise);
        if (Obstacle is null && _bad < SamplesToRaise)
        {
            return;
        }

        if (Obstacle is null)
        {
            bool isRelapse = _good < SamplesToForget;
            _samplesToClear = isRelapse ? Math.Min(2 * _samplesToClear, MaxSamplesToClear) : MinSamplesToClear;
        }

        _good = 0;

        // The first text stays, because each new one is a write to the managers' log.
        if (Obstacle?.Check != found.Check)
        {
            Obstacle = found;
        }
    }
}
