// What every page needs of the browser: the theme before the first paint, the clipboard, scrolling, the focus, and keys on what is drawn.
(() => {
  const root = document.documentElement;
  const remembered = () => {
    try {
      return localStorage.getItem("theme");
    } catch {
      return null;
    }
  };

  const theme = remembered();
  if (theme === "light" || theme === "dark") {
    root.dataset.theme = theme;
  }

  const isDark = () =>
    root.dataset.theme ? root.dataset.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;

  const toggleTheme = () => {
    root.dataset.theme = isDark() ? "light" : "dark";
    try {
      localStorage.setItem("theme", root.dataset.theme);
    } catch {
      // It lasts until the page is loaded again.
    }
  };

  // What a tab remembers, such as the Query page's statement, is not for whoever logs in next.
  if (location.pathname === "/login") {
    try {
      sessionStorage.clear();
    } catch {
      // A browser without storage remembers nothing.
    }
  }

  const copy = async (button) => {
    const text = button.dataset.copy === "link" ? location.href : document.getElementById(button.dataset.copy).textContent;
    const said = button.querySelector("[data-said]");
    said.dataset.said ||= said.textContent;
    try {
      await navigator.clipboard.writeText(text);
      said.textContent = "Copied";
    } catch {
      said.textContent = "Not allowed here";
    }
  };

  // "Copied" lasts until the user's next action, which may change the text or the clipboard.
  for (const action of ["click", "input"]) {
    document.addEventListener(action, () => {
      for (const said of document.querySelectorAll("[data-said]:not([data-said=''])")) {
        said.textContent = said.dataset.said;
        said.dataset.said = "";
      }
    }, true);
  }

  document.addEventListener("click", (event) => {
    const button = event.target.closest("button");
    if (!button) {
      return;
    }

    if ("themeToggle" in button.dataset) {
      toggleTheme();
    } else if ("reload" in button.dataset) {
      location.reload();
    } else if (button.dataset.copy) {
      copy(button);
    }
  });

  // A statement can end between the two clicks of a double click, and the second would run it again.
  document.addEventListener("click", (event) => {
    if (event.detail > 1 && event.target.closest("button[type=submit]")) {
      event.preventDefault();
    }
  }, true);

  // Followed as a link, "#main" would be resolved against the base address and lead to the first page.
  document.addEventListener("click", (event) => {
    if (event.target.closest("a.skip")) {
      event.preventDefault();
      document.getElementById("main").focus();
    }
  }, true);

  // A result is scrolled into view when it appears, and again whenever its data-reveal changes. The last one in the page wins.
  const revealed = new WeakMap();
  new MutationObserver(() => {
    for (const result of document.querySelectorAll("[data-reveal]")) {
      if (revealed.get(result) !== result.dataset.reveal) {
        revealed.set(result, result.dataset.reveal);
        result.scrollIntoView({ block: "nearest" });
      }
    }
  }).observe(root, { subtree: true, childList: true, attributeFilter: ["data-reveal"] });

  // A browser drops the focus when the focused control is disabled, hidden or removed. Here the nearest element around the control holds
  // it instead, so that Tab goes on from there, and hands it back when the control, or one that replaces it, can take it.
  let control = null;
  let around = [];
  let holder = null;

  const follow = (element) => {
    control = element;
    around = [];
    for (let outer = element.parentElement; outer && outer !== document.body; outer = outer.parentElement) {
      around.push(outer);
    }
  };

  const focus = (element) => {
    element.focus({ preventScroll: true });
    return document.activeElement === element;
  };

  const release = (element) => {
    if (element?.hasAttribute("data-holds-focus")) {
      element.removeAttribute("data-holds-focus");
      element.removeAttribute("tabindex");
    }
  };

  const hold = (element) => {
    const before = holder;
    holder = element;
    if (!element.hasAttribute("tabindex")) {
      element.toggleAttribute("data-holds-focus", true);
      element.tabIndex = -1;
    }

    const holds = focus(element);
    if (before !== element) {
      release(before);
    }

    return holds;
  };

  // The control with the same id or, for a button, a new button in the same place. An older one beside it may do something else entirely.
  const replacement = (changes) => {
    const place = around.find((outer) => outer.isConnected);
    const buttons = changes
      .flatMap(({ target, addedNodes }) => (target === place && control.matches("button") ? [...addedNodes] : []))
      .map((node) => (node.matches?.("button") ? node : node.querySelector?.("button")));
    return document.getElementById(control.id) ?? buttons.find((button) => button?.isConnected);
  };

  document.addEventListener("focusin", ({ target }) => {
    if (target !== holder) {
      release(holder);
      holder = null;
      follow(target);
    }
  });

  new MutationObserver((changes) => {
    if (!control || ![control, holder, document.body].includes(document.activeElement)) {
      return;
    }

    const next = control.isConnected ? null : replacement(changes);
    if (next) {
      follow(next);
    }

    if (!control.isConnected || control.matches(":disabled") || !control.checkVisibility()) {
      around.filter((outer) => outer.isConnected).some(hold);
    } else if (next || holder) {
      focus(control);
    }
  }).observe(root, { subtree: true, childList: true, attributeFilter: ["disabled", "hidden"] });

  // A drawn button is pressed by the keys that press any other.
  document.addEventListener("keydown", (event) => {
    const drawn = event.target.closest("svg [role=button]");
    if (drawn && (event.key === " " || event.key === "Enter")) {
      event.preventDefault();
      drawn.dispatchEvent(new MouseEvent("click", { bubbles: true }));
    }
  });
})();
