// The records of the registry journal.

import { h, table } from "./dom.js";
import * as format from "./format.js";

export const journalTopic = "$audit";

// The fields of an `AuditRecord` as [number, bytes]. All have a length. A listing has only the start of a long record.
function fields(bytes) {
  const found = [];
  for (let at = 0; at < bytes.length && bytes.charCodeAt(at) % 8 === 2;) {
    const number = bytes.charCodeAt(at++) >> 3;
    let length = 0;
    for (let factor = 1, byte = 128; byte >= 128; factor *= 128) {
      byte = bytes.charCodeAt(at++);
      length += (byte % 128) * factor;
    }
    if (!(at + length <= bytes.length)) break;
    found.push([number, bytes.slice(at, at += length)]);
  }
  return found;
}

const code = (bytes) => h("code", {}, format.name(bytes, true));

// The first pattern that matches a registry's key names it. Keys without a text are bookkeeping.
const subjects = [
  [/^unique\/c\/([^/]*)\/(.*)/s, (namespace, name) => ["name ", code(name), " in ", code(namespace)]],
  [/^unique\/b\/([^/]*)\/(.*)/s, (namespace, name) => ["block of ", code(name), " in ", code(namespace)]],
  [/^unique\/[nm]\/(.*)/s, (namespace) => ["rules of namespace ", code(namespace)]],
  [/^unique\/s\/(.*)/s, (name) => ["sequence ", code(name)]],
  [/^topic\/([^\0]*)\0c(.*)/s, (topic, name) => ["consumer ", code(name), " of topic ", code(topic)]],
  [/^topic\/([^\0]*)\0m/, (topic) => ["messages of topic ", code(topic)]],
  [/^topic\/([^\0]*)/, (topic) => ["topic ", code(topic)]],
  [/^partition\/([^/]*)\/([a-z]+)/, (group, part) => [`${part === "member" ? "worker" : part} of group `, code(group)]],
  [/^partition-proposal\/([^/]*)/, (group) => ["plan of group ", code(group)]],
  [/^(unique\/|topic-|partition-rollback\/)/, () => null],
  [/(.*)/s, code],
];

function described(keys) {
  const lines = keys.map((key) => {
    const [pattern, text] = subjects.find(([pattern]) => pattern.test(key));
    return h("div", {}, text(...pattern.exec(key).slice(1)));
  });
  return [...new Map(lines.filter((line) => line.textContent).map((line) => [line.textContent, line])).values()];
}

export function journalTable(messages) {
  return table("Records", ["#Revision", "Time", "User", "Written", "Deleted", "Request ID"], messages.map(({ payload, user }) => {
    const bytes = format.bytes(payload.value_start);
    const [request, written, deleted] = [2, 3, 4].map((wanted) => fields(bytes).filter(([number]) => number === wanted).map(([, value]) => value));
    return [
      payload.revision, format.time(payload.unix_seconds), user ? code(format.fromText(user)) : "",
      [described(written), bytes.length < payload.value_bytes && "…"], described(deleted), request.map(code),
    ];
  }), "No records.");
}
