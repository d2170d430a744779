/* global story, storyRuns */
story.chapters.push({
  title: "Merkle trees",
  run: storyRuns.merkle,
  tell(run) {
    const { part, ease, number, count, text, fade, label, message, cup } = story;
    const [root, ...levels] = run.levels;
    const [newer, older] = run.newer === "A" ? "AB" : "BA";
    const hashes = value => count(value, "hash", "hashes");
    const caption = (level, i) => (i === levels.length - 1 ? `Those ${number(level.parts)} rows are compared by one hash each, and one of them differs.`
      : i === 0 ? `The table is cut into ${level.parts} parts. ${level.parts - 1} have equal hashes, so their rows are skipped.`
      : `The part that differs is cut into ${level.parts} again. Only ${number(level.rows)} rows are left to search.`);

    /** One round of comparison: a box for each hash, under a funnel from the part that differed in the round before. */
    function round(level, i, t, width) {
      const left = 12, wide = width - 24, pitch = 168 / levels.length, y = 70 + (i + 1) * pitch - 12;
      const box = ({ parts, differs }) => [left + wide * differs / parts, Math.max(3, wide / parts - 2)];
      const [x, size] = box(level), [aboveX, aboveSize] = i ? box(levels[i - 1]) : [width / 2 - 8, 16];
      const aboveY = i ? y - pitch + 12 : 56, isDense = level.parts > 64;
      const boxes = Array.from({ length: level.parts }, (_, k) => `M${left + wide * k / level.parts} ${y}h${wide / level.parts * (isDense ? 0.6 : 0.88)}v12`
        + `H${left + wide * k / level.parts}Z`);
      return fade(part(t, 0, 0.4), `<path class="story-funnel" d="M${aboveX} ${aboveY}h${aboveSize}L${left + wide} ${y}H${left}Z"/>`)
        + `<path class="story-equal" d="${boxes.slice(0, Math.ceil(level.parts * part(t, 0.2, 0.8))).join("")}"/>`
        + fade(part(t, 0.8, 1), `<rect class="story-differs" x="${x}" y="${y - 1}" width="${size}" height="14"/>`
          + text("is-left", [left, y - 9], hashes(level.parts)) + text("is-right", [left + wide, y - 9], `${count(level.rows, "row")} left`));
    }

    return {
      steps: [
        ["start", `Of ${number(run.rows)} rows, one says “coffee” on ${newer} and still “tea” on ${older}. Nobody reads that row.`],
        ["hash", "A hash is a short fingerprint of data. If even one row changes, so does the hash."],
        ["root", "The nodes compare the hash of the whole table, called the root. The roots differ."],
        ...levels.map((level, i) => [`level${i}`, caption(level, i)]),
        ["send", `${newer} sends that row to ${older}, and the two copies agree.`],
        ["end", `It took ${hashes(run.hashes)} and ${number(Math.round(run.bytes / 1000))} kB of messages to find ${count(run.rowsSent, "row")} in ${number(run.rows)}.`],
      ],
      moral: "<b>Equal hashes mean equal rows</b>, so background repair sends only what differs.",
      draw(progress, width) {
        const [hash, compared, send, end] = ["hash", "root", "send", "end"].map(progress);
        const middle = width / 2, row = 34, sign = newer === "A" ? -1 : 1, reach = Math.min(170, middle - 42);
        const full = ease(part(send, 0.6, 1));
        const node = (side, name, fingerprint, coffee) => cup([middle + side * reach, row], 28, coffee, { repaired: name === older })
          + text("is-title", [middle + side * (reach - 40), 10], name)
          + fade(hash, label(`story-hash ${compared > 0.5 && full < 1 ? "is-lost" : ""}`, [middle + side * 46, row + 6], `…${fingerprint}`, 62, 24));
        const total = run.levels.filter((_, i) => progress(i ? `level${i - 1}` : "root") > 0.8).reduce((sum, level) => sum + level.parts, 0);
        const result = end > 0 ? `${hashes(run.hashes)}, ${count(run.rowsSent, "row")} sent` : total ? `${hashes(total)} compared` : `${number(run.rows)} rows each`;
        return levels.map((level, i) => round(level, i, progress(`level${i}`), width)).join("")
          + node(sign, newer, root.newerHash, 1) + node(-sign, older, full < 1 ? root.olderHash : run.mendedHash, full)
          + fade(hash, text("", [middle, 14], "root hashes"))
          + fade(part(compared, 0.3, 0.6), text(`is-title ${full < 1 ? "is-bad" : ""}`, [middle, row + 6], full < 1 ? "≠" : "="))
          + (send > 0 && send < 0.65 ? message("coffee", [middle + sign * reach * (1 - 2 * ease(part(send, 0, 0.65))), row]) : "")
          + label(`story-client story-result ${end > 0 ? "is-new" : ""}`, [middle, 266], result, 270, 36);
      },
    };
  },
});
