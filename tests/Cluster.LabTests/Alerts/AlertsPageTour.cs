using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Alerts;

/// <summary>Uses each action of the dashboard's Alerts page, in a browser that shows the dashboard to an administrator.</summary>
internal static class AlertsPageTour
{
    private const string Save = "//dialog//button[.='Save']";
    private const string Receiver = "//tr[td[.='paged']]";
    private const string Silence = "//tr[contains(., 'stack=staging')]";

    public static async Task RunAsync(Lab lab, Browser browser, CancellationToken ct)
    {
        await using WebhookReceiver webhook = await WebhookReceiver.StartAsync(lab);
        await browser.ClickAsync("//nav//a[.='Alerts']", ct);
        await browser.ClickAsync("//main//button[.='Add receiver']", ct);
        await browser.TypeAsync("//dialog//input[@name='name']", "paged", ct);
        await browser.TypeAsync("//dialog//input[@name='url']", "nowhere", ct);
        await browser.ActAsync([Save], "//*[@id='url-hint'][contains(., 'must have the form')]", ct);
        await browser.TypeAsync("//dialog//input[@name='url']", webhook.Url, ct);
        await browser.ActAsync([Save], Receiver, ct);

        await browser.ActAsync(
            [$"{Receiver}//button[.='Test']"],
            $"{Receiver}[contains(., 'delivered: HTTP 200 OK')]",
            ct
        );
        Assert.Contains(webhook.Messages, static message => message.Status == "test");
        Assert.DoesNotContain(
            webhook.Url,
            await browser.RunAsync("return document.body.innerText", ct),
            StringComparison.Ordinal
        );

        await browser.ClickAsync("//main//button[.='Add silence']", ct);
        await browser.TypeAsync("//dialog//input[@name='stack']", "staging", ct);
        await browser.TypeAsync("//dialog//input[@name='comment']", "<b>migration</b>", ct);
        await browser.ActAsync([Save], "//p[contains(., 'staging') and contains(., 'does not exist')]", ct);
        await browser.HasAsync($"{Silence}[contains(., '<b>migration</b>')]", ct);
        await browser.ActAsync([$"{Silence}//button[.='End silence']"], "//p[.='No silences.']", ct);

        string[] removal = [$"{Receiver}//button[.='Remove']", "//dialog//button[.='Remove']"];
        await browser.ActAsync(removal, "//p[contains(., 'No receivers yet')]", ct);
        Assert.Empty((await lab.ClusterAsync(["alert", "ls", "--quiet"], ct)).OrThrow().Lines);
    }
}
