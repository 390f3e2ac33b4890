import json
from contextlib import aclosing

import pytest
from solders.transaction import Transaction

from outcry.client.wallet import Wallet
from outcry.devnet.chains.solana import local_solana
from outcry.devnet.chains.solana_ledger import ISSUER, SOL, SolanaLedger
from outcry.features.crosschain.client.chains.settings import open_chain


@pytest.fixture
def served():
    with local_solana(SolanaLedger(finality_slots=None)) as local:
        yield local


@pytest.fixture
async def chain(served):
    """A wallet with 1 SOL and 1,000 units of USDC."""
    async with aclosing(open_chain(served.settings, Wallet.create())) as opened:
        served.ledger.fund(opened.address, SOL, 1_000)
        served.ledger.finalize()
        yield opened


@pytest.fixture
def execute(served):
    """Executes instructions at the issuer's cost."""

    def run(steps, *keys):
        recent = served.ledger.blockhash(served.ledger.slot())
        served.ledger.send(
            Transaction.new_signed_with_payer(steps, ISSUER.pubkey(), [ISSUER, *keys], recent)
        )

    return run


@pytest.fixture
def intercept():
    """Lets `answer(honest)` answer an endpoint's method; `honest()` gives the true answer."""

    def install(endpoint, method, answer):
        inner = endpoint.answer

        def outer(body):
            if json.loads(body)["method"] != method:
                return inner(body)
            fields = answer(lambda: json.loads(inner(body)))
            return json.dumps({"jsonrpc": "2.0"} | fields).encode()

        endpoint.answer = outer

    return install
