#!/usr/bin/env python3
"""Checks every #include of ours against the arrows that are allowed (STYLE.md, "Layout"). Arrows never turn back."""
import pathlib
import re
import subprocess
import sys

# Folder -> folders it may include from, besides itself and core/base. The longest matching prefix counts.
ALLOWED = {
    "core/base": [],
    "core/acl": ["core/describe", "core/hcl"],
    "core/crypto": ["core/describe/loose_json.hpp"],
    "core/artifact": [],
    "core/describe": [],
    "core/world": ["core/describe"],
    "core/parts": ["core/describe", "core/world"],
    "core/consul": ["core/describe", "core/world"],
    "core/telemetry": ["core/describe", "core/world"],
    "core/vault": ["core/describe/loose_json.hpp", "core/world"],
    "core/model": ["core/describe"],
    "core/webhook": ["core/describe", "core/model", "core/world"],
    "core/hcl": ["core/describe", "core/template"],
    "core/template": ["core/crypto", "core/describe"],
    "core/cloud": ["core/artifact", "core/crypto", "core/describe", "core/hcl", "core/template", "core/world"],
    "core/cron": [],
    "core/jobspec": ["core/cron", "core/crypto", "core/describe", "core/hcl", "core/model", "core/template"],
    "core/wire/protobuf": ["core/describe", "core/model/packing.hpp", "core/world"],
    "core/wire/serf": [],
    "core/wire/csi": ["core/model", "core/wire/protobuf", "core/wire/rpc"],
    "core/wire/plugin": ["core/describe", "core/wire/protobuf"],
    "core/wire/rpc": ["core/crypto", "core/describe", "core/model", "core/raft", "core/wire/protobuf"],
    "core/raft": [],
    "core/storage": ["core/raft", "core/world"],
    "core/gossip": ["core/wire/serf"],
    "core/state": ["core/describe", "core/model"],
    "core/keyring": ["core/crypto", "core/describe", "core/model", "core/state", "core/vault", "core/world"],
    "core/trust": ["core/crypto", "core/describe", "core/model", "core/state", "core/world"],
    "core/scheduler": ["core/describe", "core/model", "core/state"],
    "core/server": ["core/cron", "core/crypto", "core/describe", "core/gossip", "core/hcl", "core/keyring", "core/model", "core/parts", "core/raft", "core/scheduler", "core/state",
                    "core/storage", "core/trust", "core/vault", "core/wire", "core/world"],
    "core/migration": ["core/acl", "core/artifact", "core/cloud", "core/crypto", "core/describe", "core/hcl", "core/jobspec", "core/keyring", "core/model",
                       "core/scheduler", "core/server", "core/state", "core/wire/serf", "core/world"],
    "core/plugins": ["core/describe", "core/hcl", "core/scheduler/version.hpp", "core/wire/plugin", "core/wire/protobuf", "core/wire/serf/msgpack.hpp", "core/world"],
    "core/drivers": ["core/describe", "core/model", "core/world"],
    "core/drivers/external": ["core/describe", "core/drivers", "core/model", "core/plugins", "core/wire/plugin", "core/wire/protobuf",
                              "core/world"],
    "core/client": ["core/artifact", "core/cloud", "core/consul", "core/crypto", "core/describe", "core/drivers", "core/hcl", "core/model", "core/parts", "core/plugins", "core/template", "core/vault", "core/wire", "core/world"],
    "core/adoption": ["core/client", "core/describe", "core/drivers", "core/jobspec", "core/migration", "core/model",
                      "core/wire/protobuf/varint.hpp", "core/world"],
    "core/api": ["core/acl", "core/consul", "core/crypto", "core/describe", "core/hcl", "core/jobspec", "core/keyring", "core/model", "core/scheduler", "core/server",
                 "core/state", "core/telemetry", "core/trust", "core/webhook", "core/wire", "core/world"],
    "core/agent": ["core"],
    "io-real": ["core/artifact", "core/cloud", "core/world", "core/describe", "io-real"],
    "io-sim": ["core/artifact", "core/crypto", "core/world", "core/describe", "core/model/device.hpp", "core/wire/protobuf/varint.hpp", "io-sim"],
    "agent": ["core", "io-real", "agent"],
    "packaging": [],
    "tests": ["core", "io-real", "io-sim", "simulator", "agent", "tests"],
}

