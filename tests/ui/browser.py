"""Drives the browser like a user. Every step waits until its target is ready."""

import json
import os
import time

from chromium import Chromium
from support import wait_until

PATIENCE = float(os.environ.get("NOMAD_UI_PATIENCE", 60))  # seconds for each step
WIDTHS = (390, 820, 1440)
KEYS = {"Enter": 13, "Escape": 27, "Tab": 9, "ArrowDown": 40, "ArrowRight": 39, "PageDown": 34, "End": 35}


class Browser(Chromium):
    def __init__(self, origin):
        super().__init__(1440, 900, ["--ignore-certificate-errors"])  # the test uses its own CA, also in new windows
        self.origin = origin
        self.downloads = os.path.join(self.folder, "downloads")
        self.call("Browser.setDownloadBehavior", behavior="allow", downloadPath=self.downloads)
        self.call("Emulation.setFocusEmulationEnabled", enabled=True)
        with open(os.path.join(os.path.dirname(__file__), "page.js"), encoding="utf-8") as file:
            self.call("Page.addScriptToEvaluateOnNewDocument", source=file.read())

    def until(self, expression, what):
        def look():
            try:
                found = self.run(expression)
            except RuntimeError as error:  # the document is being replaced
                raise LookupError(error) from error
            if not found:
                time.sleep(0.03)
            return found
        try:
            return wait_until(look, what, PATIENCE)
        except AssertionError as error:
            raise AssertionError(f"{error}\n--- {self.path()} shows:\n{self.text('body')[:3000]}\n{self.faults()}") from None

    def load(self, url):
        """Loads a new document, as if the URL were entered in the address bar."""
        self.run("window.isOld = true")
        self.call("Page.navigate", url=url if "://" in url else self.origin + url)
        self.until("!window.isOld && !!document.querySelector('h1, .state h2')", f"{url} is drawn")

    def go(self, path):
        """Navigates within the current document through the history API."""
        self.run(f"history.pushState(null, '', {json.dumps('/ui' + path)}); dispatchEvent(new Event('popstate'))")

    def use_token(self, secret):
        self.run(f"localStorage.setItem('nomadTokenSecret', {json.dumps(secret)}); dispatchEvent(new StorageEvent('storage'))")

    def path(self):
        return self.run("location.pathname + location.search")

    def text(self, where="main"):
        return self.run(f"user.text({json.dumps(where)})")

    def see(self, *texts, where="main"):
        self.until(f"(shown => {json.dumps(texts)}.every(text => shown.includes(text)))(user.text({json.dumps(where)}))",
                   f"{where} shows {texts}")

    def see_no(self, text, where="main"):
        self.until(f"!user.text({json.dumps(where)}).includes({json.dumps(text)})", f"{where} does not show {text!r}")

    def settled(self):
        self.until("!!document.querySelector('h1') && !document.querySelector('.loading')", "nothing is loading")

    def click(self, name, near=""):
        """Clicks a control. `near` is text in the row or card that contains it."""
        self.until(f"user.click({json.dumps(name)}, {json.dumps(near)})", f"there is a control {name!r}")

    def confirm(self, name, button, near=""):
        self.click(name, near)
        self.until("!!document.querySelector('dialog[open]')", f"{name!r} asks first")
        self.submit_dialog(button)

    def submit_dialog(self, button):
        self.click(button)
        self.until("!document.querySelector('dialog[open]')", "the dialog closes")

    def fill(self, name, text):
        self.until(f"user.select({json.dumps(name)})", f"there is a field {name!r}")
        self.call("Input.insertText", text=text)

    def choose(self, name, option):
        self.until(f"user.choose({json.dumps(name)}, {json.dumps(option)})", f"{name!r} offers {option!r}")

    def type(self, *keys):
        for key in keys:
            code = KEYS.get(key, 0)
            text = "\r" if key == "Enter" else "" if code else key
            self.call("Input.dispatchKeyEvent", type="keyDown", key=key, text=text, windowsVirtualKeyCode=code)
            self.call("Input.dispatchKeyEvent", type="keyUp", key=key, windowsVirtualKeyCode=code)

    def downloaded(self, name):
        def look():
            with open(os.path.join(self.downloads, name), encoding="utf-8") as file:
                return file.read()
        return wait_until(look, f"{name} is downloaded", PATIENCE)

    def resize(self, width, height=900):
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)

    def screenshots(self, name):
        """Takes screenshots at three widths and in both themes, if NOMAD_UI_SCREENSHOTS names a folder."""
        folder = os.environ.get("NOMAD_UI_SCREENSHOTS")
        for width in WIDTHS if folder else ():
            self.resize(width)
            for theme in ("dark", "light"):
                self.run(f"document.documentElement.dataset.theme = '{theme}'")
                self.screenshot(os.path.join(folder, f"{width}-{theme}-{name}.png"))

    def unnamed_controls(self):
        """Returns the role of each control, image, dialog or heading that has no accessible name."""
        roles = ("button", "link", "textbox", "searchbox", "combobox", "checkbox", "image", "dialog", "heading", "spinbutton")
        return [node["role"]["value"] for node in self.call("Accessibility.getFullAXTree")["nodes"]
                if not node["ignored"] and node["role"]["value"] in roles and not node["name"]["value"]]

    def faults(self):
        """Returns exceptions, console messages and content security policy violations. Rejected requests are not
        included."""
        return [one for one in self.said() if one.get("entry", {}).get("source") not in ("network", "recommendation")]
