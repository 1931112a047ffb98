namespace Cluster.Client.Login;

/// <summary>Whether an identity is from <c>cluster login</c>.</summary>
internal enum LoginState
{
    /// <summary>It is from <c>cluster cert issue</c>.</summary>
    None,
    LoggedIn,
    LoggedOut,
}
