"""Driver plugins that were built for HashiCorp's Nomad behave the same under both programs.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped. Each case needs a plugin:

    OTHER_RAW_EXEC_PLUGIN  Nomad's drivers/rawexec behind plugins.ServeCtx, under its own name or that in OTHER_RAW_EXEC_NAME
    OTHER_PODMAN_PLUGIN    hashicorp/nomad-driver-podman"""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import threading
import time
import unittest

from commands_test import OTHER, main, support
import podman_engine
from commands.alloc_exec_test import Terminal
from host_network import fetch

wait_until = support.wait_until
RAW_EXEC = os.environ.get("OTHER_RAW_EXEC_PLUGIN", "")
PODMAN = os.environ.get("OTHER_PODMAN_PLUGIN", "")
SERVER = "disable_update_check = true\nserver {\n enabled = true\n bootstrap_expect = 1\n}\n"
CLIENT = """
disable_update_check = true
plugin_dir           = "{plugins}"
telemetry {{
  publish_allocation_metrics = true
}}
client {{
  enabled           = true
  servers           = ["127.0.0.1:{rpc}"]
  cni_path          = "/usr/lib/cni"
  network_interface = "lo"
  options = {{
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
    "driver.allowlist"     = "{driver}"
  }}
}}
plugin "under-test" {{
  config {{
    {config}
  }}
}}
"""
JOB = """
job "{name}" {{
  type = "{kind}"
  group "work" {{
    restart {{ attempts = 0 }}
    reschedule {{
      attempts  = 0
      unlimited = false
    }}
    {group}
    task "main" {{
      driver       = "{driver}"
      kill_signal  = "SIGQUIT"
      kill_timeout = "2s"
      config {{
        command = "/bin/sh"
        args    = ["-c", {script}]
        {config}
      }}
      template {{
        data        = "from {{{{ env \\"NOMAD_TASK_NAME\\" }}}}"
        destination = "local/text"
      }}
      resources {{
        cpu    = 50
        memory = 64
      }}
    }}
  }}
}}
"""
STEADY = """trap 'echo got USR1' USR1; trap 'echo ends by QUIT; exit 7' QUIT; trap 'echo ends by TERM; exit 8' TERM
echo pid $$; echo $(cat $NOMAD_TASK_DIR/text); echo to stderr >&2; while :; do sleep 0.1; done"""
STUBBORN = "trap '' QUIT TERM; echo pid $$; while :; do sleep 0.1; done"


def reap_orphans():
    """The test is process 1, and Nomad waits for a zombie as for a running process. A child that was started by someone
    else is recognized by having had another parent."""
    foreign = set()
    while True:
        for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
            with contextlib.suppress(OSError, IndexError):
                if pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[1] != "1":
                    foreign.add(pid)
                elif pid in foreign:
                    os.waitpid(pid, os.WNOHANG)
        time.sleep(0.25)


def setUpModule():
    threading.Thread(target=reap_orphans, daemon=True).start()


