using System.Collections;
using System.Reflection;
using System.Text.Json.Nodes;
using Cluster.Api.Codec;
using Cluster.Api.NodeFailures;
using Cluster.Api.Protection;
using Cluster.Cli.Git;
using Cluster.Cli.Problems;
using Cluster.Cli.RouteLogs;
using Cluster.Client.Doctor;
using Cluster.Model.Git;
using Cluster.Model.Problems;
using Cluster.Model.Time;
using Cluster.UnitTests.Model;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Compatibility;

/// <summary>The JSON of commands that print a report, with an item in each list so that every field appears.</summary>
internal static class ReportSamples
{
    public static IEnumerable<(string Command, JsonNode Report)> All()
    {
        RandomModel random = new(0) { SetsAllProperties = true };
        V1.GetStatusResponse status = Fill(new V1.GetStatusResponse());
        status.Problems[0] = random.Next<ProblemRecord>().ToProto();
        yield return ("status", StatusJson.Of(new StatusReport(status) { Unprotected = 1 }));
        yield return ("doctor", DoctorReport.ToJson([Fill(new V1.HostReport())]));
        JsonObject production = new()
        {
            ["Unprotected"] = UnprotectedList.ToJson(Fill(new V1.ListUnprotectedResponse())),
        };
        yield return ("doctor --production", production);
        yield return ("explain --without", ForecastJson.Of(Fill(new V1.FailureForecast())));
        yield return ("route logs", RouteLogFormat.ToJson(new V1.RouteLogEntry()));
        yield return ("stack git status", GitStatusOf(random.Next<GitSync>()));
    }

    private static JsonNode GitStatusOf(GitSync git)
    {
        Type[] parameters = [typeof(string), typeof(GitSync), typeof(ClusterTime)];
        MethodInfo toJson = typeof(GitStatusCommand).GetMethod(
            "ToJson",
            BindingFlags.NonPublic | BindingFlags.Static,
            parameters
        )!;
        GitSync withoutKeys = git with { Source = git.Source with { HostKeys = [] } };
        return (JsonNode)toJson.Invoke(null, ["shop", withoutKeys, default(ClusterTime)])!;
    }

    private static T Fill<T>(T message)
        where T : IMessage
    {
        foreach (FieldDescriptor field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            if (field is not { FieldType: FieldType.Message, IsMap: false })
            {
                continue;
            }

            IMessage child = Fill(field.MessageType.Parser.ParseFrom(ByteString.Empty));
            if (field.IsRepeated)
            {
                ((IList)field.Accessor.GetValue(message)).Add(child);
            }
            else
            {
                field.Accessor.SetValue(message, child);
            }
        }

        return message;
    }
}
