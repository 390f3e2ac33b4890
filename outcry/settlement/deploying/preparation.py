"""Prepares a vault's deployment: its specification, and the signed transactions that make it.

    order = Order(signers, [TokenPlan("USD", "Test dollar", 6, 100), existing], guard=guard)
    prepared = deployer.prepare(order)     # nothing is sent yet
    deployer.quote(prepared).cost_wei_max
    deployment = deployer.carry_out(prepared)

All transactions are signed at once, for nonces that follow each other. So a `Prepared` that was
saved can be carried out again after any interruption: the chain takes each of them only once. A
list of finished steps would be wrong if the process ended between a step and its note.

If the price of gas more than doubles meanwhile, the deployment waits until it falls. Anybody can
create the guard and the pool, but only with the code that the vault names, so it goes on if a
stranger is first.
"""

from collections.abc import Sequence
from typing import Any

import msgspec
from eth_abi.abi import encode

from outcry.primitives.evm.anchors import keccak, signers_hash
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.guard import GUARDED_VERSION, encode_allowances
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import artifacts
from outcry.settlement.calls import address_created
from outcry.settlement.deploying import estimates
from outcry.settlement.deployment import Deployment, TokenDeployment, TokenPlan
from outcry.settlement.faults import ChainUnfit, GasMoneyMissing
from outcry.settlement.rollups import Signer
from outcry.settlement.sender import Call, Sender, Sent

PREPARED_FORMAT = "outcry/prepared-deployment/1"
SIGNERS_MAX = 32
GUARDED_SIGNERS_MAX = 64
TOKENS_MAX = 16
SILENCE_S = 86_400
DEADLINE_S = 86_400
EXTENSION_S = 3 * 86_400
TREE_AGE_S = 7 * 86_400
GRACE_S = 86_400
_VERSION_WITH_POOL = 2  # its creation includes that of the pool


class Gift(msgspec.Struct, frozen=True):
    """Funds for an account, sent along with a deployment.

    `amount` is in the smallest units of the test token with this id, or in wei of the chain's own
    coin when `token` is None.
    """

    account: bytes
    amount: int
    token: int | None = None


class GuardPlan(msgspec.Struct, frozen=True):
    """The further arguments of the third vault; docs/internals/guard.md explains its times.

    `validators` is the root of the founders' tree, and `allowances` are the first ones by token.
    If `blocks_min` is None, the deployer measures the chain and chooses it.
    """

    validators: bytes
    allowances: dict[int, int]
    extension_s: int = EXTENSION_S
    tree_age_s: int = TREE_AGE_S
    grace_s: int = GRACE_S
    blocks_min: int | None = 0

    def codes(self) -> tuple[bytes, bytes]:
        """The code with which the vault creates its guard, and that for its pool."""
        arguments = self.validators, self.extension_s, self.tree_age_s
        return _creation("Guard", "bytes32,uint256,uint256", *arguments), _code("Pool")


class Order(msgspec.Struct, frozen=True):
    """A vault that somebody wants, with those of its tokens that are only planned.

    `signers` (1 to 32) sign the first rollup block. Anybody may stop the vault after `silence_s`
    without a rollup block, or `deadline_s` after a request that none consumed. For `window_s` a
    rollup block can be disputed, and pays nobody. The vault of `version` 1 has no pool. That of
    version 3 needs a `guard`, and takes 64 signers.
    """

    signers: Sequence[Signer]
    tokens: Sequence[TokenPlan | TokenDeployment]
    silence_s: int = SILENCE_S
    deadline_s: int = DEADLINE_S
    window_s: int = 0
    gifts: Sequence[Gift] = ()
    version: int = GUARDED_VERSION
    guard: GuardPlan | None = None

    def __post_init__(self) -> None:
        most = SIGNERS_MAX if self.guard is None else GUARDED_SIGNERS_MAX
        if not 1 <= len(self.signers) <= most or not 1 <= len(self.tokens) <= TOKENS_MAX:
            raise ValueError(f"1 to {most} signers and 1 to {TOKENS_MAX} tokens")
        if (self.guard is not None) != (self.version == GUARDED_VERSION):
            raise ValueError(f"give a guard if, and only if, the version is {GUARDED_VERSION}")

    def hash(self) -> bytes:
        """32 bytes that tell it from every other order; for older vaults as they always were."""
        fields = msgspec.structs.asdict(self)
        if self.version == 1:
            del fields["version"]
        if self.guard is None:
            del fields["guard"]
        return keccak(msgspec.json.encode(fields))


