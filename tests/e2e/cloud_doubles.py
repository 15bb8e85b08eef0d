"""Doubles of cloud services on loopback: the four metadata services, Google Cloud Storage, and an S3 that misbehaves."""

import base64
import hashlib
import http.server
import json
import subprocess
import threading
import urllib.parse
from xml.sax.saxutils import escape

PAGE = 2

# By cloud: the prefix of all paths, a header that the service requires, and the values.
METADATA = {
    "aws": ("/latest/meta-data/", ("X-aws-ec2-metadata-token", "session"), {
        "ami-id": "ami-1234", "hostname": "ip-10-0-0-207.internal", "instance-id": "i-b3ba3875", "instance-life-cycle": "spot",
        "instance-type": "t3a.2xlarge\n", "local-hostname": "ip-10-0-0-207.local", "local-ipv4": "10.0.0.207",
        "public-hostname": "", "mac": "0a:20:d2:42:b3:55", "placement/availability-zone": "us-west-2a",
        "network/interfaces/macs/0a:20:d2:42:b3:55/ipv6s": "2001:db8::1\n2001:db8::2"}),
    "gce": ("/computeMetadata/v1/instance/", ("Metadata-Flavor", "Google"), {
        "id": "12345", "hostname": "one.c.project.internal", "zone": "projects/5/zones/us-central1-f",
        "machine-type": "projects/5/machineTypes/n1-standard-1", "cpu-platform": "Intel Ivy Bridge",
        "scheduling/automatic-restart": "TRUE", "scheduling/on-host-maintenance": "MIGRATE", "scheduling/preemptible": "FALSE",
        "tags": '["web", "unique.first"]',
        "attributes/?recursive=true": json.dumps({"role": "db\n", "unique.slot": "7", "startup-script": "x" * 5000}),
        "network-interfaces/?recursive=true": json.dumps([{
            "accessConfigs": [{"externalIp": "192.0.2.1"}, {"externalIp": "192.0.2.2"}], "ip": "10.240.0.5",
            "network": "projects/5/networks/default"}])}),
    "azure": ("/metadata/instance/", ("Metadata", "true"), {
        f"{path}?api-version=2019-06-04&format={'json' if path.endswith('List') else 'text'}": value for path, value in {
            "compute/vmId": "13f56399", "compute/name": "demo", "compute/location": "eastus", "compute/zone": "",
            "compute/resourceGroupName": "caf\u00e9", "compute/vmScaleSetName": "set", "compute/vmSize": "Standard_A1_v2",
            "network/interface/0/ipv4/ipAddress/0/privateIpAddress": "10.1.0.4", "network/interface/0/macAddress": "000D3AF806EC",
            "compute/tagsList": '[{"name": "env", "value": "prod"}, {"name": "unique.slot", "value": "3"}]'}.items()}),
    "digitalocean": ("/metadata/v1/", None, {
        "id": "13f5", "hostname": "demo", "region": "sfo3", "interfaces/private/0/ipv4/address": "10.1.0.4",
        "interfaces/public/0/ipv4/address": "192.0.2.9", "interfaces/public/0/mac": "00:0d"}),
}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def answer(self):
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        path, _, query = self.path.partition("?")
        self.route, self.fields = urllib.parse.unquote(path), dict(urllib.parse.parse_qsl(self.body or query))
        self.server.seen.append((self.path, self.headers))
        status, body, headers = (*self.server.answer(self), {})[:3]
        body = body if isinstance(body, bytes) else (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)
        self.close_connection = "Content-Length" in headers  # an answer that names its own length is cut short

    do_GET = do_PUT = do_POST = answer

    def log_message(self, *_):
        pass


class Double(http.server.ThreadingHTTPServer):
    """`seen` has the target and the headers of each request."""

    def __init__(self, test, answer=None):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.seen = []
        self.answer = answer or self.answer
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def handle_error(self, request, client_address):
        pass  # clients drop connections on purpose

    def asked(self, text):
        return [headers for target, headers in self.seen if text in target]


