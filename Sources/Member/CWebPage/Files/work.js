// Queues, change feeds and registered services.

import { badge, h, hint, link, pages, search, section, table, when } from "./dom.js";
import * as format from "./format.js";
import { keysPath } from "./keys.js";

const queuesPath = "/holdfast/v1/inspect/queues";
const [feedsPrefix, servicesPrefix] = ["holdfast/feeds/", "services/"];
// Automatic compaction keeps no history for a feed that is further behind.
const revisionsKeptMax = 1000000n;

const code = (bytes) => h("code", {}, format.name(bytes, true));
const allBelow = (prefix, from) => ({ [keysPath]: { name: format.base64(prefix), from: format.base64(from), flat: true } });

export const queues = {
  title: "Queues",
  calls: ({ name, from }) => ({ [queuesPath]: { name: format.base64(name), from: format.base64(from) } }),
  // A response searches only some of the keys.
  searchOn: ({ queues, next }) => !queues && next && { from: format.bytes(next) },
  show: (results, parameters, { cluster }) => [
    h("h1", {}, "Queues"),
    search("queues", "name", "Names that begin with", format.name(parameters.name)),
    section(null, when(results[queuesPath], ({ queues = [], next }) => [
      table("Queues", ["Queue", "#Waiting", "#Taken", "#Failed", "#Idle workers", "#Oldest item"], queues.map((queue) => {
        const [name, oldest] = [format.bytes(queue.name), queue.oldest_unix_seconds];
        return [
          link("keys", { prefix: `${name}/` }, code(name)), format.number(queue.waiting), format.number(queue.taken),
          queue.failed ? link("keys", { prefix: `${name}.failed/` }, badge("critical", format.number(queue.failed))) : "0",
          format.number(queue.idle_workers), oldest ? format.duration(1000 * Math.max((cluster?.unix_seconds ?? 0) - oldest, 0)) : "–",
        ];
      }), parameters.from ? "No further queues." : "No queue has items or idle workers. Add an item with: holdfast queue put mail hello"),
      pages("queues", parameters, format.bytes(next)),
    ])),
  ],
};

// Null unless the value is a position: the revision, and the start and the end of the range in hexadecimal digits.
function feedRow({ key, current }, revision) {
  const [, position, digits] = /^([1-9]\d{0,18}) ([0-9a-f]*)/.exec(format.bytes(current.value_start)) ?? [];
  if (!position) return null;
  const start = (digits.match(/../g) ?? []).map((pair) => String.fromCharCode(parseInt(pair, 16))).join("");
  const behind = BigInt(revision) - BigInt(position);
  return [
    code(format.bytes(key).slice(feedsPrefix.length)), start === "\0" ? link("keys", {}, "the first key") : link("keys", { prefix: start }, code(start)), position,
    [behind > revisionsKeptMax && [badge("warning", "too far behind"), " "], format.number(behind > 0 ? behind : 0)], format.time(current.unix_seconds),
  ];
}

export const feeds = {
  title: "Feeds",
  calls: ({ from }) => allBelow(feedsPrefix, from),
  show: (results, parameters) => [
    h("h1", {}, "Change feeds"),
    section(null, when(results[keysPath], ({ header, entries = [], next }) => [
      table("Feeds", ["Feed", "Keys from", "#Position", "#Revisions behind", "Last commit"], entries.map((entry) => feedRow(entry, header.revision)).filter(Boolean),
        "No feeds. Start one with: holdfast feed follow log config/ --prefix -- cat"),
      entries.length > 0 && hint("Writes to other keys count as revisions, too."),
      pages("feeds", parameters, format.bytes(next)),
    ])),
  ],
};

// Null for a candidate of an election below the same prefix.
function serviceRow({ key, current: { lease, value_start: value, unix_seconds: since } }) {
  const name = format.bytes(key);
  const [, service, address] = /^([^/]+)\/(.+)$/s.exec(name.slice(servicesPrefix.length)) ?? [];
  if (!service || (lease && address.split("/").at(-1) === format.hex(lease))) return null;
  return [code(service), link("key", { name }, code(address)), code(format.bytes(value)), format.time(since), lease ? code(format.hex(lease)) : "none"];
}

export const services = {
  title: "Services",
  calls: ({ from }) => allBelow(servicesPrefix, from),
  show: (results, parameters) => [
    h("h1", {}, "Services"),
    section(null, when(results[keysPath], ({ entries = [], next }) => [
      table("Services", ["Service", "Address", "Metadata", "Registered", "Lease"], entries.map(serviceRow).filter(Boolean),
        "No services. Register one with: holdfast service register web 10.0.0.7:8080"),
      pages("services", parameters, format.bytes(next)),
    ])),
  ],
};
