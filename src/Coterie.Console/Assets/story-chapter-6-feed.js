/* global story, storyRuns */
(() => {
  const { part, ease, text, fade, label, box, tick, minute } = story;
  const [TOP, LINE, CHIP, GUTTER] = [92, 42, 98, 26];
  const POLLS = { later: "poll", heal: "miss", next: "last" }; // For each moment of the run, the step in which the readers poll.
  const has = (rows, { item }) => rows.some(row => row.item === item);
  const time = row => minute(row.position);
  const number = row => `#${row.position}`;
  const yOf = line => TOP + 18 + LINE * line;
  const chip = (kind, place, words) => label(kind, place, words, CHIP, 20);

  /** The two readers. For each moment of the run, lands names the step in which its row appears in the reader's list. */
  const readersOf = run => [
    {
      key: "byTime", side: -1, title: "By time", rows: run.next.stored[0], position: time,
      lands: { later: "later", heal: "heal", next: "next" },
    },
    {
      key: "byFeed", side: 1, title: "By feed number", rows: run.next.byFeed, position: number,
      lands: { later: "later", heal: "number", next: "next" },
    },
  ];

  /** A reader's list, sorted by its positions. The part up to the cursor is shaded, and an arrow shows where the newest row landed. */
  function drawReader(run, { key, side, title, rows, position, lands }, progress, width) {
    const middle = width / 2, wide = Math.min(190, middle - GUTTER / 2 - 2), x = middle + side * (wide + GUTTER) / 2;
    const firstMoment = (row, rowsAt) => Object.keys(run).find(moment => has(rowsAt(run[moment]), row));
    const during = (steps, moment) => (moment === "start" ? 1 : progress(steps[moment]));
    const landed = rows.map(row => during(lands, firstMoment(row, moment => moment.stored[0])));
    const got = rows.map(row => during(POLLS, firstMoment(row, moment => moment[key])));
    const cursor = got.reduce((at, t, line) => at + (line - at) * ease(t), 0);
    const cursorY = yOf(cursor) + LINE / 2, cursorAt = position(rows[got.findLastIndex(t => t > 0.5)]);

    const lines = rows.map((row, line) => {
      const isMissed = !has(run.next[key], row) && progress("miss") > 0.5;
      const place = [x + side * (CHIP + 12 - wide) / 2, yOf(line)], mark = [place[0] + side * (CHIP / 2 + 18), yOf(line)];
      return fade(part(landed[line], 0.5, 1), chip(`story-item ${isMissed ? "is-lost" : ""}`, place, `${position(row)} ${row.item}`))
        + fade(part(got[line], 0.5, 1), tick(mark, "is-read")) + (isMissed ? text("is-title is-bad", mark, "✕") : "");
    });
    const arrows = rows.map((row, line) => {
      const moment = firstMoment(row, one => one.stored[0]);
      const opacity = part(landed[line], 0, 0.5) - (moment === "heal" ? progress("next") : during(POLLS, moment));
      return fade(opacity, `<path class="story-way counts" d="M${middle} 60V${yOf(line)}h${side * 15}`
        + `m${-side * 5} -4l${side * 5} 4l${-side * 5} 4"/>`);
    });
    return `<g data-reader="${key}">${text("is-title", [x, TOP - 12], title)}${box([x, TOP], wide, 4 * LINE + 10)}`
      + box([x, TOP], wide, cursorY - TOP, "story-passed") + lines.join("")
      + `<path class="story-way to-read counts" d="M${x - wide / 2} ${cursorY}h${wide}"/>`
      + label("is-asked", [x, cursorY], `cursor ${cursorAt}`, CHIP, 15)
      + `${text("is-leading", [x, 279], `asks: after ${cursorAt}`)}</g>${arrows.join("")}`;
  }

  /** The nodes, with the order that has last reached A and B, and the late order while only C has it. */
  function drawNodes(run, progress, width) {
    const [first, late, later, last] = run.next.stored[0];
    const middle = width / 2, apart = Math.min(150, middle - CHIP / 2 - 2);
    const [cut, heal] = [progress("cut"), part(progress("heal"), 0, 0.5)];
    const order = (row, x, kind = "story-item") => chip(kind, [x, 48], `${time(row)} ${row.item}`);
    const isLateShown = heal > 0 && progress("next") === 0;
    const newest = progress("next") > 0 ? last : progress("later") > 0 ? later : first;
    const nodes = [["A", middle - 20], ["B", middle + 20], ["C", middle + apart]];
    return nodes.map(([name, x]) => label("story-node", [x, 17], name, 28, 28)).join("")
      + text("is-right", [middle - 42, 17], "both readers ask")
      + fade(part(cut, 0, 0.3) - heal, `<path class="story-cut" d="M${middle + apart / 2} 2V62"/>`)
      + (isLateShown ? "" : order(newest, middle))
      + (isLateShown || heal === 0 ? fade(part(cut, 0.4, 1), order(late, middle + apart * (1 - ease(heal)), "is-held")) : "");
  }

  story.chapters.push({
    title: "The feed",
    run: storyRuns.feed,
    tell(run) {
      const [, late, later, last] = run.next.stored[0];
      const numberOf = ({ item }) => number(run.next.byFeed.find(row => row.item === item));
      return {
        steps: [
          ["start", "Two readers poll for orders. Each has a cursor: the time, or number, of the last one it got."],
          ["cut", `Node C is cut off, and takes an order of ${late.item} at ${time(late)}. It has a time, but no number yet.`],
          ["later", `At ${time(later)}, A and B take ${later.item}. Once most nodes can see an order, it gets the next number.`],
          ["poll", `Each reader asks for what comes after its cursor, gets the ${later.item}, and moves its cursor there.`],
          ["heal", `The network heals, and the ${late.item} arrives. Its time is still ${time(late)}: behind the cursor.`],
          ["number", `Only now does the ${late.item} get a number. The next one is ${numberOf(late)}: ahead of the cursor.`],
          ["miss", `Both ask again. “After ${numberOf(later)}” finds the ${late.item}. “After ${time(later)}” finds nothing.`],
          ["next", `An order is missed only if it lands behind the cursor. The ${last.item} lands ahead of both.`],
          ["last", `Both get the ${last.item}. A cursor never goes back, so the left reader never gets the ${late.item}.`],
        ],
        moral: "<b>The feed misses no late write</b>: a majority agrees on each new number, which is never behind the cursor.",
        draw: (progress, width) =>
          readersOf(run).map(reader => drawReader(run, reader, progress, width)).join("") + drawNodes(run, progress, width),
      };
    },
  });
})();
