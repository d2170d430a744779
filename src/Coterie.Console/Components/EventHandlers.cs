using Microsoft.AspNetCore.Components;

namespace Coterie.WebConsole.Components;

/// <summary>Declares the events that <c>connection.js</c> adds to Blazor's own. Razor finds the class by its name.</summary>
[EventHandler("onformsubmit", typeof(FormSubmitEventArgs), enableStopPropagation: false, enablePreventDefault: false)]
public static class EventHandlers;
