/* global story, storyRuns */
story.chapters.push({
  title: "Read repair",
  run: storyRuns.repair,
  tell(run) {
    const { part, ease, text, label, message, cup, way, ask } = story;
    const clock = cell => new Date(cell.timestamp / 1000).toISOString().slice(11, 19);
    const later = Math.floor(run.before[1].timestamp / 1e6) - Math.floor(run.before[0].timestamp / 1e6);
    return {
      steps: [
        ["start", "A, B and C all say “tea”. Each copy also keeps the time of its write."],
        ["write", "B is cut off for a while, so a write of “coffee” reaches only B."],
        ["heal", "The network is back, but A and C still say “tea”."],
        ["read", "A read asks all three copies. It gets “tea” twice and “coffee” once."],
        ["compare", `This is not a vote. The newest value wins, and “coffee” is ${later} seconds newer.`],
        ["repair", "Before it answers, the read sends “coffee” to A and C. That is read repair."],
        ["return", `The read returns “${run.returned}”, and all three copies agree.`],
      ],
      moral: "<b>A read mends the copies that it asks</b>, however many of them are old.",
      draw(progress, width) {
        const [write, heal, read, compare, repair, returned] = ["write", "heal", "read", "compare", "repair", "return"].map(progress);
        const [middle, row, bottom, radius, gap] = [width / 2, 104, 262, 34, width > 400 ? 130 : 104];
        const copies = run.before.map((cell, i) => {
          const x = middle + (i - 1) * gap, isNewer = cell.value === "coffee";
          const up = way([middle, bottom - 21], [x, row + radius]);
          const full = ease(isNewer ? part(write, 0.3, 1) : part(repair, 0.6, 1));
          const stored = full < 0.55 ? run.start[i] : run.after[i];
          return (read > 0 ? `<path class="story-way to-read counts" d="${up.path}"/>` : "")
            + text("is-title", [x, 20], "ABC"[i])
            + label(compare > 0.3 && full >= 0.55 ? "is-new" : "story-time", [x, 48], clock(stored), 74)
            + cup([x, row], radius, full, { repaired: !isNewer })
            + (read > 0 ? story.fade(isNewer ? 1 : 1 - repair, ask(up, read, cell.value)) : "")
            + (!isNewer && repair > 0 && repair < 0.65 ? message("coffee", up.at(ease(part(repair, 0, 0.65)))) : "");
        });
        const cuts = `<path class="story-cut" d="M${middle - gap / 2} 10V150M${middle + gap / 2} 10V150"/>`;
        const reader = returned > 0.3 ? ["is-new", `Read returns “${run.returned}”`, 240] : [read > 0 ? "is-reading" : "", "Read", 110];
        return story.fade(part(write, 0, 0.3) - heal, cuts) + copies.join("")
          + label(`story-client story-result ${reader[0]}`, [middle, bottom], reader[1], reader[2], 42);
      },
    };
  },
});
