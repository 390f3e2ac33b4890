"""The hosts of a rehearsal, and what its steps pass on to each other."""

import re
import secrets
import subprocess
from concurrent.futures import Future
from functools import partial
from itertools import permutations
from pathlib import Path

from tests.rehearsal import manual
from tests.rehearsal.checks import require, wait_for
from tests.rehearsal.hosts import Host
from tests.rehearsal.image import Image
from tests.rehearsal.internet import Internet, start_nginx
from tests.rehearsal.monitor import Monitor
from tests.rehearsal.nodes import Node, Validator
from tests.rehearsal.providers import CHAIN_URL, Chain, start_exchanges
from tests.rehearsal.proving_keys import RehearsalKeys
from tests.rehearsal.report import Report

FOUNDERS = ("ann", "ben", "cat")
NEWCOMERS = ("eve", "fay")
STABLECOIN = "USDC"
BLOCKS_MIN = 50  # of a window or a grace period; the chain is too young to be measured
XOM, XOM_UNITS = 0, 10**8  # its id in the vault, and the units of one token
MARKET = f"XOM-{STABLECOIN}"


class World:
    """Three founders, two newcomers behind NATs, a gateway, two traders, a chain and exchanges."""

    def __init__(
        self, folder: Path, installation: Path, durations: manual.Durations, report: Report
    ) -> None:
        self.durations = durations
        self.report = report
        self.keys = RehearsalKeys(folder / "keys")
        self.internet = internet = Internet(folder, installation)
        self.founders = [
            self._validator(internet.public_host(name), manual.FOUNDER_DOCTOR, manual.RUN_FOUNDER)
            for name in FOUNDERS
        ]
        self.newcomers = [
            self._validator(internet.home_host(name), manual.NEWCOMER_DOCTOR, manual.RUN_NEWCOMER)
            for name in NEWCOMERS
        ]
        self.gateway = Node(self.user_host("gateway"), "/var/lib/outcry", manual.SERVICE_DOCTOR)
        self.validators = [*self.founders, *self.newcomers]
        self.nodes = [*self.validators, self.gateway]
        self.buyer, self.seller = self.user_host("alice"), self.user_host("bob")
        self.people = [self.buyer, self.seller, *(one.wallet_host for one in self.validators)]
        self.chain = Chain(internet, durations.chain_block_s)
        self.exchanges = start_exchanges(internet)
        self.monitor = Monitor(self.nodes)
        self.image = Image(folder / "image", self.chain, self.validators, self.people)
        self.network_id = ""
        self.reserve = ""  # the account from which validators are paid
        self.vault = self.guard = self.states = self.blocks = self.quorum = (
            ""  # addresses of contracts
        )
        self.owners: set[str] = set()  # of all accounts in the last rollup block
        self.tokens: dict[str, str] = {}  # contracts by symbol
        self.accounts: dict[Host, str] = {}  # the address of each host's wallet
        self.bot: subprocess.Popen[bytes] | None = None
        self.registrations: list[Future[None]] = []  # their commands wait for a seat

    def user_host(self, name: str) -> Host:
        """Create a public host on which the manual's commands can run."""
        return _with_values(self.internet.public_host(name))

    def publish_api(self, node: Node, domain: str) -> None:
        """Put nginx with TLS in front of a node that does not run yet."""
        node.host.values["domain"] = domain
        self.internet.register(node.host, domain)
        start_nginx(node.host, node.host.text(manual.NGINX_SITE))
        node.configure(manual.PROXY_SETTINGS.text())

    def fund(self, host: Host, symbol: str, amount: int) -> None:
        """Give a host's wallet tokens on the chain, and a coin for gas."""
        self.chain.give_coins(self.accounts[host], 1)
        self.chain.give_tokens(self.tokens[symbol], self.accounts[host], amount)

    def ask_vault(self, name: str, *numbers: int) -> int:
        """Call one of the vault's views that take and return numbers."""
        function = f"{name}({','.join(['uint256'] * len(numbers))})(uint256)"
        return self.chain.view(self.vault, function, *numbers)

    def pass_period(self, seconds: int) -> None:
        """Let this time pass on the chain, with enough blocks to end a window or a grace period."""
        self.chain.pass_time(seconds + 1, BLOCKS_MIN)

    def wait_until_linked(self) -> None:
        """Wait until all running validators sign, and each is connected to all others."""
        running = [node for node in self.validators if node.process]
        for node in running:
            wait_for(f"{node.name} to sign", node.is_signing)
        for node, other in permutations(running, 2):
            wait_for(f"a link from {node.name} to {other.name}", partial(node.link_to, other))

    def _validator(self, host: Host, doctor: manual.Command, run: manual.Command) -> Validator:
        wallet_host = self.user_host(f"{host.name}-wallet")
        wallet_host.values["name"] = host.name
        return Validator(_with_values(host), host.name, doctor, run, wallet_host=wallet_host)


def _with_values(host: Host) -> Host:
    host.values |= {
        "chain_url": CHAIN_URL,
        "stablecoin": STABLECOIN,
        "passphrase": secrets.token_hex(12),
        "private_key": "0x" + secrets.token_hex(32),
    }
    return host


def read_off(output: str, pattern: str = r"\b(0x[0-9a-fA-F]{40})\b") -> str:
    """Return what an operator would copy from a command's output: by default, an EVM address."""
    found = re.search(pattern, output)
    require(found, f"expected {pattern} in this output:\n{output}")
    return found[1]
