"""Putting tokens and a vault on a chain, and handing out tokens and gas money.

    with Deployer(url, dev_key(0)) as deployer:
        deployment = deployer.deploy(signers, [TokenPlan("USD", "Dollar", 6, 100)], guard=guard)
        deployer.mint(deployment, 0, trader, units=1_000_000)

`settlement.deploying.preparation` shows how to know the price first, and to go on after an
interruption. Everything is synchronous and may take seconds: run it in a thread.
"""

import time
from collections.abc import Sequence

from msgspec import structs

from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.runtime.closing import Closing
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.deploying import preparation
from outcry.settlement.deploying.block_rate import window_blocks
from outcry.settlement.deploying.discovery import PARTS, has_bls, missing_parts, token_at
from outcry.settlement.deploying.trial import try_token
from outcry.settlement.deployment import Deployment, TokenDeployment, TokenPlan
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.faults import (
    BlocksTooMany,
    PreparedUnusable,
    TransactionReverted,
    TransactionUnmined,
)
from outcry.settlement.reading import is_delegation, read_block, read_code
from outcry.settlement.rollups import Signer
from outcry.settlement.sender import Call, Receipt, Sender, Sent

RECEIPT_POLL_S = 0.1
RECEIPT_DEADLINE_S = 180.0  # blocks of busy chains may be full; then `TransactionUnmined`


