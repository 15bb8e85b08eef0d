"""Downloads artifacts from a double of Google Cloud Storage, from an S3 double with faults, and from Mercurial."""

import base64
import gzip
import hashlib
import json
import os
import pathlib
import socket
import subprocess
import threading

import skips
import support
from artifact_stage import ArtifactStage, artifact, tar_gz
from cloud_doubles import S3, Double, Gcs, Metadata, object_answer
from namespaces import isolate_or_skip

ODD = "a b+c&d=e?f%g\u00e9.txt"
SITE = {"index.html": "index", "css/a.css": "css", "css/b.css": "more", ODD: "odd", "z": ""}
OBJECTS = {"hello.txt": b"hello", "hello.txt#1700": b"earlier", "app.tgz": tar_gz({"app/bin": "program"}), "site/css/": b"",
           **{f"site/{name}": text.encode() for name, text in SITE.items()}}
KEYS = {"aws_access_key_id": "AKIAKEY", "aws_access_key_secret": "hidden-secret", "aws_access_token": "hidden-token"}


def gcs_cases(bucket):
    """Cases with the same result under Nomad."""
    at = f"gcs::https://www.googleapis.com/storage/v1/{bucket}"
    return {
        "object": (artifact(f"{at}/hello.txt"), {"hello.txt": "hello"}),
        "shorthand": (artifact(f"www.googleapis.com/storage/v1/{bucket}/hello.txt", "file"), "hello"),
        "generation": (artifact(f"{at}/hello.txt#1700", "file", checksum="md5:" + hashlib.md5(b"earlier").hexdigest()),
                       "earlier"),
        "odd key": (artifact(f"{at}/site/a%20b+c&d=e%3Ff%25g%C3%A9.txt"), {ODD: "odd"}),
        "prefix": (artifact(f"{at}/site"), SITE),
        "subdirectory": (artifact(f"{at}/site//css", "dir"), {"a.css": "css", "b.css": "more"}),
        "archive": (artifact(f"{at}/app.tgz"), {"app/bin": "program"}),
        "missing": (artifact(f"{at}/nothing"), ("error", ""))}


def make_repository(folder):
    """Creates a Mercurial repository whose file changes after the tag "one"."""
    subprocess.run("hg init repository && cd repository && mkdir docs && echo 1 >docs/a && hg commit -qAm1 -u u"
                   " && hg tag -u u one && echo 2 >docs/a && hg commit -qm2 -u u", shell=True, cwd=folder, check=True)
    return pathlib.Path(folder, "repository")


class GcsTest(ArtifactStage):
    def test_sources_and_credentials(self):
        gcs = Gcs(self, OBJECTS)
        metadata = Metadata(self, "gce", **{"service-accounts/default/token": {"access_token": "ya29.granted"}})
        endpoint = {"STORAGE_EMULATOR_HOST": gcs.url.removeprefix("http://")}
        hello = artifact("gs://private/hello.txt", "file")
        self.start(passed={**endpoint, "GOOGLE_OAUTH_ACCESS_TOKEN": "ya29.granted"})
        self.expect({**gcs_cases("private"), "gs": (hello, "hello"),
                     "missing": (artifact("storage.googleapis.com/private/hello"), ("error", "404 (notFound)"))})
        self.assert_hidden("ya29")

        self.start(passed=endpoint, hidden={"GCE_ENV_URL": metadata.url + metadata.prefix})
        self.expect({"public": (artifact("gs://public/site/"), SITE), "private": (hello, ("error", 'client.cloud = "gce"'))})

        key, gcs.public_key = self.write("key.pem", ""), self.write("public.pem", "")
        subprocess.run(["openssl", "genpkey", "-quiet", "-algorithm", "RSA", "-out", key], check=True)
        subprocess.run(["openssl", "pkey", "-pubout", "-in", key, "-out", gcs.public_key], check=True)
        path = pathlib.Path(self.folder, "account.json")
        self.start(passed={**endpoint, "GOOGLE_APPLICATION_CREDENTIALS": path})
        self.expect({"no file": (hello, ("error", f"cannot read {path}"))})
        for account, wanted in (({"type": "service_account", "private_key": pathlib.Path(key).read_text()}, "hello"),
                                ({"type": "authorized_user", "refresh_token": "refresh"}, "hello"),
                                ({"type": "authorized_user", "refresh_token": "revoked"}, ("error", "token: bad response")),
                                ({"type": "external_account"}, ("error", "neither a service account key"))):
            path.write_text(json.dumps({**account, "token_uri": gcs.url + "/token"}))
            self.expect({account["type"]: (hello, wanted)})
        self.assertEqual(metadata.seen, [])

        proxy = Double(self, lambda request: (502, ""))
        self.start(passed={**endpoint, "http_proxy": proxy.url, "no_proxy": "localhost"},
                   client=f'cloud = "gce"\ncloud_metadata_url = "{metadata.url}"')
        self.expect({"instance, and a proxy for the store alone": (hello, ("error", "502"))})
        self.assertEqual({headers["Authorization"] for _, headers in proxy.seen}, {"Bearer ya29.granted"})
        self.assertEqual(proxy.asked("computeMetadata"), [])


