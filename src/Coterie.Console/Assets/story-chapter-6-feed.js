/* global story, storyRuns */
story.chapters.push({
  title: "The feed",
  run: storyRuns.feed,
  tell(run) {
    const { part, ease, text, fade, label } = story;
    const clock = row => new Date(row.position).toISOString().slice(11, 16);
    const has = (rows, row) => rows.some(({ item }) => item === row.item);
    const orders = run.next.stored[0];
    const [, late, later, last] = orders;
    const numbered = run.heal.byFeed.at(-1);

    /** A box with a line for each order. */
    const box = (x, y, wide, title) => text("is-title", [x, y - 12], title)
      + `<rect class="story-box" x="${x - wide / 2}" y="${y}" width="${wide}" height="102" rx="12"/>`;
    const line = (y, place) => y + 15 + 24 * place;
    const chip = (row, place, position, wide, kind = `is-${row.item}`) =>
      label(`story-item story-row ${kind}`, place, `${position} ${row.item}`, wide - 8, 18);

    return {
      steps: [
        ["start", "Two readers wait for new orders. One goes by time, and one by the feed’s numbers."],
        ["cut", `C is cut off. At ${clock(late)} it takes an order of ${late.item}, and keeps hints for A and B.`],
        ["later", `At ${clock(later)}, A and B take an order of ${later.item}. Both readers get it, and move on.`],
        ["heal", `The network heals, and hints deliver what each side missed. The ${late.item} still says ${clock(late)}.`],
        ["miss", `The first reader asks for orders after ${clock(run.heal.byTime.at(-1))}, so it does not get the ${late.item}.`],
        ["number", `In the feed, a write gets its number after it is stored. So the ${numbered.item} is number ${numbered.position}.`],
        ["next", `Both readers get the ${last.item}. The first will never see the ${late.item}, and nothing tells it so.`],
      ],
      moral: "<b>The feed misses no late write</b>, because its numbers do not come from a clock.",
      draw(progress, width) {
        const [middle, top, bottom, gap] = [width / 2, 24, 162, width > 400 ? 144 : 108];

        /** How far a row has appeared in a list of the run. The feed's reader is shown after the other once the network has healed. */
        function shown(row, list, from, to, healed = "heal") {
          const step = Object.keys(run).find(name => has(list(run[name]), row));
          return step === "start" ? 1 : part(progress(step === "heal" ? healed : step), from, to);
        }

        const nodes = [..."ABC"].map((name, i) => {
          const x = middle + (i - 1) * gap;
          return box(x, top, gap - 10, name) + orders
            .map((row, place) => fade(shown(row, step => step.stored[i], 0.4, 0.6), chip(row, [x, line(top, place)], clock(row), gap - 10)))
            .join("");
        });
        const flight = part(progress("heal"), 0, 0.5);
        const hints = run.later.stored.flatMap((rows, to) => run.heal.stored[to].map((row, place) => {
          const from = run.later.stored.findIndex(other => has(other, row));
          return has(rows, row) || flight % 1 === 0 ? ""
            : label("is-held", [middle + (from - 1 + (to - from) * ease(flight)) * gap, line(top, place)], "hint", 40);
        }));

        /** What a reader has got, with a line and a condition for its cursor. */
        function reader(key, side, title, rows, column, position) {
          const wide = Math.min(190, middle - 12), x = middle + side * (wide / 2 + 7);
          const got = rows.map(row => (has(run.next[key], row) ? shown(row, step => step[key], 0.6, 1, "number") : 0));
          const cursor = got.findLastIndex(t => t > 0.5);
          const chips = rows.map((row, i) => (has(run.next[key], row)
            ? fade(got[i], chip(row, [x, line(bottom, i)], position(row), wide - 16))
            : fade(progress("miss"), chip(row, [x, line(bottom, i)], position(row), wide - 16, "is-lost"))));
          return `<g data-reader="${key}">${box(x, bottom, wide, title)}${chips.join("")}</g>`
            + `<path class="story-way to-read counts" d="M${x - wide / 2} ${line(bottom, cursor) + 12}h${wide}"/>`
            + text("is-leading", [x, bottom + 114], `${column} &gt; ${position(rows[cursor]).replace("#", "")}`);
        }

        return nodes.join("") + hints.join("")
          + fade(part(progress("cut"), 0, 0.3) - flight, `<path class="story-cut" d="M${middle + gap / 2} 2V132"/>`)
          + reader("byTime", -1, "Reader by time", orders, "at", clock)
          + reader("byFeed", 1, "Reader of the feed", run.next.byFeed, "feed_seq", row => `#${row.position}`);
      },
    };
  },
});
