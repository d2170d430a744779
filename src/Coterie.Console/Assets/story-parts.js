// What the player's chapters share. A chapter is a file story-chapter-NUMBER-NAME.js that adds an object to story.chapters:
//   title             its name in the menu
//   choices(setting)  optional: a list of { name, runs } to choose from; the setting is the page's N, W and R as digits, or null
//   run               its recording, if it has no choices
//   tell(run)         returns { steps, moral, draw }. A step is [name, caption], and the moral is the line under the buttons.
// draw(progress, width) returns SVG that is 286 high. progress(name) is 0 before that step, runs to 1 during it, and stays there.
globalThis.story = (() => {
  const part = (t, from, to) => Math.min(1, Math.max(0, (t - from) / (to - from)));
  const ease = t => t * t * (3 - 2 * t);
  const number = value => value.toLocaleString("en-US");
  const count = (value, one, many = `${one}s`) => `${number(value)} ${value === 1 ? one : many}`;
  const text = (kind, [x, y], words) => `<text class="story-text ${kind}" x="${x}" y="${y}" dy=".35em">${words}</text>`;
  const fade = (opacity, picture) => (opacity > 0 ? `<g opacity="${opacity}">${picture}</g>` : "");
  const label = (kind, [x, y], words, wide, high = 20) => `<g class="story-label ${kind}" transform="translate(${x} ${y})">`
    + `<rect x="${-wide / 2}" y="${-high / 2}" width="${wide}" height="${high}" rx="${high / 2}"/><text dy=".35em">${words}</text></g>`;
  const box = ([x, y], wide, high, kind = "story-box") =>
    `<rect class="${kind}" x="${x - wide / 2}" y="${y}" width="${wide}" height="${high}" rx="10"/>`;
  const tick = ([x, y], kind = "") =>
    `<g class="story-tick ${kind}" transform="translate(${x} ${y})"><circle r="9"/><path d="M-4 0 -1 3 4 -3"/></g>`;
  const minute = milliseconds => new Date(milliseconds).toISOString().slice(11, 16);

  /** A value on its way between two nodes. */
  const message = (value, place, kind = "") => label(`is-${value} ${kind}`, place, value, value === "tea" ? 36 : 50);

  /** A copy of the value. Coffee rises in it as full runs from 0 to 1. */
  function cup([x, y], radius, full, { dead = false, repaired = false } = {}) {
    const inner = radius - 3, level = inner * (1 - 2 * full), half = Math.sqrt(inner ** 2 - level ** 2);
    const value = full > 0.55 ? "coffee" : "tea";
    const rising = `<path class="story-coffee" d="M${-half} ${level}A${inner} ${inner} 0 ${level < 0 ? 1 : 0} 0 ${half} ${level}Z"/>`;
    return `<g class="story-copy ${dead ? "is-dead" : `is-${value}`}" transform="translate(${x} ${y})">`
      + `<circle class="story-rim ${repaired && full > 0 ? "is-repaired" : ""}" r="${radius}"/>`
      + (dead ? "" : `<circle class="story-${full === 1 ? "coffee" : "tea"}" r="${inner}"/>`)
      + (full > 0 && full < 1 ? rising : "")
      + `<text dy=".35em" font-size="${radius * 0.44}">${dead ? "down" : value}</text></g>`;
  }

  /** A curve between a client and a copy: its path, and its point at a fraction of the way. */
  const way = ([fromX, fromY], [toX, toY]) => ({
    path: `M${fromX} ${fromY}C${fromX} ${(fromY + toY) / 2} ${toX} ${(fromY + toY) / 2} ${toX} ${toY}`,
    at: s => [fromX + (toX - fromX) * ease(s), fromY + (toY - fromY) * (1.5 * s * (1 - s) + s ** 3)],
  });

  /** A read's question goes along the way to a copy, and the answer comes part of the way back. */
  function ask(along, t, answer) {
    const [x, y] = along.at(ease(part(t, 0, 0.5)));
    return t < 0.5 ? `<circle class="story-question" cx="${x}" cy="${y}" r="6"/>`
      : message(answer, along.at(1 - 0.24 * ease(part(t, 0.5, 1))), "story-answer");
  }

  return { chapters: [], part, ease, number, count, text, fade, label, box, tick, minute, message, cup, way, ask };
})();
