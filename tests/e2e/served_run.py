"""Starts `nomad-sim serve`, and uses it through its console, its HTTP API and the `nomad` commands."""

import http.client
import json
import os
import re
import subprocess

import support


class ServedRun:
    def __init__(self, case, file, *options):
        """The process ends with the test `case`."""
        self.process = subprocess.Popen([support.SIMULATOR, "serve", file, *options], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        case.addCleanup(self.close)
        self.banner = self.read_until("Time stands still")
        self.environment = {"NOMAD_TOKEN": "", **dict(re.findall(r"export (\w+)=(\S+)", self.banner))}
        self.address, self.token = self.environment["NOMAD_ADDR"], self.environment["NOMAD_TOKEN"]

    def close(self):
        self.process.kill()
        self.process.communicate()

    def read_until(self, pattern):
        """Returns the console's output up to the first line that matches."""
        text = ""
        for line in self.process.stdout:
            text += line
            if re.search(pattern, line):
                return text
        raise AssertionError(f"nomad-sim ended before it printed {pattern!r}:\n{text}")

    def type(self, command):
        """Returns what the console has printed since the last command, up to the end of this one."""
        self.process.stdin.write(f"{command}\nbreaks\n")
        self.process.stdin.flush()
        return self.read_until("^no breakpoints$").removesuffix("no breakpoints\n")

    def save(self, path):
        """Returns the replay file's text."""
        said = self.type(f'save "{path}"')
        assert os.path.exists(path), said
        with open(path, encoding="utf-8") as file:
            return file.read()

    def nomad(self, *arguments, agent=""):
        address = f"{self.address}/{agent}" if agent else self.address
        return support.run(arguments, {**self.environment, "NOMAD_ADDR": address}, timeout=None)

    def send(self, method, target, body=None, headers=None):
        """Returns the connection, whose response is still to be read."""
        connection = http.client.HTTPConnection(self.address.removeprefix("http://"))
        connection.request(method, target, body if body is None or isinstance(body, bytes) else json.dumps(body),
                           {"X-Nomad-Token": self.token, **(headers or {})})
        return connection

    def request(self, method, target, body=None, headers=None):
        connection = self.send(method, target, body, headers)
        try:
            response = connection.getresponse()
            return support.Response(response.status, response.headers, response.read())
        finally:
            connection.close()

    def get(self, target):
        response = self.request("GET", target)
        assert response.status == 200, f"{target}: {response.status} {response.text()}"
        return response.json()
