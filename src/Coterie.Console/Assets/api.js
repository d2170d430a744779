// The API page's "Try it": the browser sends the request, as any program would, and shows the answer.
(() => {
  const shownMax = 100_000;

  // Indents the text itself. Parsing it would round integers of 64 bits.
  const indented = (json) => {
    let depth = 0;
    const line = () => "\n" + "  ".repeat(depth);
    return json.replace(/"(?:[^"\\]|\\.)*"|\{\}|\[\]|[{}[\],:]/g, (token) => {
      if (token === "{" || token === "[") {
        depth++;
        return token + line();
      }

      if (token === "}" || token === "]") {
        depth--;
        return line() + token;
      }

      return token === "," ? token + line() : token === ":" ? ": " : token;
    });
  };

  globalThis.coterieApi = {
    // Returns the status; 0: there was no answer.
    send: async (id, method, address, body, writes) => {
      const place = document.getElementById(id);
      const headers = body === null ? {} : { "Content-Type": "application/json" };
      if (writes) {
        headers["X-Coterie-Token"] = document.querySelector("meta[name=coterie-token]").content;
      }

      place.textContent = "";
      try {
        const response = await fetch(address, { method, headers, body });
        const raw = await response.text();
        const text = response.headers.get("Content-Type")?.includes("json") ? indented(raw) : raw;
        const start = text.slice(0, shownMax).replace(/\p{Surrogate}$/u, "");
        place.textContent = start === text ? text : `${start}\n… The answer continues. The curl line gets all of it.`;
        return response.status;
      } catch {
        return 0;
      } finally {
        await globalThis.coterieConnection.whenUp();
      }
    },
  };
})();
