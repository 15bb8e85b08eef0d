"""Forms the cluster with `nomad cluster init` and `join`."""

import json
import pathlib
import shutil
import subprocess

from secure_cluster import SecureCluster, eventually


class ManagedCluster(SecureCluster):
    def __init__(self, *arguments, certificate_ttl="2m", **options):
        self.certificate_ttl = certificate_ttl
        super().__init__(*arguments, **options)

    def _form(self, client_config):
        first = self.machines[0]
        for machine in self.machines:
            self._configure(machine, client_config)
            machine.power_on()
            folder = pathlib.Path(machine.folder, "etc")
            folder.mkdir()
            shutil.copy(machine.config, folder)
            machine.config = str(folder)
            if machine is first:
                self.type(first, "init", "-config-dir", folder, "-certificate-ttl", self.certificate_ttl)
            else:
                role = ["-server"] if machine.is_server else []
                token = eventually(lambda: self.type(first, "token", "create", *role), "there is a join token")
                self.type(machine, "join", "-config-dir", folder, *role, stdin=token)
            machine.start()
        connection = json.loads(next(pathlib.Path(first.folder, ".config").glob("**/connection.json")).read_text())
        self.tls.load_verify_locations(cadata=connection["CACert"])
        for machine in self.machines:
            machine.token = connection["Token"]

    def type(self, machine, *words, stdin=""):
        done = subprocess.run([*machine.inside, "env", "-i", f"HOME={machine.folder}", machine.program, "cluster", *words],
                              input=stdin, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout
