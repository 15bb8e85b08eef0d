"""Tests server discovery through DNS names with several addresses, SRV records, IPv6 and an external program, and after
addresses change."""

import json
import os
import urllib.parse

import skips
from hosts import HostsTest
from namespaces import isolate
from support import wait_until


def joins(half, entry, more=""):
    expect = "bootstrap_expect = 3" if half == "server" else 'network_interface = "eth0"'
    return f"""
{more}
{half} {{
  enabled = true
  {expect}
  server_join {{
    retry_join     = [{json.dumps(entry)}]
    retry_interval = "300ms"
  }}
}}
"""


def peers_of(server):
    return sorted(server.read("/v1/status/peers"))


class JoiningTest(HostsTest):
    def servers(self, entry, more=""):
        return [self.host(f"s{i}", 10 + i, joins("server", entry, more)) for i in (1, 2, 3)]

    def test_a_name_that_lists_a_server_alone_at_first(self):
        servers = self.servers("nomad.test", 'bind_addr = "{{ GetInterfaceIP `eth0` }}"')
        client = self.host("c1", 21, "")
        client.flags = ["-client", "-retry-join=nomad.test", "-retry-interval=300ms"]
        self.publish()
        client.start()
        wait_until(lambda: "lookup nomad.test: no such host" in client.output(), "the client says what is missing")
        self.publish(f"host-record=nomad.test,{servers[0].ip}")
        servers[0].start()
        wait_until(lambda: "retry join completed" in servers[0].output(), "it has joined itself")
        # The other servers never discover the first one, so it must repeat its lookup.
        self.publish(*(f"host-record=nomad.test,{server.ip}" for server in servers[1:]))
        for server in servers[1:]:
            server.start()
        wait_until(lambda: len(peers_of(servers[0])) == 3, "they are one cluster")
        wait_until(lambda: servers[0].nodes()["c1"]["Status"] == "ready", "the client is ready", timeout=90)

    def test_srv_records_with_ports_over_ipv6(self):
        own = '"{{ GetPrivateInterfaces | include `type` `IPv6` | attr `address` }}"'
        servers = self.servers("_serf._tcp.nomad.test", f"addresses {{ rpc = {own} serf = {own} }} ports {{ rpc = 7 serf = 8 }}")
        records = ["srv-host=_serf._tcp.nomad.test,gone.test,8"]
        for server in servers:
            records += [f"host-record={server.name}.test,{server.ip6}", f"srv-host=_serf._tcp.nomad.test,{server.name}.test,8",
                        f"srv-host=_rpc._tcp.nomad.test,{server.name}.test,7"]
        self.publish(*records)
        for server in servers:
            server.start()
        wait_until(lambda: peers_of(servers[0]) == [f"[{server.ip6}]:7" for server in servers], "they are peers by IPv6")
        more = 'client { preferred_address_family = "ipv6" } plugin "raw_exec" { config { enabled = true } }'
        client = self.host("c1", 21, joins("client", "provider=srv service=rpc domain=nomad.test", more)).start()
        servers[0].node_is("c1", "ready")
        self.run_job(servers[1], "web", script="echo $NOMAD_IP_http; exec sleep 3600", group='network {\nport "http" {}\n}')
        alloc = servers[2].running("web")[0]
        wait_until(lambda: servers[2].logs(alloc).strip() == client.ip6, "the task has its port on the IPv6 address")

    def test_all_servers_come_back_at_other_addresses(self):
        servers = self.servers("nomad.test")
        self.publish(*(f"host-record=nomad.test,{server.ip}" for server in servers))
        for server in servers:
            server.start()
        wait_until(lambda: len(peers_of(servers[0])) == 3, "they are one cluster")
        client = self.host("c1", 21, joins("client", "nomad.test")).start()
        servers[0].node_is("c1", "ready")
        self.run_job(client, "kept", count=0)
        for number, server in enumerate(servers):
            server.crash()
            server.move(31 + number)
        self.publish(*(f"host-record=nomad.test,{server.ip}" for server in servers))
        for server in servers:
            server.start()
        wait_until(lambda: peers_of(servers[0]) == [f"{server.ip}:4647" for server in servers], "the peers have moved")
        wait_until(lambda: client.get("/v1/job/kept").status == 200, "the client has found them", timeout=120)

    def test_a_program_names_the_servers_and_no_request_can_name_a_program(self):
        self.publish("host-record=third.test,10.7.0.13")
        listed = os.path.join(self.folder, "servers")
        servers = [server.start() for server in self.servers(f"exec=cat {listed}")]
        wait_until(lambda: "cat exited with code 1: " in servers[0].output(), "its failure is in the log")
        self.write("servers", "404")
        wait_until(lambda: "is not a valid host[:port] address" in servers[0].output(),
                   "so is what it prints in place of addresses")
        self.write("servers", 'gone.test "third.test:4648"\r\n')
        wait_until(lambda: len(peers_of(servers[0])) == 3, "they are one cluster")
        mark = os.path.join(self.folder, "mark")
        answer = servers[0].request("PUT", "/v1/agent/join?address=" + urllib.parse.quote(f"exec=touch {mark}"))
        self.assertEqual(answer.json()["num_joined"], 0)
        self.assertFalse(os.path.exists(mark))


if __name__ == "__main__":
    isolate()
    skips.main()
