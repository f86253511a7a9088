// The connection to the member that served the page.

// The member sends the overview every second. With many open pages it may take a few.
const silenceMilliseconds = 8000;

function post(path, body, token, signal) {
  const headers = { "Content-Type": "application/json", ...(token && { Authorization: token }) };
  return fetch(`ui/${path}`, { method: "POST", headers, body: JSON.stringify(body), signal });
}

async function failure(response) {
  const text = await response.text();
  if (text.startsWith("holdfast: ")) return new Error(text.trim().replace(/\.$/, ""));
  return new Error(text.startsWith("{") ? JSON.parse(text).message : `${response.status} ${response.statusText}`);
}

export async function call(path, request, token) {
  const response = await post(`call${path}`, request, token, AbortSignal.timeout(30000));
  if (!response.ok) throw await failure(response);
  return response.json();
}

// Calls `receive(path, {response} or {error})` whenever the response of a call changes. Throws when the connection ends.
// This uses `fetch`, because `EventSource` cannot send the token in a header.
export async function subscribe(calls, token, signal, receive) {
  const paths = Object.keys(calls);
  const pieces = paths.map(() => []);
  const silence = new AbortController();
  let timer;
  const heard = () => {
    clearTimeout(timer);
    timer = setTimeout(() => silence.abort(new Error("the member does not respond")), silenceMilliseconds);
  };
  signal.addEventListener("abort", () => silence.abort());
  try {
    heard();
    const response = await post("events", calls, token, silence.signal);
    if (!response.ok) throw await failure(response);
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = ""; ;) {
      const { value, done } = await reader.read();
      if (done) throw new Error("the member closed the connection");
      heard();
      const events = (rest + value).split("\n\n");
      rest = events.pop();
      for (const event of events) {
        const [, index, text] = /^event: (\d+)\ndata: (.*)$/s.exec(event);
        const data = JSON.parse(text);
        // An edit is a new piece of the response, or a range of the pieces of the last one.
        pieces[index] = Array.isArray(data) ? data.flatMap((edit) => (typeof edit === "string" ? edit : pieces[index].slice(edit[0], edit[0] + edit[1]))) : [];
        if (!signal.aborted) receive(paths[index], Array.isArray(data) ? { response: JSON.parse(pieces[index].join("")) } : { error: data });
      }
    }
  } finally {
    clearTimeout(timer);
    silence.abort();
  }
}

// The first of these origins that serves the page; null if none does. Without CORS, an image is all that a page can load from them.
export function firstRunning(origins, needsLeader) {
  const loads = origins.map((origin) => new Promise((resolve, reject) => {
    Object.assign(new Image(), { onload: () => resolve(origin), onerror: reject, src: `${origin}/ui/icon.svg?${needsLeader ? "leader&" : ""}${Date.now()}` });
    setTimeout(reject, 2000);
  }));
  return Promise.any(loads).catch(() => null);
}