class Deployer(Closing):
    """One key that deploys, mints and gives gas money on one chain."""

    def __init__(self, endpoint: str, key: bytes) -> None:
        """Connect to the chain on which to deploy.

        Errors: `ChainUnreachable` when `endpoint` does not answer.
        """
        self._endpoints = Endpoints([endpoint])
        self._web3 = self._endpoints.web3()
        self.chain_id = self._web3.eth.chain_id
        self._sender = Sender(self._endpoints, key, self.chain_id)
        self._untried: dict[str, str] = {}
        self._blocks_min: int | None = None

    def close(self) -> None:
        """Close the connections."""
        self._endpoints.close()

    def deploy(
        self,
        signers: Sequence[Signer],
        plans: Sequence[TokenPlan | TokenDeployment],
        *,
        silence_s: int = preparation.SILENCE_S,
        deadline_s: int = preparation.DEADLINE_S,
        window_s: int = 0,
        version: int = GUARDED_VERSION,
        guard: preparation.GuardPlan | None = None,
    ) -> Deployment:
        """Deploy a vault, and those of its tokens that are only planned; see `Order`.

        Errors: those of `prepare` and `carry_out`.
        """
        times = silence_s, deadline_s, window_s
        order = preparation.Order(signers, plans, *times, version=version, guard=guard)
        return self.carry_out(self.prepare(order))

    def prepare(self, order: preparation.Order) -> preparation.Prepared:
        """Sign all that `order` takes, and send nothing.

        Errors: `TransactionReverted` with the vault's reason, `TransactionRefused`,
        `VaultTooLarge`, `BlocksTooMany`, `ChainUnreachable`.
        """
        nonce, measured = self._sender.next_nonce(), self._with_blocks_min(order)
        self._blocks_min = measured.guard.blocks_min if measured.guard else None
        calls, creation, deployment = preparation.calls_of(measured, self._sender, nonce)
        signed = self._sender.sign(calls, nonce)
        deployment = structs.replace(deployment, chain_id=self.chain_id)
        return preparation.Prepared(order.hash(), deployment, creation, signed)

    def quote(self, prepared: preparation.Prepared) -> preparation.Quote:
        """What it costs, and whether this chain and this account can do it."""
        fields = [sent.fields for sent in prepared.transactions]
        gas, given = sum(one["gas"] for one in fields), sum(one["value"] for one in fields)
        price = self._web3.eth.gas_price
        payer = self._web3.to_checksum_address(self._sender.address)
        return preparation.Quote(
            transactions=len(fields),
            gas=gas,
            gas_price_wei=price,
            cost_wei=gas * price + given,
            cost_wei_max=sum(one["gas"] * one["maxFeePerGas"] for one in fields) + given,
            owned_wei=self._web3.eth.get_balance(payer),
            has_bls=has_bls(self._web3),
            untried=self._untried,
            blocks_min=self._blocks_min,
        )

    def carry_out(self, prepared: preparation.Prepared) -> Deployment:
        """Send what the chain has not got of it, and wait until all of it is there.

        Errors: `PreparedUnusable` when the key sent something else meanwhile, or it was for
        another chain; `TransactionReverted`, `TransactionRefused`, `ChainUnreachable`;
        `TransactionUnmined`, after which this may be repeated at any time.
        """
        if prepared.deployment.chain_id != self.chain_id:
            raise PreparedUnusable(
                f"it is for chain {prepared.deployment.chain_id}, not {self.chain_id}"
            )
        is_delegated = self._is_delegated()
        for place, sent in enumerate(prepared.transactions):
            if not self._sender.send(sent):
                raise PreparedUnusable("its account has sent other transactions since then")
            if is_delegated:
                self._wait_prepared(prepared, place)
        for place in range(len(prepared.transactions)):
            self._wait_prepared(prepared, place)
        created = self._wait(prepared.transactions[prepared.creation])
        return structs.replace(prepared.deployment, block=created.block)

    def existing(self, symbol: str, address: bytes, decimals: int) -> TokenDeployment:
        """A token that is there already, the chain's own coin at the zero address.

        The exchange will count it with the given `decimals`. A transfer is tried, and not sent; the
        next `quote` says which tokens could not be tried.
        Errors: `TokenUnfit` when it has fewer, `TokenUnsound` for one that takes fees of transfers,
        or whose balances change by themselves, `ChainContradiction` where it is no token,
        `ChainUnreachable`.
        """
        token = token_at(self._web3, symbol, address, decimals)
        if untried := try_token(self._web3, token, [self._sender.address]):
            self._untried[symbol] = untried
        return token

    def mint(self, deployment: Deployment, token: int, account: bytes, units: int) -> Receipt:
        """Mint exchange units of a test token; only its deployer can."""
        chosen = deployment.tokens[token]
        receiver = checksum_address(account)
        data = calldata("mint(address,uint256)", receiver, units * chosen.scale)
        return self._transact([Call(chosen.address_bytes, data)])[0]

    def fund(
        self, deployment: Deployment, token: int, deposits: Sequence[tuple[bytes, int]]
    ) -> list[Receipt]:
        """Mint units of a test token and deposit them into the vault, for (account, units) each.

        Errors: as `deploy`.
        """
        chosen, vault = deployment.tokens[token], deployment.vault_bytes
        total = sum(units for _, units in deposits) * chosen.scale
        self.mint(deployment, token, self._sender.address, total // chosen.scale)
        allowance = calldata("approve(address,uint256)", deployment.vault, total)
        self._transact([Call(chosen.address_bytes, allowance)])
        calls = []
        for account, units in deposits:
            receiver = checksum_address(account)
            data = calldata("deposit(uint256,uint256,address)", token, units, receiver)
            calls.append(Call(vault, data))
        return self._transact(calls)

    def send_gas(self, accounts: Sequence[bytes], wei: int) -> list[Receipt]:
        """Give each account `wei` of the chain's own coin, one transaction each."""
        return self._transact([Call(account, b"", wei) for account in accounts])

    def _with_blocks_min(self, order: preparation.Order) -> preparation.Order:
        """Choose the order's `blocks_min` by the chain's rate, or check the one that it has."""
        guard = order.guard
        if guard is None or guard.blocks_min == 0:
            return order
        newest = read_block(self._web3).number
        blocks = window_blocks(self._web3, self.chain_id, order.window_s, newest)
        wanted = blocks.recommended if guard.blocks_min is None else guard.blocks_min
        if wanted > blocks.fastest:
            raise BlocksTooMany(wanted, blocks.fastest)
        return structs.replace(order, guard=structs.replace(guard, blocks_min=wanted))

    def _wait_prepared(self, prepared: preparation.Prepared, place: int) -> None:
        """Wait for a transaction. It may fail if a stranger has created that part of the vault."""
        sent, vault = prepared.transactions[place], prepared.deployment.vault
        try:
            self._wait(sent)
        except TransactionReverted:
            part = dict(enumerate(PARTS, prepared.creation + 1)).get(place)
            is_completion = part is not None and sent.fields.get("to") == vault
            if not is_completion or part in missing_parts(self._web3, vault):
                raise

    def _is_delegated(self) -> bool:
        """Whether the account has a delegation: then geth takes one transaction at a time."""
        return is_delegation(read_code(self._web3, self._sender.address))

    def _transact(self, calls: Sequence[Call]) -> list[Receipt]:
        """Send calls and wait for them. If they get stuck, the next ones take their place."""
        if len(calls) > 1 and self._is_delegated():
            return [self._transact([call])[0] for call in calls]
        on_the_way = [self._sender.submit(call.to, call.data, call.value) for call in calls]
        try:
            return [self._wait(sent) for sent in on_the_way]
        except TransactionUnmined:
            for sent in on_the_way:
                self._sender.give_up(sent)
            raise

    def _wait(self, sent: Sent) -> Receipt:
        deadline = time.monotonic() + RECEIPT_DEADLINE_S
        while True:
            receipt = self._sender.receipt(sent)
            if receipt is not None:
                return receipt
            if time.monotonic() > deadline:
                raise TransactionUnmined(sent.hashes[-1], RECEIPT_DEADLINE_S)
            time.sleep(RECEIPT_POLL_S)
