"""Tests the log view: scrolling, following, searching, formats, and the choice of allocations."""

import json
import os
import re
import subprocess

import stage
from support import wait_until

VISIBLE = """(() => {
    const box = document.querySelector('.log').getBoundingClientRect();
    return [...document.querySelectorAll('.log-text')].map(one => [one.textContent, one.getBoundingClientRect()])
        .filter(([, at]) => at.bottom > box.top && at.top < box.bottom).map(([text, at]) => [text, Math.round(at.top)]);
})()"""
WAIT = "until [ -e local/go ]; do sleep 0.2; done; "


class LogCase(stage.Case):
    def start(self, name, script, files=2):
        """Runs a job until the test ends, and returns its allocation's ID."""
        text = stage.job(name, script + "; exec sleep 3600", memory=16)
        self.stage.run(text.replace("max_files     = 2", f"max_files = {files}").replace("size = 10", "size = 100"))
        self.addCleanup(self.api.request, "DELETE", f"/v1/job/{name}?purge=true")
        return self.api.running(name)[0]["ID"]

    def written(self, alloc, text):
        url = f"/v1/client/fs/logs/{alloc}?task=main&type=stdout&origin=end&offset=200&plain=true"
        wait_until(lambda: text in self.api.request("GET", url).text(), f"the task has written {text!r}")

    def release(self, alloc):
        self.assertEqual(self.api.nomad("alloc", "exec", "-i=false", alloc, "touch", "local/go")[0], 0)

    def visible(self):
        self.ui.drawn()
        return self.ui.run(VISIBLE)

    def sees_line(self, text):
        self.ui.until(f"{VISIBLE}.some(([text]) => text.includes({json.dumps(text)}))", f"{text!r} is in view")

    def scroll(self, expression):
        self.ui.run(f"(box => box.scrollTop = {expression})(document.querySelector('.log'))")

    def block_logs(self):
        """Makes requests for logs fail, as they do when a client is down."""
        self.ui.call("Network.setBlockedURLs", urls=["*/fs/logs/*"])
        self.addCleanup(self.ui.call, "Network.setBlockedURLs", urls=[])

    def lines(self):
        return [text for text, _ in self.visible()]

    def status(self, *texts):
        self.ui.see(*texts, where=".log-status")


