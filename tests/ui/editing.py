"""What the tests of drafts and editors share."""

import json
import os

import stage

ASKS_BEFORE_LEAVING = "!dispatchEvent(new Event('beforeunload', {cancelable: true}))"


class EditCase(stage.Case):
    def tearDown(self):
        has_drafts = self.ui.run("!!document.querySelector('a.dock-tab')")
        super().tearDown()
        if has_drafts:
            self.ui.run("sessionStorage.clear()")
            self.ui.load("/ui/")

    def editor(self, name):
        return self.ui.until(f"user.editor({json.dumps(name)})?.getValue()", f"there is an editor {name!r}")

    def holds(self, name, text):
        self.ui.until(f"user.editor({json.dumps(name)})?.getValue().includes({json.dumps(text)})", f"{name!r} holds {text!r}")

    def replace(self, name, old, new):
        self.holds(name, old)
        self.ui.fill(name, self.editor(name).replace(old, new))
        self.holds(name, new)

    def pick(self, label):
        self.ui.until(f"(box => box && !box.click())(user.find('input[type=radio]', {json.dumps(label)}))", f"there is {label!r}")

    def write(self, name, text):
        with open(os.path.join(self.stage.folder, name), "w", encoding="utf-8") as file:
            file.write(text)
        return file.name

    def upload(self, name, path):
        self.ui.until(f"!!user.find('input', {json.dumps(name)})", f"there is a field {name!r}")
        field = self.ui.call("Runtime.evaluate", expression=f"user.find('input', {json.dumps(name)})")["result"]["objectId"]
        self.ui.call("DOM.setFileInputFiles", files=[path], objectId=field)

    def stored_in_browser(self):
        return self.ui.run("JSON.stringify([localStorage, sessionStorage])")
