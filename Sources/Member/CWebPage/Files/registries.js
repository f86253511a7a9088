// Topics, unique names and partitions.

import { badge, h, hint, link, notice, pages, search, section, table, when } from "./dom.js";
import * as format from "./format.js";
import { journalTable, journalTopic } from "./journal.js";
import { start } from "./keys.js";

const paths = {
  topics: "/holdfast/v1/topics/describe", namespaces: "/holdfast/v1/unique/namespaces", claims: "/holdfast/v1/unique/list",
  groups: "/holdfast/v1/inspect/groups", table: "/holdfast/v1/partitions/table", plan: "/holdfast/v1/partitions/plan",
  loads: "/holdfast/v1/partitions/loads", messages: "/holdfast/v1/inspect/messages",
};
const movesMax = 100;
const cellsMax = 4096;
const loadRowsMax = 50;

// Parameters of views are byte strings; these methods take text.
const text = (parameter) => format.toText(parameter) ?? "";
const code = (value = "") => h("code", {}, format.visible(value));
const heading = (view, title, name) => h("h1", {}, name ? [link(view, {}, title), " ", code(text(name))] : title);
const nameLink = (view, parameter, name) => link(view, { [parameter]: format.fromText(name) }, code(name));

function retention({ messages, bytes, milliseconds } = {}) {
  return [messages && format.count(messages, "message"), bytes && format.size(bytes), milliseconds && format.duration(milliseconds)].filter(Boolean).join(", ") || "everything";
}

function consumers({ first = 0, next = 0, consumers = [] }) {
  return section("Consumers", table("Consumers", ["Consumer", "#Offset", "#Messages behind"], consumers.map(({ consumer, offset = 0 }) => {
    const behind = BigInt(next) - BigInt(offset);
    return [code(consumer), offset, [BigInt(offset) < BigInt(first) && badge("critical", "missed deleted messages"), " ", format.number(behind > 0 ? behind : 0)]];
  }), "No consumer has committed an offset."));
}

function messages(result, parameters) {
  return section("Messages", when(result, ({ messages = [], next }) => [
    parameters.topic === journalTopic ? journalTable(messages) : table("Messages", ["#Offset", "Message", "#Size", "Published", "User"], messages.map(({ offset = 0, payload, user }) => [
      offset, start(payload), format.size(payload.value_bytes), format.time(payload.unix_seconds), user ? code(user) : "",
    ]), "No messages."),
    pages("topics", parameters, format.bytes(next)),
  ]));
}

export const topics = {
  title: "Topics",
  calls: ({ topic, from }) => (topic
    ? { [paths.topics]: { topic: text(topic) }, [paths.messages]: { name: format.base64(topic), from: format.base64(from) } }
    : { [paths.topics]: { after: text(from) } }),
  show: (results, parameters) => [
    heading("topics", "Topics", parameters.topic),
    when(results[paths.topics], ({ topics = [], more }) => [
      section(null,
        table("Topics", ["Topic", "#Messages", "#Size", "#First offset", "#Next offset", "Keeps"], topics.map((topic) => [
          nameLink("topics", "topic", topic.topic), format.number(topic.messages), format.size(topic.bytes), topic.first ?? 0, topic.next ?? 0, retention(topic.retention),
        ]), "No topics."),
        !parameters.topic && pages("topics", parameters, more && format.fromText(topics.at(-1).topic))),
      parameters.topic && topics.map(consumers),
    ]),
    parameters.topic && messages(results[paths.messages], parameters),
  ],
};

export const names = {
  title: "Unique names",
  calls: ({ namespace, prefix, from }) => (namespace
    ? { [paths.claims]: { namespace: text(namespace), prefix: text(prefix), after: text(from), limit: 100, serializable: true } }
    : { [paths.namespaces]: { after: text(from) } }),
  show: (results, parameters) => [
    heading("names", "Unique names", parameters.namespace),
    parameters.namespace && search("names", "prefix", "Names that begin with", format.name(parameters.prefix), { namespace: parameters.namespace }),
    section(null, parameters.namespace
      ? when(results[paths.claims], ({ claims = [], next = "" }) => [
        table("Names", ["Name", "Owner", "State", "#Token", "Lease"], claims.map((claim) => [
          code(claim.original ?? claim.value), code(claim.owner), claim.state === "BLOCKED" ? badge("warning", "blocked") : claim.ends_milliseconds ? "reserved" : "taken",
          claim.token, claim.lease && code(format.hex(claim.lease)),
        ]), "No names."),
        pages("names", parameters, format.fromText(next)),
      ])
      : when(results[paths.namespaces], ({ namespaces = [], more }) => [
        table("Namespaces", ["Namespace", "#Names", "Normalization"], namespaces.map(({ name, claims, steps = ["none"] }) => [
          nameLink("names", "namespace", name), format.number(claims), steps.join(", "),
        ]), "No namespaces."),
        pages("names", parameters, more && format.fromText(namespaces.at(-1).name)),
      ])),
  ],
};

