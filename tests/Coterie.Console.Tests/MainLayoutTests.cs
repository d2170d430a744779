using Bunit;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Components;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Tests;

public sealed class MainLayoutTests : BunitContext
{
    [Fact]
    public void The_error_of_one_page_is_not_shown_on_the_next()
    {
        Services.AddSingleton(new ConsoleCluster([]));
        Services.AddSingleton<Visitor>();
        SetRendererInfo(new RendererInfo("Server", isInteractive: true));

        var layout = Render<MainLayout>(parameters => parameters.Add<BrokenPage>(static one => one.Body));
        Assert.Contains("Something went wrong", layout.Find("main").TextContent, StringComparison.Ordinal);

        layout.Render(parameters => parameters.Add(static one => one.Body, "The next page"));
        Assert.Equal("The next page", layout.Find("main").TextContent.Trim());
    }

    public sealed class BrokenPage : ComponentBase
    {
        protected override void OnInitialized() => throw new InvalidOperationException("broken");
    }
}
