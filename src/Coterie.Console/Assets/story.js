// <quorum-story> plays the chapters that story-parts.js describes. Its attribute "setting" holds the page's N, W and R as three digits.
/* global story */
(() => {
  "use strict";
  const MOVE_MS = 1000;
  const REST_MS_PER_LETTER = 35; // A step stays for as long as its caption takes to read.
  const SLOWER = 3;
  const calm = matchMedia("(prefers-reduced-motion: reduce)");
  const button = (action, text, more = "") => `<button type="button" data-do="${action}" ${more}>${text}</button>`;
  const escaped = text => text.replaceAll(">", "&gt;");

  customElements.define("quorum-story", class extends HTMLElement {
    static observedAttributes = ["setting"];
    #chapter = 0;
    #choices = [];
    #choice = 0;
    #turn = 0;
    #told = null;
    #step = 0;
    #t = 1;
    #slow = false;
    #plays = false;
    #held = false; // The user has paused or stepped, and only the user ends that.
    #frame = 0;
    #timer = 0;
    #sizes = new ResizeObserver(() => this.#paint());

    connectedCallback() {
      const chapters = story.chapters.map(({ title }, i) =>
        button("chapter", `${i + 1}<span> ${escaped(title)}</span>`, `value="${i}" aria-label="${i + 1} ${escaped(title)}"`));
      this.innerHTML = `<div class="story-chapters" role="group" aria-label="Chapters">${chapters.join("")}</div>`
        + '<p class="story-caption" aria-live="polite"></p><svg class="story-picture" role="img"></svg><div class="story-steps">'
        + button("pause", "")
        + `${button("previous", "‹", 'aria-label="Previous step"')}<span></span>${button("next", "›", 'aria-label="Next step"')}</div>`
        + `<div class="story-actions">${button("again", "Play again")}${button("slow", "Slow motion", 'aria-pressed="false"')}</div>`
        + '<div class="story-choices" role="group" aria-label="Recorded runs"></div><p class="story-rule"></p>';
      this.onclick = event => {
        const pressed = event.target.closest("[data-do]");
        if (pressed && pressed.ariaDisabled !== "true") this.#do(pressed.dataset.do, +pressed.value);
      };
      this.#sizes.observe(this);
      this.#open(this.#chapter, 0);
    }

    disconnectedCallback() {
      this.#halt();
      this.#sizes.disconnect();
    }

    attributeChangedCallback(_, before, now) {
      if (before !== now && this.firstChild && story.chapters[this.#chapter].choices) this.#open(this.#chapter, this.#choice);
    }

    #do(action, value) {
      const steps = action === "previous" || action === "next";
      if (action !== "slow") this.#held = steps || (action === "pause" && this.#plays);
      if (steps) return this.#show(this.#step + (action === "next" ? 1 : -1), false);
      if (action === "pause") return this.#plays ? this.#pause() : this.#play();
      if (action === "chapter") return this.#open(value, 0);
      if (action === "choice") [this.#choice, this.#turn] = [value, 0];
      else if (action === "slow") this.querySelector("[data-do=slow]").ariaPressed = this.#slow = !this.#slow;
      else this.#turn++;
      this.#start();
    }

    #open(index, choice) {
      const chapter = story.chapters[index];
      this.#choices = chapter.choices?.(this.getAttribute("setting")) ?? [{ runs: [chapter.run] }];
      [this.#chapter, this.#choice, this.#turn] = [index, choice < this.#choices.length ? choice : 0, 0];
      this.querySelector(".story-choices").innerHTML =
        chapter.choices ? this.#choices.map(({ name }, i) => button("choice", name, `value="${i}"`)).join("") : "";
      this.#start();
    }

    #start() {
      for (const [action, chosen] of [["chapter", this.#chapter], ["choice", this.#choice]]) {
        this.querySelectorAll(`[data-do=${action}]`).forEach((one, i) => (one.ariaPressed = i === chosen));
      }
      const { runs } = this.#choices[this.#choice];
      this.#told = story.chapters[this.#chapter].tell(runs[this.#turn % runs.length]);
      this.querySelector(".story-rule").innerHTML = this.#told.moral;
      this.#show(0, !calm.matches && !this.#held);
    }

    #pause() {
      this.#halt();
      this.#setPlays(false);
    }

    /** Finishes a step that was paused on its way, or goes on to the next one. After the last comes the first. */
    #play() {
      if (this.#t < 1) this.#move(true);
      else this.#show((this.#step + 1) % this.#told.steps.length, true);
    }

    #setPlays(plays) {
      this.#plays = plays;
      const pause = this.querySelector("[data-do=pause]");
      pause.ariaLabel = pause.title = plays ? "Pause" : "Play";
    }

    /** Shows a step, and goes on to the next one by itself if it plays. */
    #show(step, plays) {
      const { steps } = this.#told;
      const [name, caption] = steps[step];
      this.#t = !calm.matches && step > this.#step ? 0 : 1;
      this.#step = step;
      this.dataset.step = name;
      this.querySelector(".story-caption").textContent = caption;
      this.querySelector(".story-steps span").innerHTML = steps.map((_, i) => `<i class="${i <= step ? "is-done" : ""}"></i>`).join("");
      this.querySelector("[data-do=previous]").ariaDisabled = step === 0;
      this.querySelector("[data-do=next]").ariaDisabled = step === steps.length - 1;
      this.#move(plays);
    }

    /** Animates what is left of the step. */
    #move(plays) {
      this.#halt();
      this.#setPlays(plays);
      const { steps } = this.#told;
      const pace = this.#slow ? SLOWER : 1;
      const [from, began] = [this.#t, performance.now()];
      const advance = () => {
        this.#t = Math.min(1, from + (performance.now() - began) / (MOVE_MS * pace));
        this.#paint();
        if (this.#t < 1) this.#frame = requestAnimationFrame(advance);
        else if (plays && this.#step < steps.length - 1) {
          this.#timer = setTimeout(() => this.#show(this.#step + 1, true), steps[this.#step][1].length * REST_MS_PER_LETTER * pace);
        } else this.#setPlays(false);
      };
      advance();
    }

    #paint() {
      const picture = this.querySelector("svg");
      const width = this.clientWidth > 520 ? 480 : 320;
      const progress = name => {
        const at = this.#told.steps.findIndex(step => step[0] === name);
        return at < 0 || at > this.#step ? 0 : at < this.#step ? 1 : this.#t;
      };
      picture.setAttribute("viewBox", `0 0 ${width} 286`);
      picture.innerHTML = this.#told.draw(progress, width);
      picture.ariaLabel = [...picture.querySelectorAll("text")].map(words => words.textContent).filter(Boolean).join(", ");
    }

    #halt() {
      cancelAnimationFrame(this.#frame);
      clearTimeout(this.#timer);
    }
  });
})();
