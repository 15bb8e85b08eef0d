"""Tests `nomad job logs`, which prints the logs of all of a job's allocations."""

import os
import subprocess
from pathlib import Path

import skips
import support
from restart_test import CONFIG
from support import wait_until

COUNT = "n=0; while sleep 0.05; do n=$((n+1)); echo $n; done"


def prefix(alloc):
    return f"{alloc['Name'].split('.')[-1]} {alloc['ID'][:8]} main: "


def lines_of(alloc, output):
    whole = output[:output.rfind("\n") + 1]
    return [line.removeprefix(prefix(alloc)) for line in whole.splitlines() if line.startswith(prefix(alloc))]


class JobLogsTest(support.TestCase):
    def logs(self, agent, *arguments):
        code, output, errors = agent.nomad("job", "logs", *arguments)
        self.assertEqual(code, 0, errors)
        return output

    def refused(self, agent, message, *arguments):
        code, _, errors = agent.nomad("job", "logs", *arguments)
        self.assertEqual(code, 1)
        self.assertIn(message, errors)

    def submit(self, agent, name, script, **parts):
        code, _, errors = agent.nomad("job", "run", "-detach", "-", stdin=support.job(name, script, **parts))
        self.assertEqual(code, 0, errors)

    def follow(self, agent, *arguments):
        """Returns the process, and a function that returns the lines of an allocation so far."""
        path = Path(self.folder, "followed")
        with path.open("w") as output:
            process = subprocess.Popen([support.NOMAD, "job", "logs", "-f", *arguments], stdout=output, stderr=output,
                                       env=os.environ | agent.cli_variables())
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process, lambda alloc: lines_of(alloc, path.read_text())

    def test_every_instance_and_both_streams(self):
        agent = self.dev_agent()
        self.submit(agent, "sum", "seq -f %0900g 3; printf bad$NOMAD_ALLOC_INDEX >&2", kind="batch", count=2)
        allocs = sorted(agent.in_state("sum", "complete", 2), key=prefix)
        long = [f"{number:0900}" for number in (1, 2, 3)]
        whole = [prefix(one) + line for at, one in enumerate(allocs) for line in [*long, f"bad{at}"]]
        wait_until(lambda: self.logs(agent, "sum").splitlines() == whole, "all lines are printed in order")
        self.assertCountEqual(self.logs(agent, "-f", "sum").splitlines(), whole)
        self.assertEqual(lines_of(allocs[1], self.logs(agent, "-stderr", "-group", "work", "sum")), ["bad1"])
        self.assertEqual(lines_of(allocs[0], self.logs(agent, "-stdout", "-n", "2", "sum")), long[1:])
        self.assertEqual(self.logs(agent, "-n", "0", "sum"), "")
        self.refused(agent, 'No task of job "sum" matches', "-task", "other", "sum")
        self.refused(agent, "No job(s) with prefix", "other")

    def test_following_takes_up_replacements_and_ends_with_the_job(self):
        agent = self.dev_agent()
        self.submit(agent, "web", "seq 3; exec sleep 3600")
        old = agent.running("web")[0]
        wait_until(lambda: "3" in lines_of(old, self.logs(agent, "web")), "the task has written")
        process, lines = self.follow(agent, "-n", "1", "web")
        wait_until(lambda: lines(old), "the tail is printed")
        agent.nomad("alloc", "stop", "-detach", old["ID"])
        agent.in_state("web", "complete")
        new = agent.running("web")[0]
        wait_until(lambda: "3" in lines(new), "the replacement is followed")
        self.assertEqual(lines_of(old, self.logs(agent, "web")), [])
        agent.nomad("job", "stop", "-detach", "web")
        self.assertEqual(process.wait(support.PATIENCE), 0)
        self.assertEqual((lines(old), lines(new)), (["3"], ["1", "2", "3"]))
        self.refused(agent, "Use -all", "web")
        self.assertEqual(lines_of(old, self.logs(agent, "-all", "web")), ["1", "2", "3"])

    def test_no_line_is_lost_or_repeated_when_the_agent_restarts(self):
        agent = self.combined_agent("one", CONFIG)
        # While the agent is down, the first task writes enough to rotate its log.
        burst = f"seq 5; until [ -e {self.folder}/down ]; do sleep 0.1; done; seq 6 200000; touch {self.folder}/done; sleep 3600"
        self.submit(agent, "web", f"if [ $NOMAD_ALLOC_INDEX = 0 ]; then {burst}; else {COUNT}; fi", count=2)
        fast, slow = sorted(agent.running("web", 2), key=prefix)
        _, lines = self.follow(agent, "web")
        wait_until(lambda: lines(fast) and lines(slow), "both are followed")
        agent.crash()
        self.write("down", "")
        wait_until(Path(self.folder, "done").exists, "the task has written")
        before = len(lines(slow))
        agent.start()
        wait_until(lambda: "200000" in lines(fast) and len(lines(slow)) > before + 40, "both are followed again")
        for numbers in lines(fast), lines(slow):
            self.assertEqual([(at, line) for at, line in enumerate(numbers, 1) if line != str(at)][:3], [])

    def test_a_parent_shows_its_latest_run(self):
        agent = self.dev_agent()
        self.submit(agent, "greet", "echo $NOMAD_META_who", kind="batch", more='parameterized { meta_required = ["who"] }')
        self.refused(agent, "has no runs", "greet")
        for who in ("ada", "bob"):
            run = agent.request("PUT", "/v1/job/greet/dispatch", {"Meta": {"who": who}}).json()["DispatchedJobID"]
            self.assertEqual(self.logs(agent, "-f", "greet"), f"{prefix(agent.allocs(run)[0])}{who}\n")

    def test_a_parent_passes_over_runs_that_wait(self):
        agent = self.dev_agent()
        self.submit(agent, "one", "echo up; exec sleep 3600", kind="batch", more="parameterized { max_concurrent = 1 }")
        runs = [agent.request("PUT", "/v1/job/one/dispatch", {}).json()["DispatchedJobID"] for _ in range(2)]
        agent.running(runs[0])
        wait_until(lambda: self.logs(agent, "one").endswith("up\n"), "the log of the first run is shown")

    def test_more_logs_than_can_be_followed(self):
        agent = self.dev_agent()
        self.submit(agent, "many", "echo up; exec sleep 3600", count=41)
        allocs = agent.running("many", 41)
        self.refused(agent, "Cannot follow 82 logs", "-f", "many")
        _, lines = self.follow(agent, "-stdout", "many")
        wait_until(lambda: all(lines(one) == ["up"] for one in allocs), "all are followed")
        self.assertEqual([line.split()[0] for line in self.logs(agent, "many").splitlines()], [f"work[{at}]" for at in range(41)])


if __name__ == "__main__":
    skips.main()
