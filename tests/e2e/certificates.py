"""Test certificates. `nomad tls` creates the CA and valid certificates, and openssl creates expired ones."""

import os
import subprocess

from support import run

_OPENSSL = """
[ca]
default_ca = ours
[ours]
database = {folder}/index.txt
new_certs_dir = {folder}
rand_serial = yes
default_md = sha256
policy = any
[any]
commonName = supplied
[names]
subjectAltName = DNS:{name}
extendedKeyUsage = clientAuth, serverAuth
"""


class Authority:
    def __init__(self, folder):
        self.folder = folder
        os.makedirs(folder)
        self._nomad("tls", "ca", "create")
        self.ca = os.path.join(folder, "nomad-agent-ca.pem")

    def _nomad(self, *arguments):
        before = os.getcwd()
        os.chdir(self.folder)
        try:
            code, output, errors = run(arguments)
        finally:
            os.chdir(before)
        assert code == 0, output + errors

    def make(self, role, region="global", *flags):
        """Creates or replaces a certificate and its key, and returns both paths."""
        files = [os.path.join(self.folder, f"{region}-{role}-nomad{end}.pem") for end in ("", "-key")]
        for path in files:
            if os.path.exists(path):
                os.remove(path)
        self._nomad("tls", "cert", "create", "-" + role, "-region", region, *flags)
        return files

    def make_old(self, name, end="20200201000000Z"):
        """Creates a certificate that expires at `end` and its key, and returns both paths."""
        old = os.path.join(self.folder, "old")
        config = os.path.join(self.folder, "openssl.cnf")
        with open(config, "w", encoding="utf-8") as file:
            file.write(_OPENSSL.format(folder=self.folder, name=name))
        with open(os.path.join(self.folder, "index.txt"), "w", encoding="utf-8"):
            pass
        for command in (
                ["req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", old + "-key.pem",
                 "-subj", "/CN=" + name, "-out", old + ".csr"],
                ["ca", "-batch", "-notext", "-config", config, "-cert", self.ca, "-keyfile", self.ca[:-4] + "-key.pem",
                 "-startdate", "20200101000000Z", "-enddate", end, "-extensions", "names",
                 "-in", old + ".csr", "-out", old + ".pem"]):
            subprocess.run(["openssl", *command], check=True, capture_output=True)
        return [old + ".pem", old + "-key.pem"]


def tls_block(ca, files, more="rpc = true\n  verify_server_hostname = true"):
    return f"""
tls {{
  {more}
  ca_file   = "{ca}"
  cert_file = "{files[0]}"
  key_file  = "{files[1]}"
}}
"""