class Steps:
    """What is done under both programs. A subclass names the plugin and finds a task's process."""

    plugin_config = task_config = ""

    def submit(self, name, script, kind="service", config="", group=""):
        self.run_job(self.server, name, JOB.format(name=name, kind=kind, driver=self.driver, script=json.dumps(script),
                                                   config=f"{self.task_config}\n{config}", group=group))

    def plugin(self):
        """The client's child that runs the plugin. Executors run the same file, but have arguments."""
        def look():
            found = [support.Process(pid) for pid in os.listdir("/proc")
                     if pid.isdigit() and support.command_line_of(pid) == f"{self.program}\0".encode()]
            return len(found) == 1 and found[0]
        return wait_until(look, "one process of the plugin runs")

    def events(self, alloc):
        """Our client also tells a task when its plugin exits and returns."""
        return [(event["Type"], event["ExitCode"], event["Signal"]) for event in self.task_state(self.server, alloc)["Events"]
                if not event["DisplayMessage"].startswith("Driver plugin")]

    def lines(self, alloc, *flags):
        """Without the prefix that Podman gives to each line and each part of a line."""
        return re.sub(r"(?m)^\S+ std\w+ (P (.*)\n|F )", r"\2", self.server.logs(alloc, *flags)).splitlines()

    def execute(self, alloc, script, stdin=""):
        return self.server.nomad("alloc", "exec", "-t=false", alloc["ID"], "/bin/sh", "-c", script, stdin=stdin)

    def responds(self, alloc, count):
        """The task can be entered and signalled, and its output is still collected."""
        wait_until(lambda: self.execute(alloc, "echo in")[:2] == (0, "in\n"), "exec works")
        self.assertEqual(self.server.nomad("alloc", "signal", "-s", "SIGUSR1", alloc["ID"])[0], 0)
        wait_until(lambda: self.lines(alloc).count("got USR1") >= count, "the task reports the signal")

    def start_client(self, program):
        self.client.start(program=program).answers()
        wait_until(lambda: (self.server.nodes()[self.client.name]["Drivers"] or {})[self.driver]["Healthy"],
                   "the driver is healthy")

    def use(self, alloc):
        wait_until(lambda: {"from main", "to stderr"} <= {*self.lines(alloc), *self.lines(alloc, "-stderr")}, "the task logs")

        def memory():
            used = self.server.read(f"/v1/client/allocation/{alloc['ID']}/stats")["Tasks"]["main"]["ResourceUsage"]["MemoryStats"]
            return max(used["RSS"], used["Usage"]) > 0 and [key for key in ("RSS", "Usage", "MaxUsage") if used[key]]
        measured = wait_until(memory, "the task uses memory")
        terminal = Terminal(self.server, "alloc", "exec", alloc["ID"], "/bin/sh")
        terminal.type("test -t 0 && echo it is $((40 + 2))\r")
        terminal.shows("it is 42")
        terminal.type("exit 5\r")
        return {"stderr": self.lines(alloc, "-stderr"), "terminal": terminal.ended(),
                "memory": measured,
                "exec": self.execute(alloc, "read word; echo $word $NOMAD_JOB_NAME; echo wrong >&2; exit 3", "hello\n")}

    def ends(self):
        self.submit("batch", "echo done", kind="batch")
        self.submit("failing", "exit 4", kind="batch")
        self.submit("invalid", "true", kind="batch", config='colour = "red"')
        self.submit("stubborn", STUBBORN)
        stubborn, = self.server.running("stubborn")
        wait_until(lambda: self.lines(stubborn), "the trap is set")
        self.server.nomad("job", "stop", "-detach", "stubborn")
        return {job: self.events(self.server.in_state(job, status)[0]) for job, status in
                (("batch", "complete"), ("failing", "failed"), ("invalid", "failed"), ("stubborn", "complete"))}

    def play(self, name, program):
        self.server = self.agent(name, SERVER).start(program=program).answers()
        self.client = self.agent(f"{name}-client", CLIENT.format(plugins=self.program.parent, rpc=self.server.rpc,
                                                                 driver=self.driver, config=self.plugin_config))
        self.start_client(program)
        node = self.server.read(f"/v1/node/{self.server.node_is(self.client.name, 'ready')['ID']}")
        self.submit("steady", STEADY)
        alloc, = self.server.running("steady")
        seen = {"attributes": {key: value for key, value in node["Attributes"].items() if key.startswith("driver.")},
                **self.use(alloc), **self.ends(), **self.more()}
        process = self.task_process(alloc)
        self.responds(alloc, 1)

        self.client.signal(signal.SIGINT)
        self.client.ended()
        self.start_client(program)
        self.responds(alloc, 2)
        seen["same process after a restart of the agent"] = process.lives() and self.task_process(alloc) == process

        plugin = self.plugin()
        plugin.kill()
        wait_until(lambda: self.plugin() != plugin, "the plugin is started again")
        self.responds(alloc, 3)
        seen["same process after a kill of the plugin"] = process.lives() and self.task_process(alloc) == process

        if program != OTHER:  # Nomad sometimes starts the task a second time
            self.client.crash()
            self.start_client(program)
            wait_until(lambda: self.execute(alloc, "true")[0] == 0, "exec works after a kill of the agent")
            self.assertEqual((process.lives(), self.task_process(alloc)), (True, process))

        self.server.nomad("job", "stop", "-detach", "steady")
        self.server.in_state("steady", "complete")
        seen["last line"] = wait_until(lambda: [line for line in self.lines(alloc) if "ends by" in line], "the task's last line")
        # A task keeps ten events, so ours about the plugin displace the oldest.
        seen |= {"steady": self.events(alloc)[-7:], "lives after the stop": process.lives(),
                 "starts": sum(line.startswith("pid ") for line in self.lines(alloc))}
        for agent in (self.client, self.server):
            agent.signal(signal.SIGINT)
            agent.ended()
        return seen

    def more(self):
        return {}

    def test_both_programs_do_the_same(self):
        os.chmod(self.folder, 0o755)
        self.program = pathlib.Path(self.folder, "plugins", "under-test")
        self.program.parent.mkdir()
        shutil.copy(self.source, self.program)
        self.maxDiff = None
        theirs = self.play("theirs", OTHER)
        support.tell(json.dumps(theirs))
        self.assertEqual((theirs["starts"], theirs["lives after the stop"], theirs["same process after a kill of the plugin"],
                          theirs["same process after a restart of the agent"]), (1, False, True, True))
        self.assertEqual(self.play("ours", support.NOMAD), theirs)


