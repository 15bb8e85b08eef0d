"""The manual's tables of environment variables. The names are found in the sources, so none can be missing or stale."""

from __future__ import annotations

import fnmatch
import pathlib
import re

# A name that is passed to one of the functions that read the environment, or that stands in a list of such names.
_READ = re.compile(r'(?:getenv|variable|environment\.find|\bread|\bset)\(\s*"([A-Z][A-Z0-9_]+)"')
_LISTED = re.compile(r'"((?:NOMAD|CONSUL|VAULT|TRANSIT|AWS|ARM|AZURE|GCE|GOOGLE|DO|STORAGE|NOTIFY|WATCHDOG)_[A-Z0-9_]+)"')
_SEARCHES = ((_READ, ("agent", "io-real", "core/drivers", "simulator/tools/commands")),
             (_LISTED, ("agent", "io-real/fetch", "io-real/loop", "core/agent/discovery", "core/cloud")))
# A shell's completion or the agent itself sets these.
_INTERNAL = {"COMP_LINE", "COMP_POINT", "GRPC_TIMEOUT"}

# A key holds the patterns of the names that share a row.
SECTIONS = {
    "Command line": {
        "NOMAD_ADDR": "Address of the agent (`-address`). Default: `http://127.0.0.1:4646`",
        "NOMAD_JOIN_TOKEN": "[Join token](../operating/managed.md#join-tokens) for `nomad cluster join`",
        "NOMAD_CONNECTION": "[Named connection](../operating/connections.md) to use in place of the current one",
        "SUDO_UID": "Under `sudo`, the user whose browser may also use the proxy of `nomad ui`",
        "NOMAD_REGION": "Region of requests (`-region`)",
        "NOMAD_NAMESPACE": "Namespace of requests (`-namespace`)",
        "NOMAD_TOKEN": "Secret ID of the ACL token (`-token`)",
        "NOMAD_HTTP_AUTH": "`USER:PASSWORD` for a proxy that requires HTTP basic authentication",
        "NOMAD_CACERT NOMAD_CAPATH": "File, and directory, of the CA certificates that verify the agent (`-ca-cert`, `-ca-path`)",
        "NOMAD_CLIENT_CERT NOMAD_CLIENT_KEY": "Client certificate and key for mutual TLS (`-client-cert`, `-client-key`)",
        "NOMAD_TLS_SERVER_NAME": "Name that the agent's certificate must have (`-tls-server-name`)",
        "NOMAD_SKIP_VERIFY": "If `true`, the agent's certificate is not verified (`-tls-skip-verify`)",
        "NOMAD_VAR_": "Prefix of HCL variables for job files: `NOMAD_VAR_image` sets `var.image`",
        "NOMAD_CLI_NO_COLOR NO_COLOR": "If not empty, output has no colours (`-no-color`)",
        "NOMAD_CLI_FORCE_COLOR CLICOLOR_FORCE": "If not empty, output has colours even without a terminal (`-force-color`)",
        "NOMAD_CLI_SHOW_HINTS": "Whether commands print the URL of the matching page in the web UI",
    },
    "Agent": {
        "NOMAD_CLIENT_INTRO_TOKEN": "Introduction token for a client's first registration",
        "DOCKER_HOST": "Address of the Docker engine, unless the plugin sets `endpoint`",
        "DOCKER_CERT_PATH DOCKER_TLS_VERIFY": "Directory with `ca.pem`, `cert.pem` and `key.pem` for `DOCKER_HOST`. The engine's "
                                              "certificate is verified unless the second is empty",
        "*_PROXY": "Proxy for Consul, Vault, identity providers and the problem webhook. Also in lower case",
        "SSL_CERT_*": "Directories, and file, of the system's CA certificates",
        "GIT_SSH_COMMAND": "SSH command for repositories, if `client.artifact.set_environment_variables` passes it on",
        "ZONEINFO": "Directory of the time zone database, for periodic jobs",
        "AWS_EC2_*_ENDPOINT *_ENV_URL": "Address of the metadata service that [`client.cloud`](../operating/cloud.md) names. "
                                        "Auto-join on AWS uses the first one too",
        "AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN GOOGLE_APPLICATION_*":
            "Credentials for [auto-join](../operating/joining.md) on AWS and Google Cloud, and for artifacts as in the next row",
        "AWS_* GOOGLE_* STORAGE_*":
            "Credentials and addresses for [S3 and GCS artifacts](../jobs/artifacts.md#s3-and-google-cloud-storage), if "
            "`client.artifact.set_environment_variables` passes them on",
        "ARM_* AZURE_*": "Credentials for auto-join on Azure",
        "GCE_*": "Metadata address for auto-join on Google Cloud",
        "NOTIFY_SOCKET WATCHDOG_* JOURNAL_STREAM": "Set by [systemd](../operating/systemd.md), for readiness, watchdog and logs",
    },
    "Consul and Vault": {
        "CONSUL_*": "Defaults for the agent's [`consul` block](configuration.md). `nomad setup consul` and "
                    "`nomad operator debug` read those for the address, the token and the certificates",
        "VAULT_NAMESPACE": "Vault namespace for the agent and for `nomad setup vault`",
        "VAULT_ADDR VAULT_TOKEN VAULT_CACERT VAULT_CAPATH VAULT_CLIENT_*":
            "Connection to Vault for `nomad setup vault` and `nomad operator debug`, and defaults for a "
            "`keyring \"transit\"` block",
        "VAULT_SKIP_VERIFY VAULT_TLS_* VAULT_CACERT_BYTES":
            "Further defaults for that block. The variables for TLS are also defaults for a client's `vault` blocks",
        "VAULT_AGENT_ADDR": "Replaces the address in both kinds of block, and for `nomad setup vault`",
        "VAULT_TRANSIT_* TRANSIT_WRAPPER_*": "These override that block's `disable_renewal`, `key_name` and `mount_path`",
    },
    "Other": {
        "GITHUB_*": "Set by GitHub Actions. `nomad-sim` then writes [annotations and a summary](../simulator/reports.md)",
        "HOME PATH SHELL TERM LD_LIBRARY_PATH XDG_CONFIG_HOME": "These have their usual meaning",
    },
}


def names_in_sources(root: pathlib.Path) -> set[str]:
    return {name for pattern, folders in _SEARCHES for folder in folders for path in (root / folder).rglob("*.[ch]pp")
            for name in pattern.findall(path.read_text(encoding="utf-8"))} - _INTERNAL


def tables(root: pathlib.Path) -> str:
    left = names_in_sources(root)
    lines = []
    for title, rows in SECTIONS.items():
        lines += ["", f"## {title}", "", "| variable | meaning |", "| --- | --- |"]
        for patterns, meaning in rows.items():
            names = []
            for pattern in patterns.split():
                if not (found := sorted(fnmatch.filter(left, pattern))):
                    raise SystemExit(f"{__file__} describes {pattern}, which no source reads")
                names += found
            left -= set(names)
            lines.append(f"| `{'`, `'.join(names)}` | {meaning} |")
    if left:
        raise SystemExit(f"{__file__} lacks a description of {', '.join(sorted(left))}")
    return "\n".join(lines)