# The simulator's folders -> the folders and single headers of the simulator that they may include. Subfolders need rows.
SIMULATOR = {
    "": "scenario tools/commands tools/serve/web_ui.hpp",
    # The language validates names against these three tables, which include nothing else of the simulator.
    "scenario": "drive/api/features.hpp drive/generated/mix.hpp rules/coverage/coverage.hpp scenario/needs",
    "scenario/needs": "",
    "worlds/cluster": "scenario",
    "rules": "worlds/cluster",
    "rules/api": "rules/violation.hpp",
    "rules/jobs": "rules/rule.hpp rules/rule_set.hpp rules/table.hpp rules/violation.hpp",
    "rules/coverage": "rules scenario worlds/cluster",
    "rules/gossip": "rules",
    "rules/raft/safety": "rules/violation.hpp",
    "rules/raft/steps": "rules/raft/safety rules/violation.hpp",
    "rules/raft": "rules rules/raft/safety worlds/cluster",
    "rules/tasks": "rules rules/coverage rules/jobs worlds/cluster",
    "rules/cluster": "rules rules/api/values.hpp rules/coverage rules/jobs rules/tasks scenario worlds/cluster",
    "rules/rest": "rules/judging.hpp",
    "rules/visitors": "rules worlds/cluster",
    "rules/silence": "rules rules/api/values.hpp rules/jobs rules/tasks rules/visitors worlds/cluster",
    "rules/readers": "rules rules/api/filter.hpp rules/api/values.hpp rules/jobs scenario worlds/cluster "
                     "worlds/leader/leader_view.hpp",
    "rules/watch": "rules rules/cluster rules/coverage rules/gossip rules/jobs rules/raft rules/rest rules/silence "
                   "rules/readers rules/tasks scenario worlds/cluster",
    "report/page": "",
    "report": "report/page rules scenario worlds/cluster",
    "drive/generated": "",
    "drive/api": "drive/generated rules/api",
    "drive/expect": "rules/judging.hpp scenario worlds/cluster",
    "drive/managed": "report/story.hpp rules rules/coverage worlds/cluster",
    "drive/faults": "drive/expect drive/managed report/story.hpp rules rules/raft scenario worlds/cluster",
    "drive/visitors": "rules rules/coverage rules/visitors scenario worlds/cluster",
    "drive/workload": "drive/api drive/faults drive/generated drive/managed report/story.hpp rules rules/api rules/coverage "
                      "rules/watch rules/raft/trust.hpp rules/readers/readers.hpp scenario worlds/cluster",
    "property": "rules/gossip rules/raft/safety rules/raft/steps",
    "property/examples": "property",
    "worlds": "rules/violation.hpp",
    "worlds/api": "drive/api worlds",
    "worlds/gossip": "property worlds",
    "worlds/leader": "drive/generated rules/jobs rules/rest worlds",
    "worlds/raft": "property rules/raft/steps worlds",
    "run": "drive/expect drive/faults drive/generated drive/visitors drive/workload report rules rules/cluster rules/watch scenario "
           "worlds/cluster",
    "search": "drive/faults/operation.hpp report/proof.hpp run scenario "
              "worlds worlds/api worlds/gossip worlds/leader worlds/raft",
    "search/explore": "property",
    "mutants": "run search worlds/gossip",
    "search/shards": "mutants scenario search",
    "tools/debug": "report rules run scenario search worlds/cluster",
    "tools/serve": "report run tools/commands tools/debug",
    "tools/load": "",
    "tools/records": "report rules rules/raft",
    "tools/commands": "mutants options.hpp report rules rules/coverage run scenario search search/explore search/shards "
                      "tools/debug tools/load tools/records worlds/gossip",
    "tools/rehearse": "drive/faults report report/page rules/jobs rules/watch run scenario search tools/commands worlds/cluster",
    "tools/try": "report run scenario scenario/needs tools/commands worlds/cluster",
    "package/released": "property report rules rules/jobs rules/watch search worlds/cluster worlds/leader",
}
# Simulated agents have the agent's real settings, and simulated operators type the real commands.
FOR_THE_SIMULATOR = ["core", "io-sim", "agent/config", "agent/cli"]
# A rule may read the product's data and formats, but may not include the code whose decisions it judges.
FOR_RULES = ["core/crypto", "core/describe", "core/gossip/gossip.hpp", "core/keyring", "core/model", "core/raft/raft.hpp",
             "core/server/consensus/entries.hpp", "core/server/consensus/pure_results.hpp", "core/state", "core/storage",
             "core/template", "core/world", "io-sim"]
