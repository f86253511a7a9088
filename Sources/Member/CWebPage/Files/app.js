// Shows the view that the address names, keeps it current, and handles logins and lost connections.
//
// A view has a title, `calls(parameters)` with the calls that it subscribes to, and `show(results, parameters, context)`.
// It may have `searchOn(response)`, which returns the parameters for another call if the response has nothing to show.

import { leases, locks } from "./coordination.js";
import { address, h, notice, parseAddress, update } from "./dom.js";
import * as format from "./format.js";
import { deleted, key, keys } from "./keys.js";
import { clusterPath, overview, severityClass } from "./overview.js";
import { quotas } from "./policies.js";
import { names, partitions, topics } from "./registries.js";
import { call, firstRunning, subscribe } from "./stream.js";
import { feeds, queues, services } from "./work.js";

const tabs = { overview, keys, locks, leases, services, queues, feeds, topics, names, partitions, quotas };
const views = new Map(Object.entries({ ...tabs, key, deleted }));
const [navigation, menu, session, status, content] = ["navigation", "menu", "session", "status", "content"].map((id) => document.getElementById(id));

// The token stays in this variable: it is in no storage, cookie or address.
let token = null;
// Null, or the message of the login form that is shown.
let login = null;
// Null, or why there is no connection.
let problem = null;
let cluster = null;
let results = {};
// Null, or where the view's search has got to.
let search = null;
let connection = new AbortController();
// Null, or when to look for another member, because this one has no leader.
let nextMove = null;
const { moved } = parseAddress(location.hash).parameters;
// An ordinary election is over before that.
const leaderlessMilliseconds = 4000;
const entriesBehindMax = 1000;

const servingMember = () => cluster?.members.find((member) => member.id === cluster.header.member_id);
const lacksLeader = () => cluster !== null && !servingMember()?.report?.leader;

function current() {
  const { view, parameters } = parseAddress(location.hash);
  delete parameters.moved;
  return { name: views.has(view) ? view : "overview", view: views.get(view) ?? overview, parameters };
}

// The result of a call whose response does not change. It is requested once, and the view is shown again when it has arrived.
function once(path, request) {
  const [known, id] = [results, path + JSON.stringify(request)];
  if (!(id in known)) {
    known[id] = null;
    call(path, request, token).then((response) => ({ response }), (error) => ({ error })).then((result) => {
      known[id] = result;
      render();
    });
  }
  return known[id];
}

function loginForm() {
  return [
    h("h1", {}, "Log in"),
    h("form", { class: "login" },
      h("label", {}, "User", h("input", { name: "user", autocomplete: "username", autocapitalize: "off", required: "" })),
      h("label", {}, "Password", h("input", { name: "password", type: "password", autocomplete: "current-password", required: "" })),
      h("button", {}, "Log in")),
    h("div", { role: "alert" }, login && notice("critical", login)),
  ];
}

function render() {
  const { name, view, parameters } = current();
  const member = servingMember();
  const lag = lacksLeader() ? "has no leader" : member?.entries_behind > entriesBehindMax && "is catching up";
  const mayBeOld = Boolean(lag || problem);
  const selected = view.tab ?? name;
  document.title = `${cluster?.severity || problem ? "(!) " : ""}${view.title} – Holdfast`;
  update(navigation, Object.entries(tabs).map(([tab, { title }]) => h("a", { href: address(tab), "aria-current": tab === selected && "page" }, title)));
  update(menu, Object.entries(tabs).map(([tab, { title }]) => h("option", { value: tab }, title)));
  // An update must not disturb a menu that is open.
  if (menu.dataset.shown !== selected) menu.dataset.shown = menu.value = selected;
  update(session, [member && `Connected to ${format.visible(member.name)}`, token && [` as ${format.visible(cluster?.user ?? "")} `, h("button", { "data-action": "logout" }, "Log out")]]);
  update(status, [
    problem ? h("p", { class: "critical" }, `No connection: ${problem}. What you see may be outdated. Trying again…`)
      : cluster && h("p", { class: severityClass(cluster.severity) }, format.visible(cluster.summary)),
    !problem && lag && h("p", { class: "warning" }, `This member ${lag}. What you see may be outdated.`),
    moved && location.hash.includes("moved=") && h("p", { class: "warning" }, `The member that served this page ${moved === "leader" ? "had no leader" : "stopped responding"}. The page continues on another member.`),
  ]);
  content.classList.toggle("stale", problem !== null);
  content.classList.toggle("old", mayBeOld);
  update(content, login === null ? view.show(results, parameters, { cluster, once, mayBeOld }) : loginForm());
}