class Metadata(Double):
    """`trouble` may return an answer in place of the usual one."""

    def __init__(self, test, cloud, **more):
        self.prefix, self.header, values = METADATA[cloud]
        self.values = {**values, **more}
        self.trouble = lambda request: None
        super().__init__(test)

    def answer(self, request):
        if troubled := self.trouble(request):
            return troubled
        if (request.command, request.path) == ("PUT", "/latest/api/token"):
            return (200, "session") if request.headers["X-aws-ec2-metadata-token-ttl-seconds"] else (400, "")
        if self.header and request.headers[self.header[0]] != self.header[1]:
            return 401, ""
        value = self.values.get(request.path.removeprefix(self.prefix))
        return (404, "<html>not found</html>") if value is None else (200, value)


def page_of(names, prefix, token):
    """Returns a page of the names, and the token of the next one, which needs escaping."""
    start = int(token.removeprefix("a+b/=") or 0)
    found = sorted(name for name in names if name.startswith(prefix))
    return found[start:start + PAGE], f"a+b/={start + PAGE}" if start + PAGE < len(found) else ""


def object_answer(request, data):
    """Like S3 and GCS, this ignores If-Range."""
    headers = {"ETag": f'"{hashlib.md5(data).hexdigest()}"'}
    if not request.headers["Range"]:
        return 200, data, headers
    start = int(request.headers["Range"].removeprefix("bytes=").rstrip("-"))
    return 206, data[start:], {**headers, "Content-Range": f"bytes {start}-{len(data) - 1}/{len(data)}"}


class Gcs(Double):
    """All buckets have the same `objects`. Only the bucket "public" needs no token. A key may end in "#GENERATION"."""

    def __init__(self, test, objects):
        self.objects, self.public_key = objects, ""
        super().__init__(test)

    def answer(self, request):
        if request.route == "/token":
            return self.token(request.fields)
        is_json_api = request.route.startswith("/storage/v1/b/")
        bucket, _, rest = request.route.removeprefix("/storage/v1/b").removeprefix("/").partition("/")
        if bucket != "public" and request.headers["Authorization"] != "Bearer ya29.granted":
            return 401, {"error": {"errors": [{"reason": "required", "message": request.headers["Authorization"]}]}}
        if is_json_api and rest == "o":
            names, token = page_of([name for name in self.objects if "#1" not in name], request.fields.get("prefix", ""),
                                   request.fields.get("pageToken", ""))
            return 200, {"items": [{"name": name} for name in names], **({"nextPageToken": token} if token else {})}
        key = rest.removeprefix("o/") if is_json_api else rest
        data = self.objects.get(f"{key}#{request.fields['generation']}" if "generation" in request.fields else key)
        return (404, {"error": {"errors": [{"reason": "notFound"}]}}) if data is None else object_answer(request, data)

    def token(self, fields):
        def decoded(part):
            return base64.urlsafe_b64decode(part + "==")
        is_valid = fields.get("refresh_token") == "refresh"
        if "assertion" in fields:
            signed, _, signature = fields["assertion"].rpartition(".")
            with open(self.public_key + ".signature", "wb") as file:
                file.write(decoded(signature))
            verified = subprocess.run(["openssl", "dgst", "-sha256", "-verify", self.public_key, "-signature", file.name],
                                      input=signed.encode(), capture_output=True, check=False)
            claims = json.loads(decoded(signed.split(".")[1]))
            is_valid = verified.returncode == 0 and claims["aud"] == self.url + "/token" and "devstorage" in claims["scope"]
        return (200, {"access_token": "ya29.granted"}) if is_valid else (400, {"error": "invalid_grant"})


class S3(Double):
    """Checks no signature. `troubles` has, by key, functions that answer the next requests for it."""

    def __init__(self, test, objects):
        self.objects, self.troubles = objects, {}
        super().__init__(test)

    def answer(self, request):
        key = "".join(request.route.split("/", 2)[2:])
        if self.troubles.get(key or request.fields.get("prefix")):
            return self.troubles[key or request.fields["prefix"]].pop(0)(request)
        if key:
            missing = 404, "<Error><Code>NoSuchKey</Code></Error>"
            return object_answer(request, self.objects[key]) if key in self.objects else missing
        names, token = page_of(self.objects, request.fields.get("prefix", ""), request.fields.get("continuation-token", ""))
        keys = "".join(f"<Contents><Key>{escape(name, {chr(9): '&#x9;', chr(34): '&#34;'})}</Key></Contents>" for name in names)
        return 200, (f"<ListBucketResult><IsTruncated>{str(bool(token)).lower()}</IsTruncated>{keys}"
                     f"<NextContinuationToken>{token}</NextContinuationToken></ListBucketResult>")
