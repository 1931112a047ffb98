using System.Text;
using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;

namespace Cluster.LabTests.Dashboard;

/// <summary>Chromium without a window, driven as somebody would use it (https://www.w3.org/TR/webdriver2/), from where a thread is.</summary>
internal sealed class Browser : IAsyncDisposable
{
    private const string ElementKey = "element-6066-11e4-a52e-4f735466cecf";

    private static readonly TimeSpan Limit = Eventually.Patience;

    private readonly HttpClient _client;
    private readonly RunningProgram _driver;
    private string _session;

    private Browser(HttpClient client, RunningProgram driver, string sessions) => (_client, _driver, _session) = (client, driver, sessions);

    /// <param name="place">The network from which it browses.</param>
    /// <param name="ct">Gives up.</param>
    /// <param name="home">A home directory with a user's certificate, which the browser then shows to every
    /// site.</param>
    /// <param name="hosts">Names that it resolves by itself, such as <c>MAP a.test 10.99.0.11</c>.</param>
    public static async Task<Browser> StartAsync(NamespaceThread place, CancellationToken ct, string? home = null, string? hosts = null)
    {
        string[] command = home is null ? ["chromedriver", "--port=0"] : [$"HOME={home}", "chromedriver", "--port=0"];
        var driver = await RunningProgram.StartAsync(place, "env", command, "started successfully on port ", ct);
        var sessions = $"http://127.0.0.1:{driver.Greeting.TrimEnd('.').Split(' ')[^1]}/session";
        var browser = new Browser(new HttpClient(place.CreateHttpHandler()) { Timeout = Limit }, driver, sessions);
        try
        {
            var capabilities = JsonNode.Parse("""
                {"alwaysMatch": {
                  "acceptInsecureCerts": true,
                  "timeouts": {"script": 300000},
                  "goog:chromeOptions": {
                    "args": [
                      "--headless=new", "--no-sandbox", "--disable-gpu", "--disable-component-update", "--disable-dev-shm-usage",
                      "--window-size=1400,900"
                    ],
                    "prefs": {
                      "intl.accept_languages": "en",
                      "profile.content_settings.exceptions.auto_select_certificate": {"*,*": {"setting": {"filters": [{}]}}}
                    }
                  }
                }}
                """);
            if (hosts is not null) capabilities!["alwaysMatch"]!["goog:chromeOptions"]!["args"]!.AsArray().Add($"--host-resolver-rules={hosts}");
            var session = await browser.AskAsync("", new JsonObject { ["capabilities"] = capabilities }, ct);
            browser._session += $"/{session!["sessionId"]}";
            return browser;
        }
        catch
        {
            await browser.DisposeAsync();
            throw;
        }
    }

    public Task OpenAsync(string address, CancellationToken ct) => AskAsync("/url", new JsonObject { ["url"] = address }, ct);

    /// <summary>
    /// Opens a page, and reloads it now and then until it shows the text. Chromium gives up its requests when any
    /// network of the machine changes, and a server may not listen yet.
    /// </summary>
    public async Task VisitAsync(string address, string text, CancellationToken ct)
    {
        var (looks, nextLoad) = (0, 0);
        await Eventually.HoldsAsync($"{address} shows '{text}'", Limit, async token =>
        {
            try
            {
                if (looks++ >= nextLoad)
                {
                    // Each load gets more time than the last. An address with a '#' loads only after another page.
                    nextLoad = 80 + (2 * looks);
                    await OpenAsync("about:blank", token);
                    await OpenAsync(address, token);
                }

                var shown = await RunAsync("return document.body.innerText", token);
                return shown.Contains(text, StringComparison.Ordinal) ? null : shown;
            }
            catch (InvalidOperationException e)
            {
                (looks, nextLoad) = (0, 0);
                return e.Message;
            }
        }, ct);
    }

    public async Task ShowsAsync(string text, CancellationToken ct) => await Eventually.HoldsAsync($"the page shows '{text}'", Limit, async token =>
    {
        var shown = await LookAsync("return document.body.innerText", token);
        return shown.Contains(text, StringComparison.Ordinal) ? null : shown;
    }, ct);

    /// <summary>Runs a script in the page, and returns what it returns or promises.</summary>
    public async Task<string> RunAsync(string script, CancellationToken ct) =>
        (string?)await AskAsync("/execute/sync", new JsonObject { ["script"] = script, ["args"] = new JsonArray() }, ct) ?? "";

