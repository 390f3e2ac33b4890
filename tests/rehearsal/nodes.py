"""A node on its host, as its operator starts, stops and asks it."""

import re
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import httpx

from tests.rehearsal.checks import WAIT_S_MAX, require, wait_for
from tests.rehearsal.excerpts import ROOT, Command
from tests.rehearsal.hosts import Host
from tests.rehearsal.sandbox import kill_tree

API_URL = "http://127.0.0.1:8001"
ANSWER_S_MAX = 10
UNIT = ROOT / "docs/operations/deploy/outcry.service"
PYTHON = "/opt/outcry/bin/python -I"


@dataclass(eq=False)
class Node:
    """A node whose files are in `directory`. `outages` are the heights at which it was stopped."""

    host: Host
    directory: str
    doctor: Command
    command: Command | str = ""
    launcher: str = ""  # what precedes the command to give it its user
    outages: list[range] = field(default_factory=list)
    process: subprocess.Popen[bytes] | None = None
    first_settings: str = ""
    _http: httpx.Client = field(
        default_factory=lambda: httpx.Client(timeout=ANSWER_S_MAX, trust_env=False)
    )

    @property
    def name(self) -> str:
        return self.host.name

    @property
    def url(self) -> str:
        """The public address of its API, if nginx stands in front of it."""
        return f"https://{self.host.values['domain']}"

    @property
    def config(self) -> Path:
        return self.host.path(f"{self.directory}/node.toml")

    def configure(self, settings: str) -> None:
        """Write a table's heading and one setting into node.toml, in the place of its old value."""
        table, setting = settings.strip().split("\n", 1)
        text = re.sub(rf"^{setting.split()[0]} = .*\n", "", self.config.read_text(), flags=re.M)
        require(f"\n{table}\n" in text, f"the node.toml of {self.name} has no {table}")
        self.config.write_text(text.replace(f"\n{table}\n", f"\n{table}\n{setting}\n"))

    def examine(self, *expected: str) -> str:
        """Run `doctor`, require that only the `expected` checks fail, and return its output."""
        output = self.host.run(self.doctor, codes=(0, 1) if expected else (0,))
        failed = set(re.findall(r"^fail +(\w+)", output, re.M))
        require(output and failed <= set(expected), f"doctor has failed on {self.name}:\n{output}")
        return output

    def launch(self) -> None:
        self.first_settings = self.first_settings or self.config.read_text()
        self.process = self.host.start("node", self.confined(self.host.text(self.command)))

    def confined(self, command: str) -> str:
        """Return a line that runs a command as the node's user, under the unit's filter."""
        for source in (UNIT, Path(__file__).with_name("seccomp.py")):
            copy = self.host.path(f"/run/{source.name}")  # the user may not read the checkout
            shutil.copyfile(source, copy)
            copy.chmod(0o644)
        return f"{self.launcher} {PYTHON} /run/seccomp.py /run/{UNIT.name} {command}"

    def start(self) -> None:
        """Launch the node, and wait until it takes orders."""
        self.launch()
        wait_for(f"{self.name} to be ready", lambda: self.status()["ready"])

    def stop(self) -> None:
        process, self.process = self.process, None
        process.terminate()
        code = process.wait(WAIT_S_MAX)
        require(code == 0, f"{self.name} was told to stop, and ended with {code}")

    def kill(self) -> None:
        process, self.process = self.process, None
        kill_tree(process)

    def try_get(self, route: str) -> Any:
        """Ask the node's API on its own host; None if it gives no answer now."""
        try:
            with self.host.network():
                return self._http.get(API_URL + route).raise_for_status().json()
        except httpx.HTTPError:
            return None

    def query(self, graphql: str) -> Any:
        """Return the data of a GraphQL query; None if the node gives none now."""
        try:
            with self.host.network():
                answer = self._http.post(f"{API_URL}/v1/graphql", json={"query": graphql})
                return answer.raise_for_status().json().get("data")
        except httpx.HTTPError:
            return None

    def get(self, route: str) -> Any:
        return wait_for(f"{self.name} to answer {route}", lambda: self.try_get(route))

    def status(self) -> dict[str, Any]:
        return self.get("/v1/status")


@dataclass(eq=False, kw_only=True)
class Validator(Node):
    """A node that votes. Its operator's wallet is on `wallet_host`, and never on its own."""

    wallet_host: Host

    @property
    def folder(self) -> Path:
        return self.host.home / self.directory

    def is_signing(self) -> bool:
        status = self.status()
        return status["signing"] and not status["asking"]

    def registration(self) -> dict[str, Any]:
        return self.get(f"/v1/validators/{self.name}")

    def peer_id(self) -> str:
        return self.registration()["keys"]["peer_id"]

    def link_to(self, other: "Validator") -> dict[str, Any]:
        """Return the status of its connection to another validator; empty if there is none."""
        peers = {peer["peer_id"]: peer for peer in self.status()["peers"] if peer["connected"]}
        return peers.get(other.peer_id(), {})


def service_command(host: Host) -> tuple[str, str]:
    """Return a launcher with the installed unit's user and credential, and the unit's command."""
    text = host.path("/etc/systemd/system/outcry.service").read_text()
    unit = dict(re.findall(r"^(\w+)=(.*)", text, re.M))
    user, (credential, source) = unit["User"], unit["LoadCredential"].split(":")
    host.run(f"install -D -o {user} -m 400 {source} /run/credentials/{credential}")
    launcher = (
        f"setpriv --reuid={user} --regid={user} --init-groups --no-new-privs --reset-env "
        f"env --chdir={unit['WorkingDirectory']} CREDENTIALS_DIRECTORY=/run/credentials"
    )
    return launcher, unit["ExecStart"]
