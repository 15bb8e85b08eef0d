"""Downloads artifacts from SeaweedFS, a real S3 server that checks signatures. interop/artifacts_test.py runs the same
cases under HashiCorp's Nomad."""

import hashlib
import json
import os
import shutil
import socket
import subprocess
import urllib.parse

import skips
import support
from artifact_stage import ArtifactStage, artifact, tar_gz
from cloud_doubles import Metadata
from namespaces import isolate_or_skip

WEED = os.environ.get("SEAWEEDFS_BIN") or shutil.which("weed")
KEY, SECRET = "AKIAREADER", "se/cr+et0123456789"
KEYS = {"aws_access_key_id": KEY, "aws_access_key_secret": SECRET}
ODD = "a b+c&d=e?f%g#h'i(j)\u00e9~$,;@.txt"
SITE = {"index.html": "index", "css/a.css": "css", "css/deep/b.css": "deep", ODD: "odd"}
# AWS's library, installed for Debian's Python, fills the buckets. It prints the first version of "old/file".
UPLOAD = """
import json, sys, botocore.session, botocore.config
url, objects = json.load(sys.stdin)
s3 = botocore.session.get_session().create_client(
    "s3", "us-east-1", endpoint_url=url, aws_access_key_id="admin", aws_secret_access_key="admin",
    config=botocore.config.Config(retries={"max_attempts": 9}))
for bucket in "files", "old", "public":
    s3.create_bucket(Bucket=bucket)
s3.put_bucket_versioning(Bucket="old", VersioningConfiguration={"Status": "Enabled"})
print(s3.put_object(Bucket="old", Key="file", Body=b"first")["VersionId"])
for path, data in objects.items():
    s3.put_object(Bucket=path.split("/")[0], Key=path.split("/", 1)[1], Body=bytes.fromhex(data))
"""


class S3Stage(ArtifactStage):
    def start_seaweed(self):
        port = support.free_port()
        self.url = f"http://127.0.0.1:{port}"
        identities = self.write("identities.json", json.dumps({"identities": [
            {"name": "admin", "credentials": [{"accessKey": "admin", "secretKey": "admin"}], "actions": ["Admin"]},
            {"name": "reader", "credentials": [{"accessKey": KEY, "secretKey": SECRET}], "actions": ["Read", "List"]},
            {"name": "anonymous", "actions": ["Read:public"]}]}))
        log = self.enterContext(open(os.path.join(self.folder, "weed.log"), "wb"))
        weed = subprocess.Popen(
            [WEED, "server", f"-dir={self.folder}", "-ip=127.0.0.1", "-master.telemetry=false", "-master.peers=none",
             "-master.volumeSizeLimitMB=8", "-volume.max=64", "-volume.minFreeSpace=0", "-s3", f"-s3.port={port}",
             "-s3.port.iceberg=0", f"-s3.config={identities}"], cwd=self.folder, stdout=log, stderr=log)
        self.addCleanup(weed.wait)
        self.addCleanup(weed.kill)
        support.wait_until(lambda: not socket.create_connection(("127.0.0.1", port)).close(), "SeaweedFS listens", 120)
        self.archive = tar_gz({"app/bin": "program", "notes": "notes"})
        objects = {"files/hello.txt": b"hello", "files/empty": b"", "files/app.tar.gz": self.archive, "old/file": b"second",
                   "public/open.txt": b"open", "files/site-old/x": b"sibling",
                   "files/SHA256SUMS": f"{hashlib.sha256(b'hello').hexdigest()}  hello.txt\n".encode(),
                   **{f"files/{top}/{name}": text.encode() for top in ("site", "web") for name, text in SITE.items()}}
        order = json.dumps([self.url, {path: data.hex() for path, data in objects.items()}])
        self.version = subprocess.check_output(["/usr/bin/python3", "-c", UPLOAD], input=order, text=True).strip()

    def common_cases(self):
        """Cases with the same result under Nomad. AWS_ENDPOINT_URL_S3 must name the server."""
        at, hello = f"s3::{self.url}/files", {"hello.txt": "hello"}
        odd = "".join(f"%{byte:02X}" for byte in ODD.encode())
        sums = f"file:{at}/SHA256SUMS?aws_access_key_id={KEY}&aws_access_key_secret={SECRET.replace('+', '%2B')}"
        return {
            "object": (artifact(f"{at}/hello.txt", **KEYS), hello),
            "empty": (artifact(f"{at}/empty", **KEYS), {"empty": ""}),
            "as a file": (artifact(f"{at}/hello.txt", "file", **KEYS), "hello"),
            "filename": (artifact(f"{at}/hello.txt", filename="other", **KEYS), {"other": "hello"}),
            "odd key": (artifact(f"{at}/site/{odd}", **KEYS), {ODD: "odd"}),
            "region": (artifact(f"{at}/hello.txt", region="eu-west-3", **KEYS), hello),
            "prefix": (artifact(f"{at}/web", **KEYS), SITE),
            "prefix as dir": (artifact(f"{at}/web/", "dir", **KEYS), SITE),
            "subdirectory": (artifact(f"{at}/web//css", **KEYS), {"a.css": "css", "deep/b.css": "deep"}),
            "archive": (artifact(f"{at}/app.tar.gz", checksum="sha256:" + hashlib.sha256(self.archive).hexdigest(), **KEYS),
                        {"app/bin": "program", "notes": "notes"}),
            "in an archive": (artifact(f"{at}/app.tar.gz//app", **KEYS), {"bin": "program"}),
            "checksum file": (artifact(f"{at}/hello.txt?checksum={urllib.parse.quote(sums, safe='')}", **KEYS), hello),
            "wrong checksum": (artifact(f"{at}/hello.txt", checksum="md5:" + "0" * 32, **KEYS), ("error", "")),
            "version": (artifact(f"s3::{self.url}/old/file", "file", version=self.version, **KEYS), "first"),
            "latest version": (artifact(f"s3::{self.url}/old/file", "file", **KEYS), "second"),
            "missing": (artifact(f"{at}/hell", **KEYS), ("error", "")),
            "wrong secret": (artifact(f"{at}/hello.txt", aws_access_key_id=KEY, aws_access_key_secret="mistyped"), ("error", "")),
            **{source: (artifact(source, **KEYS), hello) for source in (
                "s3.amazonaws.com/files/hello.txt", "files.s3.amazonaws.com/hello.txt",
                "files.s3-eu-west-1.amazonaws.com/hello.txt", "s3::https://s3-eu-west-1.amazonaws.com/files/hello.txt",
                "s3://files.s3.eu-west-1.amazonaws.com/hello.txt")}}

    def own_cases(self):
        """Cases that fail under Nomad or give another result there."""
        at, hello = f"s3::{self.url}/files", {"hello.txt": "hello"}
        return {
            "prefix with a sibling": (artifact(f"{at}/site", "dir", **KEYS), SITE),
            "prefix with a slash": (artifact(f"{at}/web/", **KEYS), SITE),
            "no such prefix": (artifact(f"{at}/nothing", "dir", **KEYS), ("error", 'no objects below "nothing/"')),
            "keys in the URL": (artifact(f"{at}/hello.txt?aws_access_key_id={KEY}&aws_access_key_secret={SECRET}"), hello),
            **{source: (artifact(source, **KEYS), hello) for source in (
                "s3://files/hello.txt", "s3::https://s3.eu-west-1.amazonaws.com/files/hello.txt")}}


