// Locks, elections and leases.

import { badge, h, hint, link, notice, pages, search, section, table, when } from "./dom.js";
import * as format from "./format.js";

const locksPath = "/holdfast/v1/inspect/locks";
const leasesPath = "/holdfast/v1/inspect/leases";

function lock({ name: encoded, etcd, length = 0, entries = [], delayed_milliseconds: delay }, now, mayBeOld) {
  const name = format.bytes(encoded);
  const holders = entries.filter((entry) => entry.held).length;
  const since = (time) => (time ? `${format.time(time)} (${format.duration(1000 * Math.max(now - time, 0))})` : "unknown");
  // The candidates of an election have values, and the keys of etcd's locks have none.
  const isElection = etcd && entries.some((entry) => entry.label && entry.mode !== "other key");
  const kind = isElection ? "election" : etcd ? "lock of etcd's API" : "fenced lock";
  return section([link("locks", { name, exact: 1 }, h("code", {}, format.name(name))), h("span", { class: "muted" }, ` ${kind}`)],
    delay > 0 && hint(`A minimum time, or the lock delay of a former holder, keeps it taken for ${format.duration(delay)} more.`),
    length > 0 && table(`Queue of ${format.name(name)}`, ["State", isElection ? "Announces" : "Process", "Since", "#Token", "Lease", !etcd && "Mode"].filter(Boolean), entries.map((entry, index) => [
      entry.mode === "other key" ? entry.mode : entry.held && mayBeOld ? badge("warning", isElection ? "last known winner" : "last known holder")
        : entry.held ? badge("ok", isElection ? "winner" : "holds") : `${isElection ? "candidate" : "waits"} (${index - holders + 1})`,
      entry.label ? h("code", {}, format.name(format.bytes(entry.label), true)) : "unknown",
      since(entry.since_unix_seconds), entry.token, h("code", {}, format.hex(entry.lease)), ...(etcd ? [] : [entry.mode]),
    ]), "The queue is too long to be sorted here."),
    length > entries.length && hint(link("locks", { name, exact: 1 }, `${format.number(length)} in the queue`)));
}

export const locks = {
  title: "Locks",
  calls: ({ name, from, exact }) => ({ [locksPath]: { name: format.base64(name), from: format.base64(from), exact: Boolean(exact) } }),
  show: (results, parameters, { cluster, mayBeOld }) => [
    h("h1", {}, "Locks and elections"),
    search("locks", "name", "Names that begin with", format.name(parameters.name)),
    when(results[locksPath], ({ locks = [], next }) => [
      locks.length ? locks.map((each) => lock(each, cluster?.unix_seconds ?? 0, mayBeOld)) : section(null, hint(mayBeOld ? "This member knows no lock." : "No lock is held. Take one with: holdfast lock NAME")),
      pages("locks", parameters, format.bytes(next)),
    ]),
  ],
};

// The keys of registries are not shown among the keys.
function leasedKey(encoded) {
  const name = format.bytes(encoded);
  const [, registry, rest] = /^\0holdfast\/([^/]*)\/([^\0]*)/.exec(name) ?? [];
  if (registry === "lock") return h("div", {}, "lock ", link("locks", { name: rest, exact: 1 }, h("code", {}, format.name(rest))));
  if (registry === "partition") return h("div", {}, "worker of ", link("partitions", { group: rest.split("/")[0] }, h("code", {}, format.name(rest.split("/")[0]))));
  return h("div", {}, registry ? h("code", {}, format.name(`${registry}/${rest}`)) : link("key", { name }, h("code", {}, format.name(name, true))));
}

export const leases = {
  title: "Leases",
  calls: ({ from }) => ({ [leasesPath]: { from: format.base64(from) } }),
  show: (results, parameters) => [
    h("h1", {}, "Leases"),
    section(null, when(results[leasesPath], ({ leases = [], next }) => [
      table("Leases", ["ID", "#TTL", "#Remaining", "#Keys", "First keys"], leases.map(({ id, ttl_milliseconds: ttl, remaining_milliseconds: left = 0, key_count: count, keys = [] }) => [
        h("code", {}, format.hex(id)), format.duration(ttl), [format.duration(left), h("meter", { value: left / ttl, "aria-hidden": "true" })], format.number(count), keys.map(leasedKey),
      ]), "No leases."),
      pages("leases", parameters, format.bytes(next)),
    ])),
  ],
};
