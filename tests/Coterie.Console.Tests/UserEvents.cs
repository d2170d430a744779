using AngleSharp.Dom;
using Bunit;
using Coterie.WebConsole.Components;
using Microsoft.AspNetCore.Components.Web;

namespace Coterie.WebConsole.Tests;

/// <summary>
/// Replaces bUnit's methods of the same names, which only queue an event if the renderer is busy on another thread.
/// These return once the event's handler has run up to its first wait, and the page has rendered.
/// </summary>
internal static class UserEvents
{
    public static void Click(this IElement element) => Dispatch(element, () => EventHandlerDispatchExtensions.Click(element));

    public static void Submit(this IElement element) => Dispatch(element, () => EventHandlerDispatchExtensions.Submit(element));

    /// <summary>Submits a form that sends its fields' values along.</summary>
    public static void SubmitFields(this IElement form, params (string Id, string Value)[] fields) =>
        Dispatch(form, () => form.TriggerEvent("onformsubmit", new FormSubmitEventArgs { Fields = fields.ToDictionary() }));

    public static void Input(this IElement element, string value) => Dispatch(element, () => EventHandlerDispatchExtensions.Input(element, value));

    public static void Change(this IElement element, string value) => Dispatch(element, () => EventHandlerDispatchExtensions.Change(element, value));

    public static void KeyDown(this IElement element, KeyboardEventArgs key) => Dispatch(element, () => EventHandlerDispatchExtensions.KeyDown(element, key));

    private static void Dispatch(IElement element, Action raise) =>
        element.Owner!.Context.GetService<Bunit.Rendering.BunitRenderer>()!.Dispatcher.InvokeAsync(raise).GetAwaiter().GetResult();
}
