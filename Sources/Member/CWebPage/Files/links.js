// A picture of the members and the links between them.

import { h, hint } from "./dom.js";
import * as format from "./format.js";

const nameLengthMax = 18;

// Each member reports from whom it receives nothing. Between two members that send no reports, nothing is known.
function linkState(one, other, members) {
  // Nobody expects reports of a member that has never started.
  const isTracked = ({ id, report }) => report || members.some((member) => member.report?.unheard?.includes(id));
  if (!isTracked(one) || !isTracked(other)) return "unknown";
  const hears = [[one, other], [other, one]].filter(([{ report }]) => report?.lists_unheard)
    .map(([{ report }, { id }]) => !report.unheard?.includes(id));
  return hears.includes(false) ? "cut" : hears.length ? "working" : "unknown";
}

// Names of members often differ only at their end.
function shortName(name = "") {
  const characters = [...format.visible(name)];
  return characters.length > nameLengthMax ? `…${characters.slice(1 - nameLengthMax).join("")}` : characters.join("");
}

export function linkPicture(members, roleClasses) {
  const places = members.map((_, index) => (2 * Math.PI * index) / members.length)
    .map((angle) => [Math.round(120 * Math.sin(angle)), Math.round(-70 * Math.cos(angle))]);
  const links = members.flatMap((one, second) => members.slice(0, second).map((other, first) => (
    { state: linkState(one, other, members), ends: [places[first], places[second]], text: `${shortName(other.name)} – ${shortName(one.name)}` })));
  const listed = (state, title) => {
    const found = links.filter((link) => link.state === state).map((link) => link.text);
    return found.length ? `${title}: ${found.join(", ")}. ` : "";
  };
  const summary = listed("cut", "Cut") + listed("unknown", "Unknown") || (links.length ? "All links work." : "There is one member.");
  const height = Math.max(...places.map(([, y]) => y)) + 165;
  return [
    h("svg", { class: "links", viewBox: `-200 -115 400 ${height}`, role: "img", "aria-label": "The members and their links" },
      links.map(({ state, ends }) => h("polyline", { class: state, points: ends.join(" ") })),
      members.map(({ name, role }, index) => {
        const [x, y] = places[index];
        const top = y < 0 ? y - 33 : y + 28;
        return [
          h("circle", { cx: x, cy: y, r: 13, class: roleClasses[role] }),
          h("text", { x, y: top }, shortName(name)), h("text", { x, y: top + 14, class: "muted" }, role),
        ];
      })),
    hint(summary),
  ];
}
