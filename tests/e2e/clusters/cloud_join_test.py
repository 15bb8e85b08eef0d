"""Tests cloud auto-join against fake cloud APIs on loopback. Each list has two pages and some non-matching machines."""

import base64
import http.server
import json
import os
import subprocess
import threading
import unittest
import urllib.parse

import support
from namespaces import isolate_or_skip
from support import wait_until

FIRST, SECOND, OTHER = "127.0.7.1", "127.0.7.2", "127.0.7.9"
# AWS's library, installed for Debian's Python, computes the expected request signature.
SIGNATURE = """
import json, sys
from botocore import auth, awsrequest, credentials
url, headers, body = json.load(sys.stdin)
request = awsrequest.AWSRequest("POST", url, headers, body)
request.context["timestamp"] = headers["x-amz-date"]
signer = auth.SigV4Auth(credentials.Credentials("KEY", "se/cr+et="), "ec2", "eu-west-1")
print(signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request))
"""


class Cloud(http.server.BaseHTTPRequestHandler):
    def answer(self):
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        path, _, query = self.path.partition("?")
        self.fields = dict(urllib.parse.parse_qsl(self.body or query))
        self.server.asked.append(path)
        try:
            status, found = 200, self.server.routes[path](self)
        except (KeyError, AssertionError) as error:
            status, found = 403, repr(error)
        self.send_response(status)
        self.end_headers()
        self.wfile.write((found if isinstance(found, str) else json.dumps(found)).encode())

    do_GET = do_PUT = do_POST = answer

    def log_message(self, *_):
        pass


def guarded(header, value, answer):
    def route(request):
        assert request.headers[header] == value, f"wrong {header}"
        return answer(request) if callable(answer) else answer
    return route


def ec2(request):
    told = dict(part.split("=") for part in request.headers["Authorization"].split(" ", 1)[1].split(", "))
    signed = {name: request.headers[name] for name in told["SignedHeaders"].split(";")}
    right = subprocess.run(["/usr/bin/python3", "-c", SIGNATURE], check=True, capture_output=True, text=True,
                           input=json.dumps([f"http://{signed['host']}/", signed, request.body])).stdout.strip()
    assert told["Signature"] == right, "AuthFailure"
    assert (request.fields["Filter.1.Name"], request.fields["Filter.1.Value.1"]) == ("tag:role", "nomad & co")
    last = request.fields.get("NextToken") == "a+b=="
    return f"""<?xml version="1.0"?><DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">
      <reservationSet><item><instancesSet><item>
        <privateIpAddress>{SECOND if last else FIRST}</privateIpAddress><ipAddress>{OTHER}</ipAddress>
        <networkInterfaceSet><item><privateIpAddress>{OTHER}</privateIpAddress></item></networkInterfaceSet>
      </item><item/></instancesSet></item></reservationSet>{"" if last else "<nextToken>a+b==</nextToken>"}
    </DescribeInstancesResponse>"""


def gce_instances(request):
    def instance(address, tag="nomad"):
        return {"tags": {"items": ["ssh", tag]}, "labels": {"role": tag}, "networkInterfaces": [{"networkIP": address}]}
    if request.fields.get("pageToken") == "a+b":
        return {"items": {"zones/eu-b": {"instances": [instance(SECOND), {}]}, "zones/us-a": {"instances": [instance(OTHER)]}}}
    return {"nextPageToken": "a+b",
            "items": {"zones/eu-a": {"instances": [instance(FIRST), instance(OTHER, "db")]}, "zones/eu-c": {"warning": {}}}}


