using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Xml.Linq;
using Xunit;

namespace Cluster.UnitTests.Skipping;

/// <summary>The result of one test of this assembly, run by a child <c>dotnet test</c> with an empty PATH.</summary>
/// <param name="Outcome">As in a TRX file: Passed, Failed or NotExecuted.</param>
/// <param name="Message">Why the test failed or was skipped.</param>
internal sealed record ChildTestRun(string Outcome, string Message)
{
    public static async Task<ChildTestRun> OfAsync(Type testClass, string method, bool underDeployTest)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("cluster-child-test-");
        try
        {
            string report = Path.Combine(directory.FullName, "result.trx");
            string dotnet = Path.GetFullPath("../../../dotnet", RuntimeEnvironment.GetRuntimeDirectory());
            string[] arguments =
            [
                "test",
                testClass.Assembly.Location,
                $"--filter=FullyQualifiedName={testClass.FullName}.{method}",
                $"--results-directory={directory.FullName}",
                $"--logger=trx;LogFileName={report}",
                "--",
                // Saves the time to list the rows of all other tests.
                "xUnit.PreEnumerateTheories=false",
            ];
            ProcessStartInfo start = new(dotnet, arguments)
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            };
            start.Environment["PATH"] = directory.FullName;
            start.Environment[DeployTest.Variable] = underDeployTest ? "1" : null;

            using Process process = Process.Start(start)!;
            Task<string> errors = process.StandardError.ReadToEndAsync();
            string output = await process.StandardOutput.ReadToEndAsync();
            await process.WaitForExitAsync();
            Assert.True(File.Exists(report), output + await errors);

            XElement root = XElement.Load(report);
            XElement result = Assert.Single(root.Descendants(root.Name.Namespace + "UnitTestResult"));
            return new ChildTestRun(result.Attribute("outcome")!.Value, result.Value);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
