// Values as text, as indented JSON or in hexadecimal, and the difference between two of them.

import { h, hint } from "./dom.js";
import * as format from "./format.js";

const textBytesMax = 256 << 10;
const hexBytesMax = 16 << 10;
// The comparison needs a table with a cell for each pair of changed lines.
const cellsMax = 4_000_000;
const contextLines = 3;

// Indents the text itself: JSON.parse would round large numbers and reorder names. Null if it is not an object or a list.
function indented(text) {
  try {
    if (!/^\s*[[{]/.test(text)) return null;
    JSON.parse(text);
  } catch {
    return null;
  }
  let depth = 0;
  const line = () => `\n${"  ".repeat(Math.min(depth, 40))}`;
  return text.replace(/"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[[\]{},:]|\s+/g, (token) => {
    if (token === "{" || token === "[") depth++;
    if (token === "}" || token === "]") depth--;
    if (token === "{" || token === "[" || token === ",") return token + line();
    if (token === "}" || token === "]") return line() + token;
    return token === ":" ? ": " : token.trim();
  });
}

function hexadecimal(bytes) {
  return (bytes.match(/[^]{1,16}/g) ?? []).map((row, index) => {
    const digits = [...row].map((byte) => byte.charCodeAt(0).toString(16).padStart(2, "0")).join(" ");
    return `${(index * 16).toString(16).padStart(6, "0")}  ${digits.padEnd(47)}  ${row.replace(/[^ -~]/g, ".")}`;
  }).join("\n");
}

function describe(bytes) {
  const isCut = bytes.length > textBytesMax;
  const text = format.toText(bytes.slice(0, textBytesMax), isCut);
  if (text === null || /[\x00-\x08\x0b\x0c\x0e-\x1a\x1c-\x1f]/.test(text)) {
    return { kind: "binary", text: hexadecimal(bytes.slice(0, hexBytesMax)), cutAt: bytes.length > hexBytesMax && hexBytesMax };
  }
  const json = indented(text);
  return { kind: json ? "JSON" : "text", text: format.visible(json ?? text, true), cutAt: isCut && textBytesMax };
}

export function showValue(bytes) {
  const { kind, text, cutAt } = describe(bytes);
  return [
    hint(`${format.size(bytes.length)}, ${kind}${cutAt ? `; the first ${format.size(cutAt)} are shown` : ""}`),
    h("pre", { class: kind === "binary" && "hex", tabindex: 0 }, text),
  ];
}

// The lines of both lists as [mark, line], by their longest common subsequence.
function compare(before, after) {
  let [start, end] = [0, 0];
  const shorter = Math.min(before.length, after.length);
  while (start < shorter && before[start] === after[start]) start++;
  while (end < shorter - start && before.at(-1 - end) === after.at(-1 - end)) end++;
  const [a, b] = [before.slice(start, before.length - end), after.slice(start, after.length - end)];
  const isSmall = a.length * b.length <= cellsMax;
  const common = isSmall ? Array.from({ length: a.length + 1 }, () => new Uint16Array(b.length + 1)) : [];
  for (let i = a.length - 1; isSmall && i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) common[i][j] = a[i] === b[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
  }
  const lines = before.slice(0, start).map((line) => [" ", line]);
  for (let [i, j] = [0, 0]; i < a.length || j < b.length;) {
    if (isSmall && i < a.length && a[i] === b[j]) lines.push([" ", a[i++], j++]);
    else if (i < a.length && (!isSmall || j === b.length || common[i + 1][j] >= common[i][j + 1])) lines.push(["-", a[i++]]);
    else lines.push(["+", b[j++]]);
  }
  return lines.concat(before.slice(before.length - end).map((line) => [" ", line]));
}

export function showDifference(before, after) {
  if (before === after) return hint("The values are equal.");
  const [a, b] = [describe(before), describe(after)];
  const lines = compare(a.text.split("\n"), b.text.split("\n"));
  const isNear = (index) => lines.slice(Math.max(index - contextLines, 0), index + contextLines + 1).some(([mark]) => mark !== " ");
  if (a.text === b.text) return hint(a.cutAt || b.cutAt ? "The values differ after the part that is shown." : "The values differ only in white space or escapes.");
  return [
    (a.cutAt || b.cutAt) && hint("Only the start of the values is compared."),
    h("pre", { class: b.kind === "binary" && "hex", tabindex: 0 }, lines.map(([mark, line], index) => {
      if (mark !== " ") return h(mark === "+" ? "ins" : "del", { class: mark === "+" ? "ok" : "critical" }, `${mark} ${line}`);
      return isNear(index) ? `  ${line}\n` : (index === 0 || isNear(index - 1)) && "  …\n";
    })),
  ];
}

// The type keeps the browser from showing the value as a page of this origin.
export function download(key, bytes) {
  const url = URL.createObjectURL(new Blob([format.toArray(bytes)], { type: "application/octet-stream" }));
  h("a", { href: url, download: `${key.slice(-80).replace(/[^A-Za-z0-9_-]+/g, "_")}.value` }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60000);
}