class Logs(LogCase):
    def test_access_logs_are_merged_by_time(self):
        lines = ["10.0.0.1 - - [31/Jan/2026:23:59:58 +0000] GET /a", "10.0.0.2 - - [01/Feb/2026:00:59:59 +0100] GET /b",
                 "1:M 01 Feb 2026 00:00:00.250 * Ready", "2026/02/01 00:00:01 [error] no upstream"]
        alloc = self.start("access", "; ".join(f"echo '{lines[at]}' >&{1 + at % 2}" for at in (1, 3, 0, 2)))
        self.written(alloc, "Ready")
        self.ui.go("/jobs/access@default/logs")
        self.sees_line("no upstream")
        self.assertEqual(self.lines(), lines)

    def test_the_window_agrees_with_logs_that_grow_and_rotate(self):
        """NOMAD_UI_LOG_SEEDS sets the number of generated runs."""
        script = subprocess.run(["esbuild", os.path.join(os.path.dirname(__file__), "log_model.js"), "--bundle",
                                 "--global-name=model"], check=True, capture_output=True, text=True).stdout
        self.ui.run(script)
        for seed in range(5, 5 + int(os.environ.get("NOMAD_UI_LOG_SEEDS", 4))):
            self.assertEqual(self.ui.run(f"model.failures({seed}, 1)"), [])
        self.assertTrue(self.ui.run("model.mergesByTime()"))
        self.assertEqual(self.ui.run("model.linesAfterUntimed()"), [5000, 5000])
        self.assertEqual(self.ui.run("model.linesAfterReturn()"), 10)
        for line, text, level in (
                ('{"id":12345678901234567890,"level":50,"msg":"a \\"b\\"","o":{"k":[1,"}"]},"time":1700000000000}',
                 '2023-11-14T22:13:20.000Z ERROR a "b" id=12345678901234567890 o={"k":[1,"}"]}', 4),
                ('level=warn msg="disk full" path="/a b" n=', 'WARN  disk full path="/a b" n=', 3),
                ('{"level":"info",', '{"level":"info",', -1), ("a=b and more", "a=b and more", -1), ("{}", "{}", -1),
                ("2026/01/01 [error] 7#7: no", "2026/01/01 [error] 7#7: no", 4), ("no error here", "no error here", -1),
                ("\x1b]0;title\x07\x1b[2K\x1b[38;5;999mINFO\x1b[m a\x00\r", r"INFO a\x00", 2),
                ("a long one\r\x1b[Kshort", "short", -1), ("😀😀c\rx", "x😀c", -1), ("ab\b\b\bc", "cb", -1),
                ("50%\x1b[2K\x1b[1GERROR", "ERROR", 4), ("abc\rx\x1b[K\r", "x", -1), ("E0102 is a code", "E0102 is a code", -1)):
            self.assertEqual(self.ui.run(f"model.shown({json.dumps(line)})"), [text, level])

    def test_instances_are_merged_followed_searched_and_downloaded(self):
        allocs = [one["ID"][:8] for one in self.api.running("shop", 3)]
        self.ui.go("/jobs/shop@default/logs")
        self.ui.see(*allocs, "/cart/", where=".log")
        last = max(map(int, re.findall(r"/cart/(\d+)", self.ui.text(".log"))))
        self.sees_line(f"/cart/{last + 2} ")
        self.ui.screenshots("logs")
        self.ui.fill("Search the log", "COLD")
        self.status("3 of ")
        self.assertEqual(self.ui.text("mark").split(), ["cold"] * 3)
        self.assertIn("search=COLD", self.ui.path())
        self.ui.click("Download")
        whole = self.ui.downloaded("shop.log")
        self.assertEqual((whole.count("cache is cold"), whole.count("/cart/1 ")), (3, 3))

    def test_a_burst_over_rotated_files_loses_and_repeats_no_line(self):
        alloc = self.start("burst", f"echo ready; {WAIT} seq -f 'line %060.0f é' 20000")
        self.ui.go(f"/allocations/{alloc}/logs")
        self.sees_line("ready")
        self.release(alloc)
        self.status("20,001 lines")
        self.sees_line("020000 é")
        self.ui.fill("Search the log", " é")
        self.status("20,000 of 20,001")

    def test_a_followed_log_stands_still_while_it_is_read_or_selected(self):
        alloc = self.start("steady", "seq -f 'line %0250.0f' 3000; n=0; while sleep 0.3; do n=$((n+1)); echo more $n; done")
        self.ui.go(f"/allocations/{alloc}/logs")
        self.sees_line("more ")
        self.scroll("box.scrollTop - 3000")
        self.status("paused")
        before = self.visible()
        self.ui.until("/^([5-9]|\\d\\d+) new lines/.test(user.text('.log-new'))", "several lines have arrived")
        self.assertEqual(self.visible(), before)
        # Older lines are added above the ones in view, and have other heights than those assumed for them.
        loaded = int(self.ui.text(".log-status").split()[0].replace(",", ""))
        before = self.ui.run(f"""new Promise(done => {{
            document.querySelector('.log').scrollTop = 300;
            requestAnimationFrame(() => requestAnimationFrame(() => done({VISIBLE})));
        }})""")
        self.ui.until(f"parseInt(user.text('.log-status').replace(',', '')) > {loaded + 300}", "more is loaded")
        self.assertEqual(self.visible(), before)
        self.ui.run("document.querySelector('.log-new').click()")
        self.status("following")
        self.sees_line("more ")
        selected = self.ui.run("getSelection().selectAllChildren([...document.querySelectorAll('.log-text')].pop());"
                               "String(getSelection())")
        before = self.visible()
        self.ui.until("/^([3-9]|\\d\\d+) new lines/.test(user.text('.log-new'))", "several lines have arrived")
        self.assertEqual(self.visible(), before)
        self.ui.screenshots("logs-selected")
        self.scroll("box.scrollTop - 5000")
        self.assertNotEqual(self.visible(), before)
        self.assertEqual(self.ui.run("String(getSelection())"), selected)

    def test_a_log_beyond_the_memory_limit_is_scrolled_and_searched_to_its_first_line(self):
        alloc = self.start("long", "echo first; echo needle 1; seq -f 'row %030.0f' 60000; echo needle 2;"
                                   "seq -f 'row %030.0f' 60001 120000; echo last", files=9)
        self.written(alloc, "last")
        self.ui.go(f"/allocations/{alloc}/logs")
        self.sees_line("last")
        self.ui.click("Go to the beginning")
        self.sees_line("first")
        self.ui.see("The log begins here.", where=".log")
        self.ui.until(f"(document.querySelector('.log').scrollTop = 1e9, parseInt({VISIBLE}[0]?.[0].slice(4)) > 32000)",
                      "scrolling down passes the end of the first file")
        self.ui.click("Go to the end")
        self.sees_line("last")
        self.ui.fill("Search the log", "needle")
        self.status("2 of 120,004 lines match")
        self.ui.click("Show in context")
        self.sees_line("first")
        self.sees_line("row 000000000000000000000000000003")
        self.ui.click("Next match")
        self.sees_line("60001")
        self.assertEqual(self.ui.text(".log [aria-current] .log-text"), "needle 2")
        self.ui.screenshots("logs-context")
        self.ui.click("Next match")
        self.status("There is no later match.")
        self.sees_line("needle 2")
        self.assertLess(self.ui.run("document.querySelectorAll('.log-text').length"), 200)
        self.assertLessEqual(int(re.search(r"of ([\d,]+)", self.ui.text(".log-status"))[1].replace(",", "")), 50000)

    def test_patterns_colours_levels_and_odd_bytes(self):
        alloc = self.start("formats", "; ".join((
            r"printf '\033[31m<b>red</b>\033[0m plain\n' | tee local/colours", "printf '%050db\\n' 0",
            """echo '{"level":"error","msg":"payment failed","order":77}'""", "echo '  at charge (pay.js:3)'",
            "echo 'level=info msg=started port=80'", r"printf 'bytes \000\377\n'", "printf '%0100000d end\\n' 0",
            r"printf 'caf\303'", WAIT + r"printf '\251 au lait\n'")))
        self.ui.go(f"/allocations/{alloc}/logs?type=stdout")
        self.sees_line("caf")
        self.release(alloc)
        self.sees_line("café au lait")
        self.ui.click("Go to the beginning")
        self.ui.see("<b>red</b> plain", "ERROR payment failed order=77", "INFO  started port=80", "bytes \\x00\ufffd",
                    "Show 63,536 more characters", where=".log")
        self.assertEqual(self.ui.run("document.querySelector('.log-text span').style.color"), "rgb(255, 123, 114)")
        self.ui.screenshots("logs-formats")
        self.ui.choose("Lowest level", "warn and above")
        self.status("2 of 9 lines match")
        self.ui.click("Raw")
        self.ui.see('"msg":"payment failed"', "at charge", where=".log")
        self.ui.click("Raw")
        self.ui.choose("Lowest level", "All levels")
        self.ui.click("Regex")
        for pattern, message in (("(", "not a valid regular expression"), ("(0+)+$", "takes too long")):
            self.ui.fill("Search the log", pattern)
            self.ui.see(message, "payment failed")
        self.ui.fill("Search the log", r"(order|port)=\d+")
        self.status("2 of 9 lines match")
        self.assertEqual(self.ui.text("mark").replace("\n", ""), "order=77port=80")
        self.ui.go(f"/allocations/{alloc}/logs?type=stdout")
        self.ui.click("Wrap")
        self.ui.until("(box => box.scrollWidth > 5 * box.clientWidth)(document.querySelector('.log'))", "lines are not wrapped")
        self.ui.click("Wrap")
        self.ui.go(f"/allocations/{alloc}/fs/main/local/colours")
        self.ui.see("<b>red</b> plain", where=".code")
        self.assertEqual(self.ui.text(".code span"), "<b>red</b>")

    def test_a_log_does_not_begin_where_older_lines_cannot_be_read(self):
        alloc = self.start("cut", "seq -f 'line %0250.0f' 2000; echo last")
        self.written(alloc, "last")
        self.ui.go(f"/allocations/{alloc}/logs")
        self.sees_line("last")
        self.block_logs()
        self.scroll("0")
        self.ui.see("Some logs cannot be read now.")
        self.assertEqual(self.ui.text(".log-heading"), "Older lines cannot be read now.")
        self.status("loaded lines")
        self.ui.fill("Search the log", "absent")
        self.status("0 of ")
        self.ui.click("Previous match")
        self.status("Older lines cannot be searched now.")
        self.assertEqual(self.ui.text(".log-heading"), "Older lines cannot be read now.")

    def test_carriage_returns_overwrite_the_line_unless_it_is_raw(self):
        alloc = self.start("progress", r"printf '\rstep 1 of 2'; " + WAIT + r"printf '\r\033[31mstep 2\033[0m\nend\n'")
        self.ui.go(f"/allocations/{alloc}/logs")
        self.sees_line("step 1")
        self.release(alloc)
        self.sees_line("end")
        self.assertEqual(self.lines(), ["step 2 of 2", "end"])
        self.assertEqual(self.ui.text(".log-text span"), "step 2")
        self.ui.click("Raw")
        self.addCleanup(self.ui.run, "localStorage.removeItem('nomadLogsRaw')")
        self.sees_line(r"\rstep 1 of 2\rstep 2")

    def test_the_level_filter_knows_klog(self):
        alloc = self.start("klog", "for level in I W E F; do echo $level'0102 15:04:05.123456 1 a.go:7] no ERROR'; done")
        self.ui.go(f"/allocations/{alloc}/logs")
        self.sees_line("F0102")
        self.ui.choose("Lowest level", "error only")
        self.status("lines match")
        self.assertEqual([text[0] for text in self.lines()], ["E", "F"])

    def test_lines_without_times_are_not_placed_after_their_last_write(self):
        # The times are local ones, eight hours behind UTC.
        alloc = self.start("mixed", "say() { echo $(TZ=PST8 date +%FT%T) $1; }; say before; echo cold >&2; sleep 2; say after")
        self.written(alloc, "after")
        self.ui.go(f"/allocations/{alloc}/logs")
        self.sees_line("after")
        self.assertEqual([text.split()[-1] for text in self.lines()], ["before", "cold", "after"])
        # This token cannot ask for the times of files.
        rules = 'namespace "default" { capabilities = ["read-job", "read-logs"] }'
        self.ui.go("/settings/tokens")
        self.ui.use_token(self.stage.token_with("logs-only", rules)["SecretID"])
        self.ui.go(f"/allocations/{alloc}/logs")
        self.sees_line("after")
        self.assertEqual([text.split()[-1] for text in self.lines()], ["cold", "before", "after"])

    def test_a_job_offers_its_failed_and_replaced_allocations(self):
        self.start("flip", "echo version one")
        wait_until(lambda: self.api.request("GET", "/v1/job/flip").json()["Stable"], "the first version is stable")
        update = 'auto_revert = true\n canary = 1\n progress_deadline = "0s"'
        self.stage.run(stage.job("flip", "echo cannot start >&2; exit 1", memory=16, update=update)
                       .replace("attempts = 3", "attempts = 0").replace('"100ms"', '"20s"'))
        wait_until(lambda: self.api.request("GET", "/v1/job/flip").json()["Version"] == 2, "the job is reverted")
        self.ui.go("/jobs/flip@default/logs")
        self.sees_line("version one")
        self.assertNotIn("cannot start", self.ui.text(".log"))
        self.ui.click("Show the logs of 1 failed allocation")
        self.sees_line("cannot start")
        self.ui.choose("Status", "Any status")
        self.sees_line("version one")
        self.ui.choose("Version", "Version 1")
        self.ui.see_no("version one")
        self.sees_line("cannot start")
        self.ui.choose("Version", "All versions")
        self.ui.click("Choose allocations")
        self.ui.see("failed", "running", where="dialog")
        self.ui.screenshots("logs-choice")
        self.ui.fill("Find allocations", "FAIL")
        self.ui.see_no("running", where="dialog")
        self.ui.run("document.querySelector('dialog [type=checkbox]').click()")
        self.ui.submit_dialog("Show logs")
        self.ui.see("1 allocation chosen", "cannot start")
        self.ui.see_no("version one")

    def test_any_allocation_of_a_large_job_can_be_chosen(self):
        self.stage.run(stage.job("many", "echo I am $NOMAD_ALLOC_INDEX.; exec sleep 3600", memory=16, count=14)
                       .replace("cpu    = 150", "cpu    = 20"))
        self.addCleanup(self.api.request, "DELETE", "/v1/job/many?purge=true")
        allocs = self.api.running("many", 14)
        self.ui.go("/jobs/many@default/logs")
        self.ui.see("These are the newest 12 of 14 allocations.", "12 lines")
        shown = self.ui.text(".log")
        other = next(one for one in allocs if one["ID"][:8] not in shown)
        self.ui.click("Choose allocations")
        self.ui.fill("Find allocations", other["Name"])
        self.ui.click(f"{other['Name']} ({other['ID'][:8]})")
        self.ui.submit_dialog("Show logs")
        self.status("1 line ")
        self.sees_line(f"I am {other['Name'][len('many.work['):-1]}.")

    def test_quiet_logs_are_asked_less_and_less_often(self):
        alloc = self.start("quiet", "echo hello")
        self.written(alloc, "hello")
        self.ui.go(f"/allocations/{alloc}/logs?type=stdout")

        def times():
            self.ui.drawn()
            sent = [event["params"] for event in self.ui.events if event.get("method") == "Network.requestWillBeSent"]
            found = [one["timestamp"] for one in sent if f"/fs/logs/{alloc}" in one["request"]["url"]]
            return len(found) >= 5 and found
        found = wait_until(times, "the log has been polled")
        self.assertGreater(found[4] - found[3], 1.9)