// The partitions that have keys. Owners are positions among the workers; -1 for none.
function assignments({ numbers = [], blocks = [] }, { partitions = [], loads_milli = [] } = {}) {
  const positions = new Map(numbers.map((number, index) => [number, index]));
  const loads = new Map(partitions.map((number, index) => [Number(number), Number(loads_milli[index]) / 1000]));
  return blocks.flatMap(({ first = 0, count, owners = [], next = [], shapes = [] }) => Array.from({ length: count }, (_, index) => {
    const number = first + index;
    const { unused, split_at, merging } = shapes.find(({ partition = 0 }) => partition === number) ?? {};
    const target = next[index] === owners[index] ? undefined : next[index];
    return { number, unused, change: split_at ? "is split" : merging && "is merged", load: loads.get(number), owner: positions.get(owners[index]) ?? -1, next: positions.get(target) ?? -1 };
  })).filter(({ unused }) => !unused);
}

const color = (owner) => (owner < 0 ? "unowned" : `owner${owner % 8}`);

const loadText = (load) => load.toLocaleString("en-US", { maximumSignificantDigits: 3 });

function describe({ number, owner, next, change, load }, members) {
  const name = (member) => (member < 0 ? "no owner" : format.visible(members[member].name));
  return h("title", {}, [`${number}: ${name(owner)}`, load !== undefined && `load ${loadText(load)}`, change || (next >= 0 && `moves to ${name(next)}`)].filter(Boolean).join(", "));
}

// A bar for each worker, with a segment for each partition, hottest first.
function loadChart(all, { members = [], settings: { draining = [], cordoned = [] } = {} }, { hot = [] }) {
  const rows = members.map(({ name, weight = 1 }) => ({ name, weight, own: [], load: 0 }));
  for (const partition of all.filter(({ owner, load }) => owner >= 0 && load !== undefined)) {
    rows[partition.owner].own.push(partition);
    rows[partition.owner].load += partition.load;
  }
  const open = rows.filter(({ name }) => !draining.includes(name) && !cordoned.includes(name));
  const unit = open.reduce((sum, { load }) => sum + load, 0) / open.reduce((sum, { weight }) => sum + weight, 0) || Infinity;
  const scale = 200 / (Math.max(...rows.map(({ load }) => load)) || 1);
  const bar = ({ own, weight }) => {
    let x = 0;
    const segments = own.sort((a, b) => b.load - a.load).map((partition) => {
      x += partition.load * scale;
      const width = partition.load * scale;
      const isChanging = partition.next >= 0 || partition.change;
      return h("rect", { x: x - width, y: isChanging ? 3 : 0, width, height: isChanging ? 6 : 12, class: color(partition.next < 0 ? partition.owner : partition.next) }, describe(partition, members));
    });
    return h("svg", { class: "load", viewBox: "0 0 201 12", preserveAspectRatio: "none", role: "img", "aria-label": "The loads of its partitions" },
      segments, unit * weight * scale <= 200 && h("rect", { x: unit * weight * scale, width: 0.6, height: 12, class: "share" }));
  };
  const shown = rows.sort((a, b) => b.load / b.weight - a.load / a.weight).slice(0, loadRowsMax);
  return section("Load",
    hot.map(({ partition = 0, keys, load_milli }) => notice("warning", "The key ", h("code", {}, format.name(format.bytes(keys[0]))),
      ` in partition ${partition} has a load of ${loadText(Number(load_milli) / 1000)}, more than a worker's share. It cannot be divided.`)),
    table("Load of the workers", ["Worker", "#Of its share", "#Load", "Partitions"], shown.map((row) => [code(row.name), `${Math.round(100 * row.load / (unit * row.weight))} %`, loadText(row.load), bar(row)])),
    hint(`A segment is a partition, and the line is the worker's share. A thin segment is being split or merged, or moves to the worker of its color.${rows.length > loadRowsMax ? ` The ${loadRowsMax} hottest workers are shown.` : ""}`));
}

