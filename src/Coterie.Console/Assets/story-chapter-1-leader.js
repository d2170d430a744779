/* global story, storyRuns */
story.chapters.push({
  title: "No leader",
  run: storyRuns.leader,
  tell(run) {
    const { number, text, label } = story;
    const longest = (writes, now = Infinity) => Math.max(0, ...writes.map(write => Math.min(now, write.saved) - write.sent));
    const waiting = (writes, now) => writes.filter(write => write.sent <= now && write.saved > now).length;
    const before = [...run.leaderBased, ...run.leaderless].filter(write => write.sent < run.diedAt);
    const end = Math.max(...[...run.leaderBased, ...run.leaderless].map(write => write.saved));
    const [led, leaderless] = [longest(run.leaderBased), longest(run.leaderless)];

    function panel(title, writes, now, width, leader, isDead) {
      const left = 12, right = width - 12, floor = 128, gap = width > 400 ? 56 : 44;
      const slot = (right - left) / writes.length;
      const x = time => left + slot / 2 + time / writes.at(-1).sent * (right - left - slot);
      const nodes = [..."ABC"].map((name, i) => {
        const place = [right - 22 - (2 - i) * gap, 22], dead = isDead && name === run.leader;
        return label(`story-node ${dead ? "is-down" : name === leader ? "is-leader" : ""}`, place, name, 34, 34)
          + text(dead ? "is-bad" : "is-leading", [place[0], 49], dead ? "down" : name === leader ? "leader" : "");
      });
      const bars = writes.filter(write => write.sent < now).map(write => {
        const wait = Math.min(now, write.saved) - write.sent, high = 5 + 58 * wait / led;
        const kind = write.sent < run.diedAt || wait <= leaderless ? "is-quick" : "is-slow";
        return `<rect class="story-bar ${write.saved > now ? "is-waiting" : kind}" x="${x(write.sent) - slot * 0.35}" y="${floor - high}" `
          + `width="${slot * 0.7}" height="${high}" rx="2"/>`;
      });
      const stuck = now - run.diedAt > leaderless && longest(writes, now) > leaderless ? waiting(writes, now) : 0;
      const state = now === 0 ? "" : stuck ? `${story.count(stuck, "write")} waiting` : `longest wait: ${number(Math.round(longest(writes, now)))} ms`;
      return text("is-title is-left", [left, 14], title) + text(`is-left ${stuck ? "is-bad" : ""}`, [left, 35], state)
        + nodes.join("") + bars.join("") + `<path class="story-axis" d="M${left} ${floor + 2}H${right}"/>`
        + (isDead ? `<path class="story-cut" d="M${x(run.diedAt)} ${floor + 2}V62"/>` : "");
    }

    return {
      steps: [
        ["start", `Three nodes keep two tables. In the upper one, all writes go through a leader, node ${run.leader}.`],
        ["write", `Each bar is a write, and its height is the wait. So far none took more than ${longest(before)} ms.`],
        ["kill", `Node ${run.leader} loses power. Both tables are left with two of their three copies.`],
        ["wait", "With a leader, writes pile up until the other nodes notice and hold an election."],
        ["continue", "Without a leader, there is nobody to replace. Any two copies can save a write."],
        ["elect", `After ${number(run.electedAt - run.diedAt)} ms, node ${run.successor} is elected, and the waiting writes are saved.`],
        ["end", `The longest wait was ${number(led)} ms with a leader, and ${number(leaderless)} ms without one.`],
      ],
      moral: "<b>Without a leader there is no election</b>, so writes go on when a node dies.",
      draw(progress, width) {
        const time = during => run.diedAt * progress("write") + (run.electedAt - 1 - run.diedAt) * progress(during)
          + (end - run.electedAt + 1) * progress("elect");
        const isDead = progress("kill") > 0.2;
        const leader = progress("elect") > 0 ? run.successor : run.leader;
        return panel("With a leader", run.leaderBased, time("wait"), width, leader, isDead)
          + `<g transform="translate(0 152)">${panel("Without a leader", run.leaderless, time("continue"), width, null, isDead)}</g>`;
      },
    };
  },
});
