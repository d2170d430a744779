/* global story, storyRuns */
story.chapters.push({
  title: "The cart",
  run: storyRuns.cart,
  tell(run) {
    const { part, text, fade, label } = story;
    const list = items => items.join(" and ");
    const items = [...new Set(run.steps.flatMap(step => step.items))];
    const lost = list(run.lost.ordinary);
    const caption = step => {
      const [device, what] = [step.device?.toLowerCase(), list(step.items)];
      return {
        Fill: `A cart holds ${what}. It is kept in two kinds of table, and open on two devices.`,
        Split: "The network splits. Each device still reaches a node, so both can go on shopping.",
        Add: `The ${device} adds ${what}. The other side cannot see it.`,
        Remove: `The ${device} removes the ${what}.`,
        Empty: `The ${device} empties the cart. It sees ${what} there, but no ${lost}.`,
        Heal: "The network heals, and the two sides are merged.",
      }[step.action];
    };

    /** What one device reads from one table. Items fade in and out as the step changes them. */
    function cart(device, table, [x, y], wide, index, t, verdict) {
      const [now, before] = [index, Math.max(0, index - 1)].map(at => run.steps[at][device][table]);
      const chips = items.map((item, i) => {
        const place = [x + (i % 2 - 0.5) * (wide / 2 - 4), y + 21 + 32 * Math.floor(i / 2)];
        const [is, was] = [now.includes(item), before.includes(item)];
        return fade(is && was ? 1 : is ? t : was ? 1 - t : 0, label(`story-item is-${item}`, place, item, wide / 2 - 12, 24))
          + (run.lost[table].includes(item) ? fade(verdict, label("story-item is-lost", place, item, wide / 2 - 12, 24)) : "");
      });
      return `<g data-cart="${device} ${table}"><rect class="story-box" x="${x - wide / 2}" y="${y}" width="${wide}" height="74" rx="12"/>`
        + `${chips.join("")}</g>${fade(now.length ? 0 : t, text("", [x, y + 37], "empty"))}`;
    }

    return {
      steps: [
        ...run.steps.map((step, i) => [i ? `${step.action.toLowerCase()}${i}` : "start", caption(step)]),
        ["lost", `The ordinary cart lost the ${lost}. It was emptied later, and the latest write wins.`],
        ["kept", `The add-wins cart kept the ${lost}. There, a removal takes only the items that it has seen.`],
      ],
      moral: "<b>In an add-wins table</b>, nothing is removed by a device that has not seen it.",
      draw(progress, width) {
        const times = run.steps.map((step, i) => (i ? progress(`${step.action.toLowerCase()}${i}`) : 1));
        const index = times.findLastIndex(t => t > 0), t = part(times[index], 0.2, 0.9);
        const at = action => times[run.steps.findIndex(step => step.action === action)];
        const split = at("Split") - at("Heal");
        const middle = width / 2, wide = Math.min(190, middle - 16), sides = { laptop: middle - wide / 2 - 12, phone: middle + wide / 2 + 12 };
        const acts = device => progress("lost") === 0 && index > 0 && run.steps[index].device?.toLowerCase() === device;
        const table = (key, title, y, verdict) => {
          const gone = run.lost[key].length;
          return text("is-title is-left", [sides.laptop - wide / 2, y], title)
            + fade(verdict, text(`is-title is-right ${gone ? "is-bad" : "is-good"}`, [sides.phone + wide / 2, y], `${story.count(gone, "item")} lost`))
            + Object.entries(sides).map(([device, x]) => cart(device, key, [x, y + 15], wide, index, t, verdict)).join("");
        };
        return fade(1 - split, `<path class="story-way to-read counts" d="M${sides.laptop} 20H${sides.phone}"/>`)
          + fade(split, `<path class="story-cut" d="M${middle} 2V284"/>`)
          + Object.entries(sides).map(([device, x]) => label(`story-client ${acts(device) ? "is-saved" : ""}`, [x, 20], device, 100, 34)).join("")
          + table("ordinary", "Ordinary table", 68, progress("lost")) + table("addWins", "Add-wins table", 186, progress("kept"));
      },
    };
  },
});
