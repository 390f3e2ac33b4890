"""Only the package `evm` decides when to retry an endpoint, and how to page through logs."""

import re

import pytest

from tests.test_tidy import PACKAGE, PRODUCT

pytestmark = pytest.mark.lint

EXIT_KIT = "cli/exits/exit_chain.py"  # must run with nothing but Python
SERVER = "settlement/embedded/"
TRANSPORTS = "settlement/endpoints.py", "client/evm/rpc.py"
# These talk to one address without failover: a signer, a local chain, or the one under diagnosis.
SINGLE_REQUESTS = (
    "routing/wallets/signers.py",
    "devnet/",
    "settlement/evm_process.py",
    "cli/doctor/",
)

# What to use instead: the mark of a copy, and the paths outside `evm` that may have it.
RULES = {
    "evm.logs.LogScan": (r'"(fromBlock|eth_getLogs)"|\.get_logs\(', (SERVER,)),
    "evm.failover.Failover": (r"(?<![\w.])(?<!def )is_busy\(|refusals\.is_busy", ()),
    "Endpoints or Rpc": (
        r'"jsonrpc"|HTTPProvider|JSONBaseProvider',
        (SERVER, *TRANSPORTS, *SINGLE_REQUESTS),
    ),
}


def bypassed(path, source):
    return [
        mechanism
        for mechanism, (pattern, allowed) in RULES.items()
        if not path.startswith(("evm/", EXIT_KIT, *allowed)) and re.search(pattern, source)
    ]


def test_no_module_has_its_own_client_or_log_loop():
    paths = [path.as_posix() for path in PRODUCT]
    assert set(TRANSPORTS) <= set(paths)
    found = {path: bypassed(path, (PACKAGE / path).read_text()) for path in paths}
    assert {path: use for path, use in found.items() if use} == {}


@pytest.mark.parametrize(
    "source",
    [
        'await rpc.call(LOGS, {"fromBlock": hex(first)})',
        "if is_busy(method, code, message): continue",
        'http.post(url, json={"jsonrpc": "2.0"})',
    ],
)
def test_a_copy_is_found(source):
    assert bypassed("routing/chain.py", source)
