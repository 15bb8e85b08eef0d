"""Tests the allocation pages: events, charts, checks, logs, files and the terminal."""

import re

import stage


class Allocations(stage.Case):
    def test_events_charts_and_checks(self):
        alloc = self.api.running("shop", 3)[0]
        self.ui.go("/allocations")
        self.ui.fill("Filter by name", alloc["Name"].upper())
        self.ui.until("document.querySelectorAll('tbody tr').length === 1", "one allocation is listed")
        self.ui.click(alloc["ID"][:8])
        self.ui.see("Task started by client", "ready", "success", "iB of 256 MiB", "Hz of 150 MHz")
        self.ui.until("document.querySelector('.chart .line').getAttribute('d').split('L').length > 2", "the chart grows")

    def test_signal_restart_and_stop(self):
        self.stage.run(stage.job("cache", "trap 'echo reloaded' HUP; echo up; while :; do sleep 1; done"))
        alloc = self.api.running("cache")[0]
        self.ui.go(f"/allocations/{alloc['ID']}/main/logs")
        self.ui.see("up", where=".log")
        self.ui.click("Overview", near="Terminal")
        self.ui.confirm("Signal", "Send signal")
        self.ui.see("Task being sent signal SIGHUP")
        self.ui.confirm("Restart", "Restart now")
        self.ui.see("restarts: 1")
        self.ui.confirm("Stop", "Stop allocation")
        self.ui.see("Replaced by")

    def test_logs_of_several_instances_are_merged_followed_searched_and_downloaded(self):
        allocs = [one["ID"][:8] for one in self.api.running("shop", 3)]
        self.ui.go("/jobs/shop@default/logs")
        self.ui.see(*allocs, "cache is cold", "/cart/1 ", where=".log")
        last = max(map(int, re.findall(r"/cart/(\d+)", self.ui.text(".log"))))
        self.ui.see(f"/cart/{last + 2} ", where=".log")
        self.ui.fill("Search the log", "COLD")
        self.ui.see("3 of ")
        self.assertEqual(self.ui.text("mark").split(), ["cold"] * 3)
        self.ui.click("Download")
        whole = self.ui.downloaded("shop.log")
        self.assertEqual((whole.count("cache is cold"), whole.count("/cart/1 ")), (3, 3))

    def test_a_burst_over_rotated_files_loses_and_repeats_no_line(self):
        script = "echo ready; until [ -e local/go ]; do sleep 0.2; done; seq -f 'line %060.0f é' 20000; exec sleep 3600"
        self.stage.run(stage.job("burst", script))
        alloc = self.api.running("burst")[0]
        self.ui.go(f"/allocations/{alloc['ID']}/logs")
        self.ui.see("ready", where=".log")
        self.assertEqual(self.api.nomad("alloc", "exec", "-i=false", alloc["ID"], "touch", "local/go")[0], 0)
        self.ui.see("20,001 lines", "020000 é")
        self.ui.fill("Search the log", " é")
        self.ui.see("20,000 of 20,001")

    def test_files(self):
        alloc = self.api.running("shop", 3)[0]
        self.ui.go(f"/allocations/{alloc['ID']}")
        for name in ("Files", "main", "local", "index.html"):
            self.ui.click(name)
        self.ui.see("ok", where=".code")
        self.ui.click("Download")
        self.assertEqual(self.ui.downloaded("index.html"), "ok\n")
        self.ui.go(f"/allocations/{alloc['ID']}/main/fs/local")
        self.ui.see("index.html")

    def test_the_terminal_works_through_a_server_and_is_loaded_late(self):
        self.api.running("shop", 3)
        self.ui.load("/ui/exec/shop/work/main")
        self.ui.see("Run a command in a task")
        self.assertFalse([url for url in self.ui.asked_for() if "xterm" in url])
        self.ui.click("Connect")
        self.ui.see("#", where=".xterm-rows")
        self.ui.type(*"echo $((6*7))-$NOMAD_JOB_NAME; stty size", "Enter")
        self.ui.see("42-shop", where=".xterm-rows")
        self.ui.until(r"[...document.querySelectorAll('.xterm-rows > *')].some(row => /^\d\d\s1\d\d\s*$/.test(row.textContent))",
                      "the task knows the terminal's size")
        self.ui.type(*"exit 7", "Enter")
        self.ui.see("The command exited with code 7.")
        self.ui.screenshots("terminal")

    def test_the_terminal_says_why_it_is_refused(self):
        alloc = self.api.running("shop", 3)[0]
        # Exec into a raw_exec task also requires the alloc-node-exec capability, which this token lacks.
        self.ui.use_token(self.stage.token_with("exec", 'namespace "default" { policy = "write" }')["SecretID"])
        self.ui.go(f"/allocations/{alloc['ID']}/exec")
        self.ui.click("Connect")
        self.ui.see("The session ended: Permission denied")

    def test_a_websocket_without_a_valid_handshake_is_closed(self):
        alloc = self.api.running("shop", 3)[0]
        url = f"wss://127.0.0.1:{self.api.http}/v1/client/allocation/{alloc['ID']}/exec"
        url += "?task=main&command=[%22id%22]&ws_handshake=true"
        for message, reason in (("[", "handshake"), ('{"version": 2}', "handshake"), ('{"version": 1}', "Permission denied")):
            self.assertIn(reason, self.ui.run(f"""new Promise(done => {{
                const socket = new WebSocket('{url}');
                socket.onopen = () => socket.send('{message}');
                socket.onmessage = socket.onclose = event => done(event.reason ?? 'it ran');
            }})"""))
