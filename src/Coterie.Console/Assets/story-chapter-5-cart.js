/* global story, storyRuns */
(() => {
  const { part, text, fade, label, box, minute } = story;
  const DEVICES = ["laptop", "phone"];
  const LINE = 24;
  const list = rows => rows.map(row => row.item).join(" and ");
  const tagsOf = rows => rows.map(row => row.tag).join(", ");

  /** The steps, each with the rows that it adds or deletes. A row has the time of its add, and a letter in place of its tag's uuid. */
  function parse({ steps, moments }) {
    const rows = new Map();
    const missingIn = others => row => !others.some(other => other.tag === row.tag);
    return steps.map(({ action, device }, i) => {
      const side = device?.toLowerCase(), time = minute(moments[i].at);
      const [before, after] = [moments[i - 1]?.[side] ?? [], moments[i][side] ?? []];
      const [added, deleted] = [after.filter(missingIn(before)), before.filter(missingIn(after))];
      for (const { item, tag } of added) rows.set(tag, { item, time, tag: String.fromCharCode(97 + rows.size) });
      return {
        name: i ? `${action.toLowerCase()}${i}` : "start", action, time, device: side,
        sides: action === "Fill" ? DEVICES : [side],
        added: added.map(row => rows.get(row.tag)), deleted: deleted.map(row => rows.get(row.tag)),
      };
    });
  }

  function captionsOf({ name, action, device, time, added, deleted }) {
    const tags = tagsOf(deleted);
    return {
      Fill: [
        [name, "One cart is kept in two kinds of table. In the ordinary one, a row has the time of its write."],
        ["tags", "In the add-wins table, every add makes a new row with a new tag, even for the same item."],
      ],
      Split: [[name, "The network splits. Each device can go on shopping, but sees only its own side."]],
      Add: [[name, `At ${time}, the ${device} adds ${list(added)}. The add-wins row gets the new tag ${tagsOf(added)}.`]],
      Remove: [[name, `The ${device} removes the ${list(deleted)}. The add-wins deletion names that row’s tag, ${tags}.`]],
      Empty: [
        [name, `The ${device} empties the cart. The ordinary deletion covers all that is older than ${time}.`],
        ["seen", `The add-wins deletion can name only the tags that the ${device} has seen: ${tags}.`],
      ],
      Heal: [[name, "The network heals. The rows and the deletions of both sides must now be merged."]],
    }[action];
  }

  /** How each kind of table writes a row and a deletion, and why a row stays or goes in the merge. */
  function tablesOf(steps) {
    const emptied = steps.find(step => step.action === "Empty").time;
    const deletedTags = [...new Set(steps.flatMap(step => step.deleted))];
    return [
      {
        key: "ordinary", title: "Ordinary", y: 44, mergedIn: "lost", rule: "the later time wins", deletions: `emptied at ${emptied}`,
        row: row => `${row.item} ${row.time}`,
        deletion: step => `delete ${step.action === "Empty" ? "all" : list(step.deleted)} ${step.time}`,
        reason: row => `${row.time < emptied ? "before" : "after"} ${emptied}`,
      },
      {
        key: "addWins", title: "Add-wins", y: 171, mergedIn: "kept", rule: "deleted by tag",
        deletions: `deleted tags: ${tagsOf(deletedTags)}`,
        row: row => `${row.item}, tag ${row.tag}`,
        deletion: step => `delete ${step.deleted.length > 1 ? "tags" : "tag"} ${tagsOf(step.deleted)}`,
        reason: row => `${row.tag} is ${deletedTags.includes(row) ? "" : "not "}deleted`,
      },
    ];
  }

  const chip = (kind, x, table, line, words, wide) => label(kind, [x, table.y + 26 + line * LINE], words, wide, 19);

  /** What one side has stored in a table, in the order of writing: its rows, and its deletions. */
  function drawSide(steps, table, device, x, wide, shown) {
    const own = steps.filter(step => step.sides.includes(device));
    const isGone = row => own.some(step => step.deleted.includes(row) && shown(step) > 0.5);
    const lines = own.flatMap(step => (step.deleted.length ? [[step, "is-refused", table.deletion(step)]]
      : step.added.map(row => [step, `story-item ${isGone(row) ? "is-gone" : ""}`, table.row(row)])));
    return `<g data-cart="${device} ${table.key}">${box([x, table.y + 11], wide, 102)}`
      + `${lines.map(([step, kind, words], i) => fade(shown(step), chip(kind, x, table, i, words, wide - 10))).join("")}</g>`;
  }

  /** Every row that was ever added, and the reason why the merged cart has it or not. */
  function drawMerge(run, steps, table, middle, wide) {
    const lines = steps.flatMap(step => step.added).map((row, i) => {
      const [stays, isLost] = [run.steps.at(-1).laptop, run.lost].map(items => items[table.key].includes(row.item));
      const [verdict, colour] = stays ? ["stays", "is-good"] : isLost ? ["lost", "is-bad"] : ["gone", ""];
      return chip(`story-item ${stays ? "" : "is-gone"} ${isLost ? "is-lost" : ""}`, middle - 92, table, i, table.row(row), 112)
        + text(`is-left ${colour}`, [middle - 26, table.y + 26 + i * LINE], `${table.reason(row)}: ${verdict}`);
    });
    return `<g data-cart="merged ${table.key}">${box([middle, table.y + 11], wide, 102)}${lines.join("")}</g>`;
  }

  function draw(run, steps, progress, width) {
    const middle = width / 2, wide = Math.min(190, middle - 10), reach = wide + 7;
    const xOf = device => middle + (device === "laptop" ? -1 : 1) * (wide / 2 + 7);
    const during = action => progress(steps.find(step => step.action === action).name);
    const split = during("Split") - during("Heal");
    const current = steps.findLast(step => progress(step.name) > 0);

    const tables = tablesOf(steps).map(table => {
      // The add-wins table gets its first rows, and the emptying, one caption after the ordinary table.
      const later = table.key === "addWins" ? { Fill: "tags", Empty: "seen" } : {};
      const shown = step => part(progress(later[step.action] ?? step.name), 0.2, 0.9);
      const merged = progress(table.mergedIn), isMerged = merged > 0.5;
      const sides = DEVICES.map(device => drawSide(steps, table, device, xOf(device), wide, shown));
      return text("is-title is-left", [middle - reach, table.y], table.title + (isMerged ? ", merged" : ""))
        + text(`is-right ${isMerged ? "is-bad" : ""}`, [middle + reach, table.y], isMerged ? table.deletions : table.rule)
        + fade(1 - 2 * merged, sides.join("")) + fade(2 * merged - 1, drawMerge(run, steps, table, middle, 2 * reach));
    });
    const devices = DEVICES.map(device =>
      label(`story-client ${split > 0 && current.device === device ? "is-saved" : ""}`, [xOf(device), 15], device, 100, 26));
    return fade(1 - split, `<path class="story-way to-read counts" d="M${xOf("laptop")} 15H${xOf("phone")}"/>`)
      + fade(split, `<path class="story-cut" d="M${middle} 2V284"/>`) + devices.join("") + tables.join("");
  }

  story.chapters.push({
    title: "The cart",
    run: storyRuns.cart,
    tell(run) {
      const steps = parse(run);
      const lost = steps.flatMap(step => step.added).filter(row => run.lost.ordinary.includes(row.item));
      return {
        steps: [
          ...steps.flatMap(captionsOf),
          ["lost", `The ordinary table compares times. The ${list(lost)} is older than the emptying, so it is lost.`],
          ["kept", `The add-wins table compares tags. No deletion names ${tagsOf(lost)}, so the ${list(lost)} stays.`],
          ["rule", "An add-wins row goes only if a deletion, from any side, names its tag. Clocks play no part."],
        ],
        moral: "<b>In an add-wins table</b>, a deletion removes only the tags that its device has seen.",
        draw: (progress, width) => draw(run, steps, progress, width),
      };
    },
  });
})();
