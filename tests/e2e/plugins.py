"""Installs the test plugin (plugin_double/) as a task driver or a device plugin, controls it and observes it.

    driver = plugins.Plugin(self.folder, "shell", capabilities={"files": "image"})
    agent = self.agent("dev", plugins.agent_config(driver), dev=True).start().answers()
    self.run_job(agent, "web", driver.job("web", "echo pid $$; exec sleep 3600"))
    driver.called("StartTask")[0]["env"]
"""

import json
import shlex
from pathlib import Path

import support

MAIN = Path(__file__).resolve().with_name("plugin_double") / "main.py"
CAPABILITIES = {"signals": True, "exec": True, "files": "none", "networks": ["host", "group"], "creates_network": False,
                "mounts": True, "logs": True, "dynamic_users": False}


def named_spec(name, spec):
    """Nomad requires the name of an attribute or block in its own spec too."""
    (kind, body), = spec.items()
    return {kind: {**body, 1: named_spec(name, body[1])} if kind == 9 else {1: name, **body} if 3 <= kind <= 8 else body}


def object_spec(**members):
    """This and the next functions build hclspec messages. Other kinds can be written as dicts of field numbers."""
    return {1: {1: [{1: name, 2: named_spec(name, spec)} for name, spec in members.items()]}}


def attr_spec(kind, required=False):
    return {3: {2: kind, 3: required}}


def block_spec(nested, required=False):
    return {4: {2: required, 3: nested}}


def default_spec(primary, literal):
    return {9: {1: primary, 2: {10: {1: literal}}}}


CONFIG_SCHEMA = object_spec(greeting=default_spec(attr_spec("string"), '"hello"'), level=attr_spec("number"))
TASK_SCHEMA = object_spec(command=attr_spec("string", required=True), args=attr_spec("list(string)"))


def device_group(ids, vendor="acme", kind="gpu", name="g1", attributes=None, unhealthy=None, stats=None, env=None, mounts=(),
                 nodes=()):
    """One group for `Plugin.set_devices`. Nothing is validated, so a test can repeat an ID or leave a name empty.

    attributes  {"memory": [16, "GiB"], "cores": 4, "driver": "1.2", "ecc": True}
    unhealthy   {ID: description}
    stats       {ID: {"Memory": {"value": 1, "of": 16, "unit": "GiB"}, "Fan": {"Speed": 3.5}}}; the first is the summary
    env         of a reservation; "{ids}" is replaced with the reserved IDs. The default sets ACME_VISIBLE_DEVICES
    mounts      [(task path, host path, read-only)]; a row that contains "{id}" is repeated for each reserved device
    nodes       [(task path, host path, permissions)], likewise"""
    return {"vendor": vendor, "type": kind, "name": name, "ids": list(ids), "attributes": attributes or {},
            "unhealthy": unhealthy or {}, "stats": stats or {}, "env": {"ACME_VISIBLE_DEVICES": "{ids}"} if env is None else env,
            "mounts": mounts, "nodes": nodes}