class CloudJoinTest(support.TestCase):
    def setUp(self):
        super().setUp()
        self.cloud = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Cloud))
        self.cloud.routes, self.cloud.asked = {}, []
        threading.Thread(target=self.cloud.serve_forever, args=[0.02]).start()
        self.addCleanup(self.cloud.shutdown)
        self.url = f"http://127.0.0.1:{self.cloud.server_port}"

    def client(self, query):
        """Returns a client that has none of this machine's credentials and uses the fake for every cloud endpoint."""
        flags = ["-client", f"-retry-join={query} endpoint={self.url} login_endpoint={self.url}"] if query else ["-client"]
        return self.agent(f"c{len(self.agents)}", flags=flags).start(through=[
            "env", "-i", f"PATH={os.environ['PATH']}", f"CONSUL_HTTP_ADDR={os.environ['CONSUL_HTTP_ADDR']}",
            f"AWS_EC2_METADATA_SERVICE_ENDPOINT={self.url}/", f"GCE_METADATA_HOST={self.url.removeprefix('http://')}"]).answers()

    def finds(self, query, *wanted):
        client = self.client(query)
        found = wait_until(lambda: client.read("/v1/agent/servers"), "the client has servers")
        self.assertEqual(sorted(found), [f"{address}:4647" for address in wanted or (FIRST, SECOND)])
        return client

    def test_no_cloud_is_asked_by_default(self):
        client = self.client("")
        wait_until(lambda: "no servers are configured" in client.output(), "it has looked for servers")
        self.assertEqual(self.cloud.asked, [])

    def test_aws_with_keys(self):
        self.cloud.routes["/"] = ec2
        query = 'provider=aws tag_key=role tag_value="nomad & co" region=eu-west-1 access_key_id=KEY secret_access_key='
        client = self.finds(query + '"se/cr+et="')
        self.finds(query + "se/cr+et= addr_type=public_v4", OTHER)
        refused = self.client(query + "se/cr+it")
        wait_until(lambda: "status 403" in refused.output() and "AuthFailure" in refused.output(), "the log says why")
        self.assertEqual(set(self.cloud.asked), {"/"})
        self.assertNotIn("se/cr", client.get("/v1/agent/self").text() + client.output() + refused.output())

    def test_aws_with_the_role_of_the_instance(self):
        known = {"placement/region": "eu-west-1", "iam/security-credentials/": "joiner",
                 "iam/security-credentials/joiner": {"AccessKeyId": "KEY", "SecretAccessKey": "se/cr+et=", "Token": "session"}}
        self.cloud.routes = {"/": guarded("x-amz-security-token", "session", ec2), "/latest/api/token": lambda _: "v2"}
        for path, answer in known.items():
            self.cloud.routes[f"/latest/meta-data/{path}"] = guarded("X-aws-ec2-metadata-token", "v2", answer)
        self.finds('provider=aws tag_key=role tag_value="nomad & co"')

    def test_gce(self):
        self.cloud.routes = {"/compute/v1/projects/p/aggregated/instances": guarded("Authorization", "Bearer t", gce_instances)}
        key = subprocess.run(["openssl", "genpkey", "-algorithm", "RSA"], check=True, capture_output=True, text=True).stdout

        def exchange(request):
            text, _, signature = request.fields["assertion"].rpartition(".")
            right = subprocess.run(["openssl", "dgst", "-sha256", "-sign", self.write("key.pem", key)], input=text.encode(),
                                   check=True, capture_output=True).stdout
            assert base64.urlsafe_b64decode(signature + "==") == right
            return {"access_token": "t"}
        self.cloud.routes["/token"] = exchange
        account = self.write("key", json.dumps({"private_key": key, "client_email": "a@p", "token_uri": self.url + "/token"}))
        self.finds(f"provider=gce project_name=p label_key=role label_value=nomad zone_pattern=eu-.* credentials_file={account}")
        for path, answer in {"project/project-id": "p", "instance/service-accounts/default/token": {"access_token": "t"}}.items():
            self.cloud.routes[f"/computeMetadata/v1/{path}"] = guarded("Metadata-Flavor", "Google", answer)
        self.finds("provider=gce tag_value=nomad", FIRST, SECOND, OTHER)

    def test_azure(self):
        def interfaces(request):
            def one(address, tags):
                return {"tags": tags, "properties": {"ipConfigurations": [{"properties": {"privateIPAddress": address}}]}}
            if "$skiptoken" in request.fields:
                return {"value": [one(SECOND, {"role": "nomad"})], "nextLink": None}
            return {"value": [one(FIRST, {"role": "nomad"}), one(OTHER, None)],
                    "nextLink": f"{self.url}{request.path}&$skiptoken=2"}
        for owner in ("providers/Microsoft.Network", "resourceGroups/g/providers/Microsoft.Compute/virtualMachineScaleSets/v"):
            self.cloud.routes[f"/subscriptions/s/{owner}/networkInterfaces"] = guarded("Authorization", "Bearer t", interfaces)
        self.cloud.routes["/ten/oauth2/token"] = lambda request: {"access_token": {"a&b": "t"}[request.fields["client_secret"]]}
        self.finds("provider=azure subscription_id=s tag_name=role tag_value=nomad "
                   "tenant_id=ten client_id=c secret_access_key=a&b")
        self.cloud.routes["/metadata/identity/oauth2/token"] = guarded("Metadata", "true", {"access_token": "t"})
        self.finds("provider=azure subscription_id=s resource_group=g vm_scale_set=v", FIRST, SECOND, OTHER)

    def test_digitalocean(self):
        def droplets(request):
            def one(address, region):
                networks = [{"type": "public", "ip_address": OTHER}, {"type": "private", "ip_address": address}]
                return {"region": {"slug": region}, "networks": {"v4": networks}}
            if request.fields["tag_name"] != "nomad":
                return {"droplets": [], "links": {}}
            if request.fields.get("page") == "2":
                return {"droplets": [one(SECOND, "fra1")], "links": {"pages": {"prev": self.url}}}
            return {"droplets": [one(FIRST, "fra1"), one(OTHER, "nyc1")], "links": {"pages": {"next": self.url}}}
        self.cloud.routes["/v2/droplets"] = guarded("Authorization", "Bearer t", droplets)
        self.finds("provider=digitalocean region=fra1 tag_name=nomad api_token=t")
        lonely = self.client("provider=digitalocean tag_name=nomda api_token=t")
        wait_until(lambda: "discover-digitalocean: no servers were found" in lonely.output(), "an empty list is a failure")


if __name__ == "__main__":
    isolate_or_skip()
    unittest.main()
