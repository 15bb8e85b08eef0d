"""Commands print the same output with this program and with HashiCorp's Nomad, each against its own agent.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import copy
import difflib
import os
import re
import shlex
import subprocess
import sys
from typing import Any, Callable
from unittest import mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "e2e"))
import skips  # noqa: E402
import support  # noqa: E402
from scheduling.deployments_test import CAREFUL, LONG_HEALTHY_TIME, NO_RETRIES  # noqa: E402
from namespaces import isolate_or_skip  # noqa: E402
from support import wait_until  # noqa: E402

OTHER = os.environ.get("OTHER_NOMAD_BIN", "")
# By default, HashiCorp's Nomad queries cloud metadata and uses a CNI path that Debian does not have.
QUIET = """
disable_update_check = true
client {
  cni_path = "/usr/lib/cni"
  options = {
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
  }
}
plugin "raw_exec" {
  config {
    enabled = true
  }
}
"""
LAUNCHED = """parameterized {
    meta_required = ["who"]
  }"""
# Patterns for output that differs between runs, each with its replacement.
CHANGING = [
    (re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)? \+0000 UTC"), "TIME"),
    (re.compile(r"reset index: \d+"), "reset index: N"),
    (re.compile(r"\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b"), "ID"),
    (re.compile(r"\b[0-9a-f]{8}\b"), "ID"),
    (re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)"), "TIME"),
    (re.compile(r"http://127.0.0.1:\d+"), "AGENT"),
    (re.compile(r"^/\S+(?= .* -page-token)", re.MULTILINE), "nomad"),
    (re.compile(r"(?<![\w/.])[\d.]+( \w*B)?(?=/[\d.]+ (MHz|\w*B))"), "USED"),
    (re.compile(r"Uptime +=.*"), "Uptime"),
    (re.compile(r"dispatch-\d+-"), "dispatch-TIME-"),
    (re.compile(r"(<?(\d+(\.\d+)?(h|m|s|ms))+|now) (ago|from now)"), "AGO"),
    (re.compile(r"(Index\s*=\s*)\d+"), r"\1N"),
    (re.compile(r"-check-index \d+"), "-check-index N"),
    (re.compile(r"Job Modify Index: \d+"), "Job Modify Index: N"),
    (re.compile(r"modify index \d+"), "modify index N"),
    (re.compile(r"stat /\S+/alloc/nothing"), "stat nothing"),
    (re.compile(r"\b(ours|theirs)\b"), "NAME"),
    # Known differences that come from job sources and evaluation annotations.
    (re.compile(r"^All scaling policies for this job were disabled .*\n", re.MULTILINE), ""),
    (re.compile(r"^Plan Annotations\nTask Group .*\nwork .*\n", re.MULTILINE), ""),
    (re.compile(r"^Problems\n(\[\w+\] .*\n( .*\n)*)+", re.MULTILINE), ""),  # an addition to `job status`
    (re.compile(r"^(Result\n.+\n|Recent Runs\n(.+\n)+\n(.+\n)+)", re.MULTILINE), ""),  # likewise
    (re.compile(r"^Author +=.*\n(Change +=.*\n)?", re.MULTILINE), ""),  # an addition to `job history`
    (re.compile(r"(?<=403 \(Permission denied): this request needs [^)]+"), ""),  # an addition: the missing capability
    (re.compile(r"^==> View .* Web UI: .*\n", re.MULTILINE), ""),  # printed on terminals only
    (re.compile(r" +"), " "),
    (re.compile(r"\s+$", re.MULTILINE), ""),
]
# Progress lines depend on when the command polls the agent.
PASSING = re.compile(r"status changed|Evaluation within deployment|Alloc \"ID\"|^ ?work |^ ?TIME$|^$"
                     r"|= (Deployment is )?running$")


def steady(text: str) -> list[str]:
    for pattern, word in CHANGING:
        text = pattern.sub(word, text)
    return text.splitlines()


class Side:
    """One program's CLI and its agent. `server` selects a different program for the agent."""

    def __init__(self, test: support.TestCase, name: str, program: str, config: str = QUIET, server: str = "") -> None:
        self.test, self.program = test, program
        self.folder = test.folder  # the CLI's working directory
        self.agent = test.agent(name, config, dev=True)
        command = [server or program, "agent", "-dev", "-config", self.agent.config]
        with open(self.agent.log, "ab") as log:
            self.agent.process = subprocess.Popen(  # pylint: disable=consider-using-with
                command, stdout=log, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL, cwd=self.agent.folder)
        self.agent.answers()
        self.begin()

    def begin(self) -> None:
        """Waits until the agent is ready for commands."""
        wait_until(lambda: self.agent.read("/v1/nodes")[0]["Status"] == "ready", "its client is ready")

    def run(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        environment = {**os.environ, "NOMAD_ADDR": self.agent.address, "NOMAD_TOKEN": self.agent.token}
        return subprocess.run([self.program, *arguments], env=environment, timeout=support.PATIENCE, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, cwd=self.folder)

    def with_ids(self, text: str) -> str:
        """Replaces ALLOC, EVAL, DEPLOYMENT and NODE with the ID of this side's oldest object of each kind."""
        lists = {"ALLOC": "/v1/job/web/allocations", "EVAL": "/v1/job/web/evaluations",
                 "DEPLOYMENT": "/v1/job/web/deployments", "NODE": "/v1/nodes"}
        return re.sub("|".join(lists), lambda word: str(min(self.read(lists[word[0]]), key=lambda one: one["CreateIndex"])["ID"]),
                      text)

    def type(self, *arguments: str) -> list[str]:
        """Runs a command and returns its output, with the exit code as the last line."""
        done = self.run(*map(self.with_ids, arguments))
        return [*steady(done.stdout), f"exit code {done.returncode}"]

    def read(self, path: str) -> Any:
        return self.agent.read(path)

    def deployment(self, status: str) -> str:
        found = wait_until(lambda: next((one for one in [self.read("/v1/job/web/deployment")]
                                         if one and one["Status"] == status), None), f"its deployment is {status}")
        return str(found["ID"])

    def canary_is_healthy(self) -> bool:
        states = (self.read("/v1/job/web/deployment") or {}).get("TaskGroups", {}).values()
        return any(one["DesiredCanaries"] == one["HealthyAllocs"] == 1 for one in states)


class Comparison(support.TestCase):
    """Base class for command comparisons. Each test fills in `sides`."""

    def setUp(self) -> None:
        super().setUp()
        self.sides: list[Side] = []
        self.differing: list[str] = []
        self.addCleanup(lambda: print("\n\n".join(self.differing), flush=True))

    def compare(self, *arguments: str | Callable[[Side], str], follows: bool = False, code_only: bool = False) -> None:
        """Runs one command on both sides. An argument may depend on the side. Set `follows` if the command monitors
        progress."""
        ours, theirs = [side.type(*[one if isinstance(one, str) else one(side) for one in arguments])
                        for side in self.sides]
        if code_only:
            ours, theirs = ours[-1:], theirs[-1:]
        if follows:
            ours, theirs = [sorted({line for line in lines if not PASSING.search(line)}) for lines in (ours, theirs)]
        shown = " ".join(one if isinstance(one, str) else "ID" for one in arguments)
        if ours != theirs:
            difference = difflib.unified_diff(theirs, ours, "theirs", "ours", lineterm="", n=1)
            self.differing.append("\n".join(["$ nomad " + shown, *difference]))

    def both(self, look: Callable[[Side], Any], what: str) -> None:
        for side in self.sides:
            wait_until(lambda side=side: look(side), f"{side.agent.name}: {what}")  # type: ignore[misc]

    def are_the_same(self) -> None:
        self.assertEqual(len(self.differing), 0, "so many commands print something else here")


# Common operator commands, run in this order against an agent that runs the job "web". JOB, ALLOC, EVAL, DEPLOYMENT and
# NODE are placeholders for each side's objects.
EVERYDAY = """
status
status web
eval status EVAL
job status
job status -short web
job status nothing
job allocs web
job allocs -t '{{range .}}{{.TaskGroup}} {{.ClientStatus}}{{end}}' web
job inspect -t '{{.ID}} {{.Type}} {{.Priority}}' web
job inspect -t '{{if .Meta.team}}y{{else}}n{{end}} {{.Meta.team}} {{len .Affinities}}' web
job inspect -t '{{range .TaskGroups}}{{.Update.HealthyDeadline}} {{range .Tasks}}{{.Config.image}}{{end}}{{end}}' web
job inspect -t '{{printf "%s %v" .Update.Stagger .Update.Stagger}} {{.Update.Stagger.Seconds}}' web
job allocs -t '{{range .}}{{with .TaskStates.main}}{{.StartedAt.Format "2006"}} {{.FinishedAt}}{{end}}{{end}}' web
alloc status -t '<{{.NextAllocation}}> {{.TaskStates.main.FinishedAt.IsZero}} {{.TaskStates.main.StartedAt}}' ALLOC
eval status -t '<{{.BlockedEval}}> {{if .FailedTGAllocs}}x{{end}}' EVAL
node status -t '{{.Meta.nothing}} {{.Attributes.nothing}}' NODE
agent-info -t '{{.Stats.nomad.leader}} {{.Config.Region}} {{.Config.TLSConfig.EnableHTTP}} {{.Member.Status}}'
job inspect nothing
job validate web.nomad.hcl
job plan -diff=false web.nomad.hcl
job plan -t '{{.Diff.Type}}' web.nomad.hcl
job run -output web.nomad.hcl -detach
job history -version 0 web
job tag apply -name first web
job history web
job revert -detach web second
job tag unset -name first web
job deployments -latest web
job dispatch web
job periodic force web
job scale -detach web 1
job eval -detach web
job start web
alloc status -short ALLOC
alloc status 00000000
alloc logs ALLOC
alloc logs -stderr ALLOC
alloc logs -tail -n 1 ALLOC
alloc logs -task nothing ALLOC
alloc fs ALLOC alloc/nothing
alloc exec ALLOC echo hello
alloc exec -task main ALLOC sh -c 'echo wrong >&2; exit 7'
alloc exec -job -group work web true
alloc exec ALLOC
alloc pause ALLOC main
alloc pause -status ALLOC main
alloc pause -state later ALLOC
node status -quiet
node status -t '{{range .}}{{.Status}} {{.SchedulingEligibility}}{{end}}'
node status ffffffff
node config
node meta apply
node meta apply rack=r2
node meta apply -unset rack
node eligibility NODE
eval list -job nothing
eval status ffffffff
eval delete EVAL
eval delete
deployment status DEPLOYMENT
deployment status ffffffff
namespace apply -description 'for tests' staging
namespace list
namespace status staging
namespace delete staging
namespace delete nothing
var put -out none app/db user=me password=secret
var get -out table app/db
var get -item user app/db
var list -out table
var get nothing
var purge app/db
service list
scaling policy list
operator scheduler set-config -memory-oversubscription=true
operator scheduler get-config
operator scheduler set-config -pause-eval-broker=true
operator scheduler set-config -pause-eval-broker=false
operator autopilot set-config -min-quorum=0
operator api /v1/job/nothing
operator api
setup vault -check
ui -show-url web
ui -show-url ALLOC
ui -show-url nothing
node pool list -per-page 1
quota init
quota list
sentinel list
recommendation list
system gc
fmt -check crooked.hcl
fmt crooked.hcl
fmt -check crooked.hcl
fmt nothing.hcl
config validate agent.hcl
config validate
var init -quiet spec.nv.hcl
var init spec.nv.hcl
job stop -detach web
job start -detach web
job stop -purge -detach web
"""
# These commands describe the agent and its machine, so they are compared only when both CLIs use the same agent.
OF_ONE_AGENT = """
server members
status nothing
job status -verbose -evals web
job allocs -verbose web
job deployments -verbose web
alloc status ALLOC
alloc fs ALLOC
alloc fs -stat ALLOC alloc
node status -verbose -os -allocs
node status -short NODE
node status NODE
node status -filter 'Name == nobody'
node meta read
node pool jobs default
eval list -verbose
deployment list -verbose
operator raft list-peers
operator autopilot get-config
operator root keyring list
license get
"""
# Only the exit codes of these commands are compared, because their wording differs.
CODES = """
nosuch
job
job nosuch
job run -nosuch
job run
job plan nothing.hcl
node drain
version
job status -h
config validate wrong.hcl
alloc
license get
server members
agent-info
"""


class EverydayTest(Comparison):
    """Runs one list of commands against our agents, against HashiCorp's agents, and against one of each."""

    def write(self, name: str, text: str) -> str:
        """Writes the file for each side."""
        for side in self.sides:
            with open(os.path.join(side.folder, name), "w", encoding="utf-8") as file:
                file.write(text)
        return name

    def type_all(self) -> None:
        for side in self.sides:
            # separate folders, because some commands write files
            side.folder = os.path.join(self.folder, "of-" + side.agent.name)
            os.makedirs(side.folder)
        self.write("web.nomad.hcl", support.job("web", "echo out; echo err >&2; exec sleep 3600", more=CAREFUL,
                                                group=NO_RETRIES))
        self.write("crooked.hcl", "a=1\nlonger = { b=2 }\n")
        self.write("agent.hcl", 'data_dir = "/tmp/nowhere"\nclient {\n  enabled = true\n}\n')
        self.write("wrong.hcl", "server {\n")
        for side in self.sides:
            side.type("job", "run", "-detach", "web.nomad.hcl")
        self.both(lambda side: side.deployment("successful"), "it runs")
        at_the_other = copy.copy(self.sides[1])
        at_the_other.program = self.sides[0].program
        with mock.patch.object(self, "sides", [at_the_other, self.sides[1]]):
            for line in OF_ONE_AGENT.strip().splitlines():
                self.compare(*shlex.split(line))
        for line in EVERYDAY.split("\n"):
            if line:
                self.compare(*shlex.split(line))
        for line in CODES.split("\n"):
            if line:
                self.compare(*shlex.split(line), code_only=True)
        self.are_the_same()

    def test_each_at_its_own_agent(self) -> None:
        self.sides = [Side(self, "ours", support.NOMAD), Side(self, "theirs", OTHER)]
        self.type_all()

    def test_both_at_agents_of_ours(self) -> None:
        self.sides = [Side(self, "ours", support.NOMAD), Side(self, "theirs", OTHER, server=support.NOMAD)]
        self.type_all()

    def test_both_at_agents_of_theirs(self) -> None:
        self.sides = [Side(self, "ours", support.NOMAD, server=OTHER), Side(self, "theirs", OTHER)]
        self.type_all()


class CommandsTest(Comparison):
    def setUp(self) -> None:
        super().setUp()
        self.sides = [Side(self, "ours", support.NOMAD), Side(self, "theirs", OTHER)]

    def release(self, number: int, script: str = "exec sleep 3600", update: str = CAREFUL) -> None:
        self.write("web.nomad.hcl", support.job("web", f"echo release {number}; {script}", count=2, more=update,
                                                group=NO_RETRIES))

    def test_plans_show_the_changes_of_every_block(self) -> None:
        file = os.path.join(os.path.dirname(os.path.abspath(__file__)), "plan.nomad.hcl")
        for side in self.sides:
            side.type("job", "run", "-detach", "-var", "n=1", file)
        # In a plan diff, Nomad labels a template's `wait` block "Template", while we label it "Wait".
        ours, theirs = [[line.replace("Wait {", "Template {") for line in side.type("job", "plan", "-var", "n=2", file)
                         if line.lstrip().startswith(("+", "-", "exit code"))] for side in self.sides]
        self.assertGreater(len(theirs), 100)
        # Our diff has more lines, because Nomad omits spread, lifecycle and task restart policies.
        self.assertEqual([line for line in difflib.ndiff(theirs, ours) if line.startswith("- ")], [])

    def test_deployments_drains_and_launches(self) -> None:
        self.release(1)
        self.compare("job", "validate", "web.nomad.hcl")
        self.compare("job", "plan", "web.nomad.hcl")
        self.compare("job", "run", "web.nomad.hcl", follows=True)
        self.both(lambda side: side.deployment("successful"), "the first version runs")
        self.compare("deployment", "list")
        self.compare("deployment", "status", lambda side: side.deployment("successful"))
        self.compare("job", "status", "web")

        self.release(2)
        self.compare("job", "plan", "web.nomad.hcl")
        self.compare("job", "run", "-detach", "web.nomad.hcl")
        self.both(Side.canary_is_healthy, "the canary is healthy")
        self.compare("job", "status", "web")
        self.compare("deployment", "status", lambda side: side.deployment("running"))
        self.compare("deployment", "pause", lambda side: side.deployment("running"))
        self.compare("deployment", "resume", "-detach", lambda side: side.deployment("paused"))
        self.compare("job", "promote", "-detach", "web")
        self.both(lambda side: side.deployment("successful"), "all follow")
        self.compare("job", "deployments", "web")
        self.compare("job", "history", "web")
        self.compare("job", "history", "-p", "web")

        self.release(3, "exit 1", LONG_HEALTHY_TIME)
        self.compare("job", "run", "-detach", "web.nomad.hcl")
        self.both(lambda side: [one["Status"] for one in side.read("/v1/job/web/deployments")].count("successful") == 3,
                  "it is given up")
        self.compare("job", "deployments", "web")
        self.compare("job", "revert", "-detach", "web", "0")
        self.compare("job", "revert", "-detach", "web", "17")
        self.compare("deployment", "fail", "-detach", lambda side: side.deployment("running"))
        self.compare("deployment", "fail", "-detach", "00000000-0000-0000-0000-000000000000")
        self.both(lambda side: side.deployment("successful"), "the version before runs again")
        self.compare("job", "scale", "-detach", "web", "1")
        self.compare("job", "scaling-events", "web")
        self.both(lambda side: side.agent.running("web"), "one is enough")

        node: Callable[[Side], str] = lambda side: str(side.read("/v1/nodes")[0]["ID"])
        self.compare("node", "eligibility", "-disable", node)
        self.compare("node", "eligibility", "-enable", node)
        self.compare("node", "drain", "-enable", "-yes", "-deadline", "2s", node, follows=True)
        self.both(lambda side: side.read("/v1/node/" + node(side))["DrainStrategy"] is None, "it is empty")
        self.compare("node", "status")
        self.compare("node", "drain", "-disable", "-yes", node)
        self.compare("node", "drain", "-enable", "-disable", node)
        self.both(lambda side: side.agent.running("web"), "its work is back")
        self.compare("node", "pool", "list")
        self.compare("node", "pool", "info", "default")
        self.compare("node", "pool", "nodes", "all")
        self.compare("node", "pool", "delete", "all")

        self.write("carry.nomad.hcl", support.job("carry", "true", "batch", more=LAUNCHED))
        self.compare("job", "run", "carry.nomad.hcl")
        self.compare("job", "dispatch", "carry")
        self.compare("job", "dispatch", "-detach", "-meta", "who=Ada", "carry")
        self.both(lambda side: side.read("/v1/jobs?prefix=carry/dispatch-")[0]["Status"] == "dead", "it has run")
        self.compare("job", "status", "carry")
        self.compare("job", "stop", "-detach", "web")
        self.compare("job", "stop", "-detach", "nothing")
        self.compare("system", "gc")
        self.are_the_same()


def main() -> None:
    """Runs the calling file's tests in isolation. Skips them if OTHER_NOMAD_BIN is not set."""
    if not OTHER:
        skips.skip_all("OTHER_NOMAD_BIN is not set")
    if not os.access(OTHER, os.X_OK):
        sys.exit(f"OTHER_NOMAD_BIN names no program: {OTHER}")
    isolate_or_skip()
    skips.main()


if __name__ == "__main__":
    main()