function picture(all, members) {
  const shown = all.slice(0, cellsMax);
  const columns = shown.length > 1024 ? 128 : shown.length > 128 ? 64 : 32;
  return [
    h("svg", { class: "partitions", viewBox: `0 0 ${columns * 10} ${Math.ceil(shown.length / columns) * 10}`, role: "img", "aria-label": "The owners of the partitions, as in the table below" },
      shown.map((partition, index) => {
        const { owner, next } = partition;
        const [x, y] = [(index % columns) * 10, Math.floor(index / columns) * 10];
        const title = () => describe(partition, members);
        return [h("rect", { x, y, width: 9, height: 9, rx: 1, class: color(owner) }, title()), next >= 0 && h("circle", { cx: x + 4.5, cy: y + 4.5, r: 2.7, class: color(next) }, title())];
      })),
    hint(`A square is a partition${all.length > cellsMax ? `; the first ${format.number(cellsMax)} are drawn` : ""}. A dot has the color of the worker that it moves to.`),
  ];
}

// "0-3, 7"
function ranges(numbers) {
  const runs = [];
  for (const number of numbers) {
    if (runs.at(-1)?.[1] === number - 1) runs.at(-1)[1] = number;
    else runs.push([number, number]);
  }
  return runs.slice(0, 12).map(([first, last]) => (first === last ? first : `${first}-${last}`)).join(", ") + (runs.length > 12 ? ", …" : "");
}

function group(response, loads) {
  const { members = [], settings: { draining = [], cordoned = [], paused } = {} } = response;
  const all = assignments(response, loads);
  const owned = new Map([-1, ...members.keys()].map((owner) => [owner, { own: [], out: 0, in: 0 }]));
  all.forEach(({ number, owner, next }) => {
    owned.get(owner).own.push(number);
    if (next < 0) return;
    owned.get(owner).out++;
    owned.get(next).in++;
  });
  const rows = [...owned].filter(([owner, { own }]) => owner >= 0 || own.length).map(([owner, counts]) => {
    const { name, zone } = members[owner] ?? {};
    return [
      [h("svg", { class: "swatch", viewBox: "0 0 1 1", "aria-hidden": "true" }, h("rect", { width: 1, height: 1, class: color(owner) })), owner < 0 ? "no owner" : code(name),
        " ", draining.includes(name) && badge("warning", "draining"), cordoned.includes(name) && badge("warning", "cordoned")],
      code(zone), format.number(counts.own.length), format.number(counts.out), format.number(counts.in), ranges(counts.own),
    ];
  });
  return [loads?.partitions && loadChart(all, response, loads), section(format.count(all.length, "partition"), paused && notice("warning", "Moves are paused."), picture(all, members),
    table("Workers of the group", ["Worker", "Zone", "#Owns", "#Gives up", "#Gets", "Partitions"], rows))];
}

function plan({ plan: id, moves = [] }) {
  if (!moves.length) return null;
  return section(`Plan ${format.hex(id).padStart(16, "0")} waits for approval`,
    hint(`${format.count(moves.length, "move")}${moves.length > movesMax ? `; the first ${movesMax} are shown` : ""}. Decide with holdfast partition approve, or holdfast partition reject.`),
    table("Planned moves", ["#Partition", "From", "To", "Reason"], moves.slice(0, movesMax).map((move) => [move.partition ?? 0, code(move.from), code(move.to), move.reason])));
}

function groupRow(name, { partitions, members, fewest = 0, most = 0, unowned, moving, by_load: byLoad } = {}) {
  return [
    nameLink("partitions", "group", name), format.number(partitions), format.number(members),
    members ? [fewest === most ? format.number(most) : `${format.number(fewest)} to ${format.number(most)}`, " each", byLoad && ", by load"] : "–",
    unowned ? badge("warning", format.number(unowned)) : "0", format.number(moving),
  ];
}

export const partitions = {
  title: "Partitions",
  calls: ({ group, from }) => (group ? { [paths.table]: { group: text(group) }, [paths.plan]: { group: text(group) }, [paths.loads]: { group: text(group) } } : { [paths.groups]: { from: format.base64(from) } }),
  show: (results, parameters) => [
    heading("partitions", "Partitions", parameters.group),
    parameters.group
      ? [when(results[paths.table], (response) => group(response, results[paths.loads]?.response)), results[paths.plan]?.response && plan(results[paths.plan].response)]
      : section(null, when(results[paths.groups], ({ groups = [], balances = [], next }) => [
        table("Groups", ["Group", "#Partitions", "#Workers", "Balance", "#Without owner", "#Moving"], groups.map((name, index) => groupRow(name, balances[index])), "No partition groups."),
        pages("partitions", parameters, format.bytes(next)),
      ])),
  ],
};