class Prepared(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The signed transactions of an order, of which the one numbered `creation` makes the vault.

    `deployment` is what there will be; its `block` is known only afterwards. There is no secret
    in it, but anyone who has it can send it, and then the signer pays.
    """

    order: bytes
    deployment: Deployment
    creation: int
    transactions: list[Sent]
    format: str = PREPARED_FORMAT


class Quote(msgspec.Struct, frozen=True):
    """The highest cost of carrying out a `Prepared`, and the funds at hand. Prices are in wei.

    `cost_wei` is by the price of gas now, `cost_wei_max` by the highest that was signed; both
    include gifts. `has_bls` says whether the chain can check rollup blocks (EIP-2537). `untried`
    are tokens, by symbol, of which no transfer could be tried, with the reason. `blocks_min` is
    that of a third vault.
    """

    transactions: int
    gas: int
    gas_price_wei: int
    cost_wei: int
    cost_wei_max: int
    owned_wei: int
    has_bls: bool
    untried: dict[str, str] = {}
    blocks_min: int | None = None

    def check(self) -> None:
        """Raise `ChainUnfit` without BLS precompiles, `GasMoneyMissing` without enough funds."""
        if not self.has_bls:
            raise ChainUnfit
        if self.owned_wei < self.cost_wei_max:
            raise GasMoneyMissing(self.owned_wei, self.cost_wei_max)


def calls_of(order: Order, sender: Sender, nonce: int) -> tuple[list[Call], int, Deployment]:
    """What `sender` has to send from `nonce` on, which of it makes the vault, and what there is
    then, on a chain and in a block that are still to be filled in."""
    calls: list[Call] = []
    tokens: list[TokenDeployment] = []
    for plan in order.tokens:
        if isinstance(plan, TokenDeployment):
            tokens.append(plan)
            continue
        address = address_created(sender.address, nonce + len(calls))
        tokens.append(TokenDeployment(plan.symbol, address, plan.decimals, plan.scale))
        calls.append(Call(None, token_creation(plan)))
    creation, vault = len(calls), address_created(sender.address, nonce + len(calls))
    calls += _vault_calls(sender, order, tokens, bytes.fromhex(vault[2:]))
    calls += [_gift_call(sender, gift, order, tokens) for gift in order.gifts]
    return calls, creation, Deployment(0, vault, tokens, 0)


def token_creation(plan: TokenPlan) -> bytes:
    """What makes a test token when it is sent to nobody."""
    return _creation("TestToken", "string,string,uint8", plan.name, plan.symbol, plan.decimals)


def vault_creation(
    version: int,
    signers: bytes,
    tokens: Sequence[TokenDeployment],
    times: Sequence[int],
    pool_code: bytes | None = None,
    guard: GuardPlan | None = None,
) -> bytes:
    """The code that creates a vault: the second with its pool, the third without its parts.

    `signers` is the hash of the first ones; `times` are silence, deadline and window, in seconds.
    """
    types = "bytes32,address[],uint256[],uint256,uint256,uint256"
    arguments = signers, [one.address for one in tokens], [one.scale for one in tokens], *times
    if version == 1:
        return _creation(artifacts.FIRST_VAULT, types, *arguments)
    if guard is None:
        pool_code = _code("Pool") if pool_code is None else pool_code
        return _creation("Vault", f"{types},bytes", *arguments, pool_code)
    types += ",uint256,uint256,bytes,bytes32,bytes32"
    further = guard.grace_s, guard.blocks_min, encode_allowances(guard.allowances)
    return _creation("Vault3", types, *arguments, *further, *map(keccak, guard.codes()))


def _vault_calls(
    sender: Sender, order: Order, tokens: Sequence[TokenDeployment], vault: bytes
) -> list[Call]:
    """The creation of the vault, and the calls with which the third one creates its parts."""
    times = order.silence_s, order.deadline_s, order.window_s
    arguments = order.version, signers_hash(order.signers), tokens, times
    whole = vault_creation(*arguments, guard=order.guard)
    if order.version == _VERSION_WITH_POOL:
        parts = vault_creation(*arguments, b""), _code("Pool")
        return [Call(None, whole, gas=estimates.vault_gas(sender, whole, parts))]
    calls = [Call(None, whole, gas=estimates.vault_gas(sender, whole))]
    for code in order.guard.codes() if order.guard else ():
        gas = estimates.vault_gas(sender, code)  # as a creation: there is no vault to call yet
        calls.append(Call(vault, calldata("complete(bytes)", code), gas=gas))
    return calls


def _gift_call(sender: Sender, gift: Gift, order: Order, tokens: Sequence[TokenDeployment]) -> Call:
    if gift.token is None:
        gas = estimates.transfer_gas(sender, gift.account, gift.amount)
        return Call(gift.account, b"", gift.amount, gas)
    token = tokens[gift.token].address_bytes
    data = calldata("mint(address,uint256)", checksum_address(gift.account), gift.amount)
    if isinstance(order.tokens[gift.token], TokenDeployment):
        return Call(token, data)
    return Call(token, data, gas=estimates.mint_gas(sender, data))


def _creation(contract: str, types: str, *arguments: Any) -> bytes:
    return _code(contract) + encode(types.split(","), arguments)


def _code(contract: str) -> bytes:
    return bytes.fromhex(artifacts.load(contract).bytecode[2:])