function askForLogin(message) {
  connection.abort();
  [token, cluster, results, problem, login] = [null, null, {}, null, message];
  content.replaceChildren();
  render();
  content.querySelector("input").focus();
}

// What was skipped may have something to show later, so the search begins again from time to time.
function searchFrom(parameters) {
  clearTimeout(search?.timer);
  search = parameters && { parameters, timer: setTimeout(() => searchFrom(null), 10000) };
  connect();
}

function receive(path, result) {
  problem = null;
  const needsLogin = result.error?.code === 16 || /user name is empty|needs a token|revision of auth store is old/.test(result.error?.message);
  if (needsLogin) return askForLogin(token ? "The login has ended. Log in again." : "");
  const next = path !== clusterPath && result.response && current().view.searchOn?.(result.response);
  if (next) return searchFrom(next);
  results[path] = result;
  if (path === clusterPath) [cluster, problem] = [result.response ?? cluster, result.error?.message ?? null];
  render();
  nextMove = lacksLeader() ? nextMove ?? performance.now() + leaderlessMilliseconds : null;
  if (nextMove !== null && nextMove <= performance.now()) {
    nextMove = null;
    moveToAnotherMember(connection.signal, true);
  }
}

// The page's routes allow no other origin, so the page itself moves to the other member.
async function moveToAnotherMember(signal, needsLeader = false) {
  const others = (cluster?.members ?? []).filter((member) => member.id !== cluster.header.member_id);
  const urls = others.flatMap((member) => member.client_urls ?? []).filter((url) => /^https?:\/\/[^/\s]+$/.test(url));
  const origin = await firstRunning(urls, needsLeader);
  const { name, parameters } = current();
  if (origin && !signal.aborted) location.replace(`${origin}/${address(name, { ...parameters, moved: needsLeader ? "leader" : 1 })}`);
}

async function connect() {
  connection.abort();
  connection = new AbortController();
  const { signal } = connection;
  const { view, parameters } = current();
  // A browser opens only six connections to a member, so hidden pages have none.
  for (let failures = 0; !signal.aborted && login === null && !document.hidden; failures++) {
    try {
      await subscribe({ [clusterPath]: {}, ...view.calls({ ...parameters, ...search?.parameters }) }, token, signal, (path, result) => {
        failures = 0;
        receive(path, result);
      });
    } catch (error) {
      if (signal.aborted) return;
      problem = error instanceof TypeError ? "the member cannot be reached" : error.message;
      render();
    }
    // One lost connection may be the work of a proxy.
    if (failures > 0) await moveToAnotherMember(signal);
    await new Promise((resolve) => setTimeout(resolve, failures > 0 ? 1000 : 200));
  }
}

function open() {
  results = cluster ? { [clusterPath]: { response: cluster } } : {};
  content.replaceChildren();
  render();
  searchFrom(null);
}

async function logIn(fields) {
  try {
    token = (await call("/v3/auth/authenticate", { name: fields.get("user"), password: fields.get("password") })).token;
    login = null;
    open();
    content.focus();
  } catch (error) {
    login = error.message;
    render();
  }
}

addEventListener("submit", (event) => {
  event.preventDefault();
  const fields = new FormData(event.target);
  if (login !== null) return logIn(fields);
  const { view, parameters } = parseAddress(event.target.dataset.target);
  for (const [name, text] of fields) parameters[name] = format.typed(text);
  location.hash = address(view, parameters);
});
addEventListener("click", ({ target }) => {
  const action = target.dataset?.action;
  if (action === "skip") content.focus();
  if (action === "logout") askForLogin("");
  if (action === "download") key.download(results, current().parameters, { once });
});
menu.addEventListener("change", () => (location.hash = address(menu.value)));
addEventListener("hashchange", () => {
  open();
  content.focus({ preventScroll: true });
  scrollTo(0, 0);
});
document.addEventListener("visibilitychange", connect);
open();
