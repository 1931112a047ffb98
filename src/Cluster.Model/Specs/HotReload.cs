namespace Cluster.Model.Specs;

/// <summary>
/// Delivers a secret's or config's new content to running containers immediately, instead of replacing them.
/// </summary>
/// <param name="Signal">The signal then sent to each container's first process, such as <c>SIGHUP</c>. Empty for no
/// signal.</param>
public sealed record HotReload(string Signal);
