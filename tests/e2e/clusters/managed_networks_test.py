"""Tests a managed cluster on machines with a public and a private network, each in a network namespace of its own."""

import ssl
import urllib.error
import urllib.request

import host_network
import skips
import support
from hosts import ip
from rented import RentedCase, is_open
from support import wait_until

ASKER = """job "asker" {
  group "g" {
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "while sleep 0.3; do getent hosts web.service.nomad >local/new; mv local/new local/answer; done"]
      }
    }
  }
}"""


class ManagedNetworksTest(RentedCase):
    def metrics(self, address, path="/v1/metrics", token=""):
        tls = ssl.create_default_context(cadata=self.first.type("cluster", "ca", "show"))
        tls.check_hostname = False
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))
        try:
            with direct.open(urllib.request.Request(f"https://{address}:4646{path}", headers={"X-Nomad-Token": token})) as got:
                return got.status
        except urllib.error.HTTPError as error:
            with error:
                return error.code

    def test_all_is_on_the_private_network_but_the_ports_that_ask_for_public(self):
        one = self.first
        ip("-n one link add docker0 up type bridge")
        ip("-n one address add 172.17.0.1/16 dev docker0")
        output = self.succeeds(one.set_up("init"))
        self.assertIn("listen on 10.7.0.11 (eth1, private).\nThis machine also has 203.0.113.11 (eth0, public).", output)
        self.ready(one.start(through=["setpriv", "--bounding-set", "-dac_read_search"]))  # as in a system container
        one.serve("web")
        one.serve("bridged", mode="bridge")
        one.serve("proxy", network="public")
        one.run_job(ASKER)
        for port in (4646, 4647, 4648, 53, one.port_of("web", one.ip), one.port_of("bridged", one.ip)):
            self.assertEqual((is_open(one.ip, port), is_open(one.public, port)), (True, False), port)
        self.assertFalse(is_open(one.ip, one.port_of("proxy", one.public)))
        one.resolves(one.ip)
        self.assertEqual(self.metrics(one.ip), 200)
        self.assertIn("No problems", one.problems())
        self.assertIn("10.7.0.12 (eth1, private)", self.succeeds(self.machine("two").set_up("join", stdin=self.token())))

    def test_several_private_networks_need_a_choice(self):
        ip("-n one link add lan up type bridge")
        ip("-n one address add 192.168.1.5/24 dev lan")
        self.fails(self.first.set_up("init"), "-advertise: 10.7.0.11 (eth1, private), 192.168.1.5 (lan, private)")

    def test_metrics_need_a_token_from_a_public_address(self):
        one = self.first
        self.succeeds(one.set_up("init", "-advertise", one.public))
        self.ready(one.start())
        for path in ("/v1/metrics", "/v1/metrics?format=prometheus", "/v1/metrics/", "/v1/%6detrics", "/v1//metrics"):
            self.assertNotEqual(self.metrics(one.public, path), 200, path)
        self.assertEqual(self.metrics(one.public, token="6f1a1c4e-0000-4000-8000-7a1f00000001"), 403)
        self.assertEqual(self.metrics(one.public, token=one.read("/v1/acl/token/self")["SecretID"]), 200)
        self.assertIn("10.7.0.12", self.succeeds(self.machine("two").set_up("join", stdin=self.token())).split("also has")[1])

    def test_the_advice_for_an_older_cluster_closes_the_public_network(self):
        one = self.first
        self.succeeds(one.set_up("init"))
        older = one.settings.read_text().replace('listen_on = "advertised"', 'bind_addr = "0.0.0.0"')
        older = older.replace("private_services {\n    enabled = true", "private_services {")
        one.settings.write_text(older)
        self.ready(one.start())
        one.serve("web")
        one.run_job(ASKER)
        port = one.port_of("web", one.public)
        one.resolves(one.public)
        self.assertEqual(self.metrics(one.public), 200)
        self.assertIn('`listen_on = "advertised"`', one.problems())

        one.settings.write_text(older + 'listen_on = "advertised"\n')
        one.restart()
        one.port_of("web", one.ip)
        one.resolves(one.ip)
        wait_until(lambda: not any(is_open(one.public, each) for each in (4646, 4647, 4648, 53, port)), "all is closed")
        wait_until(lambda: "No problems" in one.problems(), "the problem has ended")

    def test_a_late_network_with_a_new_address(self):
        one = self.first
        self.succeeds(one.set_up("init"))
        self.ready(one.start())
        one.serve("web")
        one.run_job(ASKER)
        one.resolves(one.ip)

        ip("-n one address flush dev eth1")
        one.restart()
        wait_until(lambda: "no interface has the address 10.7.0.11" in one.problems(), "the missing network is a problem")
        ip("-n one address add 10.7.0.11/24 dev eth1")
        one.serve("second")
        one.port_of("second", one.ip)

        ip("-n one address flush dev eth1")
        ip("-n one address add 10.7.0.31/24 dev eth1")
        self.assertEqual(one.process.wait(support.PATIENCE), 1)
        one.start()  # as its unit does
        one.port_of("web", "10.7.0.31")
        one.resolves("10.7.0.31")


if __name__ == "__main__":
    host_network.own_host()
    skips.main()
