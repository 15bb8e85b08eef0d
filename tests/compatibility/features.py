"""Lists the routes and commands of features added after the first release, and sets up an agent with one object of each
kind to test them."""

from __future__ import annotations

import json
import re
from typing import Any

import kept
import support
from support import wait_until

CLIENT = 'client {\n  enabled = true\n  network_interface = "lo"\n}\n'
GROUP = """
    update {
      min_healthy_time = "100ms"
    }
    scaling {
      max = 2
    }
    network {
      port "http" {}
    }
    service {
      name     = "web"
      provider = "nomad"
      port     = "http"
    }
"""
ACTION = 'action "greet" {\n command = "/bin/true"\n}'
VOLUME = """
type      = "host"
name      = "data"
plugin_id = "mkdir"
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}
"""
QUEUE = """
node_pool "night" {
  batch_queue {
    dynamic_priority {
      calc_interval = "1s"
      tenant_fairshare { tenant_type = "namespace" }
      age {
        weight = 10
        max    = "1h"
      }
      job_size {
        cpu_weight    = 1
        cpu_max       = 1000
        memory_weight = 1
        memory_max    = 1000
      }
    }
  }
}
"""
DEPENDENCY = 'dependency {\n timeout = "0s"\n job {\n name = "missing"\n }\n}'
# A name in braces stands for the ID of that object.
ROUTES = """
jobs/statuses job/web job/web/deployments job/web/deployment job/web/submission?version=0 job/web/actions job/web/services
job/web/scale node/pools node/pool/default node/pool/default/nodes node/pool/default/jobs node/{node} allocation/{alloc}
allocation/{alloc}/services services service/web evaluations/count deployments deployment/{deployment}
deployment/allocations/{deployment} client/fs/stat/{alloc}?path=alloc client/stats client/identity client/metadata
agent/schedulers/config metrics operator/scheduler/configuration operator/keyring/keys scaling/policies scaling/policy/{scaling}
namespaces namespace/shop vars var/word acl/policies acl/policy/reader acl/tokens acl/token/self acl/roles
acl/role/{role} acl/role/name/readers acl/auth-methods acl/auth-method/people acl/binding-rules acl/binding-rule/{rule}
volumes?type=host volume/host/{volume}
acl/capabilities agent/ui agent/waits jobs/health nodes/topology overview status/index
job/web/instances
""".split()
COMMANDS = """
job status, job status web, job history web, job deployments web, job allocs web, node status, node status {node},
alloc status {alloc}, eval list, deployment list, deployment status {deployment}, server members, operator raft list-peers,
namespace list, namespace status shop, node pool list, node pool info default, service list, service info web,
scaling policy list, var list -out=table, var get -out=table word, acl policy list, acl token list, acl token self,
acl role list, acl auth-method list, acl binding-rule list, volume status -type=host, volume status -type=host {volume},
operator root keyring list, operator problems, operator rebalance
""".replace("\n", " ").strip().split(", ")
BATCH_ROUTES = ["job/work/runs", "job/later/gate", "history", "queue/jobs?node_pool=night", "queue/status?node_pool=night"]
BATCH_COMMANDS = ["operator history", "job status work", "queue jobs -node-pool=night", "queue status -node-pool=night"]
MANAGED_ROUTES = ["cluster/ca", "cluster/members", "cluster/tokens", "cluster/credentials/{key}"]
MANAGED_COMMANDS = ["cluster members", "cluster token list", "connection list"]


