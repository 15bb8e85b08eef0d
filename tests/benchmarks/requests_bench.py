#!/usr/bin/env python3
"""Measures the latency of /v1/agent/health while a server handles expensive requests. The goal is at most 50 ms.

    NOMAD_BIN=build/release/bin/nomad python3 tests/benchmarks/requests_bench.py [--jobs N] [KIND ...]

Each kind gets a new server with a data directory. A separate process polls its health continuously.
"""
import argparse
import bisect
import concurrent.futures
import contextlib
import http.client
import json
import multiprocessing
import os
import sys
import tempfile
import time
import urllib.parse

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "measure"))
import agents  # noqa: E402
from programs import Failed  # noqa: E402

GOAL_MS = 50
PATIENCE_SECONDS = 300
MIB = 1 << 20
TASK = {"Name": "t", "Driver": "exec", "Config": {"command": "/bin/true"}}
HCL_GROUP = 'group "g" {\n task "t" {\n driver = "exec"\n }\n}\n'


def encoded(value):
    return json.dumps(value, separators=(",", ":")).encode()


def job(name="large", of_job=None, of_group=None, of_task=None):
    group = {"Name": "g", "Tasks": [TASK | (of_task or {})]} | (of_group or {})
    return {"Job": {"ID": name, "TaskGroups": [group]} | (of_job or {}), "Diff": True}


def jobs_at_the_limit(make, too_many=32_768):
    """Registers, plans and reads the largest valid job and the smallest job over the limit."""
    def requests(port):
        def is_refused(size):
            with connect(port) as connection:
                connection.request("PUT", "/v1/validate/job", encoded(make(size)))
                answer = connection.getresponse()
                return answer.status != 200 or json.load(answer)["Error"] != ""
        refused = bisect.bisect_left(range(too_many), True, lo=1, key=is_refused)
        if not 1 < refused < too_many:
            raise Failed(f"no limit between 1 and {too_many}")
        return [request for body in (encoded(make(size)) for size in (refused - 1, refused)) for request in (
            ("PUT", "/v1/jobs", body), ("PUT", "/v1/job/large/plan", body), ("GET", "/v1/job/large", None))]
    return requests


def parse(text):
    return "PUT", "/v1/jobs/parse", encoded({"JobHCL": text})


def job_files():
    def chained(count):
        return "locals {\n l0 = 0\n" + "".join(f" l{i + 1} = local.l{i} + 1\n" for i in range(count)) + "}\n"
    doubled = 'locals {\n l0 = "x"\n' + "".join(f' l{i + 1} = "${{local.l{i}}}${{local.l{i}}}"\n' for i in range(40))
    blocks = "".join(f'constraint {{\n attribute = "a{i}"\n}}\n' for i in range(40_000))
    plain = 'job "a" {\n' + HCL_GROUP + "}\n"
    return [parse(chained(50_000) + plain), parse(chained(100_000) + plain), parse(doubled + "}\n" + plain),
            parse('job "a" {\n' + HCL_GROUP + blocks + "}\n")]


def bodies():
    return [("PUT", "/v1/jobs", encoded(job() | {"Unread": value}))
            for value in ("x" * (31 * MIB), "x" * (33 * MIB), [1] * 499_000, [1] * 501_000, [{}] * 200_000)]


def scaling():
    groups = [{"Name": f"g{i}", "Tasks": [TASK]} for i in range(16)]
    events = [{"Target": {"Group": f"g{i % 16}"}, "Message": "m" * 16_000} for i in range(300)]
    events.append({"Target": {"Group": "g0"}, "Message": "m" * (14 * MIB)})
    return ([("PUT", "/v1/jobs", encoded(job(of_job={"TaskGroups": groups})))]
            + [("PUT", "/v1/job/large/scale", encoded(event)) for event in events]
            + [("GET", "/v1/job/large/scale", None), ("GET", "/v1/operator/snapshot", None)])


def lists():
    filters = ['Status == "pending"', 'Name matches "^(j|o|b|-|[0-9])*9$"',
               " or ".join(f'Name == "none-{i}"' for i in range(200)),
               " or ".join(f'Name matches "(.*a){{{i + 1}}}x"' for i in range(100))]
    paths = ["/v1/jobs", "/v1/jobs?pretty", "/v1/jobs/statuses", "/v1/evaluations", "/v1/metrics"]
    paths += ["/v1/jobs?" + urllib.parse.urlencode({"filter": text}) for text in filters]
    return [("GET", path, None) for path in paths] + [
        ("PUT", "/v1/search/fuzzy", encoded({"Text": "job", "Context": "all"}))]


