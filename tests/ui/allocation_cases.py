"""Tests the allocation pages: events, charts, checks, files and the handshake of a terminal."""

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
        self.assertTrue(self.ui.run("document.querySelector('.chart').getBoundingClientRect().bottom < innerHeight"))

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
