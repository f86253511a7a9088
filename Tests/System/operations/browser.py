"""A headless Chromium, driven over its DevTools pipe."""

import base64
import json
import os
import select
import subprocess

from harness import Failure, wait_until


class Browser:
    def __init__(self, screenshots):
        self.screenshots, self.problems, self.number, self.buffer, self.session = screenshots, [], 0, b"", None
        os.makedirs(screenshots, exist_ok=True)
        # Chromium reads commands from descriptor 3 and responds on 4. It resolves no names, so it reaches only loopback.
        self.process = subprocess.Popen(
            ["sh", "-c", 'exec chromium "$@" 3<&0 4>&1 </dev/null >/dev/null 2>&1', "sh", "--headless=new", "--no-sandbox", "--disable-gpu", "--hide-scrollbars",
             "--disable-dev-shm-usage", "--disable-background-networking", "--no-first-run", "--no-proxy-server", "--remote-debugging-pipe",
             "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", f"--user-data-dir={os.path.abspath('browser')}", "about:blank"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        target = self.send("Target.createTarget", url="about:blank")["targetId"]
        self.session = self.send("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        for domain in ["Page", "Runtime", "Log"]:
            self.send(f"{domain}.enable")
        self.send("Emulation.setFocusEmulationEnabled", enabled=True)
        self.resize(1280)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        # Chromium and its helper processes end when the pipe closes.
        self.process.stdin.close()
        try:
            self.process.wait(30)
        except subprocess.TimeoutExpired:
            self.process.kill()

    def send(self, method, **parameters):
        self.number += 1
        session = {"sessionId": self.session} if self.session and not method.startswith("Browser.") else {}
        self.process.stdin.write(json.dumps({"id": self.number, "method": method, "params": parameters, **session}).encode() + b"\0")
        while (message := self.receive()).get("id") != self.number:
            self.note(message.get("method"), message.get("params"))
        return message.get("result", message)

    def receive(self):
        while b"\0" not in self.buffer:
            if not select.select([self.process.stdout], [], [], 120)[0] or not (data := self.process.stdout.read(1 << 20)):
                raise Failure("Chromium does not respond")
            self.buffer += data
        message, self.buffer = self.buffer.split(b"\0", 1)
        return json.loads(message)

    def note(self, event, parameters):
        if event == "Runtime.exceptionThrown":
            self.problems.append(parameters["exceptionDetails"].get("exception", {}).get("description", parameters))
        elif event == "Log.entryAdded" and parameters["entry"]["level"] == "error" and parameters["entry"]["source"] != "network":
            self.problems.append(parameters["entry"]["text"])

    def evaluate(self, expression):
        """None while the page is being replaced."""
        return self.send("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True).get("result", {}).get("value")

    def open(self, url):
        self.send("Page.navigate", url=url)

    def text(self):
        return self.evaluate("document.body.innerText") or ""

    def wait_for(self, *words):
        try:
            wait_until(f"the page shows {words}", lambda: all(word in self.text() for word in words))
        except Failure as error:
            raise Failure(f"{error}:\n{self.text()[:3000]}\n{self.problems}") from None

    def click(self, text):
        """Clicks with the mouse on the link or button with this text."""
        x, y = wait_until(f"the page has the link {text}", lambda: self.evaluate(f"""(() => {{
            const element = [...document.querySelectorAll("a, button")].find((each) => each.innerText.trim() === {json.dumps(text)});
            element?.scrollIntoView({{ block: "center" }});
            const box = (element?.firstElementChild ?? element)?.getClientRects()[0];
            return box && [box.x + box.width / 2, box.y + box.height / 2];
        }})()"""))
        for kind in ["mousePressed", "mouseReleased"]:
            self.send("Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left", clickCount=1)
        # The new view replaces the old one in a later task.
        self.evaluate("new Promise((resolve) => setTimeout(resolve, 100))")

    def press(self, key):
        code, text = {"Tab": (9, ""), "Enter": (13, "\r")}[key]
        for kind in ["keyDown", "keyUp"]:
            self.send("Input.dispatchKeyEvent", type=kind, key=key, code=key, windowsVirtualKeyCode=code, text=text)

    def type(self, text):
        self.send("Input.insertText", text=text)

    def resize(self, width, scheme="light"):
        self.send("Emulation.setDeviceMetricsOverride", width=width, height=800, deviceScaleFactor=1, mobile=False)
        self.send("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])

    def unnamed_controls(self):
        """The roles of elements that a screen reader cannot name."""
        nodes = self.send("Accessibility.getFullAXTree")["nodes"]
        return [node["role"]["value"] for node in nodes
                if not node["ignored"] and node["role"]["value"] in ["link", "button", "textbox", "image", "img", "meter"] and not node["name"]["value"]]

    def screenshot(self, name):
        with open(f"{self.screenshots}/{name}.png", "wb") as file:
            file.write(base64.b64decode(self.send("Page.captureScreenshot", captureBeyondViewport=True)["data"]))
