// The page's connection to the console: starts it, restores it when it breaks, and tells the server what the fields show.
(() => {
  const { Blazor } = globalThis;
  const retryMs = 2_000;
  const probeTimeoutMs = 10_000;
  const fields = "input, select, textarea";
  const notice = document.getElementById("components-reconnect-modal");

  // The fields whose changes the server may have missed.
  const edited = new Set();

  // Null while the connection is up.
  let outage = null;

  const consoleAnswers = () =>
    fetch("assets/icon.svg", { cache: "no-store", signal: AbortSignal.timeout(probeTimeoutMs) }).then(({ ok }) => ok, () => false);

  // Blazor's own handler gives up after some minutes, and at once if the console has restarted. A console that answers but does not take
  // the connection has forgotten this page or its login, so the page is loaded again.
  const restore = async (current) => {
    for (;;) {
      if (await consoleAnswers()) {
        await Blazor.reconnect().catch(() => false);
        if (outage !== current) {
          return;
        }

        if (await consoleAnswers()) {
          location.reload();
          return;
        }
      }

      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
  };

  const onConnectionDown = () => {
    if (!outage) {
      outage = Promise.withResolvers();
      notice.hidden = false;
      edited.add(document.activeElement);
      restore(outage);
    }
  };

  const onConnectionUp = () => {
    outage?.resolve();
    outage = null;
    notice.hidden = true;

    // Blazor also shows its error after a failed attempt to reconnect.
    document.getElementById("blazor-error-ui").removeAttribute("style");
    for (const field of [...edited].filter((element) => element.matches(fields))) {
      field.dispatchEvent(new Event("input", { bubbles: true }));
      field.dispatchEvent(new Event("change", { bubbles: true }));
    }

    edited.clear();
  };

  addEventListener("input", ({ target }) => outage && edited.add(target), true);

  // Blazor must not see a refused submission: it could be sent after all, while the connection comes back.
  addEventListener("submit", (event) => {
    const refusal = event.target.querySelector(".not-sent");
    if (refusal) {
      refusal.hidden = !outage;
      if (outage) {
        event.stopPropagation();
      }
    }
  }, true);

  Blazor.registerCustomEventType("formsubmit", {
    browserEventName: "submit",
    createEventArgs: ({ target }) => ({
      fields: Object.fromEntries([...target.querySelectorAll(fields)].map(({ id, value }) => [id, value])),
    }),
  });

  // A script whose result the server waits for must wait for this first, since a result is lost without a connection.
  globalThis.coterieConnection = { whenUp: async () => outage?.promise };

  Blazor.start({ circuit: { reconnectionHandler: { onConnectionDown, onConnectionUp } } });
})();