# Each function builds its requests, given the server's port.
KINDS = {
    "idle": lambda _: [("GET", "/v1/status/leader", None)] * 2000,
    "bodies": lambda _: bodies(),
    "bytes": jobs_at_the_limit(lambda n: job(of_job={"Meta": {"a": "x" * 1024 * n}}), 8192),
    "meta": jobs_at_the_limit(lambda n: job(of_job={"Meta": {f"k{i}": "v" for i in range(n)}})),
    "groups": jobs_at_the_limit(
        lambda n: job(of_job={"TaskGroups": [{"Name": f"g{i}", "Tasks": [TASK]} for i in range(n)]}), 8192),
    "tasks": jobs_at_the_limit(lambda n: job(of_group={"Tasks": [TASK | {"Name": f"t{i}"} for i in range(n)]}), 8192),
    "services": jobs_at_the_limit(
        lambda n: job(of_group={"Services": [{"Name": f"s{i}", "Provider": "nomad"} for i in range(n)]})),
    "ports": jobs_at_the_limit(
        lambda n: job(of_group={"Networks": [{"DynamicPorts": [{"Label": f"p{i}"} for i in range(n)]}]})),
    "constraints": jobs_at_the_limit(
        lambda n: job(of_job={"Constraints": [{"LTarget": f"a{i}", "Operand": "!=", "RTarget": "b"} for i in range(n)]})),
    "templates": jobs_at_the_limit(
        lambda n: job(of_task={"Templates": [{"DestPath": f"local/{i}", "EmbeddedTmpl": "a"} for i in range(n)]})),
    "cron": jobs_at_the_limit(lambda n: job(of_job={"Type": "batch", "Periodic": {"Specs": ["0 0 29 2 *"] * n}}), 1024),
    "hcl": lambda _: job_files(),
    "scaling": lambda _: scaling(),
    "lists": lambda _: lists(),
}


def connect(port):
    return contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE_SECONDS))


def send(port, method, path, body):
    """Returns the HTTP status, or 0 if the server closed the connection before reading the whole body."""
    with connect(port) as connection:
        try:
            connection.request(method, path, body, {"Accept-Encoding": "gzip"})
            answer = connection.getresponse()
            while answer.read(MIB):
                pass
            return answer.status
        except (BrokenPipeError, ConnectionResetError):
            return 0


def ask_health(port, pipe):
    """Polls until the pipe has a message. Then sends the highest latency in seconds and the number of responses."""
    longest, count = 0.0, 0
    with connect(port) as connection:
        pipe.send("ready")
        while not pipe.poll():
            began = time.monotonic()
            connection.request("GET", "/v1/agent/health")
            connection.getresponse().read()
            longest, count = max(longest, time.monotonic() - began), count + 1
    pipe.send((longest, count))


def slow_events(agent):
    status, metrics = agent.ask("GET", "/v1/metrics", timeout=PATIENCE_SECONDS)
    if status != 200:
        raise Failed(f"/v1/metrics answered {status}: {agent.last_words()}")
    counts = [one["Count"] for one in metrics["Counters"] if one["Name"].endswith("nomad.agent.slow_events")]
    if not counts:
        raise Failed("the agent has no metric nomad.agent.slow_events")
    return sum(counts)


def register_jobs(agent, count):
    def register(number):
        return send(agent.http, "PUT", "/v1/jobs", encoded(job(f"job-{number}")))
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        if set(pool.map(register, range(count))) != {200}:
            raise Failed("a job was not registered")


def measure(nomad, kind, jobs):
    with tempfile.TemporaryDirectory() as folder:
        configuration = (f'data_dir = "{folder}/data"\nbind_addr = "127.0.0.1"\n'
                         'advertise {\n http = "127.0.0.1"\n rpc = "127.0.0.1"\n serf = "127.0.0.1"\n}\n'
                         "server {\n enabled = true\n bootstrap_expect = 1\n}\n")
        with agents.Agent(nomad, folder, "server", [], configuration) as agent:
            agent.start()
            agents.wait_until([agent], "a leader", lambda: agent.ask("GET", "/v1/jobs")[0] == 200)
            if kind == "lists":
                register_jobs(agent, jobs)
            requests = KINDS[kind](agent.http)
            slow_before = slow_events(agent)
            context = multiprocessing.get_context("spawn")
            ours, theirs = context.Pipe()
            prober = context.Process(target=ask_health, args=(agent.http, theirs), daemon=True)
            prober.start()
            theirs.close()
            try:
                ours.recv()
                began = time.monotonic()
                statuses = [send(agent.http, *request) for request in requests]
                seconds = time.monotonic() - began
                time.sleep(0.5)  # keep measuring while the scheduler handles the last write
                ours.send("stop")
                longest, count = ours.recv()
            except (EOFError, OSError) as error:
                raise Failed(f"{error!r}: {agent.last_words()}") from error
            finally:
                prober.kill()
                prober.join()
            answers = ", ".join(f"{statuses.count(status)} × {status or 'closed'}" for status in sorted(set(statuses)))
            mark = "" if longest * 1000 <= GOAL_MS else f" (over {GOAL_MS})"
            return (f"| {kind} | {longest * 1000:.1f}{mark} | {slow_events(agent) - slow_before} | {count} "
                    f"| {seconds:.1f} | {answers} |")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("kinds", nargs="*", metavar="KIND", help="default: all of " + " ".join(KINDS))
    parser.add_argument("--jobs", type=int, default=10_000, help="number of jobs for the kind `lists`")
    arguments = parser.parse_args()
    if unknown := set(arguments.kinds) - set(KINDS):
        parser.error("unknown kind: " + " ".join(sorted(unknown)))
    if "NOMAD_BIN" not in os.environ:
        parser.error("set NOMAD_BIN to the program to measure")
    print(f"Load average: {os.getloadavg()[0]:.1f}\n")
    print("| kind | longest wait, ms | nomad.agent.slow_events | health answers | seconds | statuses |")
    print("| --- | --- | --- | --- | --- | --- |")
    failed = False
    for kind in arguments.kinds or KINDS:
        try:
            print(measure(os.environ["NOMAD_BIN"], kind, arguments.jobs), flush=True)
        except Failed as error:
            print(f"| {kind} | not measured: {error} | | | | |", flush=True)
            failed = True
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
