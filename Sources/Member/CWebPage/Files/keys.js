// The keys below a prefix, those that were deleted, and one key with its history.

import { badge, h, hint, link, pages, search, section, table, when } from "./dom.js";
import * as format from "./format.js";
import { auditCall, auditPath, auditRecords } from "./policies.js";
import { download, showDifference, showValue } from "./values.js";

export const keysPath = "/holdfast/v1/inspect/keys";
const historyPath = "/holdfast/v1/inspect/history";
const nameLengthMax = 300;

// A link for each folder of a key or prefix.
function trail(prefix) {
  let path = "";
  return [link("keys", {}, "Keys"), " ", h("code", {}, (prefix.slice(0, 2000).match(/[^/]*\/|[^/]+/g) ?? []).map((part) => {
    path += part;
    return part.endsWith("/") && path !== prefix ? link("keys", { prefix: path }, format.name(part)) : format.name(part);
  }))];
}

export function start({ value_start: value, value_bytes: length }) {
  const characters = [...format.name(format.bytes(value), true)];
  return h("code", { class: "muted" }, characters.slice(0, 44).join(""), (characters.length > 44 || length > 120) && "…");
}

export const keys = {
  title: "Keys",
  calls: ({ prefix, from }) => ({ [keysPath]: { name: format.base64(prefix), from: format.base64(from) } }),
  show: (results, { prefix = "", from }) => [
    h("h1", {}, prefix ? trail(prefix) : "Keys"),
    search("keys", "prefix", "Prefix", format.name(prefix)),
    section(null, when(results[keysPath], ({ entries = [], next }) => [
      table("Keys", ["Key", "Value", "#Size", "#Version", "#Revision", "Changed"], entries.map(({ key, count, current }) => {
        const name = format.bytes(key);
        const rest = name.slice(prefix.lastIndexOf("/") + 1) || name;
        const shown = h("code", {}, format.name(rest.slice(0, nameLengthMax), true), rest.length > nameLengthMax && "…");
        if (!current) return [link("keys", { prefix: name }, shown), h("span", { class: "muted" }, format.count(count, "key")), "", "", "", ""];
        return [link("key", { name }, shown), start(current), format.size(current.value_bytes), format.number(current.version), current.revision, format.time(current.unix_seconds)];
      }), prefix ? "No key that you may read has this prefix." : "No keys yet. Write one with: holdfast put greeting hello"),
      pages("keys", { prefix, from }, format.bytes(next)),
      h("p", {}, link("deleted", { prefix }, "Deleted keys")),
    ])),
  ],
};