def start_agent(test: kept.TestCase) -> tuple[Any, dict[str, str]]:
    """Returns the agent and the IDs of its objects."""
    agent = test.agent("features", kept.SERVER + CLIENT + kept.ACL).start().answers()
    wait_until(agent.leader, "the server leads")
    agent.token = json.loads(test.command(agent, "acl", "bootstrap", "-json"))["SecretID"]
    agent.node_is("features", "ready")
    for path, body in {
        "namespace/shop": {"Name": "shop"},
        "var/word": {"Path": "word", "Items": {"value": "one"}},
        "acl/policy/reader": {"Name": "reader", "Rules": 'namespace "shop" { policy = "read" }'},
        "acl/role": {"Name": "readers", "Policies": [{"Name": "reader"}]},
        "acl/auth-method": {"Name": "people", "Type": "JWT", "TokenLocality": "local", "MaxTokenTTL": "10m",
                            "Config": {"JWKSURL": f"{agent.address}/.well-known/jwks.json"}},
        "acl/binding-rule": {"AuthMethod": "people", "BindType": "role", "BindName": "readers"},
    }.items():
        answer = agent.request("PUT", f"/v1/{path}", body)
        test.assertEqual(answer.status, 200, f"{path}: {answer.text()}")
    test.command(agent, "volume", "create", "-", stdin=VOLUME)
    test.run_job(agent, "web", support.job("web", group=GROUP, task=ACTION))
    wait_until(lambda: agent.read("/v1/deployments")[0]["Status"] == "successful", "the deployment ends")
    wait_until(lambda: agent.read("/v1/service/web"), "the service is registered")
    lists = {"node": "nodes", "alloc": "allocations", "deployment": "deployments", "scaling": "scaling/policies",
             "role": "acl/roles", "rule": "acl/binding-rules", "volume": "volumes?type=host"}
    return agent, {name: agent.read(f"/v1/{path}")[0]["ID"] for name, path in lists.items()}


def add_batch_work(test: kept.TestCase, agent: Any) -> None:
    """Adds a finished run, a job that waits for a dependency, and a queue."""
    test.command(agent, "node", "pool", "apply", "-", stdin=QUEUE)
    for name, more in (("work", "parameterized {}"), ("later", DEPENDENCY), ("queued", 'node_pool = "night"')):
        test.command(agent, "job", "run", "-detach", "-", stdin=support.job(name, "true", "batch", more=more))
    test.command(agent, "job", "dispatch", "-detach", "work")
    wait_until(lambda: agent.read("/v1/job/work/runs")["LastSuccess"], "the run has a result")
    wait_until(lambda: agent.read("/v1/queue/status?node_pool=night")["Status"], "the queue has a tenant")


def labels(output: str) -> list[str]:
    """Returns the labels that scripts look for in a command's output: names before `=`, and table column names."""
    found = set(re.findall(r"^([A-Z][A-Za-z ]*?) += ", output, re.MULTILINE))
    for line in output.splitlines():
        columns = re.split(r"  +", line.strip())
        if len(columns) > 1 and all(re.fullmatch(r"[A-Z][A-Za-z /()]*", column) for column in columns):
            found.add(" | ".join(columns))
    return sorted(found)


def answers_and_outputs(test: kept.TestCase) -> tuple[dict[str, Any], dict[str, list[str]]]:
    """Returns the response of each route, and the labels of each command."""
    agent, ids = start_agent(test)
    answers, outputs = {}, {}

    def look(routes: list[str], commands: list[str]) -> None:
        answers.update({f"/v1/{route}": agent.read(f"/v1/{route.format(**ids)}") for route in routes})
        outputs.update({command: labels(test.command(agent, *command.format(**ids).split())) for command in commands})

    look(ROUTES, COMMANDS)
    add_batch_work(test, agent)  # afterwards, because the queued job is a problem for `operator problems`
    look(BATCH_ROUTES, BATCH_COMMANDS)
    return answers, outputs


def managed_answers_and_outputs(machine: Any) -> tuple[dict[str, Any], dict[str, list[str]]]:
    machine.type("cluster", "token", "create")  # the stored one may have expired
    key = machine.read("/v1/cluster/members")[0]["KeyID"]
    return ({f"/v1/{route}": machine.read(f"/v1/{route.format(key=key)}") for route in MANAGED_ROUTES},
            {command: labels(machine.type(*command.split())) for command in MANAGED_COMMANDS})