    /// <summary>Waits until an element is visible and enabled.</summary>
    /// <param name="path">Its XPath.</param>
    /// <param name="ct">Gives up.</param>
    public Task HasAsync(string path, CancellationToken ct) => WaitForAsync(path, "", ct);

    /// <summary>
    /// Waits for an element, and clicks it in the same step, because a live page may move at any time.
    /// </summary>
    /// <inheritdoc cref="HasAsync" path="/param"/>
    public Task ClickAsync(string path, CancellationToken ct) => WaitForAsync(path, "element.click();", ct);

    /// <summary>
    /// Clicks elements one after the other, and waits for the result. If the page reports a failure instead, as it does
    /// when a busy manager answers too late, the clicks are repeated.
    /// </summary>
    /// <param name="clicks">The XPaths of the elements.</param>
    /// <param name="result">The XPath of an element that shows the success.</param>
    /// <param name="ct">Gives up.</param>
    public Task ActAsync(string[] clicks, string result, CancellationToken ct)
    {
        var done = 0;
        return Eventually.HoldsAsync($"the page has {result}", Limit, async token =>
        {
            var outcome = await LookAsync(
                $$"""
                if ({{Usable(result)}}) return 'done';
                const notice = document.querySelector('.notices button');
                const again = document.querySelector('.shell-again:not([hidden]) button, dialog:has(p.reason) .primary');
                const next = {{(done < clicks.Length ? Usable(clicks[done]) : "null")}};
                (notice ?? next ?? again)?.click();
                return notice ? 'failed' : next ? 'clicked' : `It shows: ${document.body.innerText}`;
                """,
                token);
            done = outcome switch { "failed" => 0, "clicked" => done + 1, _ => done };
            return outcome == "done" ? null : outcome;
        }, ct);
    }

    /// <summary>Waits for a field, and replaces its text.</summary>
    public async Task TypeAsync(string path, string text, CancellationToken ct)
    {
        await HasAsync(path, ct);
        await AskAsync($"/element/{await FindAsync(path, ct)}/clear", [], ct);
        await PressAsync(path, text, ct);
    }

    /// <summary>Presses the keys of a text in an element.</summary>
    public async Task PressAsync(string path, string text, CancellationToken ct) =>
        await AskAsync($"/element/{await FindAsync(path, ct)}/value", new JsonObject { ["text"] = text }, ct);

    /// <summary>Told to end, it removes its own files.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            using var _ = await _client.DeleteAsync(new Uri(_session));
        }
        catch (HttpRequestException)
        {
            // The driver has gone.
        }

        _client.Dispose();
        await _driver.DisposeAsync();
    }

    /// <summary>Returns an expression for the element at an XPath, if that is visible and enabled.</summary>
    private static string Usable(string path) =>
        $"[document.evaluate({JsonValue.Create(path).ToJsonString()}, document).iterateNext()]"
        + ".find(one => one?.checkVisibility() && !one.matches(':disabled, [aria-disabled=true]'))";

    /// <summary>A script fails while the page reloads itself. The error is then the result.</summary>
    private async Task<string> LookAsync(string script, CancellationToken ct)
    {
        try
        {
            return await RunAsync(script, ct);
        }
        catch (InvalidOperationException e)
        {
            return e.Message;
        }
    }

    private Task WaitForAsync(string path, string action, CancellationToken ct) => Eventually.HoldsAsync(
        $"the page has {path}",
        Limit,
        async token => await LookAsync(
            $$"""
            const element = {{Usable(path)}};
            if (!element) return `It shows: ${document.body.innerText}`;
            {{action}}
            """,
            token) is { Length: > 0 } shown ? shown : null,
        ct);

    private async Task<string> FindAsync(string path, CancellationToken ct) =>
        (string?)(await AskAsync("/element", new JsonObject { ["using"] = "xpath", ["value"] = path }, ct))![ElementKey]
            ?? throw new InvalidOperationException($"{path} has no id");

    private async Task<JsonNode?> AskAsync(string command, JsonObject arguments, CancellationToken ct)
    {
        using var content = new StringContent(arguments.ToJsonString(), Encoding.UTF8, "application/json");
        using var response = await _client.PostAsync(new Uri(_session + command), content, ct);
        var answer = JsonNode.Parse(await response.Content.ReadAsStringAsync(ct))!["value"];
        return response.IsSuccessStatusCode ? answer : throw new InvalidOperationException($"{command}: {answer?["message"]}");
    }
}
