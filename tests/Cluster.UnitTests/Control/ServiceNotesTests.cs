using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class ServiceNotesTests
{
    private static readonly Labels Notes = Labels.Empty.With("no UpdateConfig", "");
    private static readonly ServiceSpec First = new()
    {
        Name = "web",
        Container = new ContainerSpec { Image = "lab/web:1" },
    };
    private static readonly ServiceSpec Second = First.WithImage("lab/web:2");

    private ControlScene _scene = new();

    [Fact]
    public void An_unchanged_spec_gets_a_version_and_keeps_its_rollback_target()
    {
        Create();
        ServiceRecord changed = Update(Second, Notes);
        Assert.Equal(0UL, changed.RepeatedAt);

        ServiceRecord repeated = Update(Second, Notes);
        Assert.True(repeated.Meta.Version > changed.Meta.Version);
        Assert.Equal(repeated.Meta.Version, repeated.RepeatedAt);
        Assert.Equal(changed.SpecVersion, repeated.SpecVersion);
        Assert.Equal(changed.Revision, repeated.Revision);
        Assert.Equal(First, repeated.PreviousSpec);
    }

    [Fact]
    public void A_caller_without_notes_leaves_them_alone()
    {
        Assert.Equal(Notes, Create().ClientNotes);
        Assert.Equal(Notes, Update(Second, notes: null).ClientNotes);
        Assert.Equal(Labels.Empty, Update(Second, Labels.Empty).ClientNotes);
    }

    [Fact]
    public void Nothing_new_is_stored_before_the_third_level()
    {
        _scene = new ControlScene(featureLevel: FeatureLevels.Second);
        Assert.Equal(Labels.Empty, Create().ClientNotes);
        Assert.Equal(0UL, Update(First, Notes).RepeatedAt);
    }

    [Fact]
    public void Notes_that_are_too_long_create_nothing()
    {
        Labels notes = Labels.Empty.With("Ports 0 80", new string('a', 40_000));
        ClusterError error = _scene.Refuses(t =>
            ServiceNotes.With(t, notes, () => ServiceCommands.Create(t, First, _scene.Ids))
        );
        Assert.Equal(ErrorKind.Invalid, error.Kind);
        Assert.Empty(_scene.State.Services);
    }

    private ServiceRecord Create() =>
        _scene.Do(t => ServiceNotes.With(t, Notes, () => ServiceCommands.Create(t, First, _scene.Ids)));

    private ServiceRecord Update(ServiceSpec spec, Labels? notes)
    {
        ServiceRecord web = _scene.State.FindServiceByName(spec.Name)!;
        return _scene.Do(t =>
            ServiceNotes.With(t, notes, () => ServiceCommands.Update(t, web.Id, web.Meta.Version, spec))
        );
    }
}