// A prefix as arguments that every shell passes on unchanged.
function argument(prefix) {
  if (/^([\w/][\w/.:@+=,-]*)?$/.test(prefix)) return prefix || '""';
  return `--hex ${Array.from(format.toArray(prefix), (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}

// One click selects a whole command.
function undoCommands(prefix, revision) {
  const remedy = (purpose, command) => h("span", { class: "remedy" }, `${purpose}: `, h("code", {}, command));
  return h("p", {},
    remedy(`Preview the undo of revision ${revision} and all later changes`, `holdfast undo ${argument(prefix)} --to-revision ${BigInt(revision) - 1n}`),
    remedy("Find another moment", `holdfast history ${argument(prefix)} --prefix`));
}

export const deleted = {
  title: "Deleted keys",
  tab: "keys",
  calls: ({ prefix, from }) => ({ [keysPath]: { name: format.base64(prefix), from: format.base64(from), deleted: true } }),
  show: (results, { prefix = "", from, revision = "" }) => [
    h("h1", {}, "Deleted keys"),
    search("deleted", "prefix", "Prefix", format.name(prefix)),
    section(null, when(results[keysPath], ({ entries = [], next }) => {
      const newest = entries.map(({ current }) => current.revision).reduce((a, b) => (BigInt(a) > BigInt(b) ? a : b), "0");
      const undone = /^[1-9]\d*$/.test(revision) ? revision : newest;
      return [
        entries.length > 0 && undoCommands(prefix, undone),
        table("Deleted keys", ["Key", "#Revision", "Deleted", "Command"], entries.map(({ key, current }) => {
          const name = format.bytes(key);
          return [
            link("key", { name }, h("code", {}, format.name(name.slice(0, nameLengthMax), true), name.length > nameLengthMax && "…")),
            current.revision, format.time(current.unix_seconds),
            current.revision === undone ? "shown above" : link("deleted", { prefix, from, revision: current.revision }, "Undo"),
          ];
        }), "No key that you may read was deleted since the last compaction. For earlier deletions, give `holdfast undo` a backup with --from."),
        pages("deleted", { prefix, from }, format.bytes(next)),
        h("p", {}, link("keys", { prefix }, "Existing keys")),
      ];
    })),
  ],
};

// The version to show, and the one to compare it with: by default the newest, and the one before it.
function chosen(results, { revision, against }) {
  const written = (results[historyPath]?.response?.versions ?? []).filter(({ version }) => version).map((version) => version.revision);
  const shown = revision ?? written[0];
  return { shown, other: against ?? (written.includes(shown) ? written[written.indexOf(shown) + 1] : undefined) };
}

// Values are read at their revision, or at the compaction if they have outlived it. So a result never changes.
function read(results, name, revision, once) {
  const compacted = BigInt(results[historyPath]?.response?.compacted ?? 0);
  const at = /^\d+$/.test(revision) && BigInt(revision) < compacted ? `${compacted}` : revision;
  const result = once("/v3/kv/range", { key: format.base64(name), revision: at, serializable: true });
  if (!result?.response) return result;
  const found = result.response.kvs?.[0];
  if (found?.mod_revision !== revision) return { error: { message: `No version of revision ${format.visible(revision)} is stored.` } };
  result.value ??= { response: format.bytes(found.value) };
  return result.value;
}

// Formatting a large value takes longer than the second between two updates.
const formatted = new WeakMap();
function remembered(result, other, make) {
  if (formatted.get(result)?.other !== other) formatted.set(result, { other, element: h("div", {}, make()) });
  return formatted.get(result).element.cloneNode(true);
}

export const key = {
  title: "Key",
  tab: "keys",
  calls: ({ name, from, before }) => ({ [historyPath]: { name: format.base64(name), from: format.base64(from) }, ...auditCall(name, before) }),
  download(results, parameters, { once }) {
    download(parameters.name, read(results, parameters.name, chosen(results, parameters).shown, once).response);
  },
  show(results, parameters, { once }) {
    const { name = "" } = parameters;
    const { shown, other } = chosen(results, parameters);
    const value = (revision) => read(results, name, revision, once);
    const versionRow = (version) => (!version.version
      ? [version.revision, format.time(version.unix_seconds), badge("critical", "deleted"), "", "", ""]
      : [
        version.revision === shown ? h("b", {}, version.revision) : link("key", { ...parameters, revision: version.revision, against: "" }, version.revision),
        format.time(version.unix_seconds), start(version), format.size(version.value_bytes), version.lease ? h("code", {}, format.hex(version.lease)) : "",
        version.revision !== shown && link("key", { ...parameters, revision: shown, against: version.revision }, `Compare with ${shown}`),
      ]);
    return [
      h("h1", {}, trail(name)),
      when(results[historyPath], ({ versions = [], next, compacted }) => [
        h("div", { class: "columns" },
          shown && section(`Value at revision ${format.visible(shown)}`, when(value(shown), (bytes) => [
            remembered(value(shown), null, () => showValue(bytes)), h("p", {}, h("button", { "data-action": "download" }, "Download")),
          ])),
          shown && other && section(`Difference from revision ${format.visible(other)}`, when(value(shown), (after) => (
            when(value(other), (before) => (other === shown ? hint("This is the same version.") : remembered(value(other), shown, () => showDifference(before, after)))))))),
        auditRecords(results[auditPath], parameters),
        section("History",
          table("History", ["Revision", "Written", "Value", "#Size", "Lease", "Difference"], versions.map(versionRow), "The key does not exist, and has no history."),
          !parameters.from && versions.length > 0 && !versions[0].version && h("p", {}, link("deleted", { prefix: name, revision: versions[0].revision }, "Undo the deletion")),
          pages("key", { name, from: parameters.from }, format.bytes(next)),
          !next && compacted > 1 && hint(`Versions that were replaced up to revision ${compacted} are compacted.`)),
      ]),
    ];
  },
};
