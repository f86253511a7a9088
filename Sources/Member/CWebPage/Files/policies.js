// The audit records of a key, and the quotas of tenants.

import { h, hint, link, section, table, when } from "./dom.js";
import * as format from "./format.js";

export const auditPath = "/holdfast/v1/audit/read";
const quotasPath = "/holdfast/v1/quotas/list";
const permissionDenied = 7;

const actions = { create: "created", update: "changed", delete: "deleted", revoke: "revoked its lease", expire: "its lease expired" };

export const auditCall = (name, before) => ({ [auditPath]: { name: format.base64(name), exact: true, before: before ?? 0, limit: 20, serializable: true } });

// Null for a user who may not read the audit log.
export function auditRecords(result, parameters) {
  if (!result || result.error?.code === permissionDenied) return null;
  const text = (value) => format.visible(value ?? "");
  const start = (value) => h("code", {}, format.name(format.bytes(value?.slice(0, 60)), true), value?.length > 60 && "…");
  return section("Who changed it", when(result, ({ entries = [], next, audited }) => [
    table("Audit records", ["Time", "Action", "#Revision", "User", "Certificate", "Address", "Request ID", "Replaced value"], entries.map((entry) => [
      format.time(entry.unix_milliseconds / 1000), actions[entry.action] ?? `${entry.action} the audit`, entry.revision, text(entry.user),
      text(entry.certificate), text(entry.address), text(entry.request_id), start(entry.previous),
    ]), next ? "None among the newest records." : audited ? "No recorded write." : "Writes to this key are not recorded. Begin with: holdfast audit configure PREFIX"),
    next && h("p", {}, link("key", { ...parameters, before: next }, "Older records")),
  ]));
}

function use(used = 0, limit, text) {
  return [text(used), limit && [` of ${text(limit)}`, h("meter", { value: used / limit, high: 0.8, optimum: 0, "aria-hidden": "true" })]];
}

export const quotas = {
  title: "Quotas",
  calls: () => ({ [quotasPath]: {} }),
  show: (results) => [
    h("h1", {}, "Quotas"),
    section(null, when(results[quotasPath], ({ quotas = [] }) => [
      table("Quotas", ["Quota of", "#Keys", "#Size", "#Writes per second", "#Watchers", "#Rejected"], quotas.map((quota) => {
        const prefix = format.bytes(quota.prefix);
        const limit = (value) => (value ? format.number(value) : "–");
        return [
          quota.user ? ["user ", h("code", {}, format.visible(quota.user))] : link("keys", { prefix }, prefix ? h("code", {}, format.name(prefix)) : "all keys"),
          quota.user ? "–" : use(quota.used_keys, quota.keys, format.number), quota.user ? "–" : use(quota.used_bytes, quota.bytes, format.size),
          limit(quota.writes_per_second), limit(quota.watchers), format.number(quota.rejected),
        ];
      }), "No quotas. Set one with: holdfast quota set prefix team-a/ --keys 10000"),
      quotas.length > 0 && hint("Writes per second and watchers are limited at each member. Rejected counts those that this member has rejected."),
    ])),
  ],
};