# `nomad-dns` is a second shell, around a state machine of its own.
ALLOWED |= {"io-real/dns": [*ALLOWED["io-real"], "core/client/dns/standby.hpp"],
            "io-sim/host": [*ALLOWED["io-sim"], "core/client/dns/standby.hpp"]}
# `nomad-sim serve` uses the daemon's HTTP server and web UI.
ALLOWED |= {"simulator/tools/serve": [*FOR_THE_SIMULATOR, "io-real/net/http"],
            "simulator/main.cpp": ["agent/daemon/web_ui.hpp", "io-real/loop/memory.hpp"]}
# CheckResult and Metadata are what the API shows. RECALL reads the format of a client's files.
ALLOWED |= {"simulator/rules/tasks": [*FOR_RULES, "core/client/services/check.hpp", "core/client/node/metadata.hpp",
                                      "core/client/stored.hpp", "core/wire/protobuf/protobuf.hpp"]}
# SILENCE sends its request through the API's front door, and unpacks task events.
ALLOWED |= {"simulator/rules/silence": [*FOR_RULES, "core/api/api.hpp", "core/api/allocs/task_events.hpp"]}
ALLOWED |= {"simulator/rules/readers": [*FOR_RULES, "core/api/api.hpp"]}
ALLOWED |= {"simulator": FOR_THE_SIMULATOR, "simulator/rules": FOR_RULES, "simulator/rules/api": ["core/crypto"],
            "simulator/rules/jobs": ["core/describe", "core/keyring/items.hpp", "core/model", "core/state", "core/world"],
            # REST is the exception: it judges whether that code was called.
            "simulator/rules/rest": ["core/api/overview/waits.hpp", "core/describe", "core/model", "core/scheduler",
                                     "core/server", "core/state"]}
OURS = re.compile(r'^\s*#include "((?:core|io-real|io-sim|simulator|agent|tests)/[^"]+)"')


def under(path, folder):
    return path == folder or path.startswith(folder + "/")


def folder_in_simulator(file: str) -> str:
    return "/".join(file.split("/")[1:-1])


def may_include(file: str, home: str, header: str) -> bool:
    if under(file, "simulator") and under(header, "simulator"):
        allowed = [folder_in_simulator(file), *SIMULATOR[folder_in_simulator(file)].split()]
        return folder_in_simulator(header) in allowed or header.removeprefix("simulator/") in allowed
    return any(under(header, place) for place in ALLOWED[home] + [home, "core/base"])


def main():
    wrong = [f"simulator/{folder} has no README.md" for folder in SIMULATOR
             if not pathlib.Path("simulator", folder, "README.md").exists()]
    for name in subprocess.check_output(["git", "ls-files", "*.cpp", "*.hpp"], text=True).split():
        home = max((f for f in ALLOWED if under(name, f)), key=len, default=None)
        if home is None or (under(name, "simulator") and folder_in_simulator(name) not in SIMULATOR):
            wrong.append(f"{name}: not in a known folder")
            continue
        for number, line in enumerate(pathlib.Path(name).read_text().splitlines(), 1):
            found = OURS.match(line)
            if not found:
                continue
            if not may_include(name, home, found.group(1)):
                wrong.append(f"{name}:{number}: {name.rpartition('/')[0]} may not include {found.group(1)}")
    print("\n".join(wrong))
    return 1 if wrong else 0


sys.exit(main())
