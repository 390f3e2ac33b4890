"""Verifies a deployed vault: its code, and the arguments that it was created with.

    found = inspect(["http://127.0.0.1:8545"], vault, first_signers, first_terms)
    found.is_genuine, found.deployment.tokens, found.signers_hash

The right code alone would prove nothing: a deployer who chooses the first signers can let the vault
owe them all that others will deposit. So the transaction that made the vault is compared with the
one that this version of Outcry would send for the founders. No deployer has to be trusted, and no
hash of the code has to be published.

Synchronous: run it in a thread.
"""

from collections.abc import Sequence
from contextlib import closing

import msgspec
from web3 import Web3

from outcry.primitives.evm.anchors import signers_hash
from outcry.primitives.evm.guard import GUARDED_VERSION, Terms
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.calls import address_created
from outcry.settlement.deploying.block_rate import WindowBlocks, window_blocks
from outcry.settlement.deploying.discovery import discover, is_registered, missing_parts, own_block
from outcry.settlement.deploying.preparation import GuardPlan, vault_creation
from outcry.settlement.deploying.trial import unsound_tokens
from outcry.settlement.deployment import Deployment
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.faults import ChainContradiction
from outcry.settlement.reading import RpcRefused, ask, decoded, integer, view, view_if_there
from outcry.settlement.rollups import LAST_ROLLUP, Signer


class _Transaction(msgspec.Struct):
    sender: str = msgspec.field(name="from")
    nonce: str
    to: str | None
    input: str

    @property
    def created(self) -> str:
        """The contract that it has made, if it has made one. Errors: `ChainContradiction`."""
        [sender] = decoded(["address"], self.sender.removeprefix("0x").rjust(64, "0"))
        return address_created(bytes.fromhex(sender[2:]), integer(self.nonce))


class _Block(msgspec.Struct):
    """`parent` is the block of the parent chain that contracts take for it, on Arbitrum."""

    transactions: list[_Transaction]
    parent: str | None = msgspec.field(name="l1BlockNumber", default=None)

    def creates(self, vault: str) -> bool:
        """Whether the vault was made in it."""
        return any(one.to is None and one.created == vault for one in self.transactions)


class Inspection(msgspec.Struct, frozen=True):
    """The result of inspecting a vault on the chain.

    `is_genuine` says that it was made by the very transaction that this version of Outcry would
    send for those who were to sign first; that includes the pool, from `version` 2 on.
    `signers_hash` is that of those who sign the rollup block after number `rollup`. `unsound` says
    of tokens, by symbol, why a vault cannot hold them.

    A third vault is genuine only with the expected first terms, and if no part is `missing`. Then
    `guard` has its further arguments, and `blocks` the chain's rate before the founding.
    """

    deployment: Deployment
    is_genuine: bool
    silence_s: int
    deadline_s: int
    window_s: int
    rollup: int
    signers_hash: bytes
    stopped: bool
    version: int
    unsound: dict[str, str] = {}
    has_later_tokens: bool = False
    missing: list[str] = []
    guard: GuardPlan | None = None
    blocks: WindowBlocks | None = None


def inspect(
    endpoints: Sequence[str], vault: bytes, signers: Sequence[Signer], terms: Terms | None = None
) -> Inspection:
    """What is at the address `vault`, where `signers` should have signed the first rollup block.

    `terms` are the tree of validators and the allowances with which a third vault should begin.
    Errors: `ChainMismatch` where there is no contract, `ChainContradiction` where it is no vault,
    `ChainUnreachable`.
    """
    address = checksum_address(vault)
    with closing(Endpoints(endpoints, vault=address)) as opened:
        web3 = opened.web3()
        deployment = _placed(web3, discover(web3, address))
        names = ("silence_s", "deadline_s", "window_s")
        times = [view(web3, address, f"{name}()(uint256)") for name in names]
        number, _, _, _, _, named, _ = view(web3, address, LAST_ROLLUP)
        version = view_if_there(web3, address, "version()(uint256)", 1)
        missing = missing_parts(web3, address) if version == GUARDED_VERSION else []
        guard = blocks = None
        if version == GUARDED_VERSION and terms is not None and not missing:
            guard = _guard_plan(web3, address, terms)
            blocks = window_blocks(web3, deployment.chain_id, times[2], deployment.block)
        first = signers_hash(signers)
        creation = vault_creation(version, first, deployment.tokens, times, guard=guard)
        return Inspection(
            deployment=deployment,
            is_genuine=_is_made_by(web3, deployment, creation),
            silence_s=times[0],
            deadline_s=times[1],
            window_s=times[2],
            rollup=number,
            signers_hash=named,
            stopped=view(web3, address, "stopped()(bool)"),
            unsound=unsound_tokens(web3, deployment),
            has_later_tokens=version > 1
            and is_registered(web3, deployment.vault, len(deployment.tokens) + 1),
            version=version,
            missing=missing,
            guard=guard,
            blocks=blocks,
        )


def _guard_plan(web3: Web3, vault: str, terms: Terms) -> GuardPlan:
    """The expected terms, with the times that a third vault and its guard report."""
    guard = Web3.to_checksum_address(view(web3, vault, "guard()(address)"))
    return GuardPlan(
        validators=terms.validators,
        allowances=dict(terms.allowances),
        extension_s=view(web3, guard, "extension_s()(uint256)"),
        tree_age_s=view(web3, guard, "tree_age_s()(uint256)"),
        grace_s=view(web3, vault, "grace_s()(uint256)"),
        blocks_min=view(web3, vault, "blocks_min()(uint256)"),
    )


def creation_block(web3: Web3, contract: str, reported_block: int, creation: bytes) -> int | None:
    """The block in which a transaction with this `creation` has made the contract, if one has.

    `reported_block` is the number that its constructor saw. Errors: those of `inspect`.
    """
    placed = _placed(web3, Deployment(0, contract, [], own_block(web3, reported_block)))
    return placed.block if _is_made_by(web3, placed, creation) else None


def _read(web3: Web3, number: int) -> _Block:
    try:
        found: _Block = ask(web3, "eth_getBlockByNumber", [hex(number), True], _Block)
    except RpcRefused as fault:
        raise ChainContradiction(f"the endpoint does not show block {number}: {fault}") from None
    return found


def _placed(web3: Web3, deployment: Deployment) -> Deployment:
    """The same with the very block that made the vault, of those that it may take for it."""
    number, block = deployment.block, _read(web3, deployment.block)
    parent = block.parent
    while parent is not None and block.parent == parent:
        if block.creates(deployment.vault):
            return msgspec.structs.replace(deployment, block=number)
        number += 1
        block = _read(web3, number)
    return deployment


def _is_made_by(web3: Web3, deployment: Deployment, creation: bytes) -> bool:
    """Look for the transaction that made it, and compare that with the one that would make it now.

    The code alone proves nothing: the first signer could have let the vault owe it everything
    before the others came, and a custom constructor could have left anything in its storage.
    """
    data = "0x" + creation.hex()
    block = _read(web3, deployment.block)
    return any(
        one.to is None and one.input == data and one.created == deployment.vault
        for one in block.transactions
    )
