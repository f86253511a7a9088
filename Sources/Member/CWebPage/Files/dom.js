// Builds and updates elements. Users' text only ever becomes a text node or the value of an attribute.

const svgNames = new Set(["svg", "polyline", "rect", "circle", "text", "title"]);

// Attributes that are false or undefined are left out, and so are such children.
export function h(name, attributes, ...children) {
  const element = svgNames.has(name) ? document.createElementNS("http://www.w3.org/2000/svg", name) : document.createElement(name);
  for (const [key, value] of Object.entries(attributes ?? {})) {
    if (value !== false && value !== undefined) element.setAttribute(key, value);
  }
  for (const child of nodes(children)) element.append(child);
  return element;
}

function nodes(children) {
  return [children].flat(Infinity).filter((child) => child !== false && child !== undefined && child !== null)
    .map((child) => (child instanceof Node ? child : document.createTextNode(child)));
}

// Changes only what differs, so that an update keeps the focus, the selection and what was typed.
export function update(parent, children) {
  const [before, after] = [[...parent.childNodes], nodes(children)];
  after.forEach((wanted, index) => {
    const old = before[index];
    if (!old) return parent.append(wanted);
    if (old.isEqualNode(wanted)) return;
    if (old.nodeName !== wanted.nodeName || old.nodeType === Node.TEXT_NODE) return old.replaceWith(wanted);
    for (const name of old.getAttributeNames()) if (!wanted.hasAttribute(name)) old.removeAttribute(name);
    for (const { name, value } of wanted.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
    update(old, [...wanted.childNodes]);
  });
  for (const old of before.slice(after.length)) old.remove();
}

// The address of a view. Parameters are byte strings, as `atob` returns them.
export function address(view, parameters = {}) {
  const escaped = (bytes) => `${bytes}`.replace(/[^A-Za-z0-9/._-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, "0")}`);
  const query = Object.entries(parameters).filter(([, value]) => value).map(([name, value]) => `${name}=${escaped(value)}`);
  return `#${view}${query.length ? "?" : ""}${query.join("&")}`;
}

export function parseAddress(hash) {
  const [, view, query] = /^#?([^?]*)\??(.*)$/s.exec(hash);
  const unescaped = (text) => text.replace(/%([0-9a-f]{2})/gi, (_, digits) => String.fromCharCode(parseInt(digits, 16)));
  return { view, parameters: Object.fromEntries(query.split("&").map((pair) => /^([^=]*)=?(.*)$/s.exec(pair).slice(1).map(unescaped))) };
}

export const link = (view, parameters, ...children) => h("a", { href: address(view, parameters) }, children);
export const section = (title, ...children) => h("section", {}, title && h("h2", {}, title), children);
export const badge = (kind, text) => h("span", { class: `badge ${kind}` }, text);
export const notice = (kind, ...children) => h("p", { class: `notice ${kind}` }, children);
export const hint = (...children) => h("p", { class: "muted" }, children);

// A column whose title begins with # has numbers.
export function table(label, titles, rows, whenEmpty) {
  if (!rows.length) return hint(whenEmpty);
  const kind = (column) => titles[column].startsWith("#") && "number";
  return h("div", { class: "scroll", role: "region", "aria-label": label, tabindex: 0 },
    h("table", {},
      h("thead", {}, h("tr", {}, titles.map((title, column) => h("th", { scope: "col", class: kind(column) }, title.replace("#", ""))))),
      h("tbody", {}, rows.map((row) => h("tr", {}, row.map((cell, column) => h("td", { class: kind(column), "data-title": titles[column].replace("#", "") }, cell !== "" && h("div", {}, cell))))))));
}

// A form that opens the view with the typed text as a parameter.
export function search(view, name, label, value, others = {}) {
  return h("form", { role: "search", "data-target": address(view, others) },
    h("label", {}, label, h("input", { name, value, autocomplete: "off", autocapitalize: "off", spellcheck: "false" })),
    h("button", {}, "Show"));
}

// Links to the first and the next page of a list.
export function pages(view, parameters, next) {
  if (!parameters.from && !next) return null;
  return h("p", {}, parameters.from && [link(view, { ...parameters, from: "" }, "First page"), " "],
    next && link(view, { ...parameters, from: next }, "Next page"));
}

// Shows a response, or why there is none.
export function when(result, show) {
  if (!result) return hint("Loading…");
  return result.error ? notice("critical", result.error.message) : show(result.response);
}
