namespace Cluster.Traefik;

/// <summary>What the name of an image tells about Traefik. It accepts any text, also from a spec that is not valid.</summary>
internal sealed class TraefikImage(string reference)
{
    private readonly string[] _path = reference.Split('@')[0].Split('/');

    public bool IsNamedTraefik => NameAndTag is ["traefik", ..];

    /// <summary>Whether it is any of Docker's official images, or a mirror's copy of one.</summary>
    public bool IsOfficial => _path is [_] or [.., "library" or "docker.io", _];

    /// <summary>The tag of an image named traefik. Empty for others, whose tags are not Traefik's versions.</summary>
    public string Version => NameAndTag is ["traefik", var tag] ? tag : "";

    private string[] NameAndTag => _path[^1].Split(':');
}
