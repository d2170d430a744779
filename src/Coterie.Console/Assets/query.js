// What the editor needs of the browser: the caret, keys that run or choose a suggestion, a memory, and a limit that is said.
(() => {
  // The tab remembers the form, so that it outlasts another page, a reload and a restart of the console.
  const keep = ({ id, value }) => {
    try {
      sessionStorage.setItem(`query-${id}`, value);
    } catch {
      // Without storage, the text lasts as long as the page.
    }
  };

  const kept = ({ id }) => {
    try {
      return sessionStorage.getItem(`query-${id}`);
    } catch {
      return null;
    }
  };

  // It also remembers a statement that has had no answer, since a console that has restarted knows nothing of it.
  const unanswered = { id: "unanswered" };
  document.addEventListener("submit", ({ target }) => {
    if (target.id === "ask") {
      keep({ ...unanswered, value: "yes" });
      document.getElementById(unanswered.id).hidden = true;
    }
  });

  new MutationObserver(() => keep({ ...unanswered, value: "" }))
    .observe(document.body, { subtree: true, attributeFilter: ["data-answers"] });

  let restored = null;
  const restore = () => {
    const form = document.getElementById("ask");
    if (form && form !== restored) {
      restored = form;
      document.getElementById(unanswered.id).hidden = !kept(unanswered);
      for (const field of form.querySelectorAll("input, select, textarea")) {
        if (kept(field) !== null) {
          field.value = kept(field);
          field.dispatchEvent(new Event("input", { bubbles: true }));
        }
      }
    }
  };

  restore();
  new MutationObserver(restore).observe(document.body, { subtree: true, childList: true });
  document.addEventListener("input", ({ target }) => target.closest("#ask") && keep(target));

  globalThis.coterieQuery = {
    caret: (id) => document.getElementById(id)?.selectionStart ?? 0,

    // Replaces the text, unless the user has changed it since the server saw it.
    write: (id, seen, text, caret) => {
      const area = document.getElementById(id);
      if (area?.value === seen) {
        area.value = text;
        area.focus();
        area.setSelectionRange(caret, caret);
        keep(area);
      } else {
        area?.dispatchEvent(new Event("input", { bubbles: true }));
      }
    },
  };

  document.addEventListener("keydown", (event) => {
    const area = event.target.closest?.("textarea[data-limit]");
    if (!area) {
      return;
    }

    const runs = event.key === "Enter" && (event.ctrlKey || event.metaKey);
    const suggests = event.key === " " && event.ctrlKey;
    const moves = area.dataset.completing && (event.key === "ArrowDown" || event.key === "ArrowUp");
    const takes = area.hasAttribute("aria-activedescendant") && (event.key === "Enter" || event.key === "Tab");
    if (runs || suggests || moves || takes) {
      event.preventDefault();
    }

    if (runs && !event.repeat) {
      area.form.requestSubmit();
    }
  });

  // The suggestions are one line, which may be wider than the editor: the chosen one is kept in sight.
  new MutationObserver((changes) => {
    for (const { target } of changes) {
      document.getElementById(target.getAttribute("aria-activedescendant"))?.scrollIntoView({ block: "nearest", inline: "nearest" });
    }
  }).observe(document.body, { subtree: true, attributeFilter: ["aria-activedescendant"] });

  // Too long a text is refused whole, since a part of a statement is another statement.
  // The text that it was meant to replace does not run until it has been edited.
  document.addEventListener("beforeinput", (event) => {
    const area = event.target.closest?.("textarea[data-limit]");
    if (!area) {
      return;
    }

    const inserted = event.data ?? event.dataTransfer?.getData("text/plain") ?? "";
    const stays = area.value.length - (area.selectionEnd - area.selectionStart);
    const tooLong = stays + inserted.length > area.maxLength;
    const refusal = document.getElementById(area.dataset.limit);
    refusal.hidden = !tooLong;
    area.setCustomValidity(tooLong ? refusal.textContent.trim() : "");
    if (tooLong) {
      event.preventDefault();
    }
  });
})();
