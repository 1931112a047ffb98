// Namespaces that nearly every file of this project uses.
global using System.Net;
global using Cluster.Model.Routes;
global using V1 = Cluster.Api.V1;
