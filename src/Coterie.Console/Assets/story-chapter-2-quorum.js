/* global story, storyRuns */
(() => {
  const { part, ease, label, message, cup, way, ask } = story;
  const PARKED = 0.76; // How far along its way a message waits.
  const copies = count => story.count(count, "copy", "copies");
  const tick = ([x, y]) => `<g class="story-tick" transform="translate(${x} ${y})"><circle r="9"/><path d="M-4 0 -1 3 4 -3"/></g>`;
  const runsOf = (setting, fits = () => true) => (storyRuns.quorum[setting] ?? []).filter(fits).map(events => ({ setting, events }));
  const hasDeadNode = events => events[0] === "k";
  const hasNoDeadNode = events => !hasDeadNode(events);

  /** What happened to which copies. Story.cs explains the letters. */
  function parse({ setting, events: text }) {
    const [n, w, r] = [...setting].map(Number);
    const events = text.split(" ").map(word => ({ what: word[0], copy: parseInt(word[1]) }));
    const of = (kinds, list = events) => list.filter(e => kinds.includes(e.what)).map(e => e.copy);
    const has = kind => of(kind).length > 0;
    const answered = events.findIndex(e => "SX".includes(e.what));
    return {
      n, w, r, has, dead: of("k")[0], onTime: of("w", events.slice(0, answered)), late: of("wl", events.slice(answered)),
      acked: of("a").slice(0, w), tea: of("t"), coffee: of("c"), repaired: of("p"), refused: has("X"),
      result: has("T") ? "tea" : has("C") ? "coffee" : null,
    };
  }

  function stepsOf(run) {
    const { n, w, r, has } = run;
    const steps = [["start", n === 1 ? "The only copy says “tea”." : `${n === 2 ? "Both" : `All N = ${n}`} copies say “tea”.`]];
    const add = (when, name, caption) => when && steps.push([name, caption]);
    const late = run.late.length;
    const up = n === 1 ? "none is up" : `only ${n - 1} ${n === 2 ? "is" : "are"} up`;
    add(run.dead, "kill", "A node dies, and its copy is out of reach.");
    add(run.refused, "refuse", `The write needs ${copies(w)} and ${up}, so it is refused.`);
    const delay = late ? `, but it is late for ${late} of them` : "";
    add(!run.refused, "write", `A write sends “coffee” to every copy${run.dead ? " that is up" : ""}${delay}.`);
    add(!run.refused, "save", `The write waits for W = ${copies(w)}, then it counts as saved${run.dead ? ", even with a node down" : ""}.`);
    add(has("F"), "return", `The read needs ${copies(r)} and ${up}, so it is refused.`);
    const got = !run.coffee.length ? "only “tea”" : run.tea.length ? "both “tea” and “coffee”" : "“coffee”";
    add(run.result, "read", `A read asks R = ${copies(r)} and gets ${r === 1 ? got.replace("only ", "") : got}.`);
    if (run.result === "tea") return [...steps, ["return", "The read returns the old “tea”, although “coffee” was saved."]];

    add(run.repaired.length, "repair", `“Coffee” is newer, so read repair updates the old ${run.repaired.length === 1 ? "copy" : "copies"}.`);
    add(run.result, "return", `The read returns “coffee”${r + w > n ? ", and with R + W > N it always will." : " this time, but it may not next time."}`);
    add(late, "late", run.result ? "The late write arrives at last; the read did not need it." : "The late write arrives at last.");
    add(run.dead, "back", run.refused ? "The node is back, and nothing has changed." : "The node is back, and it still says “tea”.");
    add(has("h"), "hint", "A hint kept for that node delivers “coffee”, and all copies agree.");
    return steps;
  }

  function draw(run, progress, width) {
    const [write, save, read, repair, returned, late, hint, refuse] =
      ["write", "save", "read", "repair", "return", "late", "hint", "refuse"].map(progress);
    const gap = Math.min(104, width / run.n);
    const radius = Math.min(34, gap / 2 - 4);
    const [middle, top, row, bottom] = [width / 2, 20, 138, 262];
    const lines = [], cups = [], messages = [];

    for (let copy = 1; copy <= run.n; copy++) {
      const x = middle + (copy - (run.n + 1) / 2) * gap;
      const down = way([middle, top + 18], [x, row - radius]), up = way([middle, bottom - 21], [x, row + radius]);
      const [onTime, isLate, acked, repaired] = [run.onTime, run.late, run.acked, run.repaired].map(list => list.includes(copy));
      const killed = copy === run.dead;
      const dead = killed && progress("kill") > 0.2 && progress("back") < 0.4;
      const answer = run.tea.includes(copy) ? "tea" : run.coffee.includes(copy) ? "coffee" : null;
      const arrival = onTime ? write : isLate ? late : killed ? hint : 0;

      if (write > 0) {
        lines.push(`<path class="story-way to-write ${acked && save > 0 ? "counts" : arrival < 0.6 ? "waits" : ""}" d="${down.path}"/>`);
        const sent = ease(part(write, 0, 0.65));
        if (onTime && write < 0.65) messages.push(message("coffee", down.at(sent)));
        else if (!onTime && arrival < 0.65) {
          const place = down.at(PARKED * sent + (1 - PARKED) * ease(part(arrival, 0, 0.65)));
          messages.push(arrival > 0 || (isLate && write < 0.65) ? message("coffee", place) : label("is-held", place, killed ? "hint" : "late", 40));
        }
        if (acked && save > 0) messages.push(tick(down.at(1)), save < 0.8 ? tick(down.at(1 - ease(part(save, 0, 0.8)))) : "");
      }
      if (answer && read > 0) {
        lines.push(`<path class="story-way to-read counts" d="${up.path}"/>`);
        messages.push(ask(up, read, answer));
        if (repaired && repair > 0 && repair < 0.65) messages.push(message("coffee", up.at(ease(part(repair, 0, 0.65)))));
      }
      cups.push(cup([x, row], radius, ease(part(repaired ? repair : arrival, 0.6, 1)), { dead, repaired }));
    }

    const writer = refuse > 0.3 ? ["is-refused", "Write refused"] : save >= 0.8 ? ["is-saved", "Saved “coffee”"]
      : [write > 0 ? "is-writing" : "", "Write “coffee”"];
    const reader = returned <= 0.3 ? [read > 0 ? "is-reading" : "", "Read", 110] : !run.result ? ["is-refused", "Read refused", 170]
      : run.result === "tea" ? ["is-old", "Read returns old “tea”", 240] : ["is-new", "Read returns “coffee”", 240];
    return lines.join("") + cups.join("") + messages.join("")
      + label(`story-client ${writer[0]}`, [middle, top], writer[1], 170, 36)
      + label(`story-client story-result ${reader[0]}`, [middle, bottom], reader[1], reader[2], 42);
  }

  story.chapters.push({
    title: "R + W > N",
    choices: setting => [
      { name: "A stale read", runs: runsOf("311", hasNoDeadNode) },
      { name: "Majorities meet", runs: runsOf("322", hasNoDeadNode) },
      { name: "Write to all", runs: runsOf("331", hasNoDeadNode) },
      { name: "A node is down", runs: runsOf("322", hasDeadNode) },
      { name: "Too few are up", runs: runsOf("331", hasDeadNode) },
      { name: "This page’s setting", runs: runsOf(setting) },
    ].filter(choice => choice.runs.length),
    tell(recording) {
      const run = parse(recording), sum = `${run.r} + ${run.w}`;
      return {
        steps: stepsOf(run),
        moral: run.r + run.w > run.n ? `<b>R + W &gt; N</b> (${sum} &gt; ${run.n}), so every read meets the latest saved write.`
          : `<b class="is-old">R + W ≤ N</b> (${sum} ≤ ${run.n}), so a read can miss the latest saved write.`,
        draw: (progress, width) => draw(run, progress, width),
      };
    },
  });
})();
