namespace Cluster.Model.Import;

/// <summary>Marks what <c>cluster import</c> has created. An import overwrites nothing else.</summary>
public static class ImportSource
{
    /// <summary>Its value is the id of the Swarm, or of the Docker on a Compose host.</summary>
    public const string Label = "cluster.import.source";

    /// <summary>Returns the labels that replace the present ones, with the mark if those have it.</summary>
    public static Labels Keep(Labels present, Labels next) =>
        present.Get(Label) is { } source ? next.With(Label, source) : next;
}
