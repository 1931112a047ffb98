// Namespaces that nearly every file of this project uses.
global using System.Buffers.Binary;
global using System.Net;
global using Cluster.Model.Ids;
global using Cluster.Model.Objects;
global using Cluster.Model.Specs;
global using Cluster.Model.States;
global using Cluster.Network.Netlink;
