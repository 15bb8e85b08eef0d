#!/usr/bin/env python3
"""Measures the web UI's first paint, size and page load times in a large cluster. Prints a Markdown table.

    NOMAD_BIN=build/release/bin/nomad python3 tests/benchmarks/ui_bench.py [--jobs N] [--without PROGRAM]

One real server holds the jobs, each with ten allocations. Real clients register and are then killed, so the allocations
stay pending. `--without` names a build without the UI, for comparing size and idle memory.
"""
import argparse
import concurrent.futures
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time

TESTS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path += [os.path.join(TESTS, *folder) for folder in (("e2e",), ("ui",), ("simulator", "report"))]
import support  # noqa: E402
from browser import Browser  # noqa: E402

NODES = 100
SERVER = 'server {\n enabled = true\n bootstrap_expect = 1\n min_heartbeat_ttl = "2h"\n}\n'
CLIENT = ('client {\n enabled = true\n servers = ["127.0.0.1:%d"]\n cpu_total_compute = 100000\n memory_total_mb = 100000\n'
          ' options = { "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }\n}\n')
# Measures the time from the action until the frame after the text appears.
TIMED = """(async () => {
  const began = performance.now(), frame = () => new Promise(requestAnimationFrame);
  %s;
  while (!document.querySelector('main').textContent.includes(%s) && performance.now() - began < 50000) await frame();
  await frame();
  return performance.now() - began;
})()"""
GO = "history.pushState(null, '', '/ui%s'); dispatchEvent(new Event('popstate'))"


def row(what, value):
    print(f"| {what} | {value} |", flush=True)


def spread(times):
    return f"{statistics.median(times):.0f} ms ({min(times):.0f} to {max(times):.0f})"


def fill(folder, server, jobs):
    def join(number):
        client = support.Agent(folder, f"node-{number:03}", CLIENT % server.rpc).start()
        try:
            support.wait_until(lambda: time.sleep(1) or server.nodes()[client.name]["Status"] == "ready", "a node is ready", 120)
        finally:
            client.crash()
    with concurrent.futures.ThreadPoolExecutor(50) as pool:
        list(pool.map(join, range(NODES)))
    parsed = server.request("PUT", "/v1/jobs/parse", {"JobHCL": support.job("x", count=10)}).json()
    parsed["TaskGroups"][0]["Update"] = {"ProgressDeadline": 7200 * 10**9}
    parsed["TaskGroups"][0]["EphemeralDisk"] = {"SizeMB": 10}

    def register(number):
        answer = server.request("PUT", "/v1/jobs", {"Job": parsed | {"ID": f"job-{number:05}", "Name": None}}, 300)
        assert answer.status == 200, answer.text()
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(register, range(jobs)))
    support.wait_until(lambda: time.sleep(1) or server.read("/v1/overview")["Allocations"]["starting"] == 10 * jobs,
                       "all allocations are placed", 600)


def first_load(browser, rounds):
    paints, contents, sizes = [], [], []
    browser.call("Network.setCacheDisabled", cacheDisabled=True)
    browser.call("Page.addScriptToEvaluateOnNewDocument", source="""new MutationObserver(() => {
        if (document.querySelector('.tiles')) window.drawnAt ??= performance.now(); }).observe(document, {childList: true,
                                                                                                          subtree: true})""")
    for _ in range(rounds):
        browser.load("/ui/")
        contents.append(browser.until("window.drawnAt", "the overview is drawn"))
        paints.append(browser.until("performance.getEntriesByName('first-contentful-paint')[0]?.startTime", "it is painted"))
        sizes.append(browser.run("""['transferSize', 'decodedBodySize'].map(size =>
            performance.getEntries().reduce((sum, one) => sum + (one[size] ?? 0), 0) / 1024)"""))
    row("first paint, empty cache", spread(paints))
    row("... until the overview has its data", spread(contents))
    row("... transferred, with the API's answers", "{:.0f} KiB ({:.0f} KiB unpacked)".format(*max(sizes)))


def pages(browser, jobs, rounds):
    last = f"job-{jobs - 1:05}"
    for what, start, action, text in (
            ("overview", None, GO % "/", "Activity"),
            ("list of jobs", None, GO % "/jobs", "job-00049"),
            ("... its next page", "/jobs", "user.click('Next')", "job-00099"),
            ("... filtered by name", None, GO % f"/jobs?search={last}", "0/10"),
            ("... filtered by health", None, GO % "/jobs?health=problems", "No job matches"),
            ("a job", None, GO % f"/jobs/{last}@default", "work[0]"),
            ("list of allocations", None, GO % "/allocations", "work[0]"),
            ("... filtered by name", None, GO % "/allocations?search=job-00000", "work[0]"),
            ("... filtered by a status that none has", None, GO % "/allocations?status=failed", "No allocations"),
            ("evaluations", None, GO % "/evaluations", "Triggered by"),
            ("topology", None, GO % "/topology", "Memory"),
            ("clients", None, GO % "/clients", "node-049")):
        times = []
        for _ in range(rounds):
            browser.go("/nowhere")
            browser.see("No such page")
            if start:
                browser.go(start)
                browser.see("Next")
            times.append(browser.run(TIMED % (action, json.dumps(text))))
            browser.see(text)
        row(what, spread(times))


def footprint(folder, name, program, rounds):
    stripped = os.path.join(folder, f"{name}.stripped")
    subprocess.run(["strip", "-o", stripped, program], check=True)
    own = []
    for number in range(rounds):
        agent = support.Agent(folder, f"{name}-{number}", dev=True).start(program=program)
        try:
            agent.answers().node_is(agent.name, "ready")
            time.sleep(1)
            own.append(agent.allocated_bytes() // 1024)
        finally:
            agent.crash()
    row(f"{name} the UI: stripped program; an idle agent's own memory",
        f"{os.path.getsize(stripped) // 1024:,} KiB; {statistics.median(own):,} KiB ({min(own):,} to {max(own):,})")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--jobs", type=int, default=5000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--without", metavar="PROGRAM")
    arguments = parser.parse_args()
    row(f"{arguments.jobs:,} jobs, {10 * arguments.jobs:,} allocations, {NODES} nodes", f"median of {arguments.rounds} (range)")
    row("---", "---")
    folder = tempfile.mkdtemp(prefix="nomad-ui-bench-")
    server = support.Agent(folder, "server", SERVER, ["-log-level=warn"]).start()
    browser = None
    try:
        support.wait_until(server.leader, "the server leads")
        fill(folder, server, arguments.jobs)
        browser = Browser(server.address)
        first_load(browser, arguments.rounds)
        pages(browser, arguments.jobs, arguments.rounds)
        if arguments.without:
            footprint(folder, "without", arguments.without, arguments.rounds)
            footprint(folder, "with", support.NOMAD, arguments.rounds)
        row("load average", f"{os.getloadavg()[0]:.1f}")
    finally:
        if browser:
            browser.close()
        server.crash()
        support.remove_folder(folder)


if __name__ == "__main__":
    main()
