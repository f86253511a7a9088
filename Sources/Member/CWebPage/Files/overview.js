// Health, members, traffic and events.

import { badge, h, hint, link, notice, section, table, when } from "./dom.js";
import * as format from "./format.js";
import { linkPicture } from "./links.js";

export const clusterPath = "/holdfast/v1/inspect/cluster";
export const severityClass = (severity = "OK") => severity.toLowerCase();

const chartSeconds = 300;
const roleClasses = { leader: "ok", candidate: "warning", unreachable: "critical", "not started": "warning" };

// One click selects a whole command.
function finding({ severity, text, since_unix_seconds: since, remedies = [] }) {
  return notice(severityClass(severity), since && [h("b", {}, `${severity ? "Stuck" : "Waiting"} since ${format.time(since)}:`), " "], format.visible(text),
    remedies.map(({ purpose, command }) => h("span", { class: "remedy" }, `${format.visible(purpose)}: `, h("code", {}, format.visible(command)))));
}

function memberRow({ name, id, role, version, report, entries_behind: behind }) {
  const known = (text) => (report ? text(report) : "–");
  return [
    h("b", {}, format.visible(name)), roleClasses[role] ? badge(roleClasses[role], role) : role,
    known(({ term }) => format.number(term)), known(() => format.number(behind)),
    known(({ store_bytes: used = 0, quota_bytes: quota }) => [
      format.size(used), quota && h("meter", { value: used / quota, high: 0.8, optimum: 0, "aria-label": `of a quota of ${format.size(quota)}` }),
    ]),
    known((report) => format.size(report.disk_free_bytes)), known(({ resident_bytes: used = 0, memory_limit_bytes: limit }) => [
      format.size(used), limit && h("meter", { value: used / limit, high: 0.8, optimum: 0, "aria-label": `of a limit of ${format.size(limit)}` }),
    ]),
    known(({ watchers }) => format.number(watchers)),
    known(({ backup_unix_seconds: time }) => (time ? format.time(time) : "none")), format.visible(version ?? "–"), h("code", {}, format.hex(id)),
  ];
}

// Two lines, each as [label, field of a sample].
function chart(title, samples, now, lines, text) {
  const highest = Math.max(1, ...lines.flatMap(([, field]) => samples.map((sample) => Number(sample[field] ?? 0))));
  const step = 10 ** Math.floor(Math.log10(highest));
  const top = Math.ceil(highest / step) * step;
  const last = samples.at(-1) ?? {};
  const kinds = ["first", "second"];
  const points = (field) => samples.filter((sample) => now - sample.unix_seconds <= chartSeconds)
    .map((sample) => `${chartSeconds - (now - sample.unix_seconds)},${(100 - (100 * (sample[field] ?? 0)) / top).toFixed(1)}`).join(" ");
  return section(title,
    h("div", { class: "axis" }, h("span", {}, text(top)),
      h("span", {}, lines.map(([label, field], index) => h("b", { class: kinds[index] }, `${index ? "╌" : "—"} ${label} ${text(last[field])}`)))),
    h("svg", { class: "chart", viewBox: `0 0 ${chartSeconds} 100`, preserveAspectRatio: "none", role: "img", "aria-label": `${title} in the last five minutes: at most ${text(highest)}` },
      lines.map(([, field], index) => h("polyline", { class: kinds[index], points: points(field) }))),
    h("div", { class: "axis" }, h("span", {}, "5 minutes ago"), h("span", {}, "now")));
}

// Each is the name of a listing, its view and its title.
const counted = [["locks", "locks", "Locks and elections"], ["queues", "queues", "Queues"], ["groups", "partitions", "Partition groups"]];
const listingPath = (name) => `/holdfast/v1/inspect/${name}`;

// Only the first page of each list is counted, so that the work does not grow with the store.
function counts(results) {
  return h("div", { class: "counts" }, counted.map(([name, view, title]) => {
    const listing = results[listingPath(name)]?.response;
    const [count, isPart] = [listing?.[name]?.length ?? 0, listing?.next];
    return link(view, {}, h("b", {}, !listing || (isPart && !count) ? "?" : `${count}${isPart ? "+" : ""}`), " ", title);
  }));
}

export const overview = {
  title: "Overview",
  calls: () => Object.fromEntries(counted.map(([name]) => [listingPath(name), {}])),
  show: (results) => [
    h("h1", {}, "Overview"),
    when(results[clusterPath], ({ findings = [], members, traffic = [], events = [], unix_seconds: now }) => [
      h("div", {}, findings.map(finding)),
      h("div", { class: "columns" }, section("Links", linkPicture(members, roleClasses)), section("In use", counts(results))),
      section("Members", table("Members",
        ["Name", "Role", "#Term", "#Entries behind", "#Store", "#Disk free", "#Memory", "#Watchers", "Last backup", "Version", "ID"], members.map(memberRow))),
      h("div", { class: "columns" },
        chart("Requests per second", traffic, now, [["all", "requests"], ["failed", "failures"]], format.number),
        chart("Latency", traffic, now, [["median", "p50_microseconds"], ["p99", "p99_microseconds"]], (value) => (value ? format.latency(value) : "–"))),
      section("Events", events.length
        ? h("ul", { class: "events" }, [...events].reverse().map(({ unix_milliseconds: at, text }) => h("li", {}, h("time", {}, format.time(at / 1000)), format.visible(text))))
        : hint("None since this member started.")),
    ]),
  ],
};
