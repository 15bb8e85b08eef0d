"""Tests the dock, and the terminals and logs in it."""

import json
import re
import signal

import stage
from log_cases import LogCase
from support import wait_until

SHOWN = ".dock-panel.shown .xterm-rows"
HEIGHT = "document.querySelector('.dock').offsetHeight"
ASKS_BEFORE_LEAVING = "!dispatchEvent(new Event('beforeunload', { cancelable: true }))"


class Dock(LogCase):
    def tearDown(self):
        self.ui.use_token("")
        self.ui.until("!document.querySelector('.dock-panel')", "signing out has closed every terminal and log")
        self.assertFalse(self.ui.run(ASKS_BEFORE_LEAVING))
        super().tearDown()

    def connect(self):
        self.ui.click("Connect")
        self.ui.see("#", where=SHOWN)

    def uncovered(self, *selectors):
        for selector in selectors:
            self.ui.until(f"""(one => {{
                const at = one?.getBoundingClientRect();
                return !!at && [[at.left + 8, at.top + 8], [at.right - 8, at.bottom - 4]]
                    .every(point => one.contains(document.elementFromPoint(...point)));
            }})(document.querySelector({json.dumps(selector)}))""", f"{selector} is in sight")

    def key(self, key, code, modifiers=0):
        for kind in ("rawKeyDown", "keyUp"):
            self.ui.call("Input.dispatchKeyEvent", type=kind, key=key, code=code, modifiers=modifiers)
        self.ui.drawn()

    def test_a_job_opens_a_terminal_in_the_chosen_allocation(self):
        alloc = max(self.api.running("shop", 3), key=lambda one: one["Name"])
        self.ui.go("/jobs/shop@default")
        self.ui.click("Terminal")
        self.ui.choose("Allocation", f"{alloc['Name']} ({alloc['ID'][:8]}) on {alloc['NodeName']}")
        self.ui.fill("Command", "/bin/sh")
        self.connect()
        self.ui.type(*"echo $NOMAD_ALLOC_ID", "Enter")
        self.ui.see(alloc["ID"], where=SHOWN)

    def test_a_terminal_works_through_a_server_and_is_loaded_late(self):
        self.api.running("shop", 3)
        self.ui.load("/ui/exec/shop/work/main")
        self.ui.see("Run a command in a task")
        self.assertFalse([url for url in self.ui.asked_for() if "xterm" in url or "/exec?task=main&tty" in url])
        self.ui.fill("Command", "sh -c 'echo")
        self.ui.click("Connect")
        self.ui.see("a quote that is not closed")
        self.ui.fill("Command", "/bin/sh")
        self.connect()
        self.ui.type(*"echo $((6*7))-$NOMAD_JOB_NAME; stty size", "Enter")
        self.ui.see("42-shop", where=SHOWN)
        self.ui.until(r"[...document.querySelectorAll('.xterm-rows > *')].some(row => /^\d\d\s1\d\d\s*$/.test(row.textContent))",
                      "the task knows the terminal's size")
        self.ui.call("Input.insertText", text="echo é")
        # A phone keyboard sends a key that says nothing, and then the text.
        self.ui.call("Input.dispatchKeyEvent", type="rawKeyDown", key="Unidentified", windowsVirtualKeyCode=229)
        self.ui.call("Input.insertText", text="$((5*5))")
        self.ui.type("Enter")
        self.ui.see("é25", where=SHOWN)
        self.ui.type(*"exit 7", "Enter")
        self.ui.see("The command exited with code 7.", where=".dock")
        self.assertFalse(self.ui.run(ASKS_BEFORE_LEAVING))
        self.ui.screenshots("terminal")
        self.ui.click("Reconnect")
        self.ui.type(*"echo again$((1+1))", "Enter")
        self.ui.see("42-shop", "again2", where=SHOWN)

    def test_a_terminal_says_why_it_is_refused(self):
        alloc = self.api.running("shop", 3)[0]
        # Exec into a raw_exec task also requires the alloc-node-exec capability, which this token lacks.
        self.ui.use_token(self.stage.token_with("exec", 'namespace "default" { policy = "write" }')["SecretID"])
        self.ui.go(f"/allocations/{alloc['ID']}/exec")
        self.ui.click("Connect")
        self.ui.see("The session ended: Permission denied", where=".dock")

    def test_terminals_and_logs_go_on_beside_other_pages_and_regions(self):
        alloc = self.api.running("shop", 3)[0]
        self.ui.load(f"/ui/allocations/{alloc['ID']}/exec")
        first, second = (f"{number}: main in {alloc['Name']}" for number in (1, 2))
        self.connect()
        self.ui.type(*"kept=one", "Enter")
        self.ui.click("Connect")
        self.ui.see(second, where=".dock-bar")
        self.ui.see("#", where=SHOWN)
        self.ui.type(*"kept=two", "Enter")
        self.ui.click("Logs", near="Terminal")
        self.ui.click("Move to the dock")
        self.ui.see("This log is in the dock")
        self.ui.go("/jobs?region=west")
        self.ui.see("local region", where=".dock-bar")
        self.ui.see("/cart/", where=".dock .log")
        last = max(map(int, re.findall(r"/cart/(\d+)", self.ui.text(".dock .log"))))
        self.sees_line(f"/cart/{last + 2} ")
        self.ui.go("/jobs")
        self.ui.see_no("local region", where=".dock-bar")
        self.ui.screenshots("dock")
        self.assertEqual(self.ui.unnamed_controls(), [])
        self.assertTrue(self.ui.run(ASKS_BEFORE_LEAVING))
        for title, value in ((first, "one"), (second, "two")):
            self.ui.click(title)
            self.ui.until(f"document.activeElement.closest('.dock-panel')?.ariaLabel === {json.dumps(title)}", "it has the focus")
            self.ui.type(*"echo is-$kept", "Enter")
            self.ui.see(f"is-{value}", where=SHOWN)
            self.ui.confirm(f"Close {title}", "Close")
            self.ui.see_no(title, where=".dock-bar")

    def test_the_dock_is_resized_collapsed_and_maximised(self):
        self.ui.go(f"/clients/{self.stage.nodes['spare-1']}/monitor")
        self.ui.click("Move to the dock")
        self.ui.go("/jobs")
        wait_until(lambda: self.stage.clients["spare-1"].signal(signal.SIGHUP) or "[INFO]" in self.ui.text(".dock .log"),
                   "the agent's log goes on in the dock")
        height = self.ui.run(HEIGHT)
        self.ui.run("document.querySelector('.dock-handle').focus()")
        self.key("ArrowUp", "ArrowUp")
        self.assertEqual(self.ui.run(HEIGHT), height + 40)
        top = self.ui.run("innerHeight") - height - 40
        for kind, y in (("mousePressed", top), ("mouseMoved", top + 40), ("mouseReleased", top + 40)):
            self.ui.call("Input.dispatchMouseEvent", type=kind, x=700, y=y, button="left", clickCount=1)
        self.ui.until(f"{HEIGHT} === {height}", "the dock follows the mouse")
        self.ui.click("Maximise the dock")
        self.ui.until(f"{HEIGHT} === innerHeight - 56", "the dock covers the page")
        self.ui.go("/allocations")
        self.ui.until(f"{HEIGHT} === {height}", "the new page is seen")
        self.ui.click("Collapse the dock")
        self.ui.until(f"{HEIGHT} < 50", "only the tabs are left")
        self.key("`", "Backquote", modifiers=2)
        self.ui.until("document.activeElement.matches('.dock .log')", "the shortcut opens the dock")

    def test_the_end_of_a_log_and_its_warning_stay_above_the_dock(self):
        alloc = self.start("covered", "seq 200; echo newest")
        self.addCleanup(self.ui.resize, *self.ui.run("[innerWidth, innerHeight]"))
        self.ui.resize(1366, 768)
        self.ui.go(f"/allocations/{alloc}/exec")
        self.connect()
        self.ui.click("Logs", near="Terminal")
        self.sees_line("newest")
        self.uncovered(".log-lines > :last-child", ".log-status")
        self.block_logs()
        self.ui.see("Some logs cannot be read now.")
        for size in ((1366, 768), (1440, 900), (390, 750)):
            self.ui.resize(*size)
            self.uncovered(".log-lines > :last-child", ".log-status", ".log-panel .notice")
        self.ui.screenshots("dock-below-log")

    def test_the_current_tab_stays_in_sight_on_a_phone(self):
        self.addCleanup(self.ui.resize, *self.ui.run("[innerWidth, innerHeight]"))
        self.ui.load(f"/ui/allocations/{self.api.running('shop', 3)[0]['ID']}/exec")
        for number in range(1, 6):
            self.ui.click("Connect")
            self.ui.see(f"{number}: main", where=".dock-bar")
        self.ui.see("#", where=SHOWN)
        self.ui.resize(390, 750)
        self.uncovered(".dock-bar .current")
        self.ui.run("document.querySelector('.dock-tab').click()")
        self.uncovered(".dock-bar li:first-child.current")
        self.ui.run("document.querySelector('.dock-bar li .quiet').click()")
        self.ui.submit_dialog("Close")
        self.uncovered(".dock-bar li:last-child.current")

    def test_a_terminal_opens_in_its_own_window(self):
        alloc = self.api.running("shop", 3)[0]
        self.ui.go(f"/allocations/{alloc['ID']}/exec")
        self.ui.fill("Command", "/bin/sh -c 'echo apart; exec cat'")
        self.ui.until("!!user.find('button', 'Connect in a new window')", "there is a button")
        self.ui.call("Runtime.evaluate", userGesture=True, expression="""
            const open = window.open;
            window.open = (...parts) => (window.open = open, window.child = open(...parts));
            user.click('Connect in a new window');""")
        self.addCleanup(self.ui.load, "/ui/")
        self.addCleanup(self.ui.run, "window.child?.close()")
        self.ui.until("child.document.querySelector('.xterm-rows')?.textContent.includes('apart')", "the command runs there")
        self.ui.until("child.document.querySelector('.dock').offsetHeight === child.innerHeight", "it fills the window")
        self.assertFalse(self.ui.run("!!document.querySelector('.dock-panel')"))
        self.ui.use_token("")
        self.ui.until("!child.document.querySelector('.dock')", "signing out ends it too")
        self.ui.use_token(stage.MANAGEMENT)