class S3Test(S3Stage):
    def test_sources_and_credentials(self):
        self.start_seaweed()
        at, hello = f"s3::{self.url}/files", {"hello.txt": "hello"}
        role = json.dumps({"AccessKeyId": KEY, "SecretAccessKey": SECRET})
        metadata = Metadata(self, "aws", **{"iam/security-credentials/": "web", "iam/security-credentials/web": role})
        variables = {"AWS_ACCESS_KEY_ID": KEY, "AWS_SECRET_ACCESS_KEY": SECRET}
        endpoints = {"AWS_ENDPOINT_URL_S3": self.url, "AWS_EC2_METADATA_SERVICE_ENDPOINT": metadata.url}

        self.start(passed=endpoints, hidden=variables)
        (self.home / ".aws").mkdir()
        (self.home / ".aws/credentials").write_text(
            f"[default]\r\naws_access_key_id={KEY}\r\naws_secret_access_key = {SECRET} # the reader\r\n"
            "[other]\naws_access_key_id = no\n")
        (self.home / ".aws/config").write_text(
            f"[profile app]\naws_access_key_id = {KEY}\naws_secret_access_key = {SECRET}\n[profile hop]\nrole_arn = arn\n")
        self.expect({
            **self.common_cases(), **self.own_cases(),
            "missing": (artifact(f"{at}/hell", **KEYS), ("error", "404 (NoSuchKey)")),
            "wrong secret": (artifact(f"{at}/hello.txt?aws_access_key_id={KEY}&aws_access_key_secret=mistyped"),
                             ("error", "403 (SignatureDoesNotMatch)")),
            "wrong checksum": (artifact(f"{at}/hello.txt", checksum="md5:" + "0" * 32, **KEYS), ("error", "did not match")),
            "public": (artifact(f"s3::{self.url}/public/open.txt"), {"open.txt": "open"}),
            "hidden variables and files": (artifact(f"{at}/hello.txt"), ("error", 'only with client.cloud = "aws"')),
            "hidden profile": (artifact(f"{at}/hello.txt", aws_profile="app"), ("error", "filesystem_isolation_extra_paths"))})
        self.assert_hidden(SECRET, "mistyped", KEY)

        self.start(passed=variables)
        self.expect({"variables": (artifact(f"{at}/hello.txt"), hello)})

        self.start(settings=f'filesystem_isolation_extra_paths = ["d:r:{self.home}/.aws"]')
        self.expect({"default profile": (artifact(f"{at}/hello.txt"), hello),
                     "profile": (artifact(f"{at}/hello.txt", aws_profile="app"), hello),
                     "unknown profile": (artifact(f"{at}/hello.txt", aws_profile="ap"), ("error", '"ap" was not found')),
                     "role": (artifact(f"{at}/hello.txt", aws_profile="hop"), ("error", "role_arn, which is not supported"))})
        self.assertEqual(metadata.seen, [])

        self.start(hidden=endpoints, client='cloud = "aws"')
        self.expect({"instance": (artifact(f"{at}/web"), SITE)})
        self.assertEqual(len(metadata.asked("security-credentials/web")), 1)
        self.assertEqual(metadata.asked("ami-id"), [], "fingerprint.denylist has env_aws")
        self.assert_hidden(SECRET, KEY)


if __name__ == "__main__":
    if not WEED:
        skips.skip_all("needs the program seaweedfs")
    isolate_or_skip()  # SeaweedFS uses several fixed ports
    skips.main()