class Plugin:
    """The program FOLDER/plugins/FILE. `kind` is "driver" or "device". `config` is the body of its `config` block.

    `task_network` is what StartTask reports: {"address": "10.0.0.2", "ports": {"http": 80}, "advertise": True}."""

    def __init__(self, folder, name, kind="driver", file="", version="0.1.0", config="", args=(), capabilities=None,
                 config_schema=CONFIG_SCHEMA, task_schema=TASK_SCHEMA, api_versions=("v0.1.0",), task_network=None,
                 grpc_options=()):
        self.name, self.config, self.args = name, config, list(args)
        self.program = Path(folder, "plugins", file or f"nomad-{kind}-{name}")
        self.store = Path(folder, "plugin-stores", self.program.name)
        self.store.mkdir(parents=True)
        self.program.parent.mkdir(exist_ok=True)
        self.program.write_text(f'#!/bin/sh\nexec /usr/bin/python3 -B {shlex.join([str(MAIN), str(self.store)])} "$@"\n')
        self.program.chmod(0o755)
        self.settings = {}
        self.change(name=name, kind=kind, version=version, api_versions=api_versions, config_schema=config_schema,
                    task_schema=task_schema, capabilities={**CAPABILITIES, **(capabilities or {})}, task_network=task_network,
                    grpc_options=grpc_options)
        self.set_health("healthy")
        self.events = []

    def _write(self, name, value):
        (self.store / "new").write_text(json.dumps(value))
        (self.store / "new").rename(self.store / f"{name}.json")

    def block(self):
        return f'plugin "{self.program.name}" {{\nargs = {json.dumps(self.args)}\nconfig {{\n{self.config}\n}}\n}}\n'

    def job(self, *arguments, **more):
        """`support.job` with this driver. The memory is enough for the executor's start."""
        return support.job(*arguments, **more).replace('"raw_exec"', f'"{self.name}"').replace("memory = 10", "memory = 64")

    # --- control

    def change(self, **settings):
        """Changes settings for the plugin's next start."""
        self.settings.update(settings)
        self._write("settings", self.settings)

    def set_health(self, health, description="Healthy", attributes=None):
        """`health` is "healthy", "unhealthy" or "undetected"."""
        attributes = {f"driver.{self.name}.version": "1.2.3"} if attributes is None else attributes
        self._write("fingerprint", {"health": health, "description": description, "attributes": attributes})

    def set_devices(self, *groups):
        self._write("devices", groups)

    def end_fingerprint(self, error=""):
        """Ends a device plugin's Fingerprint stream in place of its next message."""
        self._write("fingerprint-end", {"error": error})

    def resume_fingerprint(self):
        self._write("fingerprint-end", None)

    def emit(self, message, **annotations):
        """Sends a task event for each of the driver's tasks."""
        self.events.append({"message": message, "annotations": annotations})
        self._write("events", self.events)

    def fault(self, place, kind, once=False):
        """Makes later calls misbehave. `place` is a method ("StartTask"), "after-METHOD" (the work is done but not yet
        answered), "Exit" (go-plugin's Shutdown) or "handshake".

        crash, freeze                           the process exits with code 2, or stops itself with SIGSTOP
        hang, hold                              the call never returns, or waits for `repair`
        fail, retry, unimplemented              an error status; `retry` is marked as recoverable
        garbage, oversized                      the answer is not protobuf, or has 5 MiB
        flood                                   a stream repeats its first message as fast as possible
        flood-log, endless-line, flood-stdout   endless output, while the calls go on
        bad-frames, disconnect                  random bytes on the connection, or its end
        line:TEXT                               the handshake line, in which SOCKET is replaced with the path"""
        self._write(f"fault-{place}", {"kind": kind, "once": once})

    def repair(self, place):
        (self.store / f"fault-{place}.json").unlink(missing_ok=True)

    # --- observation

    def calls(self, *methods):
        """The calls so far, as dicts with "method", "pid" and the request's fields. "Start", "Exit" and "Fault" record the
        start of a process, go-plugin's Shutdown and a fault."""
        path = self.store / "calls"
        lines = path.read_text().split("\n")[:-1] if path.exists() else []
        return [call for call in map(json.loads, lines) if not methods or call["method"] in methods]

    def called(self, method, count=1):
        """Waits for at least `count` calls of the method, and returns them."""
        return support.wait_until(lambda: len(self.calls(method)) >= count and self.calls(method), f"{count} calls of {method}")

    def process(self):
        """Waits for a process of the plugin that the agent has fingerprinted."""
        def look():
            process = support.Process(self.calls("Fingerprint")[-1]["pid"])
            return process.lives() and process
        return support.wait_until(look, f"plugin {self.name} runs")


def agent_config(*installed):
    """The agent's settings for plugins that were installed in the same folder."""
    return f'plugin_dir = "{installed[0].program.parent}"\n' + "".join(plugin.block() for plugin in installed)
