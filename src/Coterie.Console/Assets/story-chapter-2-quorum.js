/* global story, storyRuns */
(() => {
  const { part, ease, text, fade, label, box, tick, message, cup, way, ask } = story;
  const PARKED = 0.76; // How far along its way a message waits.
  const copies = count => story.count(count, "copy", "copies");
  const runsOf = (setting, fits = () => true) => (storyRuns.quorum[setting] ?? []).filter(fits).map(events => ({ setting, events }));
  const hasDeadNode = events => events[0] === "k";
  const hasNoDeadNode = events => !hasDeadNode(events);

  /** What happened to which copies. Story.cs explains the letters. */
  function parse({ setting, events: words }) {
    const [n, w, r] = [...setting].map(Number);
    const events = words.split(" ").map(word => ({ what: word[0], copy: parseInt(word[1]) }));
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
    const steps = [["start", `A value is kept in N = ${copies(n)}. ${n === 1 ? "It says" : "They say"} “tea”.`]];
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
    const which = r < n ? ", without knowing which are new," : "";
    add(run.result, "read", `A read asks R = ${copies(r)}${which} and gets ${r === 1 ? got.replace("only ", "") : got}.`);
    if (run.result === "tea") return [...steps, ["return", "The read returns the old “tea”, although “coffee” was saved."]];

    const old = run.repaired.length;
    add(old, "repair", `“Coffee” is newer, so read repair updates the old ${old === 1 ? "copy" : "copies"}.`);
    add(run.result, "return", r + w > n ? "The read returns “coffee”, and with R + W > N it always will."
      : "The read returns “coffee” this time, but it may not next time.");
    add(late, "late", run.result ? "The late write arrives at last; the read did not need it." : "The late write arrives at last.");
    add(run.dead, "back", run.refused ? "The node is back, and nothing has changed." : "The node is back, and it still says “tea”.");
    add(has("h"), "hint", "A hint kept for that node delivers “coffee”, and all copies agree.");
    return steps;
  }

  /** The worst case of the run's setting, and then of the nearest settings on both sides of the rule. These are drawn, not recorded. */
  function worstCasesOf({ n, w, r, dead }) {
    if (dead) return [];
    const old = n - w;
    const opening = `At worst, ${n} − ${w} = ${copies(old)} still ${old === 1 ? "says" : "say"} “tea”.`;
    const worst = caption => ({ name: "worst", w, r, caption });
    const change = `${r < old ? "Raise" : "Lower"} R to ${old}, and the read may ${r < old ? "still " : ""}get “tea”.`;
    const equal = { name: "equal", w, r: old, caption: `${change} A sum that equals N is not enough.` };
    if (old === 0) return [worst("With W = N, no copy is old once the write is saved. So any one copy is enough for a read.")];
    if (r > old) return [worst(`${opening} A read that asks ${r} must find a “coffee”, and the newest wins.`), equal];

    const meeting = `Raise W to ${w + 1}, and read and write must share a copy. One is enough: the newest value wins.`;
    return [
      worst(`${opening} A read that asks ${r} can miss the “coffee”.`),
      ...(r < old ? [equal] : []),
      { name: "meet", w: w + 1, r: old, caption: meeting },
    ];
  }

  /** The distance between two copies, their radius, and the x of a copy, whose numbers start at 1. */
  function rowOf(n, width) {
    const gap = Math.min(104, width / n);
    return { gap, radius: Math.min(34, gap / 2 - 4), xOf: copy => width / 2 + (copy - (n + 1) / 2) * gap };
  }

  /** The write takes its copies from the left, and the read from the right. They overlap only if there is no room for both. */
  function drawWorstCase(n, before, now, t, width) {
    const { gap, radius, xOf } = rowOf(n, width);
    const [w, r] = ["w", "r"].map(key => before[key] + (now[key] - before[key]) * ease(t));
    const [middle, row, shared] = [width / 2, 132, w + r - n];
    const meets = now.w + now.r > n;
    const bar = (kind, x, size, y, words) => label(`story-span ${kind}`, [x, y], words, size * gap - 6, 26);
    const cups = Array.from({ length: n }, (_, i) => cup([xOf(i + 1), row], radius - 2, part(w, i, i + 1)));
    return text("is-title", [middle, 14], `The worst case of N = ${copies(n)}`)
      + (shared > 0 ? box([xOf(w - (shared - 1) / 2), 60], shared * gap, 144, "story-shared") : "")
      + text("is-left is-writing", [xOf(0.5) + 4, 48], "copies written")
      + bar("is-saved", xOf((w + 1) / 2), w, 78, `W = ${now.w}`)
      + cups.join("")
      + bar("is-asked", xOf(n - (r - 1) / 2), r, 186, `R = ${now.r}`)
      + text("is-right is-leading", [xOf(n + 0.5) - 4, 216], "copies read")
      + label(`story-client story-result ${meets ? "is-new" : "is-old"}`, [middle, 262],
        `${now.r} + ${now.w} ${meets ? "&gt;" : "≤"} ${n}: ${meets ? "always “coffee”" : "may get “tea”"}`, 290, 42);
  }

  function drawRun(run, progress, width) {
    const [write, save, read, repair, returned, late, hint, refuse] =
      ["write", "save", "read", "repair", "return", "late", "hint", "refuse"].map(progress);
    const { radius, xOf } = rowOf(run.n, width);
    const [middle, top, row, bottom] = [width / 2, 20, 138, 262];
    const lines = [], cups = [], messages = [];

    for (let copy = 1; copy <= run.n; copy++) {
      const x = xOf(copy);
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
          messages.push(arrival > 0 || (isLate && write < 0.65) ? message("coffee", place)
            : label("is-held", place, killed ? "hint" : "late", 40));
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
      + text("is-title is-right", [width - 6, top], `N = ${run.n}`)
      + fade(write + refuse, text("is-title is-left is-writing", [6, top], `W = ${run.w}`))
      + fade(read + returned, text("is-title is-left is-leading", [6, bottom - 34], `R = ${run.r}`))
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
      const cases = worstCasesOf(run);
      return {
        steps: [...stepsOf(run), ...cases.map(({ name, caption }) => [name, caption])],
        moral: "With <b>R + W &gt; N</b>, every read meets the latest saved write. "
          + `The recording has ${sum} ${run.r + run.w > run.n ? "&gt;" : "≤"} ${run.n}.`,
        draw(progress, width) {
          const at = cases.findLastIndex(({ name }) => progress(name) > 0);
          return at < 0 ? drawRun(run, progress, width)
            : drawWorstCase(run.n, cases[Math.max(0, at - 1)], cases[at], progress(cases[at].name), width);
        },
      };
    },
  });
})();
