// <quorum-story n w r> plays the recorded runs of story-runs.js. With sliders="ID ID ID" the page owns N, W and R, and the player's buttons move those.
(() => {
  "use strict";
  const MOST = 5;
  const MOVE_MS = 1000;
  const REST_MS = 1300;
  const SLOWER = 3;
  const PARKED = 0.76; // How far along its way a message waits.
  const calm = matchMedia("(prefers-reduced-motion: reduce)");
  const copies = count => (count === 1 ? "1 copy" : `${count} copies`);
  const part = (t, from, to) => Math.min(1, Math.max(0, (t - from) / (to - from)));
  const ease = t => t * t * (3 - 2 * t);

  /** What happened to which copies, and the steps that show it: [name, caption]. */
  function tell(text, n, w, r) {
    const events = text.split(" ").map(word => ({ what: word[0], copy: parseInt(word[1]) }));
    const of = (kinds, list = events) => list.filter(e => kinds.includes(e.what)).map(e => e.copy);
    const has = kind => of(kind).length > 0;
    const answered = events.findIndex(e => "SX".includes(e.what));
    const run = {
      dead: of("k")[0], onTime: of("w", events.slice(0, answered)), late: of("wl", events.slice(answered)), acked: of("a").slice(0, w),
      tea: of("t"), coffee: of("c"), repaired: of("p"), refused: has("X"), result: has("T") ? "tea" : has("C") ? "coffee" : null,
    };
    const steps = [["start", n === 1 ? "The only copy says “tea”." : `${n === 2 ? "Both" : `All ${n}`} copies say “tea”.`]];
    const add = (when, name, caption) => when && steps.push([name, caption]);
    const late = run.late.length;
    const up = n === 1 ? "none is up" : `only ${n - 1} ${n === 2 ? "is" : "are"} up`;
    add(run.dead, "kill", "A node dies, and its copy is out of reach.");
    add(run.refused, "refuse", `The write needs ${copies(w)} and ${up}, so it is refused.`);
    add(!run.refused, "write", `A write sends “coffee” to every copy${run.dead ? " that is up" : ""}${late ? `, but it is late for ${late} of them` : ""}.`);
    add(!run.refused, "save", `The write waits for W = ${copies(w)}, then it counts as saved${run.dead ? ", even with a node down" : ""}.`);
    add(has("F"), "return", `The read needs ${copies(r)} and ${up}, so it is refused.`);
    const got = !run.coffee.length ? "only “tea”" : run.tea.length ? "both “tea” and “coffee”" : "“coffee”";
    add(run.result, "read", `A read asks R = ${copies(r)} and gets ${r === 1 ? got.replace("only ", "") : got}.`);
    add(run.repaired.length, "repair", `“Coffee” is newer, so read repair updates the old ${run.repaired.length === 1 ? "copy" : "copies"}.`);
    add(run.result === "tea", "return", "The read returns the old “tea”, although “coffee” was saved.");
    add(run.result === "coffee", "return", r + w > n ? "The read returns “coffee”, and with R + W > N it always will." : "The read returns “coffee” this time, but it may not next time.");
    add(late, "late", run.result === "tea" ? "The write reaches the rest, too late: the read has returned “tea”."
      : run.result ? "The late write arrives at last; the read did not need it." : "The late write arrives at last.");
    add(run.dead, "back", run.refused ? "The node is back, and nothing has changed." : "The node is back, and it still says “tea”.");
    add(has("h"), "hint", "A hint kept for that node delivers “coffee”, and all copies agree.");
    return { ...run, steps };
  }

  /** The picture at a moment: t runs from 0 to 1 within the step. */
  function draw(run, n, index, t, width) {
    const progress = name => {
      const at = run.steps.findIndex(step => step[0] === name);
      return at < 0 || at > index ? 0 : at < index ? 1 : t;
    };
    const [write, save, read, repair, returned, late, hint, refuse] = ["write", "save", "read", "repair", "return", "late", "hint", "refuse"].map(progress);
    const gap = Math.min(104, width / n);
    const radius = Math.min(34, gap / 2 - 4);
    const [middle, top, row, bottom] = [width / 2, 20, 138, 262];
    const lines = [], cups = [], messages = [];
    const label = (kind, [x, y], text, wide, high = 20) => `<g class="story-label ${kind}" transform="translate(${x} ${y})">`
      + `<rect x="${-wide / 2}" y="${-high / 2}" width="${wide}" height="${high}" rx="${high / 2}"/><text dy=".35em">${text}</text></g>`;
    const tick = ([x, y]) => `<g class="story-tick" transform="translate(${x} ${y})"><circle r="9"/><path d="M-4 0 -1 3 4 -3"/></g>`;

    for (let copy = 1; copy <= n; copy++) {
      const x = middle + (copy - (n + 1) / 2) * gap;
      const way = (from, to) => ({
        path: `M${middle} ${from}C${middle} ${(from + to) / 2} ${x} ${(from + to) / 2} ${x} ${to}`,
        at: s => [middle + (x - middle) * ease(s), from + (to - from) * (1.5 * s * (1 - s) + s ** 3)],
      });
      const down = way(top + 18, row - radius), up = way(bottom - 21, row + radius);
      const [onTime, isLate, acked, repaired] = [run.onTime, run.late, run.acked, run.repaired].map(list => list.includes(copy));
      const killed = copy === run.dead;
      const dead = killed && progress("kill") > 0.2 && progress("back") < 0.4;
      const answer = run.tea.includes(copy) ? "tea" : run.coffee.includes(copy) ? "coffee" : null;
      const arrival = onTime ? write : isLate ? late : killed ? hint : 0;
      const full = ease(part(repaired ? repair : arrival, 0.6, 1));

      if (write > 0) {
        lines.push(`<path class="story-way to-write ${acked && save > 0 ? "counts" : arrival < 0.6 ? "waits" : ""}" d="${down.path}"/>`);
        const sent = ease(part(write, 0, 0.65));
        if (onTime && write < 0.65) messages.push(label("is-coffee", down.at(sent), "coffee", 50));
        else if (!onTime && arrival < 0.65) {
          const s = PARKED * sent + (1 - PARKED) * ease(part(arrival, 0, 0.65));
          messages.push(arrival > 0 || (isLate && write < 0.65) ? label("is-coffee", down.at(s), "coffee", 50) : label("is-held", down.at(s), killed ? "hint" : "late", 40));
        }
        if (acked && save > 0) messages.push(tick(down.at(1)), save < 0.8 ? tick(down.at(1 - ease(part(save, 0, 0.8)))) : "");
      }
      if (answer && read > 0) {
        lines.push(`<path class="story-way to-read counts" d="${up.path}"/>`);
        const [askX, askY] = up.at(ease(part(read, 0, 0.5)));
        messages.push(read < 0.5 ? `<circle class="story-question" cx="${askX}" cy="${askY}" r="6"/>`
          : label(`is-${answer} story-answer`, up.at(1 - (1 - PARKED) * ease(part(read, 0.5, 1))), answer, answer === "tea" ? 36 : 50));
        if (repaired && repair > 0 && repair < 0.65) messages.push(label("is-coffee", up.at(ease(part(repair, 0, 0.65))), "coffee", 50));
      }

      // Coffee rises in the circle.
      const inner = radius - 3, level = inner * (1 - 2 * full), half = Math.sqrt(inner ** 2 - level ** 2);
      const value = full > 0.55 ? "coffee" : "tea";
      cups.push(`<g class="story-copy ${dead ? "is-dead" : `is-${value}`}" data-copy="${copy}" transform="translate(${x} ${row})">`
        + `<circle class="story-rim ${repaired && full > 0 ? "is-repaired" : ""}" r="${radius}"/>`
        + (dead ? "" : `<circle class="story-${full === 1 ? "coffee" : "tea"}" r="${inner}"/>`)
        + (full > 0 && full < 1 ? `<path class="story-coffee" d="M${-half} ${level}A${inner} ${inner} 0 ${level < 0 ? 1 : 0} 0 ${half} ${level}Z"/>` : "")
        + `<text dy=".35em" font-size="${radius * 0.44}">${dead ? "down" : value}</text></g>`);
    }

    const writer = refuse > 0.3 ? ["is-refused", "Write refused"] : save >= 0.8 ? ["is-saved", "Saved “coffee”"] : [write > 0 ? "is-writing" : "", "Write “coffee”"];
    const reader = returned <= 0.3 ? [read > 0 ? "is-reading" : "", "Read", 110] : !run.result ? ["is-refused", "Read refused", 170]
      : run.result === "tea" ? ["is-old", "Read returns old “tea”", 240] : ["is-new", "Read returns “coffee”", 240];
    return lines.join("") + cups.join("") + messages.join("")
      + label(`story-client ${writer[0]}`, [middle, top], writer[1], 170, 36)
      + label(`story-client story-result ${reader[0]}`, [middle, bottom], reader[1], reader[2], 42);
  }

  const button = (action, text, more = "") => `<button type="button" data-do="${action}" ${more}>${text}</button>`;
  const stepper = (key, words) => `<div class="story-stepper for-${key}" role="group" aria-label="${key.toUpperCase()}: ${words}"><span>${words}</span>`
    + button(`${key}-`, "−", `aria-label="Lower ${key.toUpperCase()}"`) + `<b data-shows="${key}"></b>` + button(`${key}+`, "+", `aria-label="Raise ${key.toUpperCase()}"`) + "</div>";

  customElements.define("quorum-story", class extends HTMLElement {
    static observedAttributes = ["n", "w", "r"];
    #run = null;
    #step = 0;
    #t = 1;
    #luck = 0;
    #victim = 0;
    #lastVictim = 0;
    #slow = false;
    #frame = 0;
    #timer = 0;
    #sizes = new ResizeObserver(() => this.#paint());

    connectedCallback() {
      this.innerHTML = `<p class="story-caption" aria-live="polite"></p><svg class="story-picture" role="img"></svg>`
        + `<div class="story-steps">${button("previous", "‹", 'aria-label="Previous step"')}<span></span>${button("next", "›", 'aria-label="Next step"')}</div>`
        + `<div class="story-actions">${button("again", "Play again")}${button("kill", "Kill a node")}${button("slow", "Slow motion")}</div>`
        + `<div class="story-setting">${stepper("n", "copies")}${stepper("w", "write waits for")}${stepper("r", "read asks")}</div><p class="story-rule"></p>`;
      this.onclick = event => {
        const pressed = event.target.closest("[data-do]");
        if (pressed && pressed.ariaDisabled !== "true") this.#do(pressed.dataset.do);
        else if (event.target.matches("svg")) this.#killAt(event);
      };
      this.#sizes.observe(this);
      this.#start();
    }

    disconnectedCallback() {
      this.#halt();
      this.#sizes.disconnect();
    }

    attributeChangedCallback(_, before, now) {
      if (before === now || !this.firstChild) return;
      this.#luck = 0;
      this.#start();
    }

    get #setting() {
      return ["n", "w", "r"].map(key => +this.getAttribute(key));
    }

    #do(action) {
      if (action === "previous" || action === "next") return this.#show(this.#step + (action === "next" ? 1 : -1), false);
      if (/[+-]$/.test(action)) return this.#move("nwr".indexOf(action[0]), action[1] === "+" ? 1 : -1);
      const anotherVictim = () => (this.#lastVictim % this.#setting[0]) + 1;
      if (action === "slow") this.#slow = !this.#slow;
      else if (action === "kill") this.#victim = this.#victim ? 0 : anotherVictim();
      else if (this.#victim) this.#victim = anotherVictim();
      else this.#luck++;
      this.#start();
    }

    #killAt({ clientX: x, clientY: y }) {
      const hit = [...this.querySelectorAll(".story-copy")].find(copy => {
        const box = copy.getBoundingClientRect();
        return x >= box.left && x <= box.right && y >= box.top && y <= box.bottom;
      });
      if (!hit) return;
      this.#victim = this.#victim === +hit.dataset.copy ? 0 : +hit.dataset.copy;
      this.#start();
    }

    #move(which, by) {
      const slider = document.getElementById(this.getAttribute("sliders")?.split(" ")[which]);
      if (slider) {
        slider.value = +slider.value + by;
        slider.dispatchEvent(new Event("input", { bubbles: true }));
        return;
      }
      const setting = this.#setting;
      setting[which] += by;
      setting.forEach((value, i) => this.setAttribute("nwr"[i], Math.min(value, setting[0])));
    }

    #start() {
      const [n, w, r] = this.#setting;
      const runs = n <= MOST && quorumRuns[`${n}${w}${r}`];
      this.#victim = Math.min(this.#victim, n);
      this.#lastVictim = this.#victim || this.#lastVictim;
      this.#find("[data-do=kill]").ariaPressed = this.#victim > 0;
      this.#find("[data-do=slow]").ariaPressed = this.#slow;
      this.#setting.forEach((value, i) => {
        const key = "nwr"[i];
        this.#find(`[data-shows=${key}]`).textContent = `${key.toUpperCase()} = ${value}`;
        this.#find(`[data-do="${key}-"]`).ariaDisabled = value <= 1;
        this.#find(`[data-do="${key}+"]`).ariaDisabled = value >= (i ? n : MOST);
      });
      this.#find(".story-setting").hidden = !n;
      this.classList.toggle("story-empty", !runs);
      if (!runs) {
        this.#halt();
        this.#run = null;
        this.#find(".story-caption").textContent = `This setting has no recording. The recordings have one data centre, up to ${MOST} copies, and a W of at least 1.`;
        return;
      }

      const rule = this.#find(".story-rule");
      rule.classList.toggle("is-old", r + w <= n);
      rule.innerHTML = r + w > n ? "<b>R + W &gt; N</b>, so every read meets the latest saved write." : "<b>R + W ≤ N</b>, so a read can miss the latest saved write.";
      const fitting = runs.filter(run => (this.#victim ? run.startsWith(`k${this.#victim}`) : run[0] !== "k"));
      this.#run = tell(fitting[this.#luck % fitting.length], n, w, r);
      this.#show(0, !calm.matches);
    }

    /** Shows a step, and goes on to the next one by itself if it plays. */
    #show(step, plays) {
      this.#halt();
      const { steps } = this.#run;
      const moves = !calm.matches && step > this.#step;
      const pace = this.#slow ? SLOWER : 1;
      this.#step = step;
      this.dataset.step = steps[step][0];
      this.#find(".story-caption").textContent = steps[step][1];
      this.#find(".story-steps span").innerHTML = steps.map((_, i) => `<i class="${i <= step ? "is-done" : ""}"></i>`).join("");
      this.#find("[data-do=previous]").ariaDisabled = step === 0;
      this.#find("[data-do=next]").ariaDisabled = step === steps.length - 1;

      const began = performance.now();
      const advance = () => {
        this.#t = moves ? part(performance.now() - began, 0, MOVE_MS * pace) : 1;
        this.#paint();
        if (this.#t < 1) this.#frame = requestAnimationFrame(advance);
        else if (plays && step < steps.length - 1) this.#timer = setTimeout(() => this.#show(step + 1, !calm.matches), REST_MS * pace);
      };
      advance();
    }

    #paint() {
      if (!this.#run) return;
      const picture = this.#find("svg");
      const width = this.clientWidth > 520 ? 480 : 320;
      picture.setAttribute("viewBox", `0 0 ${width} 286`);
      picture.innerHTML = draw(this.#run, this.#setting[0], this.#step, this.#t, width);
      picture.ariaLabel = `The copies: ${[...picture.querySelectorAll(".story-copy")].map(copy => copy.textContent).join(", ")}`;
    }

    #halt() {
      cancelAnimationFrame(this.#frame);
      clearTimeout(this.#timer);
    }

    #find(selector) {
      return this.querySelector(selector);
    }
  });
})();