@unittest.skipUnless(RAW_EXEC, "OTHER_RAW_EXEC_PLUGIN is not set")
class RawExecTest(Steps, support.TestCase):
    source, driver, plugin_config = RAW_EXEC, os.environ.get("OTHER_RAW_EXEC_NAME", "raw_exec"), "enabled = true"

    def task_process(self, alloc):
        return support.Process([line for line in self.lines(alloc) if line.startswith("pid ")][-1].split()[1])


@unittest.skipUnless(PODMAN, "OTHER_PODMAN_PLUGIN is not set")
class PodmanTest(Steps, support.TestCase):
    source, driver, task_config = PODMAN, "podman", 'image = "docker.io/library/busybox:1"'
    plugin_config = 'socket_path = "unix:///run/podman/podman.sock"'

    @classmethod
    def setUpClass(cls):
        assert not podman_engine.missing(), podman_engine.missing()
        registry = podman_engine.Registry()
        registry.publish("library/busybox:1")
        podman_engine.prepare_host(registry)
        cls.service = podman_engine.Service(rootless=False)
        cls.addClassCleanup(podman_engine.remove_control_groups)
        cls.service.start()
        cls.addClassCleanup(cls.service.close)
        cls.service.podman("pull", "docker.io/library/busybox:1")

    def events(self, alloc):
        """The plugin often reads the exit code of a container that it stops too early, and reports 0."""
        events = super().events(alloc)
        return [kind for kind, _, _ in events] if ("Killing", 0, 0) in events else events

    def task_process(self, alloc):
        return support.Process(self.service.inspect(alloc, "main")["State"]["Pid"])

    def more(self):
        self.submit("web", "cd /local; cp text index.html; exec httpd -f -p 8080",
                    group='network {\n mode = "bridge"\n port "http" { to = 8080 }\n}')
        alloc, = self.server.running("web")
        address = self.alloc(self.server, alloc)["NetworkStatus"]["Address"]
        page = wait_until(lambda: fetch(f"{address}:8080"), "the container serves in the group's network")
        self.server.nomad("job", "stop", "-detach", "web")
        self.server.in_state("web", "complete")
        wait_until(lambda: not self.service.containers(alloc), "the container is removed")
        return {"page": page}


if __name__ == "__main__":
    main()
