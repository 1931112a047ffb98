namespace Cluster.Network.Forwarding;

/// <summary>A host device whose packets are forwarded only to containers.</summary>
/// <param name="IsBridge">Whether the device is a bridge. Traffic between its ports is not routed, although the kernel
/// may pass it through the same rules.</param>
internal readonly record struct OutsideDevice(string Name, bool IsBridge);