class FaultsTest(ArtifactStage):
    def test_faults_limits_and_odd_keys(self):
        long, packed = b"0123456789" * 20, gzip.compress(b"inside")
        s3 = S3(self, {
            **OBJECTS, "cut": long, "changes": b"new " * 50, "busy": b"busy", "regional": b"here", "big": b"x" * 1001,
            'quoted/a"b\tc<': b"q", "quoted//x": b"x", "escape/ok": b"", "escape/../../stolen": b"x",
            "both/a": b"", "both/a/b": b"",
            **{f"{top}/{name}": b"x" * size for top, size in (("large", 400), ("flaky", 1)) for name in "abc"}})
        elsewhere = Double(self, lambda request: (200, "moved"))
        over = threading.Event()
        self.addCleanup(over.set)

        def cut(request):
            _, data, headers = object_answer(request, long)
            return 200, data[:70], {**headers, "Content-Length": len(data)}

        def slow_down(request):
            return 503, "<Error><Code>SlowDown</Code></Error>"
        s3.troubles = {
            "cut": [cut], "changes": [cut], "busy": [slow_down] * 2, "flaky/c": [slow_down], "flaky/": [slow_down],
            "regional": [lambda request: (301, "", {"x-amz-bucket-region": "ap-south-1"})],
            "moved": [lambda request: (307, "", {"Location": elsewhere.url + "/signed"})],
            "moved/": [lambda request: (307, "", {"Location": elsewhere.url + "/list"})],
            "encoded": [lambda request: (200, packed, {"Content-Encoding": "gzip"})],
            "echo": [lambda request: (403, f"<Error><Code>InvalidToken</Code><Token-0>{request.headers}</Token-0></Error>")],
            "portal/": [lambda request: (200, "<html><body>Sign in</body></html>")],
            "loop/": [lambda request: (200, "<ListBucketResult><IsTruncated>true</IsTruncated>"
                                            "<NextContinuationToken>t</NextContinuationToken></ListBucketResult>")] * 5}

        def at(key, mode="file", **options):
            return artifact(f"s3::{s3.url}/bucket/{key}", mode, **KEYS, **options)
        self.start(settings='decompression_size_limit = "1000B"\nhttp_max_size = "10B"\ngcs_timeout = "1s"',
                   passed={"STORAGE_EMULATOR_HOST": Double(self, lambda request: over.wait() and (200, "")).url})
        self.expect({
            "pages": (at("site", "any"), SITE), "resumed": (at("cut"), long.decode()), "changed": (at("changes"), "new " * 50),
            "retried": (at("busy"), "busy"), "retried prefix": (at("flaky", "any"), dict.fromkeys("abc", "x")),
            "region": (at("regional"), "here"), "redirect": (at("moved"), "moved"),
            "redirected list": (at("moved", "dir"), ("error", "307")),
            "stored encoding": (at("encoded", "any", checksum="md5:" + hashlib.md5(packed).hexdigest()),
                                {"encoded": packed.decode(errors="replace")}),
            "echo": (at("echo"), ("error", "403 (InvalidToken)")),
            "portal": (at("portal/", "any"), ("error", "not an S3 object list")),
            "loop": (at("loop/", "any"), ("error", "repeats a page")),
            "odd keys": (at("quoted", "dir"), {'a"b\tc<': "q", "x": "x"}),
            "escape": (at("escape", "dir"), ("error", '"escape/../../stolen": the key does not name a file inside')),
            "file and directory": (at("both", "dir"), ("error", "another object has the name of its directory")),
            "big": (at("big"), ("error", "limit of 1000 bytes")), "large": (at("large", "any"), ("error", "together are larger")),
            "timeout": (artifact("gs://bucket/never"), ("error", "timed out after 1s"))})
        self.assertEqual([headers["Range"] for headers in s3.asked("/cut")], [None, "bytes=70-"])
        self.assertEqual([len(s3.asked(f"/flaky/{name}")) for name in "abc"], [1, 1, 2])
        self.assertIn("/ap-south-1/s3/", s3.asked("/regional")[1]["Authorization"])
        self.assertEqual(s3.asked("/busy")[0]["x-amz-security-token"], "hidden-token")
        self.assertEqual([(target, "hidden" in str(headers) or "AKIA" in str(headers)) for target, headers in elsewhere.seen],
                         [("/signed", False)])
        self.assertEqual(list(pathlib.Path(self.folder).rglob("stolen")), [])
        self.assert_hidden(*KEYS.values())

    def test_each_request_has_its_retries_and_checksums_are_verified(self):
        def encoded(digits):
            return base64.b64encode(bytes.fromhex(digits)).decode()

        def sends(data, headers):
            return [lambda request: (200, data, headers if request.headers["x-amz-checksum-mode"] else {})] * 4
        # The check values of these algorithms are those of "123456789".
        sums = {"crc32": "cbf43926", "crc32c": "e3069283", "crc64nvme": "ae8b14860a799888",
                "sha256": hashlib.sha256(b"123456789").hexdigest()}
        headers = {kind: {f"x-amz-checksum-{kind}": encoded(digits)} for kind, digits in sums.items()}
        headers["google"] = {"x-goog-hash": "other=AA==, crc32c=" + encoded(sums["crc32c"])}
        s3 = S3(self, {f"many/{number}": b"x" for number in range(6)})
        s3.troubles = {key: [lambda request: (400, "<Error><Code>RequestTimeout</Code></Error>")] for key in s3.objects}
        wanted = {"many/": dict.fromkeys("012345", "x"), "parts": {"parts": "x"}, "unpacked": {"unpacked": "x"}}
        s3.troubles["parts"] = sends(b"x", {"x-amz-checksum-crc32": "AAAAAA==-2"})
        s3.troubles["unpacked"] = sends(b"x", {**headers["google"], "x-goog-stored-content-encoding": "gzip"})
        for kind, header in headers.items():
            s3.troubles |= {kind: sends(b"123456789", header), "bad-" + kind: sends(b"123456780", header)}
            wanted |= {kind: {kind: "123456789"}, "bad-" + kind: ("error", "the object is damaged")}
        self.start()
        self.expect({key: (artifact(f"s3::{s3.url}/bucket/{key}", **KEYS), result) for key, result in wanted.items()})

    def test_a_profile_names_the_endpoint_the_region_and_the_authority(self):
        s3 = S3(self, OBJECTS)
        self.start(passed={"AWS_CONFIG_FILE": self.write("aws", (
            "[default]\nregion = attic\nservices = own\naws_access_key_id = ID\naws_secret_access_key = SECRET\n"
            f"[services own]\ns3 =\n  endpoint_url = {s3.url}\nsts =\n  endpoint_url = http://127.0.0.1:1\n"
            "[profile private]\nca_bundle = /missing.pem\n"))})
        self.expect({"default": (artifact("s3://bucket/hello.txt", "file"), "hello"),
                     "private": (artifact("s3://127.0.0.1:1/bucket/a", aws_profile="private"), ("error", "CA bundle /missing"))})
        self.assertIn("/attic/s3/", s3.asked("/hello.txt")[0]["Authorization"])


