"""A cluster that exists only as answers of the HTTP API. They are altered copies of a real development agent's."""
import contextlib
import copy
import http.server
import json
import threading
import uuid

import support

NAME = "sample-job"
SERVICE = 'network {\n port "http" {}\n }\n service {\n provider = "nomad"\n name = "sample-job"\n port = "http"\n }'


def samples(test):
    """Returns a real agent's answers for a node, a job, its allocation and the scheduler's settings."""
    agent = test.dev_agent("client {\n cpu_total_compute = 4000\n}")
    test.run_job(agent, NAME, group=f'update {{\n min_healthy_time = "100ms"\n }}\n {SERVICE}')
    support.wait_until(lambda: agent.read("/v1/deployments")[0]["Status"] == "successful", "the job is deployed")
    node = agent.read("/v1/node/" + agent.read("/v1/nodes")[0]["ID"])
    return {"node": node, "job": agent.read(f"/v1/job/{NAME}"), "alloc": agent.read(f"/v1/node/{node['ID']}/allocations")[0],
            "scheduler": agent.read("/v1/operator/scheduler/configuration")}


def id_of(name):
    return str(uuid.uuid5(uuid.NAMESPACE_OID, name))


class PaperCluster:
    """`servers` maps each server's name to its datacenter. A server and a node of the same name share a machine."""

    def __init__(self, real, servers=None, region="global"):
        self.real = real
        servers = servers or {"s1": "dc1", "s2": "dc1", "s3": "dc1"}
        addresses = [f"10.0.0.{number + 1}" for number in range(len(servers))]
        members = [{"Name": f"{name}.{region}", "Addr": address, "Status": "alive",
                    "Tags": {"port": "4647", "region": region, "dc": datacenter}}
                   for address, (name, datacenter) in zip(addresses, servers.items())]
        self.bodies = {"/v1/nodes": [], "/v1/jobs": [], "/v1/agent/members": {"Members": members},
                       "/v1/status/peers": [f"{address}:4647" for address in addresses],
                       "/v1/status/leader": f"{addresses[0]}:4647",
                       "/v1/operator/scheduler/configuration": copy.deepcopy(real["scheduler"])}

    def nodes(self, *names, memory=1000, datacenter="dc1", volume=None, **meta):
        for name in names:
            node = copy.deepcopy(self.real["node"]) | {"ID": id_of(name), "Name": name, "Datacenter": datacenter, "Meta": meta}
            node["NodeResources"]["Memory"]["MemoryMB"] = memory
            node["HostVolumes"] = {volume: {"Name": volume, "Path": f"/srv/{volume}"}} if volume else None
            self.bodies["/v1/nodes"].append({"ID": node["ID"]})
            self.bodies[f"/v1/node/{node['ID']}"] = node
            self.bodies[f"/v1/node/{node['ID']}/allocations"] = []
        return self

    def gpus(self, *names, count=1, model="T4"):
        """Gives each node devices whose IDs are unique in the cluster, as those of real GPUs are."""
        for name in names:
            instances = [{"ID": f"GPU-{name}-{number}", "Healthy": True} for number in range(count)]
            self.bodies[f"/v1/node/{id_of(name)}"]["NodeResources"]["Devices"] = [
                {"Vendor": "nvidia", "Type": "gpu", "Name": model, "Instances": instances,
                 "Attributes": {"memory": {"Int": 16, "Unit": "GiB"}}}]
        return self

    def job(self, name, nodes, memory=100, job=None, group=None, task=None):
        """Adds a job with an instance on each of `nodes`. The last three arguments override fields of the job."""
        def renamed(what):
            return json.loads(json.dumps(self.real[what]).replace(NAME, name))
        spec = renamed("job") | (job or {})
        spec["TaskGroups"][0] |= {"Count": 1 if spec["Type"] == "system" else len(nodes)} | (group or {})
        spec["TaskGroups"][0]["Tasks"][0] |= task or {}
        spec["TaskGroups"][0]["Tasks"][0]["Resources"]["MemoryMB"] = memory
        self.bodies["/v1/jobs"].append({"ID": name, "Namespace": "default", "Status": "running"})
        self.bodies[f"/v1/job/{name}"] = spec
        for index, node in enumerate(nodes):
            beside = self.bodies[f"/v1/node/{id_of(node)}/allocations"]
            alloc = renamed("alloc") | {"ID": id_of(f"{name} {index}"), "NodeID": id_of(node), "NodeName": node, "Job": spec,
                                        "Name": f"{name}.work[{0 if spec['Type'] == 'system' else index}]"}
            alloc["AllocatedResources"]["Tasks"]["main"]["Memory"]["MemoryMB"] = memory
            if spec["TaskGroups"][0]["Tasks"][0]["Resources"].get("Devices"):
                taken = sum(bool(other["AllocatedResources"]["Tasks"]["main"].get("Devices")) for other in beside)
                alloc["AllocatedResources"]["Tasks"]["main"]["Devices"] = [
                    {"Vendor": "nvidia", "Type": "gpu", "Name": "T4", "DeviceIDs": [f"GPU-{node}-{taken}"]}]
            shared = alloc["AllocatedResources"]["Shared"]
            shared["Ports"][0]["Value"] = shared["Networks"][0]["DynamicPorts"][0]["Value"] = 20000 + len(beside)
            beside.append(alloc)
        return self

    @contextlib.contextmanager
    def served(self):
        """Yields the address of the API."""
        bodies = self.bodies

        class Api(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                body = json.dumps(bodies.get(self.path.partition("?")[0], [])).encode()
                self.send_response(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass
        with http.server.HTTPServer(("127.0.0.1", 0), Api) as server:
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
            try:
                yield f"http://127.0.0.1:{server.server_port}"
            finally:
                server.shutdown()
