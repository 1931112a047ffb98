namespace Cluster.UnitTests.Compatibility;

/// <summary>Opens the data that 2c7373d7 stored at feature level 1.</summary>
public sealed class FirstReleaseDataTests() : StoredDataTests("2c7373d7");
