namespace Cluster.Network.Bpf;

/// <summary>The kernel's functions for BPF programs, named as in bpf-helpers(7).</summary>
internal enum BpfFunction
{
    MapLookupElem = 1,
    MapUpdateElem = 2,
    MapDeleteElem = 3,
    KtimeGetNs = 5,
    GetPrandomU32 = 7,
    SkbStoreBytes = 9,
    L3CsumReplace = 10,
    L4CsumReplace = 11,
    Redirect = 23,
    SkbLoadBytes = 26,
    CsumDiff = 28,
    SkbAdjustRoom = 50,
    SkRelease = 86,
    SkcLookupTcp = 99,
    CsumLevel = 135,
    RedirectNeigh = 152,
    RedirectPeer = 155,
}
