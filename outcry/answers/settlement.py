"""Responses about settlement: rollup blocks, withdrawals, and the vault."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.markets import TokenView
from outcry.answers.node import EvmView
from outcry.answers.texts import Cid, Hex, Hex20, Hex32, Number, one_of

WithdrawalState = Literal["signed", "committed", "payable", "paid"]


class RollupView(msgspec.Struct, frozen=True):
    """A rollup block. `signature` is empty and `transaction` null until this node knows them.

    `data_hash` is the hash of the data that it publishes on the chain. `signature` is that of all
    its signers together, without those in the bit mask `absent`. `terms` are its changes to
    the third vault's allowances and tree of validators.
    """

    number: Number
    height: Number
    root: Hex32
    balance_root: Hex32
    withdrawal_root: Hex32
    entries: Number
    accumulator: Hex32
    data_hash: Hex32
    absent: Number
    signature: Hex
    transaction: Hex32 | None
    terms: Hex = "0x"


class Rollups(msgspec.Struct, frozen=True):
    """Rollup blocks, newest first. For older ones, ask again with `before` = the last number.

    The vault has those up to the height `committed`, and for good up to `final`.
    """

    rollups: list[RollupView]
    committed: Number = 0
    final: Number = 0


class LeafView(msgspec.Struct, frozen=True):
    """A withdrawal, as a leaf of the withdrawal tree. `account` can claim it on the chain.

    If somebody else has the vault pay it, that account gets `fee` of its `units`.
    """

    leaf: Number
    account: Hex20
    token: Number
    units: Number
    fee: Number


class RollupDetail(msgspec.Struct, frozen=True):
    """A rollup block and its withdrawals. For more of them, ask again with `after` = the last
    leaf."""

    rollup: RollupView
    withdrawals: list[LeafView]


class RootPartsView(msgspec.Struct, frozen=True):
    """The parts whose digest is a rollup block's `root`, under "outcry/state/1" and the network.

    The vault has that root. So these parts prove to which network a vault belongs, and what the
    counters were, without any validator's signature.
    """

    accounts_root: Hex32
    history: Hex32
    counters: Hex


class SettlementView(msgspec.Struct, frozen=True):
    """The EVM chain and the vault of this network. `vault_block` is the EVM block in which the
    vault was created. `balance_table` is the CID of this node's table for emergency exits, if it
    has one."""

    chain_id: Number
    vault: Hex20
    vault_block: Number
    tokens: list[TokenView]
    last_rollup: RollupView | None
    evm: EvmView
    balance_table: Cid | None = None


class OutflowLimitView(msgspec.Struct, frozen=True):
    """Today's limit on a token's net outflow, in units.

    Of `day_units`, `available` are left. Beyond that each owner can withdraw `small_units`, while
    the reserve for small withdrawals lasts. Held withdrawals still need room for `queued` units.
    """

    day_units: Number
    available: Number
    small_units: Number
    queued: Number


class VaultWindowView(msgspec.Struct, frozen=True):
    """The vault's window, in which validators can stop a forged rollup block.

    A withdrawal of up to `instant_units` is paid at once; that is null if the chain does not
    answer. A larger one waits for `window_ms`, and during an alarm at least until `alarm_until_ms`.
    """

    window_ms: Number
    instant_units: Number | None
    alarm_until_ms: Number | None


class WithdrawalWait(msgspec.Struct, frozen=True):
    """An estimate of how much longer than usual a withdrawal would wait, from block time `time_ms`.

    `wait_ms` is the whole delay, and 0 if the next rollup block could pay the withdrawal at once.
    `limit_wait_ms` is the delay by the token's `limit`, which is null if all of it may leave today.
    `rollup_wait_ms` is the longest delay by a full rollup block, which any amount above
    `covered_units` needs; that is null if the next block is full. `full_rollup_fee` is the price of
    having one now, and null if it cannot be paid in this token. `window_wait_ms` is the further
    delay by the vault's `window`, which is null if it has none.
    """

    height: Number
    time_ms: Number
    wait_ms: Number
    limit_wait_ms: Number
    limit: OutflowLimitView | None
    rollup_wait_ms: Number
    covered_units: Number | None
    full_rollup_fee: Number | None
    window_wait_ms: Number = 0
    window: VaultWindowView | None = None


class ClaimView(msgspec.Struct, frozen=True):
    """A withdrawal, and what is needed to claim it on the chain.

    `state` is "signed" until its rollup block is on the chain, "committed" while it waits for the
    end of that block's window, then "payable", and "paid" at the end. During the window, `final_ms`
    is its expected end, and a withdrawal is payable only as long as it fits the vault's allowance.
    If somebody else has the vault pay it, that account gets `fee` of its `units`. If it `is_dust`,
    somebody else asked for it, and it is not worth the gas of a claim.
    """

    rollup: int
    index: int
    account: str
    token: int
    units: int
    fee: int
    proof: list[str]
    state: Annotated[str, one_of(WithdrawalState)]
    is_dust: bool = False
    final_ms: Number | None = None


class Claims(msgspec.Struct, frozen=True):
    """Withdrawals, newest first, and what is needed to claim them on the chain.

    `withdrawals` are paid to this account. `given` are those that its owner has asked to be paid to
    somebody else, from any of their accounts. If `next` is not null, there are more: ask again with
    `before` = `next`. Those of later tokens are in `later_withdrawals` and `later_given`.
    """

    withdrawals: list[ClaimView]
    given: list[ClaimView] = []
    next: Number | None = None
    later_withdrawals: list[ClaimView] = []
    later_given: list[ClaimView] = []