class MercurialTest(ArtifactStage):
    def test_clone(self):
        port = support.free_port()
        server = subprocess.Popen(["hg", "serve", "-q", "-a", "127.0.0.1", "-p", str(port), "-A", "/dev/null"],
                                  cwd=make_repository(self.folder),
                                  env={**os.environ, "HGDEMANDIMPORT": "disable"})  # lazy imports race in its threads
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        guard = Double(self, lambda request: (401, "", {"WWW-Authenticate": 'Basic realm="hg"'}))
        self.start()
        at = f"hg::http://127.0.0.1:{port}/"
        support.wait_until(lambda: not socket.create_connection(("127.0.0.1", port)).close(), "hg listens")
        self.expect({"tip": (artifact(at + "/docs"), {"a": "2\n"}), "tag": (artifact(at, rev="one"), {"docs/a": "1\n"}),
                     "unknown": (artifact(at, rev="two"), ("error", "unknown revision 'two'")),
                     "password": (artifact(f"hg::http://me:p%40ss-word@127.0.0.1:{guard.server_port}/r"), ("error", "hg exited")),
                     "new line": (artifact(f"hg::http://me:a%0Ab@127.0.0.1:{port}/"), ("error", "control character"))})
        self.assertIn("Basic " + base64.b64encode(b"me:p@ss-word").decode(), [one["Authorization"] for one in guard.asked("/r")])
        self.assert_hidden("ss-word")


if __name__ == "__main__":
    isolate_or_skip()
    skips.main()
