// Numbers, times and bytes as text. The API leaves out zeros, and sends 64-bit integers as strings.

export const number = (value = 0) => BigInt(value).toLocaleString("en-US");
export const hex = (id = 0) => BigInt.asUintN(64, BigInt(id)).toString(16);
export const count = (value, noun) => `${number(value)} ${noun}${Number(value) === 1 ? "" : "s"}`;

function scaled(value, units) {
  let [size, unit] = [Number(value), 0];
  for (; size >= 999.5 && unit < units.length - 1; unit++) size /= 1000;
  return `${Number(size.toPrecision(3))} ${units[unit]}`;
}

export const size = (bytes = 0) => scaled(bytes, ["B", "kB", "MB", "GB", "TB"]);
export const latency = (microseconds = 0) => scaled(microseconds, ["µs", "ms", "s"]);

export function duration(milliseconds = 0) {
  const seconds = Math.round(Number(milliseconds) / 1000);
  const [unit, name] = [[86400, "d"], [3600, "h"], [60, "min"]].find(([unit]) => seconds >= 2 * unit) ?? [1, "s"];
  return `${Math.floor(seconds / unit)} ${name}`;
}

// In the browser's time zone, with the date unless it is today.
export function time(unixSeconds) {
  if (!unixSeconds) return "unknown";
  const date = new Date(unixSeconds * 1000);
  const two = (...parts) => parts.map((part) => `${part}`.padStart(2, "0"));
  const day = date.toDateString() === new Date().toDateString() ? "" : `${two(date.getFullYear(), date.getMonth() + 1, date.getDate()).join("-")} `;
  return day + two(date.getHours(), date.getMinutes(), date.getSeconds()).join(":");
}

// A byte string has one character for each byte.
export const bytes = (base64 = "") => atob(base64);
export const base64 = (byteString = "") => btoa(byteString);
export const toArray = (byteString) => Uint8Array.from(byteString, (byte) => byte.charCodeAt(0));
export const fromText = (text) => Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");

// Null if the bytes are not UTF-8. With `isCut` they may end within a character.
export function toText(byteString = "", isCut = false) {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(toArray(byteString), { stream: isCut });
  } catch {
    return null;
  }
}

const escapeByte = (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`;

// Characters that are invisible or change the direction of text become escapes.
export function visible(text, keepsLines = false) {
  return text.replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, (character) => {
    if (keepsLines && "\n\t".includes(character)) return character;
    return character < "\x80" ? escapeByte(character) : `\\u{${character.codePointAt(0).toString(16)}}`;
  });
}

// A key or a name on one line.
export function name(byteString = "", isCut = false) {
  const text = toText(byteString, isCut);
  return text === null ? byteString.replace(/[^ -~]/g, escapeByte) : visible(text);
}

// What a user has typed, with the escapes of `name`.
export function typed(text) {
  return text.split(/(\\x[0-9a-f]{2}|\\u\{[0-9a-f]{1,5}\})/i).map((part, index) => {
    if (index % 2 === 0) return fromText(part);
    return part[1] === "x" ? String.fromCharCode(parseInt(part.slice(2), 16)) : fromText(String.fromCodePoint(parseInt(part.slice(3), 16)));
  }).join("");
}
